import type { AttemptRef, SendMessage } from '../../../model/commands/commands.js';
import type { JobId } from '../../../model/records/jobs/job.js';
import { anEnd, aWorker } from '../../../testing/machine.spec-support.js';
import { featureLabels } from '../../../services/placement/worker-features.js';
import { aHandlerJob, aValue, ValueDriver } from '../../../services/values/values.spec-support.js';
import { causeOf } from '../retry/journal-retry.spec-support.js';
import { receive } from './consumers.spec-support.js';
import { withStoredData } from './message-keys.js';

const QUARTER_MAILBOX = '1'.repeat(65_533);
const VALUE = aValue(1);
const SENT = { type: 'messageSent', replayed: false };
const REPLAYED = { type: 'messageSent', replayed: true };

let driver: ValueDriver;
beforeEach(() => {
  driver = new ValueDriver();
  driver.open(aWorker('old', { handlers: ['work'], labels: featureLabels(['journals', 'journalsV2', 'values']) }));
  driver.upload(VALUE);
});

function message(jobId: JobId, fields: Partial<SendMessage> = {}): SendMessage {
  return {
    type: 'sendMessage',
    jobId,
    topic: 'add',
    data: QUARTER_MAILBOX,
    idempotencyKey: '',
    storable: true,
    ...fields,
  };
}

function sendStored(jobId: JobId, fields: Partial<SendMessage> = {}) {
  return driver.command(withStoredData(message(jobId, fields), VALUE));
}

function fillMailbox(jobId: JobId): void {
  for (let sent = 0; sent < 4; sent += 1) expect(driver.command(message(jobId))).toMatchObject(SENT);
}

function take(attempt: AttemptRef, max: number, workerId = 'w1'): void {
  const writes = [{ ...attempt, entry: receive('next', { max }) }];
  const reply = driver.command({ type: 'writeJournal', workerId, incarnation: 1, writes });
  expect(reply).toMatchObject({ results: [{ outcome: 'accepted' }] });
}

it('a job that is short of room takes only stored and tiny data, even after it has received its messages', () => {
  const attempt = driver.startJob();
  const { jobId } = attempt;
  fillMailbox(jobId);
  expect(causeOf(driver.command(message(jobId)))).toBe('valueNotUploaded');
  expect(sendStored(jobId)).toMatchObject(SENT);
  expect(driver.command(message(jobId, { data: '1' }))).toMatchObject(SENT);
  take(attempt, 6);
  expect(driver.job(jobId).journal?.mailbox).toBeUndefined();
  expect(causeOf(driver.command(message(jobId)))).toBe('valueNotUploaded');
});

it('an idempotency key recognizes its message whether or not the data was stored', () => {
  const jobId = driver.submitOne(aHandlerJob());
  driver.command(message(jobId, { idempotencyKey: 'inline' }));
  sendStored(jobId, { idempotencyKey: 'stored' });
  expect(sendStored(jobId, { idempotencyKey: 'inline' })).toMatchObject(REPLAYED);
  expect(driver.command(message(jobId, { idempotencyKey: 'stored' }))).toMatchObject(REPLAYED);
  expect(causeOf(sendStored(jobId, { idempotencyKey: 'stored', data: '2' }))).toBe('idempotencyKeyReused');
});

it('a sender cannot name data that somebody else has uploaded', () => {
  const foreign = driver.upload(aValue(2), { queue: 'other' });
  const jobId = driver.submitOne(aHandlerJob());
  expect(causeOf(driver.command(withStoredData(message(jobId), foreign)))).toBe('valueNotUploaded');
});

it('a job with a secret payload takes no stored data', () => {
  const task = { kind: 'handler', handler: 'work', payload: 'e30=', secretPayload: true } as const;
  const jobId = driver.submitOne(aHandlerJob(undefined, { task }));
  fillMailbox(jobId);
  expect(causeOf(driver.command(message(jobId)))).toBe('mailboxFull');
  expect(sendStored(jobId)).toMatchObject({ refusal: { cause: 'secretPayload' } });
});

it('the job of an older worker keeps its whole mailbox inline, and then refuses messages', () => {
  const attempt = driver.assign(driver.submitOne(aHandlerJob()), 'old');
  fillMailbox(attempt.jobId);
  take(attempt, 4, 'old');
  fillMailbox(attempt.jobId);
  expect(causeOf(driver.command(message(attempt.jobId)))).toBe('mailboxFull');
});

it('a job leaves its older worker once it has received a stored message', () => {
  const jobId = driver.submitOne(aHandlerJob());
  sendStored(jobId);
  const attempt = driver.assign(jobId, 'old');
  take(attempt, 1, 'old');
  driver.finish('old', attempt, anEnd('failed', { suspendedOn: 'next' }));
  const assignments = [driver.proposal(jobId, 'old'), driver.proposal(jobId, 'w1')];
  expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['workerUnfit', undefined] });
});

it('stored data stays while its message is unread, passed on or received, and goes after a restart', () => {
  const job = aHandlerJob(undefined, { uniqueKey: 'account' });
  const first = driver.startJob(job);
  driver.command(message('', { job, data: '1' }));
  sendStored('', { job });
  take(first, 1);
  driver.finish('w1', first, anEnd('succeeded'));
  const nextId = driver.job(first.jobId).journal?.passedOn?.jobId ?? '';
  driver.passRetention();
  const next = driver.assign(nextId, 'w1');
  take(next, 1);
  driver.passRetention();
  expect(driver.has(VALUE)).toBe(true);

  driver.finish('w1', next, anEnd('failed', { restarted: true }));
  driver.passRetention();
  expect(driver.has(VALUE)).toBe(false);
});

it('an array keeps the stored messages of a failed task for its retry', () => {
  const array = driver.submitOne(aHandlerJob(undefined, { array: { size: 1, maxRunning: 0, maxFailed: 0 } }));
  const task = driver.machine.liveChild(array, 0)?.jobId ?? '';
  sendStored(task);
  driver.finish('w1', driver.assign(task, 'w1'), anEnd('failed'));
  driver.passRetention();
  driver.command({ type: 'retryJob', jobId: array, ifRevision: undefined });
  expect(driver.machine.liveChild(array, 0)?.journal?.mailbox).toMatchObject([{ dataRef: VALUE }]);
  expect(driver.has(VALUE)).toBe(true);
});
