import { aHandlerJob, CallDriver, handlerJobs, returning } from '../features/durable-steps/calls/calls.spec-support.js';
import type { AttemptReport } from '../model/commands/commands.js';
import type { JobId } from '../model/records/jobs/job.js';

const JOURNAL_BYTES = 60_000;

/** Suspends a caller with a large journal on the jobs. */
function callWithLargeJournal(driver: CallDriver, specs = handlerJobs(1)) {
  const attempt = driver.startCaller();
  const value = JSON.stringify(attempt.jobId + 'x'.repeat(JOURNAL_BYTES));
  driver.write({ ...attempt, entry: { kind: 'step', name: 'load', durationMs: 0, isCaught: false, value } });
  return { callerId: attempt.jobId, children: driver.callAndWait(attempt, specs) };
}

function endReports(driver: CallDriver, jobIds: readonly JobId[]): AttemptReport[] {
  const rest = { startedAtMs: driver.nowMs, finishedAtMs: driver.nowMs, end: returning('1') };
  return jobIds.map((jobId) => ({ ...driver.assign(jobId, 'w'), ...rest }));
}

function weigh(driver: CallDriver, reports: readonly AttemptReport[]): number {
  return driver.machine.memory.decodedBytesOf({ type: 'reportAttempts', workerId: 'w', incarnation: 1, reports });
}

it('the reports of called jobs weigh as much as their callers, and are split by that weight', () => {
  const driver = new CallDriver();
  const children = Array.from({ length: 12 }, () => callWithLargeJournal(driver).children).flat();
  const reports = endReports(driver, children);

  const chunks = driver.machine.memory.splitByDecodedBytes(reports, 2 * JOURNAL_BYTES);

  expect(weigh(driver, reports)).toBeGreaterThan(12 * JOURNAL_BYTES);
  expect(chunks.length).toBeGreaterThan(1);
  expect(chunks.flat()).toEqual(reports);
});

it('the jobs of one caller count it once, and jobs without a caller weigh nothing', () => {
  const driver = new CallDriver();
  const ofOneCaller = endReports(driver, callWithLargeJournal(driver, handlerJobs(5)).children);
  const plain = endReports(driver, driver.submit(...handlerJobs(5)));

  expect(driver.machine.memory.splitByDecodedBytes([...ofOneCaller, ...plain], 2 * JOURNAL_BYTES)).toHaveLength(1);
  expect(weigh(driver, plain)).toBe(0);
});

it('cancelling a job with a large journal, or a job that it has called, weighs as much as that journal', () => {
  const driver = new CallDriver();
  const { callerId, children } = callWithLargeJournal(driver);
  for (const jobId of [callerId, ...children]) {
    const bytes = driver.machine.memory.decodedBytesOf({ type: 'cancelJob', jobId, reason: '' });
    expect(bytes).toBeGreaterThan(JOURNAL_BYTES);
  }
});

it("called jobs that expire together are spread over commands by the size of their callers' journals", () => {
  const driver = new CallDriver({ maxBytesPerSlice: 2 * JOURNAL_BYTES });
  const spec = aHandlerJob({ scheduleToStartTimeoutMs: 1_000 });
  const callers = Array.from({ length: 4 }, () => callWithLargeJournal(driver, [spec]).callerId);
  driver.nowMs += 2_000;

  driver.command({ type: 'advanceTime' });
  expect(driver.statesOf(callers)).toEqual(['ready', 'ready', 'waiting', 'waiting']);
  driver.command({ type: 'advanceTime' });
  expect(driver.statesOf(callers)).toEqual(['ready', 'ready', 'ready', 'ready']);
});
