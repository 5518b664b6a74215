// A spare bundle is past its retention, and is stored only for retries of a schedule's kept runs (ADR 0048). Spare
// bundles count against no limit that refuses anything. They are dropped when their room is needed.
import { compareText } from '../../collections/compare.js';
import type { JobsState } from '../../model/jobs-state.js';
import { chargedBytes } from '../../model/records/values/bundle.js';
import type { ArchiveRecord } from '../../model/records/values/bundle.js';
import { bundlesCharge } from '../../model/tables/backlog/memory-charges.js';

/** Spare bundles may take this share of the lowest memory limit. Changing it needs a new feature level. */
const MEMORY_SHARE = 1 / 8;

/** The spare bundles of one schedule, with the one that has been unused longest at the end. */
interface Holding {
  readonly archives: ArchiveRecord[];
  bytes: number;
}

/** Drops spare bundles until they take at most `maxBytes`. The schedule with the most bytes loses its oldest first. */
export function trimSpareBundles(state: JobsState, maxBytes: number): void {
  const { bundles } = state;
  if (bundles.spareBytes <= maxBytes) return;
  const holdings = holdingsOf(state);
  while (bundles.spareBytes > maxBytes) {
    const largest = holdings.reduce((left, right) => (right.bytes > left.bytes ? right : left));
    const oldest = largest.archives.pop() as ArchiveRecord;
    largest.bytes -= chargedBytes(oldest.sizeBytes);
    bundles.delete(oldest);
  }
}

/** Drops the spare bundles for which the smallest voter has no memory. */
export function fitSpareBundles(state: JobsState): void {
  if (state.bundles.spareBytes === 0) return;
  const limits = state.backlog.memoryLimits.flatMap(({ totalBytes, heapBytes }) => [totalBytes, heapBytes]);
  trimSpareBundles(state, (Math.min(...limits) * MEMORY_SHARE) / bundlesCharge(1));
}

/**
 * Groups the spare bundles by schedule, in the order of the schedules' ids. A bundle that several schedules need counts
 * for the first of them.
 */
function holdingsOf({ bundles }: JobsState): Holding[] {
  const spare = bundles.archives().filter((archive) => archive.spare);
  spare.sort((left, right) => right.usedAtMs - left.usedAtMs || compareText(left.archiveId, right.archiveId));
  const bySchedule = new Map<string, Holding>();
  for (const archive of spare) {
    const scheduleId = firstOf(bundles.keepersOf(archive.sha256) ?? []);
    const holding = bySchedule.get(scheduleId) ?? { archives: [], bytes: 0 };
    holding.archives.push(archive);
    holding.bytes += chargedBytes(archive.sizeBytes);
    bySchedule.set(scheduleId, holding);
  }
  return [...bySchedule].sort(([left], [right]) => compareText(left, right)).map(([, holding]) => holding);
}

/** Returns the lowest id. It is empty for a bundle that no run needs any more, which is about to expire. */
function firstOf(scheduleIds: Iterable<string>): string {
  let first: string | undefined;
  for (const scheduleId of scheduleIds) if (first === undefined || scheduleId < first) first = scheduleId;
  return first ?? '';
}
