import { aHandlerJob } from '../features/durable-steps/calls/calls.spec-support.js';
import { aSleep } from '../features/durable-steps/journals.spec-support.js';
import { RetryDriver, step } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import type { TriggerSchedule } from '../model/commands/commands.js';
import type { JobId } from '../model/records/jobs/job.js';
import { aScheduleSpec, anEnd } from '../testing/machine.spec-support.js';

const CLEAN_UP_TIMEOUT_MS = 1_000;
const scheduleId = 'nightly';

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
  const spec = aScheduleSpec({ job: aHandlerJob({ cleanUpTimeoutMs: CLEAN_UP_TIMEOUT_MS }) });
  driver.command({ type: 'setSchedule', scheduleId, spec, paused: false });
});

function trigger(fields: Partial<TriggerSchedule> = {}): JobId {
  const events = driver.eventsOf(() => driver.command({ type: 'triggerSchedule', scheduleId, ...fields }));
  return events.find((event) => event.type === 'jobSubmitted')?.jobId ?? '';
}

/** Returns a retried run that has work to undo, and the regular run whose end it waits for. */
function retriedBehindRegularRun(): { retried: JobId; regular: JobId } {
  const retried = trigger();
  driver.attempt(retried, 'failed', step('book'));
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

it('a waiting run that cancelOther replaces cleans up at once, before the new run', () => {
  const { retried } = retriedBehindRegularRun();
  const replacement = trigger({ overlap: 'cancelOther', date: '2020-01-01', today: '2020-01-02' });
  expect(statusOf(retried)).toBe('ready, clean-up running');
  expect(statusOf(replacement)).toBe('overlap, clean-up none');
});
