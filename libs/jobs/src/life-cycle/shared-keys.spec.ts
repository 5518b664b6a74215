import { CONSUMER, ConsumerDriver, receive } from '../features/durable-steps/messages/consumers.spec-support.js';
import { causeOf } from '../features/durable-steps/retry/journal-retry.spec-support.js';
import type { JobId } from '../model/records/jobs/job.js';

let driver: ConsumerDriver;
/** A consumer that has failed on the message 1, and has the unread message 2. */
let failed: JobId;
/** The key's next job, which has the message 3 and has not started. */
let successor: JobId;

beforeEach(() => {
  driver = new ConsumerDriver();
  failed = driver.sendTo(CONSUMER, '1');
  driver.sendTo(CONSUMER, '2');
  driver.attempt(failed, 'failed', receive('next'));
  successor = driver.sendTo(CONSUMER, '3');
});

function statuses(jobIds = [failed, successor]): string[] {
  return jobIds.map((jobId) => driver.job(jobId).waitReason ?? driver.job(jobId).state);
}

it('a retried consumer goes before a successor that has not started, until it waits for a message', () => {
  driver.retryWith(failed);
  expect(driver.sendTo(CONSUMER, '4')).toBe(successor);
  driver.round(failed);
  driver.round(failed);
  expect(statuses()).toEqual(['ready', 'uniqueKey']);
  driver.runUntil(failed, receive('next'));
  expect(statuses()).toEqual(['message', 'ready']);
});

it.each([
  ['a message', () => driver.sendTo(CONSUMER, '4')],
  ['its timeout', () => driver.advance(100)],
])('an idle successor that is woken by %s waits for the retried consumer, and gets its messages first', (_, wake) => {
  driver.round(successor);
  driver.runUntil(successor, receive('next', { timeoutMs: 100 }));
  driver.retryWith(failed);
  wake();
  expect(statuses()).toEqual(['ready', 'uniqueKey']);
  driver.attempt(failed, 'succeeded');
  expect(statuses()).toEqual(['succeeded', 'ready']);
  expect(driver.unread(successor)[0]).toBe('2');
});

it('a sleeping successor keeps the key, and polling consumers then take turns at their restarts', () => {
  driver.runUntil(successor, { kind: 'sleep', name: 'gather', sleepMs: 100 });
  driver.retryWith(failed);
  expect(statuses()).toEqual(['uniqueKey', 'sleep']);
  driver.advance(100);
  driver.round(successor);
  expect(statuses()).toEqual(['ready', 'uniqueKey']);
  for (let round = 0; round < 3; round += 1) driver.round(failed);
  expect(statuses()).toEqual(['uniqueKey', 'ready']);
});

it('neither a second retry nor a new delay lets a consumer run beside its successor', () => {
  const attempt = driver.assign(successor, 'w');
  driver.retryWith(failed);
  expect(causeOf(driver.retryWith(failed))).toBe('uniqueKeyTaken');
  driver.command({
    type: 'changeJob',
    jobId: failed,
    ifRevision: undefined,
    priority: undefined,
    queue: undefined,
    delayMs: 100,
  });
  driver.advance(100);
  expect(statuses()).toEqual(['uniqueKey', 'assigned']);
  driver.finish('w', attempt);
  expect(statuses()).toEqual(['ready', 'succeeded']);
});

it('a redrive retries all failed consumers of a key, oldest first, and a submitted job waits for them all', () => {
  driver.attempt(successor, 'failed');
  const submitted = driver.submitOne(CONSUMER);
  driver.command({ type: 'redriveQueue', queue: CONSUMER.queue, limit: 10 });
  expect(statuses([failed, successor, submitted])).toEqual(['ready', 'uniqueKey', 'uniqueKey']);
  driver.cancel(failed);
  expect(statuses([successor, submitted])).toEqual(['ready', 'uniqueKey']);
});

it('a consumer that was cancelled before its start can be retried beside a pending job', () => {
  driver.cancel(successor);
  const third = driver.sendTo(CONSUMER, '4');
  driver.retryWith(successor);
  expect(statuses([successor, third])).toEqual(['ready', 'uniqueKey']);
});

it('the retry of a consumer that has succeeded is refused while its key is taken', () => {
  driver.attempt(successor, 'succeeded', receive('next'));
  driver.sendTo(CONSUMER, '4');
  expect(causeOf(driver.retryWith(successor))).toBe('uniqueKeyTaken');
});
