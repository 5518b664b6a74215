import { encodeJobRecords } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type { BatchChange, BlockShare, BlockSummary } from '@synod/storage';
import { placesOf } from './history-blocks.js';
import { firstPlacement, sharesOf } from './history-groups.js';
import type { Placement } from './history-groups.js';

/** The new content of a block, or undefined if the block stays as it is. */
export type BlockEdit = BatchChange['replaced'][number] | 'removed' | undefined;

/** Says what becomes of a job that is in `group` now. Undefined leaves the job where it is. */
export type EditJob = (record: JobRecord, group: string) => Placement | 'removed' | undefined;

/** Removes jobs from a block, or moves them to other groups. `records` are all of the block's jobs, in their order. */
export async function editBlock(
  block: BlockSummary,
  records: readonly JobRecord[],
  editJob: EditJob,
  pace: () => Promise<void>,
): Promise<BlockEdit> {
  const before = placementsOf(block.shares, records);
  const left: JobRecord[] = [];
  const placements: Placement[] = [];
  for (const [number, record] of records.entries()) {
    await pace();
    const current = before[number] as Placement;
    const edited = editJob(record, current.group) ?? current;
    if (edited === 'removed') continue;
    left.push(record);
    placements.push(edited);
  }
  if (left.length === 0) return 'removed';
  if (left.length === records.length && haveSameJobs(sharesOf(placements, 0), block.shares)) return undefined;
  const { slot, part } = block;
  const bytes = encodeJobRecords(left);
  return { slot, part, records: bytes, jobs: placesOf(left), shares: sharesOf(placements, bytes.length) };
}

/**
 * Returns the placement of each job. The shares hold only ranges of times, so a child job that has taken its parent's
 * time gets the start of the range. If a repair has changed the block's jobs, they are all placed afresh.
 */
function placementsOf(shares: readonly BlockShare[], records: readonly JobRecord[]): readonly Placement[] {
  const placements = records.map(firstPlacement);
  if (shares.reduce((sum, { jobs }) => sum + jobs, 0) !== records.length) return placements;
  for (const { group, numbers, oldestMs } of shares) {
    for (const number of numbers ?? records.keys())
      placements[number] = { group, atMs: Math.max(oldestMs, (placements[number] as Placement).atMs) };
  }
  return placements;
}

function haveSameJobs(left: readonly BlockShare[], right: readonly BlockShare[]): boolean {
  const textOf = (shares: readonly BlockShare[]): string =>
    JSON.stringify(shares.map(({ group, jobs, oldestMs, numbers }) => [group, jobs, oldestMs, numbers]));
  return textOf(left) === textOf(right);
}
