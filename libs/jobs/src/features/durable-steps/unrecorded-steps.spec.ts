import type { JournalWrite } from '../../model/commands/journal-commands.js';
import type { AttemptEnd, JobId } from '../../model/records/jobs/job.js';
import { needsAttention } from '../../model/records/jobs/needs-attention.js';
import type { ActiveAttempt } from '../../model/storage/attempt-entry.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { aHandlerJob } from './calls/calls.spec-support.js';
import { RetryDriver, step } from './retry/journal-retry.spec-support.js';

type Entry = JournalWrite['entry'];

const ORDER = aHandlerJob();
const INTERRUPTED: Entry = { ...step('charge', ''), error: { type: 'Error', message: '', details: '' } } as Entry;
const TAX: Entry = { kind: 'patch', name: 'tax', isPatched: true };
const NAP: Entry = { kind: 'sleep', name: 'nap', sleepMs: 10 };
const TIMED_OUT = anEnd('timedOut');
const FAILED = anEnd('failed');

class PatchDriver extends RetryDriver {
  constructor() {
    super({}, ['journals', 'journalsV2', 'journalsV3']);
  }

  /** Runs one attempt, and lets any back-off after it pass. */
  runAttempt(jobId: JobId, end: AttemptEnd, ...entries: readonly Entry[]): void {
    const attempt = this.assign(jobId, 'w');
    this.record(attempt, ...entries);
    this.finish('w', attempt, end);
    this.advance(5_000);
  }

  /** Runs one attempt, and retries the job if that attempt has failed it. */
  runAndRetry(jobId: JobId, end: AttemptEnd, ...entries: readonly Entry[]): void {
    this.runAttempt(jobId, end, ...entries);
    if (this.job(jobId).state === 'failed') this.retryWith(jobId);
  }

  startsWithUnrecordedStep(jobId: JobId): boolean {
    this.assign(jobId, 'w');
    return this.machine.mayHaveUnrecordedStep(this.machine.activeAttempt(jobId) as ActiveAttempt);
  }

  pendingPatches(jobId: JobId): string[] {
    return (this.job(jobId).journal?.patches ?? []).filter(({ isPending }) => isPending).map(({ name }) => name);
  }
}

it.each<[string, AttemptEnd, Entry[], boolean]>([
  ['was lost', anEnd('lost'), [step('reserve')], true],
  ['was lost before its first entry', anEnd('lost'), [], true],
  ['has timed out', TIMED_OUT, [step('reserve')], true],
  ['has crashed', anEnd('failed', { errorType: 'ProcessCrashed' }), [], true],
  ['has failed in a step', FAILED, [INTERRUPTED], true],
  ['could not store a result', anEnd('failed', { errorType: 'DurableStepError' }), [], true],
  ['has failed outside any step', FAILED, [step('reserve')], false],
  ['has snoozed', anEnd('failed', { snoozeMs: 1 }), [], false],
  ['never started', anEnd('lost', { errorType: 'notStarted' }), [], false],
])('after an attempt that %s, the next one learns whether a step may be unrecorded', (_how, end, entries, expected) => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAndRetry(jobId, end, ...entries);
  expect(driver.startsWithUnrecordedStep(jobId)).toBe(expected);
});

it.each<[string, AttemptEnd, Entry[], boolean]>([
  ['recorded a step', FAILED, [step('reserve')], false],
  ['been suspended', anEnd('failed', { suspendedOn: 'nap' }), [NAP], false],
  ['restarted', anEnd('failed', { restarted: true }), [], false],
  ['failed without an entry', FAILED, [], true],
])('a lost attempt counts only until the job has gone on: the next has %s', (_how, end, entries, expected) => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAttempt(jobId, anEnd('lost'));
  driver.runAndRetry(jobId, end, ...entries);
  expect(driver.startsWithUnrecordedStep(jobId)).toBe(expected);
});

it.each([
  [true, anEnd('lost')],
  [false, anEnd('failed', { snoozeMs: 0 })],
])('an attempt that the record no longer lists counts only if it was lost (%s)', (expected, first) => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAttempt(jobId, first);
  for (let round = 0; round < 20; round += 1)
    driver.finish('w', driver.assign(jobId, 'w'), anEnd('failed', { snoozeMs: 0 }));
  expect(driver.startsWithUnrecordedStep(jobId)).toBe(expected);
});

it.each([{ fresh: true }, { fromEntry: 'reserve' }] as const)('the retry %j forgets an unrecorded step', (cut) => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAttempt(jobId, TIMED_OUT, step('reserve'));
  driver.retryWith(jobId, cut);
  expect(driver.startsWithUnrecordedStep(jobId)).toBe(false);
});

it.each([
  [{}, true],
  [{ fresh: true }, false],
] as const)('after the retry %j of an array, its new task knows whether the old one counts', (cut, expected) => {
  const driver = new PatchDriver();
  const arrayId = driver.submitOne({ ...ORDER, array: { size: 1, maxRunning: 0, maxFailed: 0 } });
  driver.runAttempt(driver.child(arrayId, 0), TIMED_OUT);
  driver.retryWith(arrayId, cut);
  expect(driver.startsWithUnrecordedStep(driver.child(arrayId, 0))).toBe(expected);
});

it('a true answer is pending until an entry with an outcome follows it', () => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAndRetry(jobId, FAILED, step('reserve'), { ...TAX, name: 'old', isPatched: false }, TAX, INTERRUPTED);
  expect(driver.pendingPatches(jobId)).toEqual(['tax']);
  driver.runAttempt(jobId, FAILED, step('charge'));
  expect(driver.pendingPatches(jobId)).toEqual([]);
});

it('a wait that begins beside a step leaves a true answer pending', () => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  const attempt = driver.assign(jobId, 'w');
  driver.write({ ...attempt, entry: TAX }, { ...attempt, entry: NAP, openWait: 'nap' });
  expect(driver.pendingPatches(jobId)).toEqual(['tax']);
});

it('a retry from an earlier entry ends a pending patch, because steps then come before it', () => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAttempt(jobId, FAILED, step('reserve'), TAX);
  driver.retryWith(jobId, { fromEntry: 'reserve' });
  expect(driver.job(jobId).journal?.patches).toEqual([{ name: 'tax', isPatched: true }]);
});

it('a job that a patch holds back keeps the reason, and needs attention until a worker has it again', () => {
  const driver = new PatchDriver();
  const jobId = driver.submitOne(ORDER);
  driver.runAttempt(jobId, anEnd('lost'), TAX);
  driver.runAttempt(
    jobId,
    anEnd('failed', { snoozeMs: 5_000, errorType: 'heldByPatch', message: 'it has taken "tax"' }),
  );
  expect(driver.job(jobId).attempts.at(-1)?.end).toMatchObject({ outcome: 'snoozed', message: 'it has taken "tax"' });
  expect(needsAttention(driver.job(jobId))).toBe(true);
  driver.assign(jobId, 'w');
  expect(needsAttention(driver.job(jobId))).toBe(false);
});
