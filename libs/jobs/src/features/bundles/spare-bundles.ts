// A spare bundle is past its retention, and is stored only for retries of dead letters and of a schedule's kept runs
// (ADR 0048). Spare bundles count against no limit that refuses anything. They are dropped when their room is needed.
import { compareText } from '../../collections/compare.js';
import type { JobsState } from '../../model/jobs-state.js';
import { chargedBytes } from '../../model/records/values/bundle.js';
import type { ArchiveRecord } from '../../model/records/values/bundle.js';
import { bundlesCharge } from '../../model/tables/backlog/memory-charges.js';
import type { BundleTable } from '../../model/tables/bundle-table.js';

/** Spare bundles may take this share of the lowest memory limit. Changing it needs a new feature level. */
const MEMORY_SHARE = 1 / 8;

/** The spare bundles of one schedule or queue, with the one that has been unused longest at the end. */
interface Holding {
  readonly archives: ArchiveRecord[];
  bytes: number;
}

/** Drops spare bundles until they take at most `maxBytes`. Those that no dead letter needs go first. */
export function trimSpareBundles({ bundles }: JobsState, maxBytes: number): void {
  if (bundles.spareBytes <= maxBytes) return;
  const spare = bundles.archives().filter((archive) => archive.spare);
  spare.sort((left, right) => right.usedAtMs - left.usedAtMs || compareText(left.archiveId, right.archiveId));
  const ofDeadLetters = spare.filter((archive) => bundles.deadLetterQueuesOf(archive).length > 0);
  const others = spare.filter((archive) => bundles.deadLetterQueuesOf(archive).length === 0);
  const bySchedule = holdingsOf(others, ({ sha256 }) => bundles.keepersOf(sha256) ?? []);
  const byQueue = holdingsOf(ofDeadLetters, (archive) => bundles.deadLetterQueuesOf(archive));
  dropFromLargest(bundles, bySchedule, maxBytes);
  dropFromLargest(bundles, byQueue, maxBytes);
}

/** Drops the spare bundles for which the smallest voter has no memory. */
export function fitSpareBundles(state: JobsState): void {
  if (state.bundles.spareBytes === 0) return;
  const limits = state.backlog.memoryLimits.flatMap(({ totalBytes, heapBytes }) => [totalBytes, heapBytes]);
  trimSpareBundles(state, (Math.min(...limits) * MEMORY_SHARE) / bundlesCharge(1));
}

/** The holding with the most bytes loses its oldest bundle, until all spare bundles fit or the holdings are empty. */
function dropFromLargest(bundles: BundleTable, holdings: readonly Holding[], maxBytes: number): void {
  while (bundles.spareBytes > maxBytes && holdings.length > 0) {
    const largest = holdings.reduce((left, right) => (right.bytes > left.bytes ? right : left));
    const oldest = largest.archives.pop();
    if (oldest === undefined) return;
    largest.bytes -= chargedBytes(oldest.sizeBytes);
    bundles.delete(oldest);
  }
}

/** Groups bundles by holder, in the order of the holders' names. A bundle with several holders counts for the first. */
function holdingsOf(
  archives: readonly ArchiveRecord[],
  holdersOf: (archive: ArchiveRecord) => Iterable<string>,
): Holding[] {
  const byHolder = new Map<string, Holding>();
  for (const archive of archives) {
    const holder = firstOf(holdersOf(archive));
    const holding = byHolder.get(holder) ?? { archives: [], bytes: 0 };
    holding.archives.push(archive);
    holding.bytes += chargedBytes(archive.sizeBytes);
    byHolder.set(holder, holding);
  }
  return [...byHolder].sort(([left], [right]) => compareText(left, right)).map(([, holding]) => holding);
}

/** Returns the lowest name. It is empty for a bundle that nothing needs any more, which is about to expire. */
function firstOf(names: Iterable<string>): string {
  let first: string | undefined;
  for (const name of names) if (first === undefined || name < first) first = name;
  return first ?? '';
}
