import type { Queue } from '../api/types.js';
import { isPaused } from '../limits/pause.js';
import { MINUTE_MS, roughly } from '../text/durations.js';
import { counted, number } from '../text/format.js';
import type { PausedKey } from './paused-keys.js';

/** A queue is listed as backlogged once its oldest ready job has waited this long. */
const BACKLOG_MS = 5 * MINUTE_MS;

export interface Backlog {
  readonly kind: 'paused' | 'backlog';
  /** Continues a sentence that begins with the queue's name. */
  readonly text: string;
}

/** Describes the ready jobs of a paused or backlogged queue. Undefined if all of them have keys that are listed as paused. */
export function backlogOf(queue: Queue, pausedKeys: readonly PausedKey[]): Backlog | undefined {
  const { ready, paused, pausedByLimit, oldestReadyMs = '0' } = queue;
  // A timed pause is usually short, and so is listed only once it has caused a backlog.
  const isListed = paused || pausedByLimit !== undefined || Number(oldestReadyMs) >= BACKLOG_MS;
  if (ready === 0 || !isListed) return undefined;
  const text = `holds ${counted(ready, 'job')}, the oldest for ${roughly(oldestReadyMs)}`;
  if (isPaused(queue)) return { kind: 'paused', text };
  if (pausedByLimit !== undefined) return { kind: 'paused', text: `${text}. Its limit ${pausedByLimit} is paused` };
  const pausedJobs = countPausedJobs(queue.queue, pausedKeys);
  if (pausedJobs >= ready) return undefined;
  return { kind: 'backlog', text: pausedJobs === 0 ? text : `${text}. Paused keys hold ${number(pausedJobs)} of them` };
}

/** Counts the ready jobs of a queue that have a paused key. A key may be paused both there and in a named limit. */
function countPausedJobs(queue: string, pausedKeys: readonly PausedKey[]): number {
  const readyByKey = new Map<string, number>();
  for (const { scope, key } of pausedKeys) {
    const loads = scope.kind === 'queue' ? [{ queue: scope.name, ready: key.ready }] : key.queues;
    for (const load of loads) if (load.queue === queue) readyByKey.set(key.limitKey, load.ready);
  }
  return [...readyByKey.values()].reduce((sum, ready) => sum + ready, 0);
}
