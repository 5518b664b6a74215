import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { JobFilter, JobId, JobsView } from '@synod/jobs';

const MAX_KEYS = 10;
/** How many jobs are examined before yielding to the event loop. */
const BATCH_SIZE = 1_000;
/** The most jobs examined for each state, so that the cost doesn't grow with the backlog. */
const MAX_SCANNED = 10_000;

interface KeyLoad {
  readonly limitKey: string;
  running: number;
  ready: number;
}

/**
 * Finds the limit keys with the most running and ready jobs in a queue, busiest first. If `partial` is true, only the
 * newest jobs were counted.
 */
export async function busiestKeys(
  view: Pick<JobsView, 'findJobs'>,
  queue: string,
  maxScanned = MAX_SCANNED,
): Promise<{ keys: KeyLoad[]; partial: boolean }> {
  const loads = new Map<string, KeyLoad>();
  const batchSize = Math.min(BATCH_SIZE, maxScanned);
  let partial = false;
  // Later states come first, so that a job that starts during the scan isn't counted twice.
  for (const state of ['running', 'assigned', 'ready'] as const) {
    const filter: JobFilter = { queue, states: [state], childJobs: true };
    let before: JobId | undefined;
    for (let scanned = 0; scanned < maxScanned; scanned += batchSize) {
      const { jobs, next } = view.findJobs(filter, before, batchSize, batchSize);
      for (const { spec } of jobs) {
        if (spec.limitKey === undefined) continue;
        const load = loads.get(spec.limitKey) ?? { limitKey: spec.limitKey, running: 0, ready: 0 };
        load[state === 'ready' ? 'ready' : 'running'] += 1;
        loads.set(spec.limitKey, load);
      }
      before = next;
      if (before === undefined) break;
      await yieldToEventLoop();
    }
    partial ||= before !== undefined;
  }
  return { keys: [...loads.values()].sort(busiestFirst).slice(0, MAX_KEYS), partial };
}

function busiestFirst(left: KeyLoad, right: KeyLoad): number {
  return right.running + right.ready - (left.running + left.ready) || (left.limitKey < right.limitKey ? -1 : 1);
}
