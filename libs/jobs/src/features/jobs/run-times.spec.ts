import { MAX_KEPT_ATTEMPTS } from '../../model/records/options.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { aDurableWorker, aSleep, HANDLER, runUntil } from '../durable-steps/journals.spec-support.js';
import { WorkflowDriver } from '../workflows/workflows.spec-support.js';
import { runTimesOf } from '../../model/records/schedules/run-times.js';

const SLEEP_MS = 100;

/** Returns a job that has slept `sleeps` times and is ready for its next attempt. */
function afterSleeps(sleeps: number) {
  const driver = new WorkflowDriver();
  driver.open(aDurableWorker('w1'));
  const jobId = driver.submitOne(HANDLER);
  const startedAtMs = driver.nowMs;
  for (let index = 0; index < sleeps; index += 1) {
    runUntil(driver, jobId, aSleep(`nap ${index}`, SLEEP_MS));
    driver.pass(SLEEP_MS);
  }
  return { driver, jobId, startedAtMs };
}

describe('the times of a job with durable steps', () => {
  it.each([1, MAX_KEPT_ATTEMPTS + 4])('span %i sleeps, and have no duration until the job ends', (sleeps) => {
    const { driver, jobId, startedAtMs } = afterSleeps(sleeps);
    expect(runTimesOf(driver.job(jobId))).toEqual({ startedAtMs, durationMs: undefined });
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(runTimesOf(driver.job(jobId))).toEqual({ startedAtMs, durationMs: sleeps * SLEEP_MS });
  });

  it('start again with the first attempt after a manual retry', () => {
    const { driver, jobId } = afterSleeps(1);
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    driver.pass(SLEEP_MS);
    driver.retry(jobId);
    expect(runTimesOf(driver.job(jobId)).startedAtMs).toBeUndefined();
    const startedAtMs = driver.nowMs;
    runUntil(driver, jobId, aSleep('another nap', SLEEP_MS));
    driver.pass(SLEEP_MS);
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(runTimesOf(driver.job(jobId))).toEqual({ startedAtMs, durationMs: SLEEP_MS });
  });
});
