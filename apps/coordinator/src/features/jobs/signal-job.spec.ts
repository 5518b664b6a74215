import { signalRequestFromWire } from '@synod/contracts';
import { CHILD_JOBS_LABEL, featureLabels, findSignal } from '@synod/jobs';
import type { Command, CommandReply, JobId, JobSpec, JournalWrite, Step } from '@synod/jobs';
import type { WireSignalJobRequest } from '@synod/wire';
import { aSpec, aWorker } from '../../testing/basics.spec-support.js';
import { anArray, aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { messageOf } from '../notifications/message.js';
import { readyForMs } from '../stats/job-times.js';
import { listStuckJobs, MAX_CAPACITY_WAIT_MS } from '../workflows/stuck-jobs.js';
import { correctedRetry } from '../workflows/corrected-retry.js';
import { planRetry } from '../workflows/retry-plan.js';
import { signalJob } from './signal-job.js';

const DAY_MS = 86_400_000;
const HANDLER: Partial<JobSpec> = { task: { kind: 'handler', handler: 'order', payload: '' } };
const COMMAND = { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' } as const;
const APPROVAL = { kind: 'signal', name: 'approve', timeoutMs: DAY_MS, prompt: 'Ship it?' } as const;

const handlerStep = (name: string, needs: readonly string[] = [], more: Partial<Step> = {}) =>
  aStep(name, needs, { job: aSpec(HANDLER), ...more });

/** Runs one job, workflow or array, whose handlers go to the worker w2. */
class SignalledJob extends TestParent {
  constructor(spec: Partial<JobSpec> = HANDLER) {
    super(spec);
    const labels = { ...featureLabels(['journals', 'journalsV2', 'journalsV3']), [CHILD_JOBS_LABEL]: '' };
    this.apply({ type: 'openAgentSession', worker: aWorker('w2', { handlers: ['order'], labels }), held: [] });
  }

  /** Starts the job or its child, and writes one entry of its journal. */
  async write(entry: JournalWrite['entry'], child?: string): Promise<JobId> {
    const { jobId } = await this.job(child);
    this.assign(jobId, 'w2');
    this.apply({ type: 'writeJournal', workerId: 'w2', incarnation: 1, writes: [{ ...this.refOf(jobId), entry }] });
    return jobId;
  }

  async suspend(entry: JournalWrite['entry'] = APPROVAL, child?: string): Promise<void> {
    this.finish(await this.write(entry, child), 'w2', { outcome: 'failed', suspendedOn: entry.name });
  }

  async resume(outcome: 'succeeded' | 'failed', child?: string): Promise<void> {
    const { jobId } = await this.job(child);
    this.assign(jobId, 'w2');
    this.finish(jobId, 'w2', { outcome });
  }

  async retry(): Promise<void> {
    this.apply({ type: 'retryJob', jobId: this.jobId, ifRevision: undefined, ended: await this.job() });
  }

  /** Retries with the definition `corrected`, and returns the plan. */
  async correct(corrected: Partial<JobSpec>, keepResults = false) {
    const job = await this.job();
    const wanted = correctedRetry(
      job,
      { type: 'retryJob', jobId: this.jobId, ifRevision: undefined },
      aSpec(corrected),
    );
    const options = { alsoFrom: [], keepResults, dryRun: false, featureLevel: this.machine.featureLevel };
    const { command, plan } = await planRetry(job, wanted, options);
    this.apply({ ...command, ended: job });
    return plan;
  }

  /** `suffix` follows the job's id, as in `.approve`. */
  async signal(suffix: string, request: Partial<WireSignalJobRequest> = {}) {
    const modules = {
      findJob: this.findJob,
      readPoint: () => Promise.resolve(),
      propose: (command: Command) => Promise.resolve(this.apply(command).replies[0] as CommandReply),
    };
    const content = { reject: false, data: '1', reason: '', sender: 'anna', idempotencyKey: '' };
    return await signalJob(modules, signalRequestFromWire({ jobId: this.jobId + suffix, ...content, ...request }));
  }
}

const refusal = (reason: string, text: string) => ({
  facts: { reason },
  message: expect.stringContaining(text) as string,
});

describe('a signal for a handler job', () => {
  it('a misspelt signal is kept, and its sender learns which signal the job waits for', async () => {
    const job = new SignalledJob();
    await job.suspend();
    expect(await job.signal('.aprove')).toEqual({ outcome: 'kept', name: 'aprove', waitsFor: 'approve' });
    expect(await job.signal('.approve')).toEqual({ outcome: 'delivered', name: 'approve' });
  });

  it.each([
    ['', false],
    ['synod-auto-3f2b8c1e-7a4d-4e9b-8c55-0d1e2f3a4b5c', false],
    ['3f2b8c1e-7a4d-4e9b-8c55-0d1e2f3a4b5c', true],
  ])("the journal records the signal's key '%s' only if a user chose it: %s", async (idempotencyKey, isRecorded) => {
    const job = new SignalledJob();
    await job.suspend();
    await job.signal('.early', { idempotencyKey });
    expect(findSignal((await job.job()).journal, 'early')?.key !== undefined).toBe(isRecorded);
  });

  it('a job in the history tells a repetition from a conflict and from a signal that is too late', async () => {
    const job = new SignalledJob();
    await job.suspend();
    await job.signal('.approve');
    await job.resume('succeeded');
    expect(await job.signal('.approve')).toMatchObject({ outcome: 'repeated' });
    await expect(job.signal('.approve', { data: '2' })).rejects.toMatchObject(refusal('SIGNAL_CONFLICT', 'other data'));
    await expect(job.signal('.other')).rejects.toMatchObject(refusal('SIGNAL_TOO_LATE', 'it has succeeded'));
  });

  it('a signal after the timeout is refused with the command that asks again', async () => {
    const job = new SignalledJob();
    await job.suspend();
    job.nowMs += DAY_MS;
    const advice = `synod job retry ${job.jobId} --from approve`;
    await expect(job.signal('.approve')).rejects.toMatchObject(refusal('SIGNAL_TOO_LATE', advice));
  });

  it("a signal to the job's id alone is refused with the full command", async () => {
    const job = new SignalledJob();
    await job.suspend();
    await expect(job.signal('')).rejects.toMatchObject(refusal('NOT_A_WAIT_STEP', `job signal ${job.jobId}.approve`));
  });

  it('a signal with the name of a step, or with a name that no handler can wait for, is refused', async () => {
    const job = new SignalledJob();
    await job.write({ kind: 'step', name: 'charge', durationMs: 0, value: '', isCaught: false });
    await expect(job.signal('.charge')).rejects.toMatchObject(refusal('NOT_A_WAIT_STEP', 'charge is a step'));
    await expect(job.signal('.a/b')).rejects.toThrow("a signal's name");
  });

  it.each<[string, Partial<JobSpec>]>([
    ['a handler that calls waitForSignal', { task: COMMAND }],
    ['atMostOnce', { ...HANDLER, mode: 'atMostOnce' }],
    ['.0.approve', { ...HANDLER, ...anArray(2) }],
  ])('a job that cannot wait for signals refuses them with advice that has "%s"', async (advice, spec) => {
    await expect(new SignalledJob(spec).signal('.approve')).rejects.toMatchObject(refusal('NOT_A_WAIT_STEP', advice));
  });

  it('the notification names the job, its signal and the command, and links to the job', async () => {
    const job = new SignalledJob();
    const notification = { to: ['mailto:ops'], on: ['signal'], queue: '', schedule: '', labels: {} } as const;
    job.apply({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
    await job.suspend();
    const source = { clusterId: 'c', consoleUrl: () => 'https://synod' };
    expect(job.machine.notifications.outbox().map((message) => messageOf(message, source))).toMatchObject([
      {
        title: `Job ${job.jobId} waits for the signal approve`,
        link: `https://synod/jobs/${job.jobId}`,
        wait: { command: `synod job signal ${job.jobId}.approve`, prompt: 'Ship it?' },
      },
    ]);
  });

  it("the time that a job has waited for its signal doesn't count as a wait for a worker", async () => {
    const job = new SignalledJob();
    await job.suspend();
    job.nowMs += DAY_MS / 2;
    await job.signal('.approve');
    expect(readyForMs(await job.job(), job.nowMs + 5)).toBe(5);
  });
});

describe('a signal for a child job', () => {
  it('a step is signalled through its workflow, even with the longest names', async () => {
    const step = 's'.repeat(64);
    const name = 'n'.repeat(64);
    const workflow = new SignalledJob(aWorkflow(handlerStep(step)));
    await workflow.suspend({ ...APPROVAL, name }, step);
    expect(await workflow.signal(`.${step}.${name}`)).toMatchObject({ outcome: 'delivered' });
  });

  it.each<[string, Partial<JobSpec>, string, string]>([
    ['step', aWorkflow(handlerStep('pack'), handlerStep('ship', ['pack'])), 'pack', 'ship'],
    ['array task', { ...HANDLER, array: { size: 2, maxRunning: 1, maxFailed: 0 } }, '0', '1'],
  ])('a signal that comes before the turn of its %s is kept for the handler', async (_, spec, first, second) => {
    const parent = new SignalledJob(spec);
    expect(await parent.signal(`.${second}.approve`)).toMatchObject({ outcome: 'kept' });
    await expect(parent.signal(`.${second}.approve`, { data: '2' })).rejects.toMatchObject(
      refusal('SIGNAL_CONFLICT', 'approved by anna'),
    );
    await parent.resume('succeeded', first);
    await parent.write(APPROVAL, second);
    expect((await parent.job(second)).journal?.entries).toMatchObject([{ state: 'succeeded', value: '1' }]);
  });

  it('an early signal is forgotten when a retry runs the steps before its step again', async () => {
    const workflow = new SignalledJob(aWorkflow(handlerStep('plan'), handlerStep('ship', ['plan'])));
    await workflow.signal('.ship.approve');
    await workflow.resume('failed', 'plan');
    await workflow.retry();
    expect(await workflow.signal('.ship.approve', { data: '2' })).toMatchObject({ outcome: 'kept' });
  });

  it.each<[string, 'succeeded' | 'failed', Partial<JobSpec>]>([
    ['ship', 'failed', aWorkflow(handlerStep('ship'))],
    ['ship', 'succeeded', aWorkflow(handlerStep('ship'))],
    ['0', 'failed', { ...HANDLER, ...anArray(1) }],
  ])("a repeated request doesn't reach the retry of the child %s that has %s", async (child, outcome, spec) => {
    const parent = new SignalledJob(spec);
    const request = { reject: true, idempotencyKey: 'k' };
    await parent.suspend(APPROVAL, child);
    await parent.signal(`.${child}.approve`, request);
    await parent.resume(outcome, child);
    await parent.retry();
    await parent.suspend(APPROVAL, child);
    expect(await parent.signal(`.${child}.approve`, request)).toMatchObject({ outcome: 'repeated' });
    expect(await parent.job(child)).toMatchObject({ waitReason: 'signal' });
  });

  it('a step with items refuses a signal before its turn', async () => {
    const workflow = new SignalledJob(aWorkflow(aStep('list'), handlerStep('ship', ['list'], { forEach: 'list' })));
    await expect(workflow.signal('.ship.approve')).rejects.toMatchObject(refusal('NOT_A_WAIT_STEP', '.ship.0.approve'));
  });
});

describe('the list of stuck jobs', () => {
  const callOf = (handler: string): JournalWrite['entry'] => ({
    kind: 'call',
    name: 'label',
    specs: [aSpec({ task: { kind: 'handler', handler, payload: '' } })],
    isList: false,
  });

  it.each<[string, JournalWrite['entry'], number]>([
    ['a signal is not stuck', APPROVAL, 0],
    ['a sleep is not stuck', { kind: 'sleep', name: 'cool-off', sleepMs: DAY_MS }, 0],
    ['a job that can run is not stuck', callOf('order'), 0],
    ['a job that no worker can run is stuck', callOf('print'), 1],
  ])('a workflow whose step waits for %s', async (_, entry, count) => {
    const workflow = new SignalledJob(aWorkflow(handlerStep('ship')));
    await workflow.suspend(entry, 'ship');
    const modules = { view: workflow.machine, findJob: workflow.findJob };
    expect((await listStuckJobs(modules, () => true, 2 * MAX_CAPACITY_WAIT_MS)).jobs).toHaveLength(count);
  });
});

describe('a job that waits in a select', () => {
  const SELECT = { kind: 'select', name: 'first', calls: [], topics: ['add'], signals: ['stop', 'pause'] } as const;

  it.each(['', '.first'])('a signal for the target ID%s is refused with the name of an awaited one', async (suffix) => {
    const job = new SignalledJob();
    await job.suspend(SELECT);
    await expect(job.signal(suffix)).rejects.toThrow(`synod job signal ${job.jobId}.stop`);
  });

  it('a misspelt signal is kept with the name of an awaited one, and a listed signal is delivered', async () => {
    const job = new SignalledJob();
    await job.suspend(SELECT);
    expect(await job.signal('.stpo')).toEqual({ outcome: 'kept', name: 'stpo', waitsFor: 'stop' });
    expect(await job.signal('.pause')).toEqual({ outcome: 'delivered', name: 'pause' });
  });

  it('its wait for a worker counts from the message that has woken it', async () => {
    const job = new SignalledJob();
    await job.suspend(SELECT);
    job.nowMs += DAY_MS;
    job.apply({ type: 'sendMessage', jobId: job.jobId, topic: 'add', data: '', idempotencyKey: '' });
    expect(readyForMs(await job.job(), job.nowMs + 5)).toBe(5);
  });
});

describe.each<[string, Step, string]>([
  ['an outer step', handlerStep('gate'), 'gate'],
  ['an inner step', aNestedStep('gate', [handlerStep('ask')]), 'gate.ask'],
  ['an item of an inner step', aNestedStep('gate', [handlerStep('ask', [], { items: ['eu'] })]), 'gate.ask.0'],
])('with a handler as %s', (_where, gate, handler) => {
  const deployment = (target: string): Partial<JobSpec> => ({
    ...aWorkflow(gate, aStep('deploy', ['gate'])),
    inputs: { params: [{ name: 'target', type: 'string', value: target }] },
  });

  async function approvedForStaging(outcome: 'succeeded' | 'failed'): Promise<SignalledJob> {
    const run = new SignalledJob(deployment('staging'));
    await run.suspend(APPROVAL, handler);
    await run.signal(`.${handler}.approve`);
    await run.resume(outcome, handler);
    return run;
  }

  it('a success after a signal is kept for another parameter only on request', async () => {
    const run = await approvedForStaging('succeeded');
    await run.run('deploy', { outcome: 'failed' });
    await expect(run.correct(deployment('prod'))).rejects.toThrow(/Add --from gate .* or --keep-results/);
    expect(await run.correct(deployment('prod'), true)).toMatchObject({ steps: ['deploy'] });
  });

  it('a handler that failed after its signal starts afresh for another parameter', async () => {
    const run = await approvedForStaging('failed');
    await run.correct(deployment('prod'));
    expect((await run.job(handler)).journal?.entries ?? []).toEqual([]);
  });
});

it('an inner handler without durable steps is kept for a parameter that it does not get', async () => {
  const deployment = (target: string): Partial<JobSpec> => ({
    ...aWorkflow(aNestedStep('build', [handlerStep('compile')]), aStep('deploy', ['build'])),
    inputs: { params: [{ name: 'target', type: 'string', value: target }] },
  });
  const run = new SignalledJob(deployment('staging'));
  await run.resume('succeeded', 'build.compile');
  await run.run('deploy', { outcome: 'failed' });
  expect(await run.correct(deployment('prod'))).toMatchObject({ steps: ['deploy'] });
});
