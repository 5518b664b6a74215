import type { JobSpec } from '../../../model/records/jobs/job.js';
import { MAX_MAILBOX_BYTES } from '../../../model/records/journals/mailbox.js';
import { aSpec, reported } from '../../../testing/machine.spec-support.js';
import { returning } from '../calls/calls.spec-support.js';
import { entriesOf } from '../journals.spec-support.js';
import { step } from '../retry/journal-retry.spec-support.js';
import { CONSUMER, ConsumerDriver, receive } from './consumers.spec-support.js';

const SECRET: JobSpec = { ...CONSUMER, task: { kind: 'handler', handler: 'work', payload: '', secretPayload: true } };

let driver: ConsumerDriver;

beforeEach(() => {
  driver = new ConsumerDriver();
});

/** Starts a consumer that has received the message 1, and has the unread message 2. */
function startBusyConsumer(spec = CONSUMER) {
  const attempt = driver.assign(driver.sendTo(spec, '1'), 'w');
  driver.record(attempt, receive('next'));
  driver.sendTo(spec, '2');
  return attempt;
}

it('a last receive that found nothing takes a late message, and the steps before it stay finished', () => {
  const attempt = driver.startCaller(CONSUMER);
  const { jobId } = attempt;
  driver.record(attempt, step('open'), receive('next', { timeoutMs: 0 }));
  driver.sendTo(jobId, '1');
  driver.finish('w', attempt);
  expect(driver.finish('w', attempt)).toEqual(reported('duplicate'));
  expect(entriesOf(driver, jobId)).toEqual(['open succeeded', 'next waiting']);
  expect(driver.attempt(jobId, 'succeeded', receive('next', { timeoutMs: 0 }))).toBe(jobId);
  expect(driver.job(jobId)).toMatchObject({
    state: 'succeeded',
    journal: { entries: [{}, { messages: [{ data: '1' }] }] },
  });
});

it('a job succeeds with its result, keeps the messages for its id, and passes on those for its key', () => {
  const attempt = startBusyConsumer();
  const { jobId } = attempt;
  driver.sendTo(jobId, '3');
  driver.sendTo(CONSUMER, '4', 'other');
  driver.finish('w', attempt, returning('done'));
  expect(driver.job(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ end: returning('done') }] });
  expect(driver.unread(jobId)).toEqual(['3']);
  expect(driver.unread(driver.passedOnTo(jobId))).toEqual(['2', '4']);
});

it('the first round decides what is passed on, and gives the next job its payload but not its expiry', () => {
  const jobId = driver.sendTo({ ...SECRET, expiresAtMs: driver.nowMs + 1_000 }, '1');
  driver.round(jobId);
  driver.advance(2_000);
  driver.sendTo(SECRET, '2');
  driver.attempt(jobId, 'succeeded', receive('confirm', { topics: ['confirm'], timeoutMs: 0 }));
  const { state, spec } = driver.job(driver.passedOnTo(jobId));
  expect({ state, spec }).toEqual({ state: 'ready', spec: SECRET });
});

it('the step keys of a chain of jobs derive from its first job, so that a restore repeats them', () => {
  const first = driver.sendTo(CONSUMER, '1');
  for (const data of ['2', '3']) driver.sendTo(CONSUMER, data);
  const scopes = [];
  for (let jobId = first; jobId !== 'nobody'; jobId = driver.passedOnTo(jobId)) {
    scopes.push(driver.attempt(jobId, 'succeeded', receive('next')));
  }
  expect(scopes).toEqual([first, `${first}>1`, `${first}>2`]);
});

it('a job that has received nothing keeps a message that comes during its last step', () => {
  const attempt = driver.startCaller(CONSUMER);
  driver.record(attempt, receive('next', { timeoutMs: 0 }), step('refund'));
  driver.sendTo(CONSUMER, '1');
  driver.finish('w', attempt);
  expect(driver.job(attempt.jobId)).toMatchObject({ state: 'succeeded', journal: { mailbox: [{ data: '1' }] } });
});

it('a full backlog does not prevent the next job', () => {
  const attempt = startBusyConsumer();
  driver.command({ type: 'setBacklogBudget', budgetBytes: 1 });
  driver.finish('w', attempt);
  expect(driver.unread(driver.passedOnTo(attempt.jobId))).toEqual(['2']);
});

it('passed messages go before those of the pending job, even if its mailbox is full', () => {
  const attempt = startBusyConsumer();
  const pending = driver.submitOne(CONSUMER);
  const large = '1'.repeat(MAX_MAILBOX_BYTES - 'add'.length);
  driver.sendTo(pending, large);
  driver.finish('w', attempt);
  expect(driver.unread(pending)).toEqual(['2', large]);
});

it('two full mailboxes that have merged are received in one batch', () => {
  const attempt = startBusyConsumer();
  const pending = driver.submitOne(CONSUMER);
  const large = '1'.repeat(MAX_MAILBOX_BYTES - 10);
  driver.sendTo(CONSUMER, large);
  driver.sendTo(pending, large);
  driver.finish('w', attempt);
  expect(driver.unread(pending)).toHaveLength(3);
  driver.round(pending, receive('all', { max: 100 }));
  expect(driver.unread(pending)).toEqual([]);
});

it.each([
  ['is a command', CONSUMER, aSpec({ uniqueKey: 'account' })],
  ['is atMostOnce', CONSUMER, { ...CONSUMER, mode: 'atMostOnce' }],
  ['would reveal them', SECRET, CONSUMER],
] as const)('unread messages stay on their job if the pending job %s', (_, spec, pending) => {
  const attempt = startBusyConsumer(spec);
  driver.submitOne(pending);
  driver.finish('w', attempt);
  expect(driver.unread(attempt.jobId)).toEqual(['2']);
});

it('a job that is being cancelled passes nothing on', () => {
  const attempt = startBusyConsumer();
  driver.cancel(attempt.jobId);
  driver.finish('w', attempt);
  expect(driver.unread(attempt.jobId)).toEqual(['2']);
});

it('only a job that was submitted at level 14 still restarts for its unread messages', () => {
  class OlderDriver extends ConsumerDriver {
    override raiseLevel(level = 14) {
      return super.raiseLevel(level);
    }
  }
  driver = new OlderDriver();
  const older = startBusyConsumer();
  driver.raiseLevel(15);
  const newer = startBusyConsumer({ ...CONSUMER, uniqueKey: 'other' });
  for (const attempt of [older, newer]) driver.finish('w', attempt);
  expect(driver.job(older.jobId)).toMatchObject({ state: 'ready', journal: { entries: [], restarts: 1 } });
  expect(driver.job(newer.jobId).state).toBe('succeeded');
});
