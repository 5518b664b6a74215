import { assert } from '@synod/base';
import type { StateChange, StateRecord } from './state-record.js';
import { readAll } from '../record-declarations/shape.js';
import type { Shape } from '../record-declarations/shape.js';
import type { HashSum } from '../state-machine/hash-sum.js';
import { checkpointKey } from './checkpoint-keys.js';

/**
 * The most rows that one page (one checkpoint record) can hold. The limit exists because a row's position in its page
 * is stored in eight bits.
 */
const MAX_ROWS_PER_PAGE = 256;
const PLACE_BITS = MAX_ROWS_PER_PAGE - 1;
const CHANGED = 1 << 8;
export const FIRST_FREE_FLAG = 1 << 9;

/** A unit of replicated data. Each row contributes to the state hash and is stored in checkpoints. */
export abstract class Row {
  /** The page that holds the row. Undefined before the row is added and after it is removed. */
  page: Page | undefined = undefined;
  /**
   * The first 32 bits of this row's hash, as last added to the hash of the whole state. `summedB` holds the other 32
   * bits. The hash is split because V8 stores a 32-bit integer without allocating memory.
   */
  summedA = 0;
  summedB = 0;
  /**
   * The row's position in its page and its boolean flags, packed into one integer to save memory. Every job is a row,
   * and separate fields would cost 16 MB more per million jobs.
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

  /**
   * True if the given flag bit is set on this row. Subclasses may define their own flags, using `FIRST_FREE_FLAG` and
   * higher bits.
   */
  protected hasFlag(flag: number): boolean {
    return (this.bits & flag) !== 0;
  }

  protected setFlag(flag: number, value: boolean): void {
    this.bits = value ? this.bits | flag : this.bits & ~flag;
  }
}

/** Describes how the rows of one kind are stored and hashed. */
export interface RowKind<Entry extends Row, Value> {
  /**
   * A letter that identifies this kind of row. It is the prefix of the rows' checkpoint keys, and the seed of their
   * hashes. Never reuse it for another kind.
   */
  readonly letter: string;
  /** The schema of a row's replicated fields, which says how to encode and hash them. */
  readonly shape: Shape<Value>;
  readonly valueOf: (entry: Entry) => Value;
  /**
   * How many rows one checkpoint record (a page) holds, from 1 to 256. Larger pages make checkpoints smaller and
   * faster, but a change to one row rewrites its whole page.
   */
  readonly rowsPerPage: number;
}

/** A group of rows that were added one after another. Each page is stored as one record in a checkpoint. */
export class Page {
  readonly rows: Row[] = [];
  /**
   * The number of rows ever added to this page. Removing a row doesn't lower this count, so a new row never takes the
   * place of a removed one.
   */
  filled = 0;
  /** True if the page has changed since the last checkpoint. */
  isChanged = false;
  /** True if a row of the page has changed since the state hash was last updated. */
  isUnsettled = false;
  /**
   * True if the stored checkpoint contains this page. If such a page becomes empty, the next checkpoint must delete its
   * record.
   */
  isCheckpointed = false;
  /**
   * The page's rows, encoded in advance for the next checkpoint. Undefined until `prepare` has encoded them, and again
   * after a row changes.
   */
  prepared: readonly unknown[] | undefined = undefined;

  constructor(readonly number: number) {}
}

/**
 * Holds all rows of one kind, such as all jobs, and tracks which of them the next checkpoint must write. A row that is
 * added and removed between two checkpoints is never written; that is true of most jobs.
 */
export class RowTable<Entry extends Row = Row, Value = unknown> {
  private readonly pages = new Map<number, Page>();
  private open: Page | undefined = undefined;
  private lastNumber = 0;
  private changed: Page[] = [];
  private changedRows = 0;
  private unsettled: Page[] = [];
  /**
   * The index in `changed` of the next page that `prepare` will encode. The index only moves forward until the next
   * checkpoint. Otherwise a page that keeps changing could keep `prepare` busy forever.
   */
  private preparedPages = 0;

  constructor(
    private readonly kind: RowKind<Entry, Value>,
    private readonly sum: HashSum,
    /**
     * Called with the rows of each page that is about to be written to a checkpoint, or was restored from one. Such
     * rows tend to be long-lived, so the table's owner may want to store them more compactly.
     */
    private readonly onCheckpointed: (rows: readonly Entry[]) => void = () => undefined,
  ) {
    assert(kind.rowsPerPage <= MAX_ROWS_PER_PAGE, 'a row knows its place in its page');
  }

  /**
   * An upper bound on how much of this table the next checkpoint must write. It is the number of changed pages
   * (checkpoint records) plus the number of rows on those pages.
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

  /**
   * Adds a row and gives it a page (one checkpoint record) of its own. Use this for a large row that changes often: a
   * change to one row rewrites all rows that share its page.
   */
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

  /** Rehashes the rows that have changed, so that the hash of the whole replicated state is up to date. */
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
      // Encode the page now, as one array of values per field. Keeping one object per row until the checkpoint would
      // leave thousands of objects for every garbage collection to scan.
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
   * Appends a checkpoint record to `changes` for every page of rows that changed since the last call. Call `settle`
   * first, to bring the state hash up to date.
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
   * Returns the checkpoint record for a page of rows. The list of rows is fixed now, but the rows are encoded only when
   * the record's value is read. Encoding all pages at once would block the event loop.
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
