import { meetsConstraint, parseConstraint } from './constraints.js';
import { aWorker } from '../../../testing/machine.spec-support.js';
import { WorkflowDriver } from '../../../features/workflows/workflows.spec-support.js';
import { offerLabels } from './resources.js';

it('apply allocates tenths of a processor until none is left, and reuses a GPU that was freed', () => {
  const driver = new WorkflowDriver();
  driver.open(aWorker('big', { capacity: 9, labels: offerLabels({ cpu: 0.3, gpu: 4 }) }));
  const [a = '', b = '', c = '', d = ''] = [1, 1, 1, 2].map((gpu) =>
    driver.submitOne({ resources: { cpu: 0.1, gpu } }),
  );
  for (const jobId of [a, b, c]) driver.assign(jobId, 'big');
  expect(() => driver.assign(d, 'big')).toThrow('workerFull');
  expect(() => driver.assign(d, 'w1')).toThrow('workerUnfit');
  driver.finish('big', driver.attemptOf(b));
  driver.assign(d, 'big');
  expect(driver.machine.activeAttempts('big').map(({ gpus }) => gpus)).toEqual([[0], [2], [1, 3]]);
});

it.each([
  ['os=linux', 'os == mac'],
  ['os != windows', 'os != linux'],
  ['zone != a', 'zone = a'],
  ['os in (mac, "linux")', 'os not in [mac, linux]'],
  ['os exists', 'constructor exists'],
  ['zone not exists', 'os not exists'],
  ['driver > 1.9', 'driver < 1.10'],
  ['driver version = 1.10', 'os >= 0'],
  ['synod.worker = w1', 'synod.worker != w1'],
])('a worker meets %s, and not %s', (...texts) => {
  const worker = { workerId: 'w1', labels: { os: 'linux', driver: 'v1.10.0-beta' } };
  expect(texts.map(parseConstraint)).not.toContain(undefined);
  expect(texts.map((text) => meetsConstraint(worker, text))).toEqual([true, false]);
});
