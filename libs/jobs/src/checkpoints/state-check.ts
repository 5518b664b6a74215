import { JOB_ROWS } from '../model/storage/job-entry.js';
import { checkStoredHashes, isStoredPack, readStoredPack, rowsOfPack } from '../model/storage/stored-pack.js';
import type { LoadedPack } from '../model/storage/stored-pack.js';
import { damaged, readOne } from '../record-declarations/shape.js';
import { HashSum } from '../model/rows/hash-sum.js';
import { JobsState, stateCounters } from '../model/jobs-state.js';
import type { StateCounters } from '../model/jobs-state.js';
import { resolveJobsOptions } from '../model/records/options.js';
import { areDifferentStates } from '../model/rows/state-hash.js';
import { COUNTERS_KEY, parseCheckpointKey } from '../model/rows/checkpoint-keys.js';
import { readPage } from '../model/rows/page-records.js';
import { asCheckpointDamage, checkpointDamaged } from './restore-state.js';
import type { RowKind } from '../model/rows/rows.js';
import type { StateRecord } from '../model/rows/state-record.js';

type PageKind = Pick<RowKind<never, unknown>, 'letter' | 'shape'>;

/**
 * Reads a checkpoint back without building its state. Each record is decoded through its declaration, added to the
 * state hash and forgotten, so the memory use doesn't depend on the size of the state. Unlike a restore, the check
 * doesn't follow the references between records. Invalid data throws `imageDamaged`.
 */
export class StateCheck {
  private readonly kinds = pageKinds();
  private readonly hash = new HashSum();
  private counters: StateCounters | undefined = undefined;

  /** `slot` is the last log slot that the checkpoint includes. */
  constructor(private readonly slot: number) {}

  add({ key, value }: StateRecord): void {
    try {
      if (key === COUNTERS_KEY) this.counters = readOne(stateCounters, value);
      else this.addPage(key, value);
    } catch (error) {
      throw asCheckpointDamage(key, error);
    }
  }

  /** Throws unless the records that were added are a state of the slot, with this hash. */
  finish(stateHash: string): void {
    if (this.counters === undefined) throw checkpointDamaged(COUNTERS_KEY, 'is missing');
    const { slot, ...hashed } = this.counters;
    if (slot !== this.slot) throw checkpointDamaged(COUNTERS_KEY, `is of slot ${slot}, not ${this.slot}`);
    const found = this.hash.digest(Object.values(hashed));
    if (areDifferentStates(found, stateHash))
      throw checkpointDamaged('', `its state hash is ${found}, not ${stateHash}`);
  }

  private addPage(key: string, value: unknown): void {
    const kind = this.kinds.get(parseCheckpointKey(key)?.letter ?? '');
    if (kind === undefined) throw damaged('has a key of an unknown kind');
    if (kind === JOB_ROWS && isStoredPack(value)) return this.addPack(readStoredPack(value));
    const rows = readPage(kind, value);
    if (rows === undefined) throw damaged('is no page');
    for (const row of rows) this.hash.mixValue(kind, row);
  }

  private addPack(stored: LoadedPack): void {
    const { hasCurrentHashes, hashes, otherRows } = stored;
    for (const row of hasCurrentHashes ? otherRows : rowsOfPack(stored)) this.hash.mixValue(JOB_ROWS, row);
    if (!hasCurrentHashes) return;
    checkStoredHashes(stored);
    for (let at = 0; at < hashes.length; at += 2) this.hash.mixHash(hashes[at] as number, hashes[at + 1] as number);
  }
}

/** The kinds of rows by their letter. They are taken from an empty state, so that no new kind can be forgotten here. */
function pageKinds(): ReadonlyMap<string, PageKind> {
  const tables = Object.values(new JobsState(resolveJobsOptions({})).rows);
  const kinds: readonly PageKind[] = [JOB_ROWS, ...tables.map(({ kind }) => kind)];
  return new Map(kinds.map((kind) => [kind.letter, kind]));
}
