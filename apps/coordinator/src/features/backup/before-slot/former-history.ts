import { join } from 'node:path';
import type { Slot } from '@synod/consensus';
import { RpcError } from '@synod/rpc';
import { openHistoryStore } from '@synod/storage';
import { encodeRemovals } from '../../../kernel/history/history-horizons.js';
import type { History } from '../../../kernel/history/history.js';

const BATCH_BYTES = 4 * 2 ** 20;

/** Whether the history has jobs that finished in this range of slots, even if their records are damaged. */
export function hasHistoryIn(history: Pick<History, 'blocksFrom'>, fromSlot: Slot, throughSlot: Slot): boolean {
  try {
    return history.blocksFrom({ slot: fromSlot, part: 0 }, throughSlot, 0).length > 0;
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'HISTORY_INCOMPLETE') return true;
    throw error;
  }
}

/**
 * Copies the jobs that finished before `beforeSlot` from the history in `directory` into an empty history. The new
 * history also reports the jobs that the old one had dropped, had lost, or can't read.
 */
export async function copyHistoryBefore(
  beforeSlot: Slot,
  directory: string,
  target: Pick<History, 'fetched' | 'inheritLosses' | 'inheritRemovals'>,
): Promise<void> {
  const source = openHistoryStore(join(directory, 'history', 'blocks'));
  try {
    const throughSlot = beforeSlot - 1;
    const damaged = new Set<string>();
    for (let from = { slot: 0, part: 0 }; ;) {
      const blocks = source.blocksFrom(from, throughSlot, BATCH_BYTES, ({ slot, part }) =>
        damaged.add(`${slot}.${part}`),
      );
      const last = blocks.at(-1);
      if (last === undefined) break;
      from = { slot: last.slot, part: last.part + 1 };
      await target.fetched(blocks, from);
    }
    const { losses, missing } = source.extent;
    const lostJobs = (losses?.jobs ?? 0) + (missing?.droppedJobs ?? 0) + damaged.size;
    await target.inheritLosses({ fromSlot: 0, throughSlot }, lostJobs);
    await target.inheritRemovals(source.isGrouped ? encodeRemovals(source.notes, throughSlot) : undefined);
  } finally {
    await source.close();
  }
}
