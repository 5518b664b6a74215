import type { JobId } from '@synod/jobs';
import type { HistoryLosses, MissingBlocks, SlotRange } from '@synod/storage';

/** Finished jobs whose records are gone for good. The range covers the log slots at which they left the state. */
export interface Loss extends SlotRange {
  readonly jobs: number;
  /** The ids of the jobs, if they are known. */
  readonly jobIds?: readonly JobId[];
  /** True if no member could supply the range, so that it must not be fetched again. */
  readonly isAbandoned?: boolean;
}

/** The losses are written with every transaction of the history, so only the latest ids and ranges are kept. */
const MAX_JOB_IDS = 200;
const MAX_ABANDONED_RANGES = 200;

export function addLoss(known: HistoryLosses | undefined, loss: Loss, nowMs: number): HistoryLosses {
  const { fromSlot, throughSlot, jobs, jobIds = [] } = loss;
  const abandoned = loss.isAbandoned === true ? [{ fromSlot, throughSlot }] : [];
  return {
    jobs: (known?.jobs ?? 0) + jobs,
    lastAtMs: nowMs,
    fromSlot: Math.min(fromSlot, known?.fromSlot ?? Infinity),
    throughSlot: Math.max(throughSlot, known?.throughSlot ?? 0),
    jobIds: [...(known?.jobIds ?? []), ...jobIds].slice(-MAX_JOB_IDS),
    abandoned: [...(known?.abandoned ?? []), ...abandoned].slice(-MAX_ABANDONED_RANGES),
  };
}

/** Describes the blocks of a range of slots as missing, because this coordinator has dropped about `jobs` jobs there. */
export function droppedBlocks({ fromSlot, throughSlot }: SlotRange, jobs: number): MissingBlocks {
  return { from: { slot: fromSlot, part: 0 }, throughSlot, preferredId: '', droppedJobs: jobs };
}

/** Returns the smallest range of missing blocks that covers both ranges. */
export function joinMissing(left: MissingBlocks | undefined, right: MissingBlocks): MissingBlocks {
  if (left === undefined) return right;
  const isLeftFirst = (left.from.slot - right.from.slot || left.from.part - right.from.part) <= 0;
  const hasDropped = (left.droppedJobs ?? right.droppedJobs) !== undefined;
  return {
    from: isLeftFirst ? left.from : right.from,
    throughSlot: Math.max(left.throughSlot, right.throughSlot),
    preferredId: right.preferredId || left.preferredId,
    ...(hasDropped && { droppedJobs: (left.droppedJobs ?? 0) + (right.droppedJobs ?? 0) }),
  };
}
