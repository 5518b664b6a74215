import { TypedError } from '@synod/base';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc } from '../cluster/rpcs.js';
import type { RpcName } from '../cluster/rpcs.js';
import { GENERATED_KEY, QUEUES, SCHEDULES } from '../world.js';
import { action } from './action-type.js';
import type { ActionTypes } from './action-type.js';

/** No log has room for this many keys of users. */
const BURST_KEYS = 9;
/** The keys of a burst expire soon, so that they don't refuse the other keys of the log. */
const BURST_LIFETIME_MS = 2_000;

interface Burst {
  readonly queue: string;
  readonly burstId: number;
}

export const IDEMPOTENCY_KEY_ACTIONS: ActionTypes = {
  fillRoomForKeys: action({
    // While there are no jobs, reserved keys and kept jobs seldom take any of the room.
    weight: ({ jobs }) => (jobs.length === 0 ? 10 : 0.5),
    draw: ({ dice }): Burst => ({ queue: dice.pick(QUEUES), burstId: dice.nextUint32() }),
    run: fillRoomForKeys,
  }),
};

/** Fills the room for users' keys from one queue, and then sends known, generated and new keys to the full pool. */
async function fillRoomForKeys(cluster: Cluster, { queue, burstId }: Burst): Promise<void> {
  const spec = { queue, exec: { command: 'true' } };
  const submit = (idempotencyKey: string) =>
    send(cluster, 'submitJob', { spec, idempotencyKey, idempotencyKeyLifetimeMs: BURST_LIFETIME_MS });
  const trigger = (scheduleId: string) =>
    send(cluster, 'triggerSchedule', { scheduleId, idempotencyKey: `${burstId}` });
  const keys = Array.from({ length: BURST_KEYS }, (_, index) => `${burstId}-${index}`);

  const jobIds = await Promise.all([...keys, `${GENERATED_KEY}-${burstId}`].map(submit));
  jobIds.push(...(await Promise.all([submit(`${burstId}-0`), ...SCHEDULES.map(trigger)])));
  // The world must stay tiny.
  const created = new Set(jobIds.filter((jobId) => jobId !== undefined));
  await Promise.all([...created].map((jobId) => cluster.propose({ type: 'cancelJob', jobId, reason: '' })));
}

/** Returns the job with which the request was answered, or undefined if it has none or was refused. */
async function send({ rpcs }: Cluster, rpc: RpcName, request: object): Promise<string | undefined> {
  try {
    const { jobId } = (await callRpc(rpcs, rpc, request)) as { readonly jobId?: string };
    return jobId || undefined;
  } catch (error) {
    if (error instanceof TypedError) return undefined;
    throw error;
  }
}
