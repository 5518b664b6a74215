import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeJobRecords, encodeJobRecords } from '@synod/contracts';
import { parseJobId } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { BlockKey, BlockRecords, HistoryBlock, HistoryStore } from '@synod/storage';
import { describeBlock } from './history-blocks.js';

/** How many bytes of job records are decoded before yielding to the event loop. That is a few milliseconds of work. */
const DECODED_AT_ONCE_BYTES = 16 * 1024;

export interface SortedBlocks {
  /** The blocks that the store lacks. No stored block lies within a run, so one transaction can write it. */
  readonly runs: readonly (readonly HistoryBlock[])[];
  /** The blocks that this version can't decode, each with its error. */
  readonly unreadable: readonly { readonly slot: number; readonly error: unknown }[];
}

/**
 * Prepares blocks from another member for the store. A missing range may surround blocks that the store already has.
 * Those are left out, and repaired if they are damaged.
 */
export async function repairAndSelect(store: HistoryStore, blocks: readonly BlockRecords[]): Promise<SortedBlocks> {
  const runs: HistoryBlock[][] = [[]];
  const unreadable: { slot: number; error: unknown }[] = [];
  let bytes = 0;
  for (const block of blocks) {
    const decoded = tryDecode(block);
    if ('error' in decoded) {
      unreadable.push({ slot: block.slot, error: decoded.error });
    } else if (store.has(block)) {
      await repair(store, block, decoded.records);
      runs.push([]);
    } else {
      runs.at(-1)?.push(decoded.block);
    }
    bytes += block.records.length;
    if (bytes < DECODED_AT_ONCE_BYTES) continue;
    bytes = 0;
    await nextTurn();
  }
  return { runs: runs.filter((run) => run.length > 0), unreadable };
}

function tryDecode(block: BlockRecords): { records: readonly JobRecord[]; block: HistoryBlock } | { error: unknown } {
  try {
    const records = decodeJobRecords(block.records);
    return { records, block: describeBlock(block, records) };
  } catch (error) {
    return { error };
  }
}

/**
 * Puts each job into the block that the store's index names for it, unless it can be read there. Members drop
 * different jobs from a block, and other versions may split a slot differently, so the fetched block can't simply replace
 * the local one.
 */
async function repair(store: HistoryStore, fetched: BlockRecords, records: readonly JobRecord[]): Promise<void> {
  const stored = store.records(fetched);
  if (stored !== undefined && Buffer.compare(stored, fetched.records) === 0) return;
  const byPart = new Map<number, JobRecord[]>();
  for (const record of records) {
    const place = parseJobId(record.jobId);
    const key = place && [...store.blocksOf(place)].find(({ slot }) => slot === fetched.slot);
    if (key === undefined) continue;
    if (!byPart.has(key.part)) byPart.set(key.part, []);
    byPart.get(key.part)?.push(record);
  }
  for (const [part, wanted] of byPart) {
    const key = { slot: fetched.slot, part };
    const readable = readableRecords(store, key);
    const readableIds = new Set(readable.map(({ jobId }) => jobId));
    const lacking = wanted.filter(({ jobId }) => !readableIds.has(jobId));
    if (lacking.length > 0) await store.repair({ ...key, records: encodeJobRecords([...readable, ...lacking]) });
  }
}

/** Returns no records if the block is damaged. */
export function readableRecords(store: HistoryStore, key: BlockKey): readonly JobRecord[] {
  const records = store.records(key);
  const decoded = records && tryDecode({ ...key, records });
  return decoded !== undefined && 'records' in decoded ? decoded.records : [];
}
