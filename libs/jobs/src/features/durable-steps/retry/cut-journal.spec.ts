import type { Journal } from '../../../model/records/journals/journal.js';
import { anEnd, Driver } from '../../../testing/machine.spec-support.js';
import { aHandlerJob } from '../calls/calls.spec-support.js';
import { cutJournal } from './cut-journal.js';
import { causeOf, RetryDriver, step } from './journal-retry.spec-support.js';

const APPROVAL = { kind: 'signal', name: 'approve', timeoutMs: 1_000, prompt: '' } as const;
const INTERRUPTED = { ...step('mail', ''), error: { type: 'Error', message: 'no route', details: '' } };

function finishedJob(outcome: 'succeeded' | 'failed') {
  const driver = new RetryDriver();
  const jobId = driver.submitOne(aHandlerJob());
  const scope = driver.attempt(jobId, outcome, step('charge'), step('ship'), INTERRUPTED);
  return { driver, jobId, scope };
}

/** Fails a job after its wait for a signal has timed out, and after it has recorded `later`. */
function afterTimeout(...later: readonly ReturnType<typeof step>[]) {
  const driver = new RetryDriver();
  const attempt = driver.startCaller();
  driver.record(attempt, step('charge'), APPROVAL);
  driver.nowMs += 1_000;
  driver.record(attempt, APPROVAL, ...later);
  driver.finish('w', attempt, anEnd('failed'));
  return { driver, jobId: attempt.jobId };
}

it.each([
  ['a plain retry', (driver: RetryDriver, jobId: string) => driver.retryWith(jobId)],
  ['a redrive', (driver: RetryDriver) => driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 })],
])('%s of a failed job keeps its journal and its keys', (_what, retry) => {
  const { driver, jobId, scope } = finishedJob('failed');
  retry(driver, jobId);
  expect(driver.job(jobId).state).toBe('ready');
  expect(driver.namesOf(jobId)).toEqual(['charge', 'ship', 'mail']);
  expect(driver.scopeOf(jobId)).toBe(scope);
});

it('a job that has succeeded starts with an empty journal and new keys', () => {
  const { driver, jobId, scope } = finishedJob('succeeded');
  driver.retryWith(jobId);
  expect(driver.namesOf(jobId)).toEqual([]);
  expect(driver.scopeOf(jobId)).not.toBe(scope);
});

it.each([
  ['failed', 'ship', ['charge']],
  ['failed', 'mail', ['charge', 'ship']],
  ['succeeded', 'ship', ['charge']],
] as const)('a job that has %s keeps the entries before %s', (outcome, fromEntry, kept) => {
  const { driver, jobId } = finishedJob(outcome);
  driver.retryWith(jobId, { fromEntry });
  expect(driver.namesOf(jobId)).toEqual(kept);
});

it('each cut gives the job a scope that it has never had', () => {
  const { driver, jobId, scope } = finishedJob('failed');
  const scopes = new Set([scope]);
  for (const cut of [{ fresh: true }, { fromEntry: 'charge' }, { fresh: true }] as const) {
    driver.retryWith(jobId, cut);
    expect(driver.namesOf(jobId)).toEqual([]);
    scopes.add(driver.attempt(jobId, 'failed', step('charge')));
  }
  expect(scopes.size).toBe(4);
});

it('an unknown name is refused with the names that exist', () => {
  const { driver, jobId } = finishedJob('failed');
  expect(driver.retryWith(jobId, { fromEntry: 'chrage' })).toMatchObject({
    refusal: { cause: 'entryUnknown', names: ['charge', 'ship', 'mail'] },
  });
  expect(driver.job(jobId).state).toBe('failed');
});

it('a cut is refused for an unfinished job, and below feature level 13', () => {
  const driver = new RetryDriver();
  expect(causeOf(driver.retryWith(driver.submitOne(aHandlerJob({ delayMs: 1_000 })), { fresh: true }))).toBe(
    'unfinished',
  );
  const old = new Driver();
  old.raiseLevel(12);
  const command = { type: 'retryJob', jobId: old.submitOne(), ifRevision: undefined, fromEntry: 'a' } as const;
  expect(causeOf(old.command(command))).toBe('featureLevelTooLow');
});

it('early signals survive a cut from an entry, but not a fresh start', () => {
  const { driver, jobId } = finishedJob('failed');
  const journal = { ...driver.job(jobId).journal, keptSignals: [{ name: 'approve' }] } as unknown as Journal;
  expect(cutJournal(journal, false, { fromEntry: 'charge' }).keptSignals).toHaveLength(1);
  expect(cutJournal(journal, false, { fresh: true }).keptSignals).toEqual([]);
});

it('a signal that timed out last is awaited again with a new timeout', () => {
  const { driver, jobId } = afterTimeout();
  driver.retryWith(jobId);
  driver.record(driver.assign(jobId, 'w'), APPROVAL);
  expect(driver.job(jobId).journal?.entries[1]).toMatchObject({ state: 'waiting', untilMs: driver.nowMs + 1_000 });
});

it.each([{}, { fromEntry: 'refund' }])('a failed wait after which the handler went on stays failed (%j)', (cut) => {
  const { driver, jobId } = afterTimeout(step('refund'));
  driver.retryWith(jobId, cut);
  expect(driver.job(jobId).journal?.entries[1]).toMatchObject({ name: 'approve', state: 'failed' });
});

it('a sleep that was cancelled keeps its end', () => {
  const driver = new RetryDriver();
  const attempt = driver.startCaller();
  const untilMs = driver.nowMs + 60_000;
  driver.record(attempt, { kind: 'sleep', name: 'nap', sleepMs: 60_000 });
  driver.finish('w', attempt, anEnd('failed', { suspendedOn: 'nap' }));
  driver.cancel(attempt.jobId);
  driver.nowMs += 5_000;
  driver.retryWith(attempt.jobId);
  expect(driver.job(attempt.jobId).journal?.entries).toMatchObject([{ state: 'waiting', untilMs }]);
});
