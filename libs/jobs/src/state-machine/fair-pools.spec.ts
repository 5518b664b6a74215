import type { Command } from '../model/commands/commands.js';
import type { JobId } from '../model/records/jobs/job.js';
import { aNode, aSpec, aWorker } from '../testing/machine.spec-support.js';
import type { Driver } from '../testing/machine.spec-support.js';
import { LEVEL_BEFORE, PoolDriver, times } from './fair-pools.spec-support.js';

describe('the dead letter of a quiet queue', () => {
  const isKept = (driver: Driver, jobId: JobId) => driver.machine.job(jobId) !== undefined;

  it('outlasts any number of failures in other queues, which lose their oldest', () => {
    const driver = new PoolDriver({ maxDeadLetters: 7 });
    const quiet = driver.fail('nightly');
    const web = driver.expire(50, { queue: 'web' });
    const mail = driver.expire(50, { queue: 'mail' });
    const kept = [quiet, ...web, ...mail].filter((jobId) => isKept(driver, jobId));
    expect(kept).toEqual([quiet, ...web.slice(-3), ...mail.slice(-3)]);
  });

  it('is the first to leave below the feature level, as in released versions', () => {
    const driver = new PoolDriver({ maxDeadLetters: 7 }, LEVEL_BEFORE);
    const quiet = driver.fail('nightly');
    driver.expire(7, { queue: 'web' });
    expect(isKept(driver, quiet)).toBe(false);
  });
});

it("a quiet queue's retried job stays in the state beside those of a busy queue", () => {
  const driver = new PoolDriver({ maxFinishedJobs: 3 });
  const jobIds = ['nightly', 'web', 'web', 'web', 'web'].map((queue) => {
    const jobId = driver.fail(queue);
    driver.retry(jobId);
    driver.finish('w1', driver.assign(jobId, 'w1'));
    return jobId;
  });
  expect(driver.retired.map(({ jobId }) => jobId)).toEqual(jobIds.slice(1, 3));
});

it('short-lived workers push out neither a cordon nor the record of an agent', () => {
  const driver = new PoolDriver({ maxOfflineWorkers: 4 });
  const comeAndGo = (workerId: string, handlers: readonly string[]): Command[] => [
    { type: 'openAgentSession', worker: aWorker(workerId, { runsExec: handlers.length === 0, handlers }), held: [] },
    { type: 'closeWorker', workerId, incarnation: 1, cause: 'left' },
  ];
  driver.commands([...comeAndGo('agent', []), ...comeAndGo('cordoned', ['email'])]);
  driver.schedule('cordoned', 'cordoned');
  driver.alsoRestored(times(10, (index) => comeAndGo(`pod-${index}`, ['email'])).flat());
  const workerIds = driver.machine.workers().map(({ workerId }) => workerId);
  expect(workerIds).toEqual(['agent', 'cordoned', 'pod-8', 'pod-9', 'w1']);
});

it("the registrations of workers don't push out a coordinator's", () => {
  const driver = new PoolDriver({ maxNodes: 3 });
  driver.command({ type: 'registerNode', node: aNode('c1', { kind: 'coordinator' }) });
  driver.alsoRestored(times(5, (index) => ({ type: 'registerNode', node: aNode(`w${index}`) })));
  expect(driver.machine.nodes().map(({ nodeId }) => nodeId)).toEqual(['c1', 'w3', 'w4']);
});

it('an applied entry names the queue of each event about a job', () => {
  const driver = new PoolDriver();
  const specs = [aSpec({ queue: 'web' }), aSpec({ queue: 'mail' })];
  const { events, eventQueues = [] } = driver.apply(
    driver.envelope({ type: 'registerNode', node: aNode('w2') }),
    driver.envelope({ type: 'submitJobs', specs, idempotencyKey: '' }),
  );
  expect(events.map((_, index) => eventQueues[index])).toEqual([undefined, 'web', 'mail']);
});
