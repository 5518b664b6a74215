import { aHandlerJob } from '../features/durable-steps/calls/calls.spec-support.js';
import { aSleep } from '../features/durable-steps/journals.spec-support.js';
import { RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import type { TriggerSchedule } from '../model/commands/commands.js';
import type { JobId } from '../model/records/jobs/job.js';
import type { OverlapPolicy } from '../model/records/schedules/schedule.js';
import { aScheduleSpec, anEnd } from '../testing/machine.spec-support.js';

const CLEAN_UP_TIMEOUT_MS = 1_000;
const SLICE = 2;
const scheduleId = 'nightly';

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver({ maxJobsPerSlice: SLICE });
  const spec = aScheduleSpec({ job: aHandlerJob({ cleanUpTimeoutMs: CLEAN_UP_TIMEOUT_MS }) });
  driver.command({ type: 'setSchedule', scheduleId, spec, paused: false });
});

function trigger(fields: Partial<TriggerSchedule> = {}): JobId {
  const events = driver.eventsOf(() => driver.command({ type: 'triggerSchedule', scheduleId, ...fields }));
  return events.find((event) => event.type === 'jobSubmitted')?.jobId ?? '';
}

function triggerForOtherDay(overlap: OverlapPolicy): JobId {
  return trigger({ overlap, date: '2020-01-01', today: '2020-01-02' });
}

/** Returns a run that has failed after a step. */
function failedRun(): JobId {
  const jobId = trigger();
  driver.attempt(jobId, 'failed', step('book'));
  return jobId;
}

/** Returns a retried run that has work to undo, and the regular run whose end it waits for. */
function retriedBehindRegularRun(): { retried: JobId; regular: JobId } {
  const retried = failedRun();
  const regular = trigger();
  driver.retry(retried);
  return { retried, regular };
}

function statusOf(jobId: JobId): string {
  const { state, waitReason, journal } = driver.job(jobId);
  return `${waitReason ?? state}, clean-up ${journal?.cleanUp?.state ?? 'none'}`;
}

it('a retried run that is cancelled while it waits for its turn cleans up at its turn, with its whole time', () => {
  const { retried, regular } = retriedBehindRegularRun();
  driver.cancel(retried);
  driver.advance(3_600_000);
  expect(statusOf(retried)).toBe('overlap, clean-up running');
  driver.restarted().checkInvariants();

  driver.attempt(regular, 'succeeded');
  expect(statusOf(retried)).toBe('ready, clean-up running');
  driver.assign(retried, 'w');
  expect(driver.job(retried).journal?.cleanUp?.deadlineMs).toBe(driver.nowMs + CLEAN_UP_TIMEOUT_MS);
});

it('a run that is retried to finish its clean-up waits for its turn', () => {
  const retried = trigger();
  driver.runUntil(retried, aSleep('nap', 60_000));
  driver.cancel(retried);
  const cleanUp = driver.assign(retried, 'w');
  driver.record(cleanUp, { kind: 'caught', name: 'nap' }, step('undo'));
  driver.finish('w', cleanUp, anEnd('failed'));
  const regular = trigger();

  driver.retry(retried);
  expect(statusOf(retried)).toBe('overlap, clean-up running');
  driver.attempt(regular, 'succeeded');
  expect(statusOf(retried)).toBe('ready, clean-up running');
});

it("a forced cancellation ends a clean-up's wait for its turn", () => {
  const { retried } = retriedBehindRegularRun();
  driver.cancel(retried);
  driver.command({ type: 'cancelJob', jobId: retried, reason: '', force: true });
  expect(statusOf(retried)).toBe('cancelled, clean-up aborted');
});

it('a waiting run that cancelOther replaces cleans up after the regular run, and before the new run', () => {
  const { retried, regular } = retriedBehindRegularRun();
  const replacement = triggerForOtherDay('cancelOther');
  driver.advance(1);
  expect(statusOf(retried)).toBe('overlap, clean-up running');

  driver.attempt(regular, 'succeeded');
  expect(statusOf(retried)).toBe('ready, clean-up running');
  expect(statusOf(replacement)).toBe('overlap, clean-up none');
  driver.attempt(retried, 'failed');
  expect(statusOf(replacement)).toBe('ready, clean-up none');
});

it("terminateOther ends a clean-up's wait for its turn", () => {
  const { retried } = retriedBehindRegularRun();
  driver.cancel(retried);
  triggerForOtherDay('terminateOther');
  expect(statusOf(retried)).toBe('cancelled, clean-up aborted');
});

it('replaced runs that a sweep cancels in several slices clean up one at a time, once the sweep is over', () => {
  const retried = Array.from({ length: 3 * SLICE }, failedRun);
  const regular = trigger();
  for (const jobId of retried) driver.retry(jobId);
  const replacement = triggerForOtherDay('cancelOther');
  driver.attempt(regular, 'succeeded');
  for (let slice = 0; slice < retried.length; slice++) driver.advance(1);

  for (const [index, jobId] of retried.entries()) {
    const [first, ...others] = retried.slice(index).map(statusOf);
    expect(first).toBe('ready, clean-up running');
    expect(others.filter((status) => status !== 'overlap, clean-up running')).toEqual([]);
    driver.attempt(jobId, 'failed');
  }
  expect(statusOf(replacement)).toBe('ready, clean-up none');
});

it.each(['turn', 'called job'])(
  'a clean-up waits for its turn and its called job, when the %s comes first',
  (first) => {
    const retried = trigger();
    const [calledId = ''] = driver.callAndWait(driver.assign(retried, 'w'), [aHandlerJob()]);
    driver.attempt(calledId, 'failed');
    driver.attempt(retried, 'failed');
    const regular = trigger();
    driver.retry(retried);
    // A retry of the called job itself starts it before its caller's turn.
    driver.retry(calledId);
    const called = driver.assign(calledId, 'w');
    driver.cancel(retried);
    expect(driver.job(retried).journal?.cleanUp?.awaitsCalledJobs).toBe(true);

    const endRegularRun = () => driver.attempt(regular, 'succeeded');
    const endCalledJob = () => driver.finish('w', called, anEnd('cancelled'));
    const [endFirst, endSecond] = first === 'turn' ? [endRegularRun, endCalledJob] : [endCalledJob, endRegularRun];
    endFirst();
    driver.advance(2 * CLEAN_UP_TIMEOUT_MS);
    expect(statusOf(retried)).toBe(`${first === 'turn' ? 'call' : 'overlap'}, clean-up running`);
    endSecond();
    expect(statusOf(retried)).toBe('ready, clean-up running');
  },
);
