import type { WireJobSpecInput } from '@synod/wire';
import { command, release, submittedJob } from './job-shapes.js';
import { acknowledge, QUEUES, recentJob, SCHEDULES } from './scene.js';
import type { Action, Scene } from './scene.js';

/** A queue for jobs that are never meant to start. */
const PARKED = { queue: 'parked', workerLabels: { zone: 'nowhere' }, scheduleToStartTimeoutMs: 1_000 };

export async function submit(scene: Scene, specs: WireJobSpecInput[], token?: string): Promise<readonly string[]> {
  const request = { specs, idempotencyKey: `key-${scene.nextNumber()}`, submitter: 'alice@web1' };
  const { jobIds = [] } = (await scene.api.call('SubmitJobs', request, token)) ?? {};
  acknowledge(scene, ...jobIds);
  return jobIds;
}

export const submitSomeJobs: Action = (scene) =>
  submit(
    scene,
    Array.from({ length: scene.random.integer(1, 2) }, () => submittedJob(scene)),
  );

/** Submits more jobs than fit into one command. They expire, which is much less work to simulate than running them. */
export async function submitLargeBatch(scene: Scene): Promise<void> {
  const spec = { ...command({ ...scene, bundles: [] }), ...PARKED };
  await submit({ ...scene, jobIds: [] }, new Array<WireJobSpecInput>(1_001).fill(spec));
}

/** Makes a job that needs a whole worker wait behind smaller ones, so that the leader holds a worker for it. */
export const submitLargeJob: Action = async (scene) => {
  const needing = (cpu: number, workMs: number) => ({
    ...command(scene, { workMs }),
    queue: 'large',
    workerLabels: { zone: 'b' },
    resources: { cpu },
  });
  await submit(
    scene,
    [1_000, 7_000, 7_500, 8_000].map((workMs) => needing(1.1, workMs)),
  );
  await submit(scene, [needing(2, 100), needing(0.5, 100)]);
};

/** Takes a workflow through a signal and a failure, and then retries it, usually with a corrected spec. */
export const runRelease: Action = async (scene) => {
  const { api, random, wait } = scene;
  const [jobId] = await submit(scene, [release(scene, 0.4)]);
  if (jobId === undefined) return;
  const signal = () => api.call('SignalJob', { jobId: `${jobId}.approve`, data: '{}', reject: random.chance(0.2) });
  await wait(random.between(0, 800));
  await signal();
  await api.call('GetJob', { jobId, waitMs: 2_500 });
  const retry = random.pick([
    { jobId, spec: release(scene, 0) },
    { jobId, spec: release(scene, 0) },
    { jobId: `${jobId}.ship`, failedItemsOnly: true },
    { jobId: `${jobId}.ship.1` },
  ]);
  await api.attempt('RetryJob', retry);
  await signal();
};

/** Deletes a job, often while a retry brings it back. Other users don't know the job, so they never miss it. */
export const deleteOwnJob: Action = async (scene) => {
  const { api, random, wait } = scene;
  const spec = command({ ...scene, bundles: [] }, { failureRate: 0.5 });
  const [jobId] = await submit({ ...scene, jobIds: [] }, [spec]);
  if (jobId === undefined) return;
  await api.call('GetJob', { jobId, waitMs: 2_500 });
  await wait(2_000);
  await Promise.all([api.call('DeleteJob', { jobId }), random.chance(0.5) && api.call('RetryJob', { jobId })]);
};

export const JOB_ACTIONS: readonly Action[] = [
  (scene) => scene.api.call('CancelJob', { jobId: jobOrChild(scene), reason: 'simulated' }),
  (scene) => scene.api.call('RetryJob', { jobId: jobOrChild(scene) }),
  (scene) => scene.api.attempt('ChangeJob', { jobId: jobOrChild(scene), queue: scene.random.pick(QUEUES) }),
  (scene) => scene.api.attempt('ChangeJob', { jobId: recentJob(scene), priority: 2, delayMs: 500 }),
  (scene) => scene.api.attempt('SignalJob', { jobId: `${recentJob(scene)}.approve`, idempotencyKey: 'once' }),
  async (scene) => {
    const request = { jobId: recentJob(scene), idempotencyKey: `key-${scene.nextNumber()}` };
    acknowledge(scene, (await scene.api.call('ResubmitJob', request))?.jobId);
  },
  (scene) => scene.api.call('CancelJobs', { filter: { ...someFilter(scene), states: ['JOB_STATE_WAITING'] } }),
  (scene) => scene.api.call('RetryJobs', { jobIds: [...new Set([recentJob(scene), recentJob(scene)])] }),
  (scene) => scene.api.call('ChangeJobs', { filter: someFilter(scene), queue: scene.random.pick(QUEUES), priority: 1 }),
];

function jobOrChild(scene: Scene): string {
  return recentJob(scene) + scene.random.pick(['', '', '', '.0', '.s1', '.ship', '.approve']);
}

function someFilter({ random }: Scene) {
  return random.pick([{ queue: random.pick(QUEUES) }, { schedule: random.pick(SCHEDULES) }, { labels: { team: 'a' } }]);
}
