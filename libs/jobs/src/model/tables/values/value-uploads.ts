import { chargedValueBytes, valueUpload } from '../../records/values/value-store.js';
import type { ValueUpload } from '../../records/values/value-store.js';
import { KeyedRows, keyedRowKind } from '../../rows/keyed-rows.js';
import type { KeyedRow } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';

export const VALUE_UPLOAD_ROWS = keyedRowKind('vu', valueUpload);

/** The uploads in progress, by the id of their object. */
export class ValueUploads {
  /** The bytes that the uploads have reserved in the budget. */
  reservedBytes = 0;
  private readonly uploads: KeyedRows<number, ValueUpload>;
  /** Undefined if it has to be computed again. */
  private cachedDueMs: number | undefined = undefined;

  constructor(rows: RowTable<KeyedRow<ValueUpload>>) {
    this.uploads = new KeyedRows(rows, ({ order }) => order);
  }

  get size(): number {
    return this.uploads.size;
  }

  /** When the next upload expires, or Infinity. */
  get nextDueMs(): number {
    this.cachedDueMs ??= this.all().reduce((first, { expiresAtMs }) => Math.min(first, expiresAtMs), Infinity);
    return this.cachedDueMs;
  }

  get(objectId: number): ValueUpload | undefined {
    return this.uploads.get(objectId);
  }

  /** Returns the uploads, oldest first. */
  all(): readonly ValueUpload[] {
    return this.uploads.all();
  }

  /** Adds or renews an upload. */
  set(upload: ValueUpload): void {
    if (this.get(upload.order) === undefined) this.reservedBytes += chargedValueBytes(upload.sizeBytes);
    this.uploads.set(upload);
    this.cachedDueMs = undefined;
  }

  delete(upload: ValueUpload): void {
    this.reservedBytes -= chargedValueBytes(upload.sizeBytes);
    this.uploads.delete(upload);
    this.cachedDueMs = undefined;
  }

  clear(): void {
    for (const upload of this.all()) this.delete(upload);
  }

  /** Restores an upload from a checkpoint. Returns undefined if it already exists. */
  restore(upload: ValueUpload): KeyedRow<ValueUpload> | undefined {
    this.reservedBytes += chargedValueBytes(upload.sizeBytes);
    return this.uploads.restore(upload);
  }

  finishRestore(): void {
    this.uploads.finishRestore();
  }
}
