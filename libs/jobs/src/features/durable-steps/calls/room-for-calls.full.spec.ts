import type { JobSpec } from '../../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../../model/records/queues/queue.js';
import type { QueueSettings } from '../../../model/records/queues/queue.js';
import { anEnd, aWorker } from '../../../testing/machine.spec-support.js';
import { aHandlerJob, base64, CallDriver, callWrite, handlerJobs, returning } from './calls.spec-support.js';

const SNOOZE_MS = 3_000;

function setQueue(driver: CallDriver, changes: Partial<QueueSettings>): void {
  const settings = { ...NO_QUEUE_SETTINGS, ...changes };
  expect(driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined }).type).not.toBe(
    'refused',
  );
}

/**
 * Runs the jobs one at a time, oldest first, until none is left. Each job above `depth` calls `specs` and waits. Returns
 * the most jobs that were unfinished at once.
 */
function drain(driver: CallDriver, specs: readonly JobSpec[], depth = 1): number {
  let mostJobs = 0;
  for (let turn = 0; driver.machine.backlog().jobs > 0; turn += 1) {
    if (turn > 500) throw new Error('the backlog does not drain');
    mostJobs = Math.max(mostJobs, driver.machine.backlog().jobs);
    const job = driver.machine.oldestReady('default');
    if (job === undefined) {
      driver.nowMs += SNOOZE_MS;
      driver.command({ type: 'advanceTime' });
      continue;
    }
    const attempt = driver.assign(job.jobId, 'w');
    const isDone = (job.calledBy?.depth ?? 0) === depth || driver.callOf(job.jobId)?.state === 'succeeded';
    if (isDone) driver.finish('w', attempt, returning('1'));
    else if (driver.call(attempt, specs).outcome === 'accepted') driver.suspend(attempt);
    else driver.finish('w', attempt, anEnd('failed', { snoozeMs: SNOOZE_MS }));
  }
  return mostJobs;
}

describe('room for called jobs', () => {
  it.each<[string, Partial<QueueSettings>]>([
    ['without limits', {}],
    ['in a queue that runs one job at a time', { maxRunning: 1 }],
    ['under one limit key', { maxRunningPerKey: 1 }],
    ['in a queue whose cap they fill', { maxUnfinished: 5 }],
  ])('callers and their jobs finish on one worker with a capacity of 1, %s', (_, settings) => {
    const driver = new CallDriver({}, { capacity: 1 });
    setQueue(driver, settings);
    driver.submit(...handlerJobs(5, { limitKey: 'k' }));

    expect(drain(driver, handlerJobs(3, { limitKey: 'k' }))).toBe(20);
    expect(driver.machine.counts().succeeded).toBe(20);
  });

  it('calls may exceed the limit on unfinished jobs by a quarter, and then have to wait', () => {
    const driver = new CallDriver({ maxUnfinishedJobs: 8 });
    const callers = driver.submit(...handlerJobs(8)).map((jobId) => driver.assign(jobId, 'w'));

    const results = driver.write(...callers.slice(0, 3).map((caller) => callWrite(caller, handlerJobs(1))));

    expect(results.map(({ outcome }) => outcome)).toEqual(['accepted', 'accepted', 'noRoom']);
    expect(driver.job(callers[2]?.jobId ?? '').journal).toBeUndefined();
  });

  it('a backlog that is full of callers drains, even if their jobs call more jobs than a quarter holds', () => {
    const driver = new CallDriver({ maxUnfinishedJobs: 4 });
    driver.submit(...handlerJobs(4));

    expect(drain(driver, handlerJobs(2), 2)).toBe(4 + 2 + 2);
    expect(driver.machine.counts().succeeded).toBe(4 * (1 + 2 + 4));
  });

  it("a backlog drains although its callers' own attempts have taken it far over the budget", () => {
    const driver = new CallDriver();
    driver.submit(...handlerJobs(6));
    driver.command({ type: 'setBacklogBudget', budgetBytes: driver.machine.backlog().usedBytes });

    expect(drain(driver, handlerJobs(2))).toBe(6 + 2);
    expect(driver.machine.counts().succeeded).toBe(18);
  });

  it("calls wait once they would exceed a coordinator's memory limit by a quarter", () => {
    const driver = new CallDriver();
    const callers = [driver.startCaller(), driver.startCaller(), driver.startCaller()];
    driver.command({ type: 'setMemoryLimits', limits: [{ memberId: 'c1', totalBytes: 100_000, heapBytes: 100_000 }] });
    const large = aHandlerJob({}, base64('x'.repeat(55_000)));

    const results = driver.write(...callers.map((caller) => callWrite(caller, [large])));

    expect(results.map(({ outcome }) => outcome)).toEqual(['accepted', 'accepted', 'noRoom']);
  });

  it('a call that is larger than the whole backlog is refused for good', () => {
    const driver = new CallDriver({ maxUnfinishedJobs: 8 });
    const caller = driver.startCaller();
    driver.command({ type: 'setBacklogBudget', budgetBytes: 1_000 });

    expect(driver.call(caller, handlerJobs(9))).toMatchObject({
      outcome: 'refused',
      message: expect.stringContaining('at most 8') as string,
    });
    expect(driver.call(caller, handlerJobs(7))).toMatchObject({
      outcome: 'refused',
      message: expect.stringContaining('holds 1000') as string,
    });
  });

  it.each([{ maxJobsPerEntry: 5 }, { maxJobsPerCommand: 4 }, { maxBytesPerSlice: 4_000 }])(
    'a call waits for a later log entry once its own entry has reached %o',
    (options) => {
      const driver = new CallDriver(options);
      const callers = [driver.startCaller(), driver.startCaller(), driver.startCaller()];
      const writes = callers.map((caller) => callWrite(caller, handlerJobs(2)));

      expect(driver.write(...writes).map(({ outcome }) => outcome)).toEqual(['accepted', 'accepted', 'noRoom']);
      expect(driver.write(...writes).map(({ outcome }) => outcome)).toEqual(['accepted', 'accepted', 'accepted']);
    },
  );

  it('a cluster that is on hold after a restore creates no called jobs', () => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    driver.open(aWorker('w', { handlers: ['work'] }), [caller]);

    expect(driver.call(caller, handlerJobs(1)).outcome).toBe('noRoom');
  });
});
