import type { BlockSummary, GroupTotal } from './history-store.js';

/** The jobs of one group in one batch, summed over the batch's blocks. */
export interface ShareTotal extends GroupTotal {
  readonly oldestMs: number;
}

export const NO_JOBS: GroupTotal = { jobs: 0, bytes: 0 };

/** Adds up the shares of these blocks by group. */
export function sharesByGroup(blocks: readonly BlockSummary[]): ReadonlyMap<string, ShareTotal> {
  const totals = new Map<string, { jobs: number; bytes: number; oldestMs: number }>();
  for (const { shares } of blocks) {
    for (const { group, jobs, bytes, oldestMs } of shares) {
      const total = totals.get(group);
      if (total === undefined) {
        totals.set(group, { jobs, bytes, oldestMs });
        continue;
      }
      total.jobs += jobs;
      total.bytes += bytes;
      total.oldestMs = Math.min(total.oldestMs, oldestMs);
    }
  }
  return totals;
}

export function countJobs(blocks: readonly BlockSummary[]): number {
  let count = 0;
  for (const { shares } of blocks) for (const { jobs } of shares) count += jobs;
  return count;
}

/** Returns `total` with `share` added to it, or subtracted if `sign` is -1. */
export function withShare(total: GroupTotal, share: GroupTotal, sign: 1 | -1): GroupTotal {
  return { jobs: total.jobs + sign * share.jobs, bytes: total.bytes + sign * share.bytes };
}
