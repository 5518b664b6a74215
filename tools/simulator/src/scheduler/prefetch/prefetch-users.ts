import type { JobsView } from '@synod/jobs';
import type { WireJobSpecInput } from '@synod/wire';
import type { Injection } from '../../common/world.js';
import { ApiClient } from '../all-features/api-client.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { WorkloadClients } from '../workload.js';
import { batch, BATCH_SIZE, command, KEYS, QUEUE, URGENT_QUEUE, urgentCommand } from './backlog.js';
import { recallableAttempts } from './recallable.js';
import type { Recallable } from './recallable.js';

/** This queue never has a job. */
export const IDLE_QUEUE = 'idle';

/** This named limit has no numbers, so it leaves prefetching on until one of its keys is paused or limited. */
const NAMED_LIMIT = 'customers';

const POLL_MS = 25;
/** How long before a fault the users leave the workers alone, so that it strikes one with prefetched jobs. */
const CALM_MS = 600;
/** The first try of a library's call is this short, and so ends before a silent worker is lost. */
const FIRST_TRY_MS = 1_000;
/** How long a request whose answer was lost may still take effect. */
const FORGOTTEN_MS = 3_000;

interface Scene extends WorkloadClients {
  readonly api: ApiClient;
  readonly submitJobs: (specs: WireJobSpecInput[]) => Promise<unknown>;
}

/** Something that a user does to a prefetched job, its queue or its worker. */
type Action = (scene: Scene, target: Recallable) => Promise<unknown>;

const pause: Action = async (scene) => {
  await twice(scene, () => scene.api.call('PauseQueue', { queue: QUEUE }));
  await scene.api.call('ResumeQueue', { queue: QUEUE });
};

const limit: Action = async (scene) => {
  const settings = scene.random.pick([{ maxRunning: 2 }, { maxRunningPerKey: 1 }]);
  await twice(scene, () => scene.api.call('SetQueue', { queue: QUEUE, settings }));
  await scene.api.call('ResetQueue', { queue: QUEUE });
};

const holdKey: Action = async (scene, { job }) => {
  const { api, random } = scene;
  const key = { name: NAMED_LIMIT, limitKey: job.spec.limitKey ?? KEYS[0] };
  const pauseKey = () => api.call('PauseLimitKey', key);
  const limitKey = () => api.call('SetLimitKey', { ...key, limits: { maxRunning: 1 } });
  await twice(scene, random.pick([pauseKey, limitKey]));
  await api.call('ResetLimitKey', key);
};

const closeWorker: Action = async (scene, { workerId }) => {
  const { api, random } = scene;
  const scheduling = random.pick(['WORKER_SCHEDULING_CORDONED', 'WORKER_SCHEDULING_DRAINING'] as const);
  await twice(scene, () => api.call('SetWorkerScheduling', { workerId, scheduling }));
  await api.call('SetWorkerScheduling', { workerId, scheduling: 'WORKER_SCHEDULING_ACTIVE' });
};

/** Cancels the job or one of its parents. A workflow is then retried, which runs the steps that it had left. */
const cancel: Action = async (scene, { job, parents }) => {
  const { jobId } = scene.random.pick([job, ...parents, ...parents]);
  await twice(scene, () => scene.api.call('CancelJob', { jobId }));
  const outermost = parents.at(-1);
  if (outermost?.spec.task.kind !== 'workflow') return;
  await scene.wait(200);
  await scene.api.attempt('RetryJob', { jobId: outermost.jobId });
};

const change: Action = ({ api }, { job }) => api.attempt('ChangeJob', { jobId: job.jobId, delayMs: 100 }, FIRST_TRY_MS);

const replace: Action = ({ submitJobs, random }, { job }) => {
  const { uniqueKey = 'unused', queue } = job.spec;
  return submitJobs([{ ...command(random), queue, uniqueKey, onDuplicate: 'DUPLICATE_POLICY_REPLACE' }]);
};

const submitUrgentJob: Action = ({ submitJobs, random }) => submitJobs([urgentCommand(random)]);

const submitDelayedJob: Action = ({ submitJobs, random }) => submitJobs([{ ...urgentCommand(random), delayMs: 200 }]);

const ACTIONS = [pause, limit, holdKey, closeWorker, cancel, change, replace, submitUrgentJob, submitDelayedJob];

/** Keeps up a backlog of short commands, and disturbs those that are prefetched. */
export class PrefetchUsers {
  private view: JobsView | undefined;
  private nowMs = 0;
  private readonly jobIds: string[] = [];

  constructor(
    private readonly faults: readonly Injection[],
    private readonly event: CountEvent,
  ) {}

  learn({ view, events, nowMs }: ObservedEntry): void {
    this.nowMs = nowMs;
    this.view = view;
    for (const event of events) if (event.type === 'jobSubmitted') this.jobIds.push(event.jobId);
  }

  async run(clients: WorkloadClients): Promise<void> {
    const api = new ApiClient(clients, this.event);
    let submissions = 0;
    const submitJobs = (specs: WireJobSpecInput[]) =>
      api.call('SubmitJobs', { specs, idempotencyKey: `key-${(submissions += 1)}` });
    const scene = { ...clients, api, submitJobs };
    await Promise.all([
      api.call('SetLimit', { name: NAMED_LIMIT, settings: { queues: [QUEUE, URGENT_QUEUE] } }),
      this.keepBacklog(scene),
      this.disturb(scene),
      this.changeRecalledJobs(scene),
      useIdleQueue(scene),
    ]);
    await clients.wait(FORGOTTEN_MS);
    await api.call('ResumeQueue', { queue: QUEUE });
    await api.call('ResetQueue', { queue: QUEUE });
    await api.call('DeleteLimit', { name: NAMED_LIMIT, force: true });
    for (const { workerId } of this.view?.workers() ?? []) {
      await api.call('SetWorkerScheduling', { workerId, scheduling: 'WORKER_SCHEDULING_ACTIVE' });
    }
    await clients.untilFinished(this.jobIds);
  }

  private get isBeforeFault(): boolean {
    return this.faults.some(({ atMs }) => atMs > this.nowMs && atMs < this.nowMs + CALM_MS);
  }

  private async keepBacklog({ submitJobs, random, wait, isStopped }: Scene): Promise<void> {
    while (!isStopped()) {
      if ((this.view?.readyCount() ?? Infinity) < BATCH_SIZE) void submitJobs(batch(random, this.isBeforeFault));
      await wait(4 * POLL_MS);
    }
  }

  /** Such a job is often on a silent worker, which the other actions rarely meet with a change. */
  private async changeRecalledJobs(scene: Scene): Promise<void> {
    while (!scene.isStopped()) {
      await scene.wait(500);
      const { view } = this;
      const target = view && recallableAttempts(view).findLast((it) => view.prefetching.isBeingRecalled(it.workerId));
      if (target !== undefined) await change(scene, target);
    }
  }

  /** Sends pauses, changes and other requests without awaiting each, so that several wait for one silent worker. */
  private async disturb(scene: Scene): Promise<void> {
    const { random, wait, isStopped } = scene;
    const actions: Promise<unknown>[] = [];
    let turn = 0;
    while (!isStopped()) {
      await wait(POLL_MS);
      const targets = this.view ? recallableAttempts(this.view).filter(({ job }) => job.state === 'assigned') : [];
      if (targets.length === 0 || this.isBeforeFault) continue;
      const action = ACTIONS[turn % ACTIONS.length] as Action;
      turn += 1;
      const steps = targets.filter(({ job }) => job.part?.step !== undefined);
      actions.push(action(scene, random.pick(targets)));
      if (steps.length > 0 && random.chance(0.3)) actions.push(cancel(scene, random.pick(steps)));
      await wait(random.between(0, 250));
    }
    await Promise.all(actions);
  }
}

async function useIdleQueue({ api, wait, isStopped }: Scene): Promise<void> {
  for (let round = 0; !isStopped(); round += 1) {
    await api.call(round % 2 === 0 ? 'PauseQueue' : 'ResumeQueue', { queue: IDLE_QUEUE });
    await wait(300);
  }
}

/** Two users ask for the same at once, and go on a little after the first answer. Each answer must hold by itself. */
async function twice({ wait }: Scene, request: () => Promise<unknown>): Promise<void> {
  await Promise.race([request(), request()]);
  await wait(60);
}
