import { aHandlerJob, base64, handlerJobs } from '../features/durable-steps/calls/calls.spec-support.js';
import { RetryDriver } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import type { AttemptRef } from '../model/commands/commands.js';
import { MAX_KEPT_ATTEMPTS } from '../model/records/options.js';
import { submittedSpec } from '../model/records/jobs/rounds.js';
import { runTimesOf } from '../model/records/schedules/run-times.js';
import { jobWithoutSecrets } from '../model/records/secrets/secrets.js';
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

  it('a job keeps its first start after that attempt is forgotten, until it is retried', () => {
    const jobId = driver.submitOne(aHandlerJob());
    const firstStartMs = driver.nowMs;
    for (let round = 0; round <= MAX_KEPT_ATTEMPTS; round += 1) {
      const end = anEnd('failed', { restarted: true });
      const startedAtMs = driver.nowMs;
      driver.report('w', driver.assign(jobId, 'w'), { startedAtMs, end });
      driver.advance(1_000);
    }
    expect(runTimesOf(driver.job(jobId))).toEqual({ startedAtMs: firstStartMs, durationMs: undefined });
    driver.attempt(jobId, 'failed');
    driver.advance(1_000);
    driver.retry(jobId);
    expect(runTimesOf(driver.job(jobId)).startedAtMs).toBeUndefined();
  });

  it('a secret payload stays hidden after a restart has replaced it', () => {
    const payload = base64('top secret');
    const task = { ...aHandlerJob().task, payload, secretPayload: true } as const;
    const attempt = driver.startCaller({ task });
    restart(attempt, '2');
    expect(JSON.stringify(jobWithoutSecrets(driver.job(attempt.jobId)))).not.toContain(payload);
  });

  it.each([
    ['1', '2', {}],
    ['9', '9', {}],
    ['1', '2', { array: { size: 1, maxRunning: 0, maxFailed: 0 } }],
    ['9', '9', { array: { size: 1, maxRunning: 0, maxFailed: 0 } }],
  ])('a run that went from page 1 to 2, and is corrected with page %s, loads page %s (%j)', (given, page, more) => {
    const loading = (first: string) => {
      const task = { ...aHandlerJob().task, payload: base64(first) };
      return aHandlerJob({ task, ...more });
    };
    const jobId = driver.submitOne(loading('1'));
    const handlerJob = () => ('array' in more ? driver.child(jobId, 0) : jobId);
    restart(driver.assign(handlerJob(), 'w'), '2');
    driver.cancel(jobId);
    const ended = { ...driver.job(jobId), firing: { scheduleId: 'load', nominalMs: 0, origin: 'trigger' } } as const;
    expect(driver.retryWith(jobId, { ended, corrected: loading(given) }).type).toBe('jobChanged');
    expect(driver.job(handlerJob()).spec.task).toMatchObject({ payload: base64(page) });
    expect(submittedSpec(driver.job(handlerJob())).task).toMatchObject({ payload: base64(given) });
  });

  it('a cancelled job does not restart', () => {
    const attempt = driver.startCaller();
    driver.cancel(attempt.jobId);
    restart(attempt, '2');
    expect(driver.job(attempt.jobId).state).toBe('cancelled');
  });
});
