import { valueStoreRecord } from '../../records/values/value-store.js';
import type { ValueStoreRecord } from '../../records/values/value-store.js';
import { KeyedRow, keyedRowKind } from '../../rows/keyed-rows.js';
import type { RowTable } from '../../rows/rows.js';

export const VALUE_STORE_ROWS = keyedRowKind('vs', valueStoreRecord);

/** Holds the settings and the folders of the value store, once a command has set them. */
export class ValueStoreRow {
  private row: KeyedRow<ValueStoreRecord> | undefined = undefined;

  constructor(private readonly rows: RowTable<KeyedRow<ValueStoreRecord>>) {}

  get record(): ValueStoreRecord | undefined {
    return this.row?.value;
  }

  /** Whether the cluster has a value store. It may be unavailable. */
  get exists(): boolean {
    return this.record?.marker !== undefined;
  }

  /** When the retention of the adopted folders ends, by the values' clock. Infinity if it has not started. */
  get adoptedKeptUntilMs(): number {
    const { record } = this;
    return record?.adoption === undefined ? Infinity : record.adoption.sinceMs + record.keepForMs;
  }

  /** Whether the folder is the one that the cluster writes to, or one that it has adopted. */
  owns(folder: string): boolean {
    return this.record !== undefined && (this.record.folder === folder || this.record.adoptedFolders.includes(folder));
  }

  set(record: ValueStoreRecord): void {
    if (this.row === undefined) {
      this.row = new KeyedRow(record);
      this.rows.add(this.row);
    } else {
      this.row.value = record;
      this.rows.change(this.row);
    }
  }

  giveUpFolders(): void {
    this.giveUpAdoptedFolders();
    if (this.record !== undefined) this.set({ ...this.record, folder: undefined });
  }

  giveUpAdoptedFolders(): void {
    if (this.record === undefined) return;
    const { adoption: _adoption, ...rest } = this.record;
    this.set({ ...rest, adoptedFolders: [] });
  }

  /** Keeps the age of every value and upload as it is, although the cluster's time advances by `stepMs`. */
  skipTime(stepMs: number): void {
    if (this.record !== undefined) this.set({ ...this.record, skippedMs: (this.record.skippedMs ?? 0) + stepMs });
  }

  /** Keeps the age of every value and upload as it is, although the cluster's time is set back by `stepBackMs`. */
  keepClockAhead(stepBackMs: number): void {
    if (this.record !== undefined) this.set({ ...this.record, clockOffsetMs: this.record.clockOffsetMs + stepBackMs });
  }

  /** Restores the record from a checkpoint. Returns undefined if it was already restored. */
  restore(record: ValueStoreRecord): KeyedRow<ValueStoreRecord> | undefined {
    if (this.row !== undefined) return undefined;
    this.row = new KeyedRow(record);
    return this.row;
  }
}
