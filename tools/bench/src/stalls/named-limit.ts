import type { LocalCluster } from '@synod/e2e';
import type { WireLimitSettingsInput } from '@synod/wire';
import { Api } from '../holds/api.js';
import { listOf } from '../holds/specs.js';
import { withResources } from '../peers/resources.js';
import { keyAt, submitBacklog } from './limit-keys.js';
import type { KeyedBacklog } from './limit-keys.js';
import { watchStep } from './stall-watch.js';
import type { Figure } from './stall-watch.js';
import { untilTrue } from './waiting.js';

const name = 'customer';
const QUEUES = listOf(32, (index) => `queue-${index}`);

/**
 * Changes a named limit and one of its keys, over a backlog in 32 queues that no worker serves. Each step has figures of
 * its own.
 */
export function measureNamedLimit(cluster: LocalCluster, backlog: KeyedBacklog): Promise<Figure[]> {
  return withResources(async (keep) => {
    const api = keep(new Api(cluster.addressOf(await cluster.leader())));
    const key = { name, limitKey: keyAt(0) };
    const { maxRunningPerKey } = backlog;
    const figures: Figure[] = [];
    const watch = async (step: string, work: () => Promise<unknown>) => {
      figures.push(...(await watchStep(cluster, step, work)));
    };

    await setLimit(api, { queues: QUEUES.slice(1), maxRunningPerKey });
    await submitBacklog(api, backlog, QUEUES);
    await watch('pause', () => api.call('PauseLimitKey', key));
    await watch('a queue joins', () => setLimit(api, { queues: QUEUES, maxRunningPerKey }));
    await watch('resume', () => api.call('ResumeLimitKey', key));
    await watch('list', () => api.call('ListLimitKeys', { name }));
    await watch('another limit per key', () => setLimit(api, { queues: QUEUES, maxRunningPerKey: 3 }));
    return figures;
  });
}

async function setLimit(api: Api, settings: WireLimitSettingsInput): Promise<void> {
  await api.call('SetLimit', { name, settings });
  await untilTrue('the queues to be indexed', async () => {
    const { partial } = await api.call('GetLimitKey', { name, limitKey: keyAt(0) });
    return !partial;
  });
}
