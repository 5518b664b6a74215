import { checkpointOf, recordsOf, viewOf } from '../../../testing/checkpoint-replicas.spec-support.js';
import type { JobId, JobSpec } from '../job.js';
import { anHttpTask, aSpec, aWorker, Driver } from '../../../testing/machine.spec-support.js';
import type { JobFilter } from '../../../state-machine/state-machine-port.js';
import { restoreJobsStateMachine } from '../../../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../../../state-machine/state-machine.js';

/** Enough jobs to fill two checkpoint pages of 32 jobs, and part of a third page. */
const JOBS = 70;

function orderSpec(at: number, changes: Partial<JobSpec> = {}): JobSpec {
  const args = ['--order', `order-${at} "ü" \ud800`];
  const task = { kind: 'exec', command: '/bin/order', args, env: {}, cwd: '', stdin: '', user: '' } as const;
  return aSpec({ task, labels: { order: `order-${at}` }, ...changes });
}

/**
 * Returns the spec of the test job with index `at`. The specs of consecutive jobs differ in as many fields as possible.
 */
function mixedSpec(at: number): JobSpec {
  const tasks = [
    orderSpec(at).task,
    { kind: 'handler', handler: `mail${at % 2}`, payload: 'cA==', secretPayload: true } as const,
    anHttpTask({ url: `https://example.org/${at}` }),
  ];
  return orderSpec(at, {
    task: tasks[at % 3] as JobSpec['task'],
    queue: at % 4 === 0 ? 'urgent' : 'default',
    ...(at % 5 === 0 ? { priority: at + 1, delayMs: 1_000 + at } : {}),
    ...(at % 7 === 0 ? { limitKey: `key-${at}`, workerLabels: { zone: 'a' }, onFailure: orderSpec(-at) } : {}),
  });
}

function writeCheckpoint({ machine }: Driver): void {
  machine.prepareChanges(Infinity);
  machine.takeChanges();
}

function checkpointed(specOf: (at: number) => JobSpec): { driver: Driver; specs: JobSpec[]; ids: readonly JobId[] } {
  const driver = new Driver();
  driver.raiseLevel();
  const specs = Array.from({ length: JOBS }, (_, at) => specOf(at));
  const ids = driver.submit(...specs);
  writeCheckpoint(driver);
  return { driver, specs, ids };
}

function restored(machine: CheckedJobsStateMachine): CheckedJobsStateMachine {
  return restoreJobsStateMachine(
    {},
    machine.appliedSlot,
    recordsOf(checkpointOf(machine.records())),
    machine.stateHash(),
  );
}

/**
 * Counts the jobs whose spec is stored as encoded text (packed). Such a spec is decoded on each read, so two reads
 * return different objects.
 */
function packedCount(machine: CheckedJobsStateMachine, ids: readonly JobId[]): number {
  return ids.filter((id) => machine.job(id)?.spec !== machine.job(id)?.spec).length;
}

describe('the specs of jobs that wait', () => {
  test.each([orderSpec, mixedSpec])(
    'are packed once they are in a checkpoint, and read as they were given: %p',
    (of) => {
      const { driver, specs, ids } = checkpointed((at) => of(at));
      for (const machine of [driver.machine, restored(driver.machine)]) {
        const firstOfClasses = [...machine.readyClasses()].length;
        expect(packedCount(machine, ids)).toBe(JOBS - firstOfClasses);
        expect(ids.map((id) => machine.job(id)?.spec)).toStrictEqual(specs);
        expect(viewOf(machine)).toBe(viewOf(driver.replayed()));
        machine.checkInvariants();
      }
    },
  );

  test.each([1, 2])('stay shared where %i take turns, also over a restart', (kinds) => {
    const { driver, ids } = checkpointed((at) => orderSpec(at % kinds));
    for (const machine of [driver.machine, restored(driver.machine)])
      expect(new Set(ids.map((id) => machine.job(id)?.spec)).size).toBe(kinds);
  });

  test('are not packed where they are long', () => {
    const { driver, ids } = checkpointed((at) => orderSpec(at, { placementKey: 'x'.repeat(1_000) }));
    expect(packedCount(driver.machine, ids)).toBe(0);
  });

  test('cost more of the scan budget of an incremental search', () => {
    const { driver, ids } = checkpointed((at) => orderSpec(at));
    const filter = { states: [], queue: '', labels: { order: 'order-1' } };
    expect(driver.replayed().findJobs(filter, undefined, 10, 150).next).toBeUndefined();
    const { jobs, next } = driver.machine.findJobs(filter, undefined, 10, 150);
    expect({ jobs, next }).toEqual({ jobs: [], next: ids[63] });
    expect(driver.machine.findJobs(filter, next, 10, Infinity).jobs).toMatchObject([{ jobId: ids[1] }]);
  });

  test('are found by label, text and queue', () => {
    const { driver, ids } = checkpointed(mixedSpec);
    const found = (filter: Partial<JobFilter>): JobId[] =>
      driver.machine.listJobs({ states: [], queue: '', ...filter }, undefined, JOBS).map(({ jobId }) => jobId);
    expect(found({ labels: { order: 'order-40' } })).toEqual([ids[40]]);
    expect(found({ labels: { order: 'order-4' }, queue: 'urgent' })).toEqual([ids[4]]);
    expect(found({ labels: { order: 'order-5' }, queue: 'urgent' })).toEqual([]);
    expect(found({ labels: { other: 'order-5' } })).toEqual([]);
    expect(found({ text: '--order order-33 "ü"' })).toEqual([ids[33]]);
  });

  test('go through a change, a cancellation and a run as those that never were packed', () => {
    const { driver, specs, ids } = checkpointed((at) => orderSpec(at));
    const [changed = '', cancelled = '', ...others] = ids;
    driver.open(aWorker('w1'));
    driver.command({ type: 'changeJob', jobId: changed, ifRevision: undefined, priority: 7, queue: 'urgent' });
    driver.command({ type: 'cancelJob', jobId: cancelled, reason: '' });
    for (const jobId of others.slice(0, 28)) {
      const attempt = driver.assign(jobId, 'w1');
      writeCheckpoint(driver);
      driver.finish('w1', attempt);
    }
    writeCheckpoint(driver);
    expect(driver.job(changed).spec).toStrictEqual({ ...specs[0], priority: 7, queue: 'urgent' });
    expect(ids.slice(1).map((id) => driver.job(id).spec)).toStrictEqual(specs.slice(1));
    expect(viewOf(driver.machine)).toBe(viewOf(driver.replayed()));
    // The specs of the first 32 jobs were stored together in one encoded string. Most of those jobs have finished. So
    // the specs of the others were decoded into objects, which lets the string be freed.
    expect(packedCount(driver.machine, ids)).toBe(JOBS - 32);
  });
});
