import type { LocalCluster } from '@synod/e2e';
import type { WireQueueSettingsInput } from '@synod/wire';
import { Api } from '../holds/api.js';
import { listOf } from '../holds/specs.js';
import { inChunks } from '../in-chunks.js';
import { withResources } from '../peers/resources.js';
import { watchStep } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { untilTrue } from './waiting.js';

export interface KeyedBacklog {
  readonly jobs: number;
  /** The number of limit keys. Jobs get the keys in turn, so that each key's jobs are spread over the whole backlog. */
  readonly keys: number;
  readonly maxRunningPerKey: number;
}

const queue = 'customers';
const HIGHEST_LIMIT = 10_000;
/** The most keys that are paused at once. */
const PAUSED_KEYS = 100;
const PAUSE_MS = 5_000;

export const keyAt = (index: number) => `customer-${index}`;

/** Lists, limits, pauses and resumes the keys of a backlog that no worker serves. Each step has figures of its own. */
export function measureLimitKeys(cluster: LocalCluster, backlog: KeyedBacklog): Promise<Figure[]> {
  return withResources(async (keep) => {
    const api = keep(new Api(cluster.addressOf(await cluster.leader())));
    const key = { queue, limitKey: keyAt(0) };
    const figures: Figure[] = [];
    const watch = async (step: string, work: () => Promise<unknown>) => {
      figures.push(...(await watchStep(cluster, step, work)));
    };

    await setQueue(api, { fair: true, maxRunningPerKey: backlog.maxRunningPerKey });
    await submitBacklog(api, backlog, [queue]);
    await watch('list', () => api.call('ListQueueKeys', { queue }));
    await watch('limit', () => api.call('SetQueueKey', { ...key, limits: { maxRunning: HIGHEST_LIMIT } }));
    await watch('pause', () => api.call('PauseQueueKey', key));
    await watch('resume', () => api.call('ResumeQueueKey', key));
    await watch('timed pauses', () => pauseForAWhile(api, Math.min(backlog.keys, PAUSED_KEYS)));
    await watch('reset', () => api.call('ResetQueueKey', key));
    await setQueue(api, { fair: true });
    await watch('list without limits', () => api.call('ListQueueKeys', { queue }));
    return figures;
  });
}

async function setQueue(api: Api, settings: WireQueueSettingsInput): Promise<void> {
  await api.call('SetQueue', { queue, settings });
  await untilTrue('the queue to be indexed', async () => {
    const { key } = await api.call('GetQueueKey', { queue, limitKey: keyAt(0) });
    return key?.blockedBy !== 'queueReindexing';
  });
}

/** Jobs get the queues in turn too, and each round of the keys begins with another queue. */
export function submitBacklog(api: Api, { jobs, keys }: KeyedBacklog, queues: readonly string[]): Promise<void> {
  let submitted = 0;
  const nextJob = () => {
    const index = submitted++;
    const keyIndex = index % keys;
    const queueIndex = (keyIndex + Math.floor(index / keys)) % queues.length;
    return { handler: { handler: 'unserved' }, queue: queues[queueIndex], limitKey: keyAt(keyIndex) };
  };
  return inChunks(jobs, { size: 1_000, atOnce: 2 }, (size) => api.call('SubmitJobs', { specs: listOf(size, nextJob) }));
}

/** Pauses several keys at once for the same duration, and waits until all these pauses have ended. */
async function pauseForAWhile(api: Api, keys: number): Promise<void> {
  const limitKeys = listOf(keys, keyAt);
  await Promise.all(limitKeys.map((limitKey) => api.call('PauseQueueKey', { queue, limitKey, forMs: PAUSE_MS })));
  for (const limitKey of limitKeys) {
    await untilTrue(`the pause of ${limitKey} to end`, async () => {
      const { key } = await api.call('GetQueueKey', { queue, limitKey });
      return key?.pausedUntilMs === undefined;
    });
  }
}
