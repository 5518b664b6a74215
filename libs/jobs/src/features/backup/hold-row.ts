import { count } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { Row } from '../../checkpoints/rows.js';
import type { RowKind, RowTable } from '../../checkpoints/rows.js';

const hold = record({
  /**
   * The state machine's time when the backup was taken. Its clock stays at this value until an operator releases the
   * cluster.
   */
  backupMs: count,
  /** The wall-clock time at which the group was restored. */
  restoredAtMs: count,
  /**
   * The longest `lostAfterMs` among unfinished jobs. A worker may still run an attempt that started after the backup
   * for this long.
   */
  lostAfterMs: count,
});
/** A group that was restored from a backup is on hold: it starts nothing until an operator releases it. */
export type Hold = ValueOf<typeof hold>;

export class HoldEntry extends Row {
  constructor(readonly hold: Hold) {
    super();
  }
}

export const HOLD_ROWS: RowKind<HoldEntry, Hold> = {
  letter: 'h',
  shape: hold,
  valueOf: (entry) => entry.hold,
  rowsPerPage: 1,
};

/** Stores whether the cluster is on hold, that is, restored from a backup and waiting for an operator to release it. */
export class HoldRow {
  private entry: HoldEntry | undefined = undefined;

  constructor(private readonly rows: RowTable<HoldEntry>) {}

  get hold(): Hold | undefined {
    return this.entry?.hold;
  }

  begin(value: Hold): void {
    this.end();
    this.entry = new HoldEntry(value);
    this.rows.add(this.entry);
  }

  end(): void {
    if (this.entry !== undefined) this.rows.remove(this.entry);
    this.entry = undefined;
  }

  /** Restores the hold from a checkpoint. Returns undefined if a hold was already restored. */
  restore(value: Hold): HoldEntry | undefined {
    if (this.entry !== undefined) return undefined;
    this.entry = new HoldEntry(value);
    return this.entry;
  }
}
