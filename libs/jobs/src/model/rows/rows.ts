import { assert } from '@synod/base';
import type { StateChange, StateRecord } from './state-record.js';
import { estimateBytes } from '../../record-declarations/estimate-bytes.js';
import type { Shape } from '../../record-declarations/shape.js';
import type { HashSum, Summed } from './hash-sum.js';
import { checkpointKey } from './checkpoint-keys.js';
import { BYTES_PER_ROW, MAX_PAGE_BYTES, MAX_ROWS_PER_PAGE, pageRecord, readPage, writePage } from './page-records.js';

/** A unit of replicated data. Each row contributes to the state hash and is stored in checkpoints. */
export abstract class Row implements Summed {
  /** The page that holds the row. Undefined before the row is added and after it is removed. */
  page: Page | undefined = undefined;
  /** The row's position in its page. */
  place = 0;
  summedA = 0;
  summedB = 0;
  /** True if the row has changed since its contribution to the state hash was computed. */
  isChanged = false;
}

/** Describes how the rows of one kind are stored and hashed. */
export interface RowKind<Entry, Value> {
  /**
   * One or two letters that identify this kind of row. They are the prefix of the rows' checkpoint keys, and the first
   * is the seed of their hashes. Never reuse them for another kind. They must not sort before `c`: an older program has
   * to read the counters first, to learn that the checkpoint is newer and not damaged.
   */
  readonly letter: string;
  /** The schema of a row's replicated fields, which says how to encode and hash them. */
  readonly shape: Shape<Value>;
  readonly valueOf: (entry: Entry) => Value;
  /**
   * How many rows one checkpoint record (a page) holds, from 1 to 256. Larger pages make checkpoints smaller and
   * faster, but a change to one row rewrites its whole page. A large row gets a page of its own.
   */
  readonly rowsPerPage: number;
  /** For a kind whose rows each hold many items: how many ordinary rows one changed row counts as. Default 1. */
  readonly changeWeight?: number;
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

/** What the state needs of a table to hash it and to write it to checkpoints. */
export type CheckpointedRows = Pick<
  RowTable,
  'letter' | 'settle' | 'prepare' | 'take' | 'records' | 'addAllTo' | 'changedCount'
>;

/**
 * Holds all rows of one kind, such as all workers, and tracks which of them the next checkpoint must write. A row that
 * is added and removed between two checkpoints is never written.
 */
export class RowTable<Entry extends Row = Row, Value = unknown> {
  /**
   * An upper bound on how much of this table the next checkpoint must write. It is the number of changed pages
   * (checkpoint records) plus the weight of the rows on those pages.
   */
  changedCount = 0;
  private readonly pages = new Map<number, Page>();
  private open: Page | undefined = undefined;
  private lastNumber = 0;
  private changed: Page[] = [];
  private unsettled: Page[] = [];
  /**
   * The index in `changed` of the next page that `prepare` will encode. The index only moves forward until the next
   * checkpoint. Otherwise a page that keeps changing could keep `prepare` busy forever.
   */
  private preparedPages = 0;

  constructor(
    readonly kind: RowKind<Entry, Value>,
    private readonly sum: HashSum,
  ) {
    assert(kind.rowsPerPage <= MAX_ROWS_PER_PAGE, 'a page can be read back');
  }

  get letter(): string {
    return this.kind.letter;
  }

  private get rowWeight(): number {
    return this.kind.changeWeight ?? 1;
  }

  add(row: Entry): void {
    assert(row.page === undefined, 'a row comes once');
    const page = this.pageWithRoom();
    this.put(page, row);
    if (page.isChanged) this.changedCount += this.rowWeight;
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
    if (page.isChanged) this.changedCount -= this.rowWeight;
    this.changePage(page);
    if (page.rows.length === 0 && page !== this.open) this.pages.delete(page.number);
  }

  /**
   * Restores one page from a checkpoint, calling `createEntry` for each row in order. Returns false for a duplicate or
   * malformed page.
   */
  restore(number: number, value: unknown, createEntry: (value: Value) => Entry): boolean {
    if (this.pages.has(number)) return false;
    const values = readPage(this.kind, value);
    if (values === undefined) return false;
    const page = new Page(number);
    page.isCheckpointed = true;
    this.pages.set(number, page);
    this.lastNumber = Math.max(this.lastNumber, number);
    for (const it of values) {
      const row = createEntry(it);
      this.put(page, row);
      this.hash(row, this.kind.valueOf(row));
    }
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
   * `wanted` rows are processed, and returns the number processed. A large row counts as several.
   */
  prepare(wanted: number): number {
    let done = 0;
    while (done < wanted && this.preparedPages < this.changed.length) {
      const page = this.changed[this.preparedPages++] as Page;
      const { values, bytes } = this.moveLargeRowsOut(page);
      page.rows.forEach((row, place) => {
        if (row.isChanged) this.hash(row, values[place] as Value);
      });
      // Encode the page now, as one array of values per field. Keeping one object per row until the checkpoint would
      // leave thousands of objects for every garbage collection to scan.
      if (values.length > 0) page.prepared = writePage(this.kind, values);
      done += Math.max(page.rows.length, Math.floor(bytes / BYTES_PER_ROW));
    }
    return done;
  }

  /** Moves each large row of a shared page to a page of its own. Returns the remaining rows' values and their size. */
  private moveLargeRowsOut(page: Page): { readonly values: readonly Value[]; readonly bytes: number } {
    const values: Value[] = [];
    let bytes = 0;
    // Removing a row puts the page's last row in its place.
    while (values.length < page.rows.length) {
      const row = page.rows[values.length] as Entry;
      const value = this.kind.valueOf(row);
      const rowBytes = estimateBytes(value);
      if (page.rows.length > 1 && rowBytes > MAX_PAGE_BYTES / this.kind.rowsPerPage) {
        this.remove(row);
        this.addAlone(row);
      } else {
        values.push(value);
        bytes += rowBytes;
      }
    }
    return { values, bytes };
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
      if (page.rows.length > 0) changes.push(this.changeOf(page));
      else if (page.isCheckpointed)
        changes.push({ key: checkpointKey(this.kind.letter, page.number), value: undefined });
      page.isChanged = false;
      page.isCheckpointed = page.rows.length > 0;
      page.prepared = undefined;
    }
    this.changed = [];
    this.changedCount = 0;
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

  private changeOf(page: Page): StateChange {
    if (page.prepared !== undefined) return this.recordOf(page);
    const { values } = this.moveLargeRowsOut(page);
    return pageRecord(this.kind, page.number, () => values);
  }

  private recordOf({ number, rows, prepared }: Page): StateRecord {
    if (prepared !== undefined) return { key: checkpointKey(this.kind.letter, number), value: prepared };
    const values = (rows as Entry[]).map(this.kind.valueOf);
    return pageRecord(this.kind, number, () => values);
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
    this.changedCount += 1 + page.rows.length * this.rowWeight;
  }
}
