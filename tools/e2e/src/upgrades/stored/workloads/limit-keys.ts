import { command, commandOutcomes } from '../effects.js';
import type { Workload } from './workload.js';

/** A limit key with a limit of its own, and a paused key that holds a job. */
export const limitKeys: Workload<string> = {
  sinceLevel: 18,

  async store({ cluster: { client } }) {
    await client.queues.set('tiers', { maxRunningPerKey: 1 });
    await client.queues.setKey('tiers', 'acme', { maxRunning: 2 });
    await client.queues.pauseKey('tiers', 'globex', { reason: 'unpaid' });
    return (await client.submit({ ...command(), queue: 'tiers', limitKey: 'globex' })).jobId;
  },

  async finish({ cluster }, jobId) {
    const { queues } = cluster.client;
    const { limits } = await queues.getKey('tiers', 'acme');
    const { pauseReason, blockedBy } = await queues.getKey('tiers', 'globex');
    await queues.resumeKey('tiers', 'globex');
    return { maxRunning: limits.maxRunning, pauseReason, blockedBy, commands: await commandOutcomes(cluster, [jobId]) };
  },
};
