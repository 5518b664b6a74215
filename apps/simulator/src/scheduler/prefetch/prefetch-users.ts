import type { JobsView } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput } from '@synod/wire';
import type { Injection } from '../../common/world.js';
import { ApiClient } from '../all-features/api-client.js';
import { commandLine } from '../process-table.js';
import type { CountEvent, LearnedEntry, WorkloadClients } from '../workload.js';
import { recallableAttempts } from './recallable.js';
import type { Recallable } from './recallable.js';

const QUEUE = 'short';
/** Nobody pauses or limits this queue. */
const URGENT_QUEUE = 'urgent';
/** This queue never has a job. */
export const IDLE_QUEUE = 'idle';

/** This named limit has no numbers, so it leaves prefetching on until one of its keys is paused or limited. */
const NAMED_LIMIT = 'customers';
const KEYS = ['acme', 'globex'] as const;

const BATCH_SIZE = 20;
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

const cancel: Action = (scene, { job }) =>
  twice(scene, () => scene.api.call('CancelJob', { jobId: job.part?.parent ?? job.jobId }));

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

  learn({ view, events, nowMs }: LearnedEntry): void {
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

  private async keepBacklog({ submitJobs, random, wait, isStopped }: Scene): Promise<void> {
    while (!isStopped()) {
      if ((this.view?.readyCount() ?? Infinity) < BATCH_SIZE) void submitJobs(batch(random));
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
    while (!isStopped()) {
      await wait(POLL_MS);
      const targets = this.view ? recallableAttempts(this.view).filter(({ job }) => job.state === 'assigned') : [];
      const isCalm = this.faults.some(({ atMs }) => atMs > this.nowMs && atMs < this.nowMs + CALM_MS);
      if (targets.length === 0 || isCalm) continue;
      const action = ACTIONS[actions.length % ACTIONS.length] as Action;
      actions.push(action(scene, random.pick(targets)));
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

function batch(random: SeededRandom): WireJobSpecInput[] {
  if (random.chance(0.2)) return [{ ...command(random, 3, 8), array: { size: BATCH_SIZE } }];
  const specs = Array.from({ length: BATCH_SIZE }, (): WireJobSpecInput => {
    const key = { uniqueKey: `key-${random.nextUint32()}`, onDuplicate: 'DUPLICATE_POLICY_DROP' } as const;
    const limitKey = random.pick(['', ...KEYS]);
    return { ...command(random), limitKey, ...(random.chance(0.7) && key) };
  });
  const special = random.pick<WireJobSpecInput>([
    { mode: 'EXECUTION_MODE_AT_MOST_ONCE' },
    { maxLostAttempts: 1 },
    { maxLostAttempts: 1 },
    // This job takes longer than the jobs behind it may wait on their worker.
    command(random, 700, 700),
    {},
    {},
  ]);
  return [...specs, { ...command(random), ...special }];
}

function urgentCommand(random: SeededRandom): WireJobSpecInput {
  return { ...command(random), queue: URGENT_QUEUE, priority: 1 };
}

function command(random: SeededRandom, minMs = 10, maxMs = 30): WireJobSpecInput {
  const exec = { command: 'short', args: commandLine(random.integer(minMs, maxMs), 0, false) };
  return { exec, queue: QUEUE, waitForWorker: true, lostAfterMs: 3_000, maxLostAttempts: 5 };
}
