import type { AttemptRef, RetryJob } from '../../../model/commands/commands.js';
import type { ExpiredValueUse } from '../../../model/commands/replies.js';
import type { ExecTask, InnerSpec, JobId } from '../../../model/records/jobs/job.js';
import { anEnd, aSpec, refused } from '../../../testing/machine.spec-support.js';
import { write } from '../journals.spec-support.js';
import {
  aHandlerJob,
  aStoredStep,
  aValue,
  BY_ATTEMPT,
  ValueDriver,
} from '../../../services/values/values.spec-support.js';
import { aStep, aWorkflow } from '../../workflows/workflows.spec-support.js';

const VALUE = aValue(1);
const RETRIED = { type: 'jobChanged' };

let driver: ValueDriver;

beforeEach(() => {
  // A failed job moves to the history at once.
  driver = new ValueDriver({ maxDeadLetters: 1, maxDeadLetterTextUnits: 1 });
});

const expired = (use: ExpiredValueUse, name = '') => refused({ code: 'valueExpired', sha256: VALUE.sha256, use, name });
const aHandlerStep = (name: string, needs = {}) => aStep(name, needs, { job: aHandlerJob() });

function retry(jobId: JobId, changes: Partial<RetryJob> = {}) {
  return driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: driver.job(jobId), ...changes });
}

function failAfterStep(attempt: AttemptRef): void {
  write(driver, attempt, aStoredStep('draft', driver.upload(VALUE, BY_ATTEMPT)));
  driver.finish('w1', attempt, anEnd('failed'));
}

it('a copy and a retry need no upload while the payload is stored, and are refused once it has expired', () => {
  const spec = aHandlerJob(driver.upload(VALUE));
  const jobId = driver.submitOne(spec);
  driver.cancel(jobId);
  const copy = () => driver.commandOf('t1', { type: 'submitJobs', specs: [spec], idempotencyKey: '', isCopy: true });
  driver.cancel((copy() as { readonly jobIds: readonly JobId[] }).jobIds[0] as JobId);
  driver.passRetention();
  expect([copy(), retry(jobId)]).toEqual([expired('payload'), expired('payload')]);
});

it('a retry that would replay an expired result is refused, and one with an empty journal is accepted', () => {
  const attempt = driver.startJob();
  failAfterStep(attempt);
  driver.passRetention();
  expect(retry(attempt.jobId)).toEqual(expired('journal', 'draft'));
  expect(retry(attempt.jobId, { fresh: true })).toMatchObject(RETRIED);
});

it('a redrive counts a workflow that it leaves out for an expired result', () => {
  driver = new ValueDriver();
  const jobId = driver.submitOne(aWorkflow(aHandlerStep('load'), aHandlerStep('other')));
  failAfterStep(driver.assign(driver.part(jobId, 0), 'w1'));
  driver.cancel(jobId);
  driver.passRetention();
  retry(jobId, { part: 1 });
  driver.run(jobId, 1, 'failed');
  const reply = driver.command({ type: 'redriveQueue', queue: 'default', limit: 1 });
  expect(reply).toMatchObject({ redriven: 0, needOwnRetry: 1, valuesExpired: 1 });
});

it('the retry of a workflow is refused if a step would replay an expired result', () => {
  const jobId = driver.submitOne(aWorkflow(aHandlerStep('load')));
  failAfterStep(driver.assign(driver.part(jobId, 0), 'w1'));
  driver.passRetention();
  expect(retry(jobId)).toEqual(expired('journal', 'draft'));
  expect(retry(jobId, { fresh: true })).toMatchObject(RETRIED);
});

it.each([
  ['refused if a command', aSpec(), expired('step', 'build')],
  ['accepted if only a handler', aHandlerJob(), RETRIED],
])('the retry of a workflow is %s follows the step whose output has expired', (_, follower, reply) => {
  const build = aSpec({ task: { ...(aSpec().task as ExecTask), outputs: ['out'] } }) as InnerSpec;
  const ship = aStep('ship', { build: 'succeeded' }, { job: follower });
  const jobId = driver.submitOne(aWorkflow(aStep('build', {}, { job: build }), ship));
  const outputs = [{ path: 'out', value: driver.upload(VALUE, BY_ATTEMPT) }];
  driver.finish('w1', driver.assign(driver.part(jobId, 0), 'w1'), anEnd('succeeded', { outputs }));
  driver.run(jobId, 1, 'failed');
  driver.passRetention();
  expect(retry(jobId)).toMatchObject(reply);
});

it('a workflow whose item has lost its result can be retried only from that step', () => {
  const load = { ...aHandlerStep('load'), items: ['1', '2'] };
  const jobId = driver.submitOne(aWorkflow(load, aHandlerStep('sum', { load: 'succeeded' })));
  const stepId = driver.part(jobId, 0);
  driver.succeedWith(driver.part(stepId, 0), VALUE);
  driver.run(stepId, 1, 'failed');
  driver.passRetention();
  expect(retry(jobId)).toEqual(expired('step', 'load'));
  expect(retry(jobId, { part: 0 })).toMatchObject(RETRIED);
});

it('the retry of a caller is refused if a called job that runs again has lost its payload', () => {
  const attempt = driver.startJob();
  const specs = [aHandlerJob(driver.upload(VALUE, BY_ATTEMPT))];
  write(driver, attempt, { kind: 'call', name: 'part', specs, isList: false });
  const calledId = driver.job(attempt.jobId).journal?.entries[0]?.children?.[0]?.jobId as JobId;
  driver.finish('w1', attempt, anEnd('failed'));
  driver.passRetention();
  expect(retry(attempt.jobId, { calledJobs: [driver.job(calledId)] })).toEqual(expired('journal', 'part'));
});

it('a job whose old result has expired runs again, and keeps that value if it is uploaded again', () => {
  const jobId = driver.submitOne(aHandlerJob());
  driver.succeedWith(jobId, VALUE);
  driver.passRetention();
  expect(retry(jobId)).toMatchObject(RETRIED);
  expect(driver.has(VALUE)).toBe(false);
  driver.upload(VALUE);
  driver.passRetention();
  expect(driver.has(VALUE)).toBe(true);
  driver.cancel(jobId);
  driver.passRetention();
  expect(driver.has(VALUE)).toBe(false);
});
