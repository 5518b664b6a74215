import type { Worker } from '../api/types.js';
import { HOUR_MS, roughly } from '../text/durations.js';
import { timeOf } from '../text/times.js';
import { counted } from '../text/format.js';

/**
 * A worker is shown as silent after this long without a heartbeat. Heartbeats normally arrive every one or two seconds.
 */
const SILENT_MS = 4_000;

export function statusOf({ state, scheduling, activeAttempts }: Worker): string | undefined {
  if (state !== 'online' || scheduling === 'active') return state;
  return scheduling === 'draining' && activeAttempts === 0 ? 'drained' : scheduling;
}

/** Explains why the worker gets no new jobs, or may soon get none. Empty if there is no such reason. */
export function whyAvoided(worker: Worker): string {
  const { lostAtMs, evictAtMs, heardAgoMs = '0', activeAttempts } = worker;
  if (lostAtMs) return `Lost at ${timeOf(lostAtMs)}; ${counted(worker.movedJobs, 'job')} moved`;
  if (worker.state !== 'online') return '';
  if (worker.scheduling !== 'active') {
    const eviction = evictAtMs && activeAttempts > 0 ? `; what runs is moved at ${timeOf(evictAtMs)}` : '';
    return `Gets no jobs: ${worker.schedulingReason || 'no reason was given'}${eviction}`;
  }
  if (Number(heardAgoMs) > SILENT_MS) return `No heartbeat for ${roughly(heardAgoMs)}`;
  return activeAttempts >= worker.capacity ? 'Gets no jobs: all its capacity is in use' : '';
}

/** The sort rank of a worker: recently lost workers first, then online ones, then all others. */
export function rankOf({ state, lostAtMs }: Worker): number {
  if (state === 'online') return 1;
  return Date.now() - Number(lostAtMs) < HOUR_MS ? 0 : 2;
}
