import { assert } from '@synod/base';
import type { StateChange, StateRecord } from './state-record.js';
import { readAll } from '../record-declarations/shape.js';
import type { Shape } from '../record-declarations/shape.js';
import type { HashSum } from '../state-machine/hash-sum.js';
import { checkpointKey } from './checkpoint-keys.js';

/** Rows of one kind are grouped into pages. A row's position in its page is stored in eight bits. */
const MAX_ROWS_PER_PAGE = 256;
const PLACE_BITS = MAX_ROWS_PER_PAGE - 1;
const CHANGED = 1 << 8;
export const FIRST_FREE_FLAG = 1 << 9;

/** A unit of replicated data. Each row contributes to the state hash and is stored in checkpoints. */
export abstract class Row {
  /** The page that holds the row. Undefined before the row is added and after it is removed. */
  page: Page | undefined = undefined;
  /** The row's current contribution to the state hash, as two 32-bit integers so that V8 needs no heap numbers. */
  summedA = 0;
  summedB = 0;
  /**
   * The position in the page and all flags, packed into one integer. Separate fields would cost 16 MB for a million
   * waiting jobs.
   */
  private bits = 0;

  get place(): number {
    return this.bits & PLACE_BITS;
  }

  set place(place: number) {
    this.bits = (this.bits & ~PLACE_BITS) | place;
  }

  /** True if the row has changed since its contribution to the state hash was computed. */
  get isChanged(): boolean {
    return this.hasFlag(CHANGED);
  }

  set isChanged(value: boolean) {
    this.setFlag(CHANGED, value);
  }

  /** Tests a flag. Subclasses may use the bits from `FIRST_FREE_FLAG` up. */
  protected hasFlag(flag: number): boolean {
    return (this.bits & flag) !== 0;
  }

  protected setFlag(flag: number, value: boolean): void {
    this.bits = value ? this.bits | flag : this.bits & ~flag;
  }
}

/** Describes how the rows of one kind are stored and hashed. */
export interface RowKind<Entry extends Row, Value> {
  /** The letter that prefixes this kind's checkpoint keys and seeds its hashes. Never reuse it for another kind. */
  readonly letter: string;
  /** The shape of the row's replicated data. */
  readonly shape: Shape<Value>;
  readonly valueOf: (entry: Entry) => Value;
  /** 1 to 256. Larger pages make checkpoints smaller and faster, but more is rewritten when one row changes. */
  readonly rowsPerPage: number;
}

/** Rows that were added consecutively. A page is one record of a checkpoint. */
export class Page {
  readonly rows: Row[] = [];
  /** The number of rows ever added. The space of removed rows is not reused. */
  filled = 0;
  /** True if the page has changed since the last checkpoint. */
  isChanged = false;
  /** True if a row of the page has changed since the state hash was last updated. */
  isUnsettled = false;
  /** True if the checkpoint contains this page, so that its deletion must be reported as a change. */
  isCheckpointed = false;
  /** The page's encoded value for the next checkpoint, set once all its rows are hashed. Cleared when a row changes. */
  prepared: readonly unknown[] | undefined = undefined;

  constructor(readonly number: number) {}
}

/** All rows of one kind. Rows that come and go between two checkpoints, as most jobs do, are never written. */
export class RowTable<Entry extends Row = Row, Value = unknown> {
  private readonly pages = new Map<number, Page>();
  private open: Page | undefined = undefined;
  private lastNumber = 0;
  private changed: Page[] = [];
  private changedRows = 0;
  private unsettled: Page[] = [];
  /**
   * How many pages at the start of `changed` were already encoded for the next checkpoint. Each page is encoded in
   * advance only once, or a page that keeps changing could stop `prepare` from ever finishing.
   */
  private preparedPages = 0;

  constructor(
    private readonly kind: RowKind<Entry, Value>,
    private readonly sum: HashSum,
    /**
     * Called with the rows of each page that is prepared for a checkpoint or restored from one. Such rows are likely to
     * be long-lived.
     */
    private readonly onCheckpointed: (rows: readonly Entry[]) => void = () => undefined,
  ) {
    assert(kind.rowsPerPage <= MAX_ROWS_PER_PAGE, 'a row knows its place in its page');
  }

  /**
   * The number of rows that the next checkpoint would rewrite, plus the number of changed pages. The checkpoint gets at
   * most this many records from this table.
   */
  get changedCount(): number {
    return this.changedRows + this.changed.length;
  }

  add(row: Entry): void {
    assert(row.page === undefined, 'a row comes once');
    const page = this.pageWithRoom();
    this.put(page, row);
    if (page.isChanged) this.changedRows += 1;
    this.change(row);
  }

  /** Adds a row on a page of its own. Use this for large rows that change often. */
  addAlone(row: Entry): void {
    this.closePage();
    this.add(row);
    this.closePage();
  }

  private closePage(): void {
    if (this.open !== undefined) this.open.filled = this.kind.rowsPerPage;
  }

  /** Marks the row's replicated data as changed. */
  change(row: Entry): void {
    assert(row.page !== undefined, 'a row that changes is there');
    row.isChanged = true;
    this.changePage(row.page);
    if (row.page.isUnsettled) return;
    row.page.isUnsettled = true;
    this.unsettled.push(row.page);
  }

  remove(row: Entry): void {
    const { page } = row;
    assert(page !== undefined, 'a row leaves once');
    this.sum.replace(row, 0, 0);
    const last = page.rows.pop() as Row;
    if (last !== row) {
      page.rows[row.place] = last;
      last.place = row.place;
    }
    row.page = undefined;
    if (page.isChanged) this.changedRows -= 1;
    this.changePage(page);
    if (page.rows.length === 0 && page !== this.open) this.pages.delete(page.number);
  }

  /**
   * Restores one page from a checkpoint, calling `createEntry` for each row in order. Returns false for a duplicate or
   * malformed page.
   */
  restore(number: number, value: unknown, createEntry: (value: Value) => Entry): boolean {
    if (this.pages.has(number)) return false;
    const [size, column] = Array.isArray(value) ? (value as readonly unknown[]) : [];
    if (!Number.isInteger(size) || (size as number) < 1 || (size as number) > MAX_ROWS_PER_PAGE) return false;
    const page = new Page(number);
    page.isCheckpointed = true;
    this.pages.set(number, page);
    this.lastNumber = Math.max(this.lastNumber, number);
    for (const it of readAll(this.kind.shape, column, size as number)) {
      const row = createEntry(it);
      this.put(page, row);
      this.hash(row, this.kind.valueOf(row));
    }
    this.onCheckpointed(page.rows as Entry[]);
    return true;
  }

  /** Brings the state hash up to date. */
  settle(): void {
    if (this.unsettled.length === 0) return;
    for (const page of this.unsettled) {
      page.isUnsettled = false;
      if (page.prepared !== undefined) continue;
      for (const row of page.rows) if (row.isChanged) this.hash(row, this.kind.valueOf(row as Entry));
    }
    this.unsettled = [];
  }

  /**
   * Hashes and encodes changed pages in advance, so that the next checkpoint has less to do. Stops once at least
   * `wanted` rows are processed, and returns the number processed.
   */
  prepare(wanted: number): number {
    let done = 0;
    while (done < wanted && this.preparedPages < this.changed.length) {
      const page = this.changed[this.preparedPages++] as Page;
      const values = page.rows.map((row) => {
        const value = this.kind.valueOf(row as Entry);
        if (row.isChanged) this.hash(row, value);
        return value;
      });
      // Encode as columns now. Ten thousand row objects would survive several garbage collections and slow each one
      // down.
      if (values.length > 0) page.prepared = this.columnsOf(values);
      this.onCheckpointed(page.rows as Entry[]);
      done += page.rows.length;
    }
    return done;
  }

  private hash(row: Row, value: Value): void {
    row.isChanged = false;
    this.sum.add(this.kind, row, value);
  }

  /**
   * Appends to `changes` every page that changed since the last call. The state hash must be up to date (call `settle`
   * first).
   */
  take(changes: StateChange[]): void {
    for (const page of this.changed) {
      page.isChanged = false;
      if (page.rows.length > 0) changes.push(this.recordOf(page));
      else if (page.isCheckpointed)
        changes.push({ key: checkpointKey(this.kind.letter, page.number), value: undefined });
      page.isCheckpointed = page.rows.length > 0;
      page.prepared = undefined;
    }
    this.changed = [];
    this.changedRows = 0;
    this.preparedPages = 0;
  }

  /** Yields all non-empty pages as checkpoint records, ordered by page number. */
  *records(): IterableIterator<StateRecord> {
    const pages = [...this.pages.values()].sort((left, right) => left.number - right.number);
    for (const page of pages) if (page.rows.length > 0) yield this.recordOf(page);
  }

  /** Hashes all rows from scratch into `sum`, for invariant checks. */
  addAllTo(sum: HashSum): void {
    for (const { rows } of this.pages.values()) for (const row of rows) sum.mix(this.kind, row as Entry);
  }

  /**
   * Captures the page's current rows. They are encoded only when the record is read, because encoding ten thousand at
   * once would block the event loop.
   */
  private recordOf({ number, rows, prepared }: Page): StateRecord {
    const key = checkpointKey(this.kind.letter, number);
    if (prepared !== undefined) return { key, value: prepared };
    const values = (rows as Entry[]).map(this.kind.valueOf);
    const columns = () => this.columnsOf(values);
    return {
      key,
      get value() {
        return columns();
      },
    };
  }

  private columnsOf(values: readonly Value[]): readonly unknown[] {
    return [values.length, this.kind.shape.write(values)];
  }

  private pageWithRoom(): Page {
    if (this.open !== undefined && this.open.filled < this.kind.rowsPerPage) return this.open;
    if (this.open?.rows.length === 0) this.pages.delete(this.open.number);
    this.lastNumber += 1;
    this.open = new Page(this.lastNumber);
    this.pages.set(this.lastNumber, this.open);
    return this.open;
  }

  private put(page: Page, row: Entry): void {
    row.page = page;
    row.place = page.rows.length;
    page.rows.push(row);
    page.filled += 1;
  }

  private changePage(page: Page): void {
    page.prepared = undefined;
    if (page.isChanged) return;
    page.isChanged = true;
    this.changed.push(page);
    this.changedRows += page.rows.length;
  }
}
