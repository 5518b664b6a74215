import type { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput } from '@synod/wire';
import type { ApiClient } from '../all-features/api-client.js';
import type { WorkloadClients } from '../workload.js';
import type { JournalModel } from './journal-model.js';
import { DURABLE_QUEUE, encodeScript, jobSettings, randomScript, SCRIPTED_HANDLER, SIGNAL_NAME } from './scripts.js';
import type { Script } from './scripts.js';

export interface JobOwnerModules extends Pick<WorkloadClients, 'wait' | 'isStopped'> {
  readonly api: ApiClient;
  readonly random: SeededRandom;
  /** The owner learns from the model when its job has ended, which is cheaper to simulate than asking. */
  readonly model: JournalModel;
}

const MODES = { oneLiveHolder: 'EXECUTION_MODE_ONE_LIVE_HOLDER', atLeastOnce: 'EXECUTION_MODE_AT_LEAST_ONCE' } as const;
const RETRIES = [{}, {}, {}, { fromEntry: 'first' }, { fromEntry: 'last' }, { fresh: true }];
const POLL_MS = 200;

/** A user who submits one durable job, and then signals, hurries, cancels and retries it. */
export class JobOwner {
  private readonly script: Script;

  constructor(
    private readonly number: number,
    private readonly modules: JobOwnerModules,
  ) {
    this.script = randomScript(modules.random);
  }

  async run(): Promise<void> {
    const { api, random, wait, isStopped, model } = this.modules;
    const request = { specs: [this.spec()], idempotencyKey: `durable-${this.number}` };
    const [jobId] = (await api.call('SubmitJobs', request))?.jobIds ?? [];
    if (jobId === undefined) return;
    await Promise.all([this.signal(jobId, 'once'), this.intervene(jobId)]);
    while (!isStopped() && model.jobs.get(jobId)?.finalState === undefined) await wait(POLL_MS);
    if (isStopped() || (model.jobs.get(jobId)?.finalState === 'succeeded' && random.chance(0.7))) return;
    // The journal may lack the entry that the retry names.
    await api.attempt('RetryJob', { jobId, ...random.pick(RETRIES) });
    await this.signal(jobId, 'again');
  }

  private spec(): WireJobSpecInput {
    const { script } = this;
    return {
      handler: { handler: SCRIPTED_HANDLER, payload: encodeScript(script) },
      // In a shared queue, the job meets the other users' pauses, limits and bulk operations.
      queue: this.modules.random.chance(0.2) ? 'default' : DURABLE_QUEUE,
      mode: MODES[script.mode],
      waitForWorker: true,
      ...jobSettings(script),
    };
  }

  private async signal(jobId: string, round: string): Promise<void> {
    const { api, random, wait } = this.modules;
    if (!this.script.operations.some(({ kind }) => kind === 'signal')) return;
    await wait(random.pick([0, 1_500, 2_500]));
    const data = JSON.stringify(`${jobId} ${round}`);
    await api.call('SignalJob', { jobId: `${jobId}.${SIGNAL_NAME}`, data, reject: random.chance(0.2) });
  }

  private async intervene(jobId: string): Promise<void> {
    const { api, random, wait } = this.modules;
    const hasCall = this.script.operations.some(({ kind }) => kind === 'call' || kind === 'callAll');
    if (hasCall && random.chance(0.4)) return this.cancelDuringCall(jobId);
    await wait(random.between(0, 2_000));
    await random.pick<() => Promise<unknown>>([
      () => api.call('CancelJob', { jobId, reason: 'simulated' }),
      () => api.call('RetryJob', { jobId }),
      () => api.attempt('ChangeJob', { jobId, delayMs: 300 }),
      () => api.call('GetJob', { jobId }),
      () => api.call('ExplainJob', { jobId }),
      () => api.call('ExplainJob', { jobId }),
      () => api.attempt('GetJobTimeline', { jobId }),
    ])();
  }

  /** Cancels the job or one of its children, as soon as it has any. */
  private async cancelDuringCall(jobId: string): Promise<void> {
    const { api, random, wait, isStopped, model } = this.modules;
    const findChild = () => [...model.jobs.values()].find(({ script }) => script.calledBy?.jobId === jobId);
    while (!isStopped() && findChild() === undefined) await wait(POLL_MS);
    await api.call('CancelJob', { jobId: random.pick([jobId, findChild()?.jobId ?? jobId]), reason: 'simulated' });
  }
}
