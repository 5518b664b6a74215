import { readAll } from '../../record-declarations/shape.js';
import { checkpointKey } from './checkpoint-keys.js';
import type { RowKind } from './rows.js';
import type { StateRecord } from './state-record.js';

/** The most rows in one page. Released versions refuse a checkpoint with larger pages. */
export const MAX_ROWS_PER_PAGE = 256;

/**
 * A page with several rows is split when its estimated size exceeds this. A change to one row rewrites its whole page,
 * and a page is encoded and decoded in one piece.
 */
export const MAX_PAGE_BYTES = 2 ** 20;

/** Hashing and encoding this many bytes takes about as long as preparing one ordinary row for a checkpoint. */
export const BYTES_PER_ROW = 1_024;

type PageKind<Value> = Pick<RowKind<never, Value>, 'letter' | 'shape'>;

/** Encodes rows as the value of a checkpoint record. */
export function writePage<Value>({ shape }: PageKind<Value>, rows: readonly Value[]): readonly unknown[] {
  return [rows.length, shape.write(rows)];
}

/** The inverse of {@link writePage}. Returns undefined if the value is not a page. */
export function readPage<Value>({ shape }: PageKind<Value>, value: unknown): readonly Value[] | undefined {
  const [size, columns] = Array.isArray(value) ? (value as readonly unknown[]) : [];
  return isPageSize(size) ? readAll(shape, columns, size) : undefined;
}

export function isPageSize(size: unknown): size is number {
  return typeof size === 'number' && Number.isInteger(size) && size >= 1 && size <= MAX_ROWS_PER_PAGE;
}

/**
 * Returns the checkpoint record of a page. Its rows are encoded only when its value is read, because encoding all pages
 * at once would block the event loop.
 */
export function pageRecord<Value>(kind: PageKind<Value>, number: number, rows: () => readonly Value[]): StateRecord {
  return {
    key: checkpointKey(kind.letter, number),
    get value() {
      return writePage(kind, rows());
    },
  };
}
