import type { SendMessage } from '../../../model/commands/commands.js';
import type { CommandReply } from '../../../model/commands/replies.js';
import type { JobSpec } from '../../../model/records/jobs/job.js';
import { aHandlerJob } from '../calls/calls.spec-support.js';
import { causeOf, RetryDriver, step } from '../retry/journal-retry.spec-support.js';
import { aSpec, aWorker } from '../../../testing/machine.spec-support.js';
import { featureLabels } from '../../../services/placement/worker-features.js';
import { CONSUMER, receive } from './consumers.spec-support.js';

const ARRAY = { size: 1, maxRunning: 0, maxFailed: 0 };

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

function send(to: string | JobSpec, data: string, fields: Partial<SendMessage> = {}): CommandReply {
  const recipient = typeof to === 'string' ? { jobId: to } : { jobId: '', job: to };
  return driver.command({ type: 'sendMessage', ...recipient, topic: 'add', data, idempotencyKey: '', ...fields });
}

const unread = (jobId: string) => driver.job(jobId).journal?.mailbox?.map(({ data }) => data) ?? [];

describe('messages', () => {
  it('a receive takes the oldest messages of its topics once, and leaves the others', () => {
    const attempt = driver.startCaller();
    send(attempt.jobId, '0', { topic: 'other' });
    for (const data of ['1', '1', '2']) send(attempt.jobId, data);
    driver.record(attempt, receive('a', { max: 2 }), receive('a', { max: 2 }));
    expect(driver.job(attempt.jobId).journal?.entries).toMatchObject([{ messages: [{ data: '1' }, { data: '1' }] }]);
    expect(unread(attempt.jobId)).toEqual(['0', '2']);
  });

  it('only a message of an awaited topic wakes a job, and it is received even after the timeout', () => {
    const jobId = driver.submitOne(CONSUMER);
    driver.runUntil(jobId, receive('a', { timeoutMs: 100 }));
    send(jobId, '0', { topic: 'other' });
    expect(causeOf(driver.retry(jobId))).toBe('jobAwaitsMessage');
    send(jobId, '1');
    driver.advance(100);
    driver.attempt(jobId, 'succeeded', receive('a'));
    expect(driver.job(jobId).state).toBe('succeeded');
    expect(unread(jobId)).toEqual(['0']);
  });

  it('a message between a receive and its suspension leaves the job ready', () => {
    const attempt = driver.startCaller();
    driver.record(attempt, receive('parts'));
    send(attempt.jobId, '1');
    driver.suspend(attempt);
    expect(driver.job(attempt.jobId).state).toBe('ready');
  });

  it('a message for a key goes to a new job once the started job is being cancelled', () => {
    const { jobId } = driver.startCaller(CONSUMER);
    expect(send(CONSUMER, '1')).toMatchObject({ jobId, created: false });
    driver.cancel(jobId);
    const created = send(CONSUMER, '2', { idempotencyKey: 'k' });
    expect(created).toMatchObject({ created: true });
    expect(send(CONSUMER, '2', { idempotencyKey: 'k' })).toEqual({ ...created, replayed: true });
    expect(send(CONSUMER, '3')).toEqual({ ...created, created: false });
  });

  it('a resent message gets its first reply after the job has ended, and other data conflicts', () => {
    const jobId = driver.submitOne(CONSUMER);
    const first = send(jobId, '1', { idempotencyKey: 'k' });
    driver.attempt(jobId, 'succeeded', receive('a'));
    expect(send(jobId, '1', { idempotencyKey: 'k' })).toEqual({ ...first, replayed: true });
    expect(causeOf(send(jobId, '2', { idempotencyKey: 'k' }))).toBe('idempotencyKeyReused');
  });

  it('a full mailbox or backlog refuses a message, and a full journal leaves it unread', () => {
    const attempt = driver.startCaller();
    const large = '1'.repeat(60_000);
    for (const name of ['a', 'b', 'c', 'd']) {
      send(attempt.jobId, large);
      driver.record(attempt, step(name, large));
    }
    expect(causeOf(send(attempt.jobId, large))).toBe('mailboxFull');
    driver.record(attempt, receive('exempt', { max: 4 }));
    for (let sent = 0; sent < 4; sent += 1) send(attempt.jobId, large);
    expect(driver.write({ ...attempt, entry: receive('e') })).toMatchObject([{ outcome: 'refused' }]);
    driver.command({ type: 'setBacklogBudget', budgetBytes: 1_000 });
    expect(causeOf(send(attempt.jobId, '1'))).toBe('backlogOverBudget');
    expect(unread(attempt.jobId)).toHaveLength(4);
  });

  it('a receive takes a full mailbox at once, and a batch that does not fit is refused as a whole', () => {
    const attempt = driver.startCaller();
    const large = '1'.repeat(60_000);
    for (let sent = 0; sent < 4; sent += 1) send(attempt.jobId, large);
    driver.record(attempt, receive('first', { max: 4 }), step('digest', large));
    expect(unread(attempt.jobId)).toEqual([]);

    for (let sent = 0; sent < 4; sent += 1) send(attempt.jobId, large);
    const [result] = driver.write({ ...attempt, entry: receive('second', { max: 4 }) });
    expect(result?.message).toContain('the 4 messages for "second" don\'t fit');
    expect(unread(attempt.jobId)).toHaveLength(4);
  });

  it('a message does not void a planned assignment, but rules out an older worker', () => {
    driver.open(aWorker('old', { handlers: ['work'], labels: featureLabels(['journals']) }));
    const jobId = driver.submitOne(CONSUMER);
    const assignments = [driver.proposal(jobId, 'old'), driver.proposal(jobId, 'w')];
    send(jobId, '1');
    expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['workerUnfit', undefined] });
  });

  it('a replacement keeps the mailbox, and is refused if it could never receive', () => {
    const jobId = driver.submitOne(CONSUMER);
    send(CONSUMER, '1');
    driver.submit({ ...CONSUMER, onDuplicate: 'replace' });
    const specs = [aSpec({ uniqueKey: 'account', onDuplicate: 'replace' })];
    expect(causeOf(driver.command({ type: 'submitJobs', specs, idempotencyKey: '' }))).toBe('uniqueKeyTaken');
    expect(unread(jobId)).toEqual(['1']);
  });

  it.each([
    ['failed', {}, ['2']],
    ['succeeded', {}, ['2']],
    ['failed', { fresh: true }, ['1', '2']],
    ['failed', { part: 0, fromEntry: 'a' }, ['1', '2']],
  ] as const)('a task that has %s and is retried with %j has the unread messages %j', (outcome, fields, expected) => {
    const array = driver.submitOne(aHandlerJob({ array: ARRAY }));
    const task = driver.child(array, 0);
    for (const data of ['1', '2']) send(task, data);
    driver.attempt(task, outcome, receive('a'));
    driver.retryWith(array, fields);
    expect(unread(driver.child(array, 0))).toEqual(expected);
  });
});
