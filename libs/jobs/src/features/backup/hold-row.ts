import { count } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { Row } from '../../checkpoints/rows.js';
import type { RowKind, RowTable } from '../../checkpoints/rows.js';

const hold = record({
  /** Applied time of the backup: it stands still since. */
  backupMs: count,
  /** Wall time at which the group was made from it. */
  restoredAtMs: count,
  /** The longest `lostAfterMs` of its unfinished jobs: so long a worker may go on with one that nobody here knows of. */
  lostAfterMs: count,
});
/** A group that was made from a backup does nothing until somebody lets it. */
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

/** Whether the group is held. */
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

  /** The row of a checkpoint; undefined when there is one already. */
  restore(value: Hold): HoldEntry | undefined {
    if (this.entry !== undefined) return undefined;
    this.entry = new HoldEntry(value);
    return this.entry;
  }
}
