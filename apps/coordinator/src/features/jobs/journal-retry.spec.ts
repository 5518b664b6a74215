import { describeError } from '@synod/contracts';
import type { Command, CommandReply, JobId, JobRecord, JobSpec, JournalWrite, RetryJob } from '@synod/jobs';
import { anEnd, aSpec, aWorker } from '../../testing/basics.spec-support.js';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { BulkRetry } from './bulk-retry.js';
import { retryJob } from './ended-jobs.js';
import { abandoningCall, journalRetryModules, prepareJournalRetry } from './journal-retry.js';

const HANDLER = aSpec({ task: { kind: 'handler', handler: 'work', payload: '' } });
const CALL: JournalWrite['entry'] = { kind: 'call', name: 'ship', specs: [HANDLER], isList: false };

function step(name: string): JournalWrite['entry'] {
  return { kind: 'step', name, durationMs: 1, value: '1', isCaught: false };
}

/** A cluster with one submitted job, and a worker `w2` that keeps journals. */
class Cluster extends TestParent {
  readonly journals = journalRetryModules({ view: this.machine, findJob: this.findJob });
  readonly changing = {
    findJob: this.findJob,
    propose: (command: Command) => Promise.resolve(this.apply(command).replies[0] as CommandReply),
  };

  constructor(spec: Partial<JobSpec>) {
    super(spec);
    const worker = aWorker('w2', {
      handlers: ['work'],
      labels: { '!parts': '', '!supports.journals': '', '!supports.journalsV2': '' },
    });
    this.apply({ type: 'openAgentSession', worker, held: [] });
  }

  attempt(
    jobId: JobId,
    outcome: 'succeeded' | 'failed' | 'suspended',
    ...entries: readonly JournalWrite['entry'][]
  ): void {
    this.assign(jobId, 'w2');
    const active = this.machine.job(jobId)?.attempts.at(-1);
    if (active === undefined) throw new Error(`${jobId} has no attempt`);
    const writes = entries.map((entry) => ({
      jobId,
      attempt: active.attempt,
      fencingToken: active.fencingToken,
      entry,
    }));
    this.apply({ type: 'writeJournal', workerId: 'w2', incarnation: 1, writes });
    const suspension = { outcome: 'snoozed', snoozeMs: 0, suspendedOn: entries.at(-1)?.name ?? '' } as const;
    this.finish(jobId, 'w2', outcome === 'suspended' ? suspension : { outcome });
  }

  restart(jobId: JobId, restartPayload: string): void {
    this.assign(jobId, 'w2');
    const end = anEnd({ outcome: 'failed', restarted: true });
    const report = { ...this.refOf(jobId), startedAtMs: 1, finishedAtMs: 2, end, restartPayload };
    this.apply({ type: 'reportAttempts', workerId: 'w2', incarnation: 1, reports: [report] });
  }

  async prepare(fields: Partial<RetryJob> = {}) {
    const asked = { type: 'retryJob', jobId: this.jobId, ifRevision: undefined, ...fields } as const;
    return prepareJournalRetry(this.journals, await this.job(), asked);
  }
}

/** Returns a caller that has failed during its call, so that the called job was cancelled and is in the history. */
async function failedCaller() {
  const cluster = new Cluster(HANDLER);
  cluster.attempt(cluster.jobId, 'failed', step('charge'), {
    kind: 'call',
    name: 'label',
    specs: [HANDLER],
    isList: false,
  });
  const child = (await cluster.job()).journal?.entries[1]?.children?.[0]?.jobId ?? '';
  return { cluster, child };
}

it('a retry brings a called job back from the history, and says what it keeps', async () => {
  const { cluster, child } = await failedCaller();
  const { command, journal } = await cluster.prepare();
  expect(journal).toMatchObject({ kept: ['charge'], removed: ['label'], retriedCalledJobs: 1, recreatedCalledJobs: 0 });
  await retryJob(cluster.changing, command);
  expect(cluster.machine.job(child)?.state).toBe('ready');
});

/** Lets a job call another one and then fail, and returns the id of the called job. */
async function failDuringCall(cluster: Cluster, callerId: JobId): Promise<JobId> {
  cluster.attempt(callerId, 'failed', CALL);
  return calledJobId(cluster, callerId);
}

async function calledJobId(cluster: Cluster, callerId: JobId): Promise<JobId> {
  return (await cluster.findJob(callerId))?.journal?.entries[0]?.children?.[0]?.jobId ?? '';
}

async function abandoningCallOf(cluster: Cluster, jobId: JobId) {
  return abandoningCall(cluster.journals, (await cluster.findJob(jobId)) as JobRecord);
}

it('a caller that has only failed has not gone on without its called job', async () => {
  const { cluster, child } = await failedCaller();
  await expect(abandoningCallOf(cluster, child)).resolves.toBeUndefined();
});

it("a workflow's step has gone on without its called job only once it has succeeded under its new id", async () => {
  const cluster = new Cluster(aWorkflow(aStep('order', [], { job: HANDLER })));
  const child = await failDuringCall(cluster, (await cluster.job('order')).jobId);
  await expect(abandoningCallOf(cluster, child)).resolves.toBeUndefined();
  await retryJob(cluster.changing, (await cluster.prepare({ fresh: true })).command);
  cluster.attempt((await cluster.job('order')).jobId, 'succeeded');
  await expect(abandoningCallOf(cluster, child)).resolves.toMatchObject({ name: 'ship' });
});

it("the retry of a called job names the call of its caller's caller, if that handler has gone on", async () => {
  const cluster = new Cluster(HANDLER);
  cluster.attempt(cluster.jobId, 'suspended', CALL);
  const grandchild = await failDuringCall(cluster, await calledJobId(cluster, cluster.jobId));
  cluster.attempt(cluster.jobId, 'failed', { kind: 'caught', name: 'ship' });
  await expect(abandoningCallOf(cluster, grandchild)).resolves.toEqual({
    jobId: cluster.jobId,
    name: 'ship',
    index: 0,
  });
});

it('a retry names the failures that it keeps, and counts the messages that it returns to the mailbox', async () => {
  const cluster = new Cluster(HANDLER);
  cluster.apply({ type: 'sendMessage', jobId: cluster.jobId, topic: 'add', data: '', idempotencyKey: '' });
  const error = { type: 'Busy', message: '', details: '' };
  cluster.attempt(
    cluster.jobId,
    'failed',
    { kind: 'receive', name: 'next', topics: [], max: 1 },
    { kind: 'step', name: 'charge', durationMs: 1, value: '', error, isCaught: false, tries: 1 },
    { kind: 'caught', name: 'charge' },
  );
  expect((await cluster.prepare()).journal).toMatchObject({ kept: ['next', 'charge'], keptFailures: ['charge'] });
  expect((await cluster.prepare({ fresh: true })).journal).toMatchObject({ keptFailures: [], returnedMessages: 1 });
});

it('a retry reports a called job that is no longer kept, and a bulk retry skips its caller', async () => {
  const { cluster, child } = await failedCaller();
  cluster.history.delete(child);
  const bulkRetry = new BulkRetry(cluster.findJob, cluster.journals);
  await expect(bulkRetry.retry(cluster.changing, await cluster.job())).resolves.toContain('synod job retry');
  const { command, journal } = await cluster.prepare();
  expect(journal).toMatchObject({ retriedCalledJobs: 0, recreatedCalledJobs: 1 });
  await retryJob(cluster.changing, command);
  expect((await cluster.job()).state).toBe('ready');
});

it('a retry has called jobs that never ran created again, if their records are too large for its command', async () => {
  const cluster = new Cluster(HANDLER);
  const large = aSpec({ task: { kind: 'handler', handler: 'work', payload: 'AAAA'.repeat(80_000) } });
  const specs = Array.from({ length: 8 }, () => large);
  cluster.attempt(cluster.jobId, 'failed', { kind: 'call', name: 'labels', specs, isList: true });
  const { command, journal } = await cluster.prepare();
  expect(journal).toMatchObject({ retriedCalledJobs: 8, recreatedCalledJobs: 0 });
  await retryJob(cluster.changing, command);
  expect((await cluster.job()).journal?.entries[0]?.children).toEqual(specs.map(() => ({ result: '' })));
});

it('a step that has succeeded runs again from an entry of the journal in the history', async () => {
  const cluster = new Cluster(aWorkflow(aStep('order', [], { job: HANDLER })));
  cluster.attempt((await cluster.job('order')).jobId, 'succeeded', step('charge'), step('ship'));
  const { command, journal } = await cluster.prepare({ part: 0, fromEntry: 'ship' });
  expect(journal).toMatchObject({ kept: ['charge'], removed: ['ship'] });
  await retryJob(cluster.changing, command);
  expect((await cluster.job('order')).journal?.entries).toMatchObject([{ name: 'charge' }]);
});

it('a command that cuts a journal takes effect only once', async () => {
  const cluster = new Cluster(HANDLER);
  cluster.attempt(cluster.jobId, 'failed', step('charge'));
  const { command } = await cluster.prepare({ fresh: true });
  await retryJob(cluster.changing, command);
  cluster.attempt(cluster.jobId, 'failed', step('charge'));
  await expect(retryJob(cluster.changing, command)).rejects.toMatchObject({ facts: { code: 'revisionMismatch' } });
});

it('the refusal of an unknown name lists the names in the journal', async () => {
  const { cluster } = await failedCaller();
  await expect(cluster.prepare({ fromEntry: 'chrage' }).catch(describeError)).resolves.toMatchObject({
    status: 'FAILED_PRECONDITION',
    message: expect.stringContaining('charge, label') as string,
  });
});

it('the retry of a workflow says that a restarted step keeps its payload, and how to start over', async () => {
  const cluster = new Cluster(aWorkflow(aStep('load', [], { job: HANDLER })));
  const { jobId } = await cluster.job('load');
  cluster.restart(jobId, 'Mg==');
  cluster.attempt(jobId, 'failed', step('page'));
  const { journal } = await cluster.prepare({ fresh: true });
  expect(journal?.payloadNotice).toContain(`synod job resubmit ${cluster.jobId}`);
});

it.each([
  ['failed', 'ready'],
  ['succeeded', 'succeeded'],
] as const)('after a bulk retry, a restarted job that has %s is %s', async (outcome, state) => {
  const cluster = new Cluster(HANDLER);
  cluster.restart(cluster.jobId, 'Mg==');
  cluster.attempt(cluster.jobId, outcome, step('page'));
  await new BulkRetry(cluster.findJob, cluster.journals).retry(cluster.changing, await cluster.job());
  expect((await cluster.job()).state).toBe(state);
});

it('a retry from a durable step of an inner handler that has succeeded reads its journal from the history', async () => {
  const handler = aStep('work', [], { job: HANDLER });
  const cluster = new Cluster(aWorkflow(aNestedStep('each', [handler], { items: ['eu', 'us'] })));
  for (const item of [0, 1]) {
    cluster.attempt((await cluster.job(`each.${item}.work`)).jobId, 'succeeded', step(`charge-${item}`), step('ship'));
  }
  const { command, journal } = await cluster.prepare({ within: [0, 1], part: 0, fromEntry: 'ship' });
  expect(journal).toMatchObject({ kept: ['charge-1'], removed: ['ship'] });
  await retryJob(cluster.changing, command);
  expect((await cluster.job('each.1.work')).journal?.entries).toMatchObject([{ name: 'charge-1' }]);
  expect((await cluster.job('each.0.work')).state).toBe('succeeded');
});

it('a bulk retry of inner steps resumes their run once, with their journals', async () => {
  const steps = [aStep('work', [], { job: HANDLER })];
  const cluster = new Cluster(aWorkflow(aNestedStep('each', steps, { items: ['eu', 'us'] })));
  const innerJobs = () => Promise.all([cluster.job('each.0.work'), cluster.job('each.1.work')]);
  for (const { jobId } of await innerJobs()) cluster.attempt(jobId, 'failed', step('charge'));
  const bulk = new BulkRetry(cluster.findJob, cluster.journals);
  for (const job of await innerJobs()) expect(await bulk.retry(cluster.changing, job)).toBeUndefined();
  const resumed = { state: 'ready', journal: { entries: [{ name: 'charge' }] } };
  expect(await innerJobs()).toMatchObject([resumed, resumed]);
});
