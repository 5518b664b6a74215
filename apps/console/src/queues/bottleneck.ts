import type { Limit, Queue } from '../api/types.js';
import { blockOfLimit } from '../limits/limit-text.js';
import { isPaused } from '../limits/pause.js';

/**
 * Names what keeps a queue's ready jobs from starting. Undefined if no job is ready. `limits` are the named limits that
 * the user may see, which need not be all of the queue's.
 */
export function bottleneckOf(queue: Queue, limits: readonly Limit[]): string | undefined {
  const { ready, running, settings, tokens, waitingForKey, jobsToReindex } = queue;
  if (ready === 0) return undefined;
  const ownLimits = limits.filter(({ name }) => queue.limits.includes(name));
  const blockingLimit = ownLimits.find(isPaused) ?? ownLimits.find(blockOfLimit);
  if (isPaused(queue)) return 'the pause';
  if (blockingLimit) return `the ${blockOfLimit(blockingLimit)} of the limit ${blockingLimit.name}`;
  if (jobsToReindex !== undefined) return 'reindexing';
  if (settings?.maxRunning && running >= settings.maxRunning) return 'concurrency limit';
  if (tokens === 0) return 'rate limit';
  if (waitingForKey >= ready) return "a key's limit or pause";
  return ownLimits.length < queue.limits.length ? 'a named limit, or no worker available' : 'no worker available';
}
