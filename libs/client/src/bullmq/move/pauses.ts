import type { Job } from '../../index.js';
import { readQueue, type Scope } from '../scope.js';

interface Pausable {
  readonly paused: boolean;
  readonly pausedUntilMs: number | undefined;
}

function isPaused({ paused, pausedUntilMs }: Pausable): boolean {
  return paused || Boolean(pausedUntilMs);
}

/** Returns a test of whether a job is held by a pause of its queue, of a named limit, or of its key in one of those. */
export async function readPauses(scope: Scope): Promise<(job: Job) => boolean> {
  const { client } = scope;
  const queue = await readQueue(scope);
  if (!queue) return () => false;
  if (isPaused(queue) || queue.pausedByLimit) return () => true;
  const limits = await Promise.all(queue.limits.map((name) => client.limits.get(name)));
  if (limits.some(isPaused)) return () => true;
  const lists = await Promise.all([
    // Only a queue with a limit for each key can have paused keys of its own.
    ...(queue.settings.maxRunningPerKey ? [client.queues.keys(queue.queue)] : []),
    ...limits.filter(({ configuredKeys }) => configuredKeys > 0).map(({ name }) => client.limits.keys(name)),
  ]);
  const pausedKeys = lists.flatMap(({ configured }) => configured.filter(isPaused));
  const names = new Set(pausedKeys.map(({ limitKey }) => limitKey));
  return ({ spec }) => names.has(spec.limitKey ?? '');
}
