import { readUint64, uint64Key } from './bytes.js';
import { blockKey, readBlockKey } from './history-index.js';
import { NO_JOBS, sharesByGroup, withShare } from './history-shares.js';
import type { BatchShare, BlockSummary, GroupTotal } from './history-store.js';
import { fromJson, toJson } from './history-writes.js';
import type { Tree, WriteSink } from './lmdb-environment.js';

/** The blocks of the batch at `key`, before and after a transaction. */
export interface BatchUpdate {
  readonly key: Buffer;
  readonly before: readonly BlockSummary[];
  readonly after: readonly BlockSummary[];
}

/** What a transaction writes, and what follows in memory once it is durable. */
export interface Update {
  readonly change: (sink: WriteSink) => void;
  readonly done?: () => void;
}

const TIME_BYTES = 8;
/** Sorts after every time, because a time is a safe integer. */
const AFTER_ALL_TIMES = Buffer.from([0xff]);

/**
 * The index from each group of finished jobs to the batches that hold them, with the groups' totals. A batch counts
 * towards a total exactly while its row exists, so counting a batch again changes nothing.
 */
export class GroupIndex {
  readonly totals = new Map<string, GroupTotal>();
  /** True if a total could not be read at the opening. */
  readonly wasDamaged: boolean;

  constructor(private readonly trees: { readonly groups: Tree; readonly totals: Tree }) {
    let wasDamaged = false;
    for (const { key, value } of trees.totals.getRange({})) {
      const total = fromJson<GroupTotal>(value);
      if (total === undefined) wasDamaged = true;
      else this.totals.set(Buffer.from(key).toString(), total);
    }
    this.wasDamaged = wasDamaged;
  }

  sharesOf(group: string, after: BatchShare | undefined, limit: number): readonly BatchShare[] {
    const prefix = prefixOf(group);
    const start = after === undefined ? prefix : rowKey(group, after.oldestMs, blockKey(after.batch));
    const range = { start, exclusiveStart: true, end: Buffer.concat([prefix, AFTER_ALL_TIMES]), limit };
    const shares: BatchShare[] = [];
    for (const { key, value } of this.trees.groups.getRange(range)) {
      const { jobs, bytes } = fromJson<GroupTotal>(value) ?? { jobs: 1, bytes: 0 };
      const oldestMs = readUint64(key, prefix.length) ?? 0;
      shares.push({ batch: readBlockKey(key, prefix.length + TIME_BYTES), jobs, bytes, oldestMs });
    }
    return shares;
  }

  update(batches: readonly BatchUpdate[]): Required<Update> {
    const { trees } = this;
    const removed: Buffer[] = [];
    const added: (readonly [key: Buffer, value: Buffer])[] = [];
    const totals = new Map<string, GroupTotal>();
    const count = (group: string, share: GroupTotal, sign: 1 | -1): void => {
      totals.set(group, withShare(totals.get(group) ?? this.totals.get(group) ?? NO_JOBS, share, sign));
    };
    for (const { key, before, after } of batches) {
      for (const [group, share] of sharesByGroup(before)) {
        const row = rowKey(group, share.oldestMs, key);
        if (!trees.groups.doesExist(row)) continue;
        removed.push(row);
        count(group, share, -1);
      }
      for (const [group, share] of sharesByGroup(after)) {
        added.push([rowKey(group, share.oldestMs, key), toJson({ jobs: share.jobs, bytes: share.bytes })]);
        count(group, share, 1);
      }
    }
    return {
      change: (sink) => {
        for (const row of removed) sink.remove(trees.groups, row);
        for (const [row, value] of added) sink.put(trees.groups, row, value);
        for (const [group, total] of totals) {
          if (total.jobs > 0) sink.put(trees.totals, Buffer.from(group), toJson(total));
          else sink.remove(trees.totals, Buffer.from(group));
        }
      },
      done: () => {
        for (const [group, total] of totals) {
          if (total.jobs > 0) this.totals.set(group, total);
          else this.totals.delete(group);
        }
      },
    };
  }

  clear(): Update {
    return {
      change: (sink) => {
        sink.clear(this.trees.groups);
        sink.clear(this.trees.totals);
      },
      done: () => this.totals.clear(),
    };
  }
}

function prefixOf(group: string): Buffer {
  const name = Buffer.from(group);
  const length = Buffer.allocUnsafe(2);
  length.writeUInt16BE(name.length);
  return Buffer.concat([length, name]);
}

function rowKey(group: string, oldestMs: number, batch: Buffer): Buffer {
  return Buffer.concat([prefixOf(group), uint64Key(oldestMs), batch]);
}
