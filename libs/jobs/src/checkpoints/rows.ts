import { assert } from '@synod/base';
import type { StateChange, StateRecord } from './state-record.js';
import { readAll } from '../record-declarations/shape.js';
import type { Shape } from '../record-declarations/shape.js';
import type { HashSum } from '../state-machine/hash-sum.js';
import { checkpointKey } from './checkpoint-keys.js';

/** Rows of one kind lie together in pages of at most so many: the place in a page has eight bits. */
const MAX_ROWS_PER_PAGE = 256;
const PLACE_BITS = MAX_ROWS_PER_PAGE - 1;
const CHANGED = 1 << 8;
export const FIRST_FREE_FLAG = 1 << 9;

/** Something that is replicated: a term of the state hash, and a row in a checkpoint of the state. */
export abstract class Row {
  /** Where it lies; undefined before it comes and after it went. */
  page: Page | undefined = undefined;
  /** What of it is in the state hash now. 32-bit integers, so that they need no heap number. */
  summedA = 0;
  summedB = 0;
  /** Place in the page, and yes or no in one word: fields of their own would cost a million waiting jobs 16 MB. */
  private bits = 0;

  get place(): number {
    return this.bits & PLACE_BITS;
  }

  set place(place: number) {
    this.bits = (this.bits & ~PLACE_BITS) | place;
  }

  /** Its term in the state hash is of an earlier state of it. */
  get isChanged(): boolean {
    return this.hasFlag(CHANGED);
  }

  set isChanged(value: boolean) {
    this.setFlag(CHANGED, value);
  }

  /** Bits from `FIRST_FREE_FLAG` up are for the kinds of rows. */
  protected hasFlag(flag: number): boolean {
    return (this.bits & flag) !== 0;
  }

  protected setFlag(flag: number, value: boolean): void {
    this.bits = value ? this.bits | flag : this.bits & ~flag;
  }
}

/** What the rows of one kind are. */
export interface RowKind<Entry extends Row, Value> {
  /** Of its keys in a checkpoint, and of its hashes. One letter, never used again for another kind. */
  readonly letter: string;
  /** All that is replicated of the row. */
  readonly shape: Shape<Value>;
  readonly valueOf: (entry: Entry) => Value;
  /** More rows to a page createEntry checkpoints smaller and quicker; fewer let less be written for one that changed. 1 to 256. */
  readonly rowsPerPage: number;
}

/** Rows that came one after the other. */
export class Page {
  readonly rows: Row[] = [];
  /** Rows that ever came: a page is filled once. */
  filled = 0;
  /** Something of it changed since changes were last taken. */
  isChanged = false;
  /** A row of it changed since the state hash was last brought up to date. */
  isUnsettled = false;
  /** The checkpoint has a record of it: its end has to be told. */
  isCheckpointed = false;
  /** Its value in the next checkpoint, with all rows hashed; dropped when one changes. */
  prepared: readonly unknown[] | undefined = undefined;

  constructor(readonly number: number) {}
}

/** All rows of one kind. Those that change soon after they came, as most jobs do, cost a checkpoint nothing. */
export class RowTable<Entry extends Row = Row, Value = unknown> {
  private readonly pages = new Map<number, Page>();
  private open: Page | undefined = undefined;
  private lastNumber = 0;
  private changed: Page[] = [];
  private changedRows = 0;
  private unsettled: Page[] = [];
  /** Of those that changed, from the first on. Each is prepared once: what changes again may never stop. */
  private preparedPages = 0;

  constructor(
    private readonly kind: RowKind<Entry, Value>,
    private readonly sum: HashSum,
    /** Is given the rows of each page that is prepared for a checkpoint, or comes from one: those have stayed, and are likely to stay on. */
    private readonly onCheckpointed: (rows: readonly Entry[]) => void = () => undefined,
  ) {
    assert(kind.rowsPerPage <= MAX_ROWS_PER_PAGE, 'a row knows its place in its page');
  }

  /** Rows that a checkpoint would write anew, and pages that it would drop; at least as many as `take` will give. */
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

  /** A large row that changes often has a page of its own. */
  addAlone(row: Entry): void {
    this.closePage();
    this.add(row);
    this.closePage();
  }

  private closePage(): void {
    if (this.open !== undefined) this.open.filled = this.kind.rowsPerPage;
  }

  /** Something replicated of the row is another now. */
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

  /** Rows of a checkpoint. `createEntry` gives each its entry, in order. */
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

  /** Does the work of `settle` and `take` for the next changed pages, until it has done `wanted` rows. Gives how many it did. */
  prepare(wanted: number): number {
    let done = 0;
    while (done < wanted && this.preparedPages < this.changed.length) {
      const page = this.changed[this.preparedPages++] as Page;
      const values = page.rows.map((row) => {
        const value = this.kind.valueOf(row as Entry);
        if (row.isChanged) this.hash(row, value);
        return value;
      });
      // As columns: the values of ten thousand rows would outlive several collections of garbage, and createEntry each of them long.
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

  /** What changed since the last call; the state hash is up to date. */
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

  /** All pages as a checkpoint has them, by number. */
  *records(): IterableIterator<StateRecord> {
    const pages = [...this.pages.values()].sort((left, right) => left.number - right.number);
    for (const page of pages) if (page.rows.length > 0) yield this.recordOf(page);
  }

  /** For checks: hashes all rows anew. */
  addAllTo(sum: HashSum): void {
    for (const { rows } of this.pages.values()) for (const row of rows) sum.mix(this.kind, row as Entry);
  }

  /** The rows as they are now, written when the record is read: ten thousand at once would hold up everything else. */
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
