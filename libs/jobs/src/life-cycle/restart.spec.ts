import { aHandlerJob, base64, handlerJobs } from '../features/durable-steps/calls/calls.spec-support.js';
import { RetryDriver } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import type { AttemptRef } from '../model/commands/commands.js';
import { submittedSpec } from '../model/records/rounds.js';
import { anEnd } from '../testing/machine.spec-support.js';

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

function restart(attempt: AttemptRef, payload: string): void {
  driver.report('w', attempt, { end: anEnd('failed', { restarted: true }), restartPayload: base64(payload) });
}

describe('restart', () => {
  it('a restart empties the journal, changes the payload and the keys, and cancels unfinished called jobs', () => {
    const attempt = driver.startCaller();
    const { jobId } = attempt;
    const scope = driver.scopeOf(jobId);
    driver.call(attempt, handlerJobs(1));
    const called = driver.childrenOf(jobId);
    restart(attempt, '2');
    expect(driver.job(jobId)).toMatchObject({
      state: 'ready',
      spec: { task: { payload: base64('2') } },
      journal: { entries: [], restarts: 1 },
    });
    expect(driver.scopeOf(jobId)).not.toBe(scope);
    expect(driver.statesOf(called)).toEqual(['cancelled']);
  });

  it('a restarted task keeps its payload and keys when its array is retried and changed', () => {
    const array = driver.submitOne(aHandlerJob({ array: { size: 1, maxRunning: 0, maxFailed: 0 } }));
    restart(driver.assign(driver.child(array, 0), 'w'), '2');
    const scope = driver.attempt(driver.child(array, 0), 'failed');
    driver.retry(array);
    driver.command({ type: 'changeJob', jobId: array, ifRevision: undefined, priority: 5, queue: undefined });
    const task = driver.child(array, 0);
    expect(driver.job(task).spec).toMatchObject({ priority: 5, task: { payload: base64('2') } });
    expect(submittedSpec(driver.job(task)).task).toEqual(driver.job(array).spec.task);
    expect(driver.scopeOf(task)).toBe(scope);
    expect(driver.restarted().job(task)).toEqual(driver.job(task));
  });

  it('a job keeps its submitted payload through restarts, a fresh retry and a checkpoint', () => {
    const jobId = driver.submitOne(aHandlerJob());
    const { spec } = driver.job(jobId);
    for (const page of ['2', '3']) restart(driver.assign(jobId, 'w'), page);
    driver.attempt(jobId, 'failed');
    driver.command({ type: 'retryJob', jobId, ifRevision: undefined, fresh: true });
    expect(driver.job(jobId).spec.task).toMatchObject({ payload: base64('3') });
    expect(submittedSpec(driver.job(jobId))).toEqual(spec);
    expect(driver.restarted().job(jobId)).toEqual(driver.job(jobId));
  });

  it('a cancelled job does not restart', () => {
    const attempt = driver.startCaller();
    driver.cancel(attempt.jobId);
    restart(attempt, '2');
    expect(driver.job(attempt.jobId).state).toBe('cancelled');
  });
});
