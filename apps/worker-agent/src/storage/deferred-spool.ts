import type { CancelTimer, Timers } from '@synod/base';
import type { AttemptRecords, SpoolRecord } from './spool-records.js';

/** How long an attempt's first record waits in memory. A short command ends and is acknowledged within this time. */
export const SPOOL_DELAY_MS = 100;

interface Deferred {
  record: SpoolRecord;
  /** The callbacks that resolve the promises of the `put` calls for this attempt. */
  readonly waiters: ((isOnDisk: boolean) => void)[];
  readonly cancel: CancelTimer;
}

/**
 * Keeps short attempts off the disk. An attempt's records are written only if the agent still holds the attempt after
 * {@link SPOOL_DELAY_MS}. Without the delay, every command would cost up to three transactions, each with a flush.
 *
 * Nothing relies on a record before `put` has resolved to true. Until then the guard remembers the attempt and its
 * result, so an agent that is killed loses neither. At-most-once attempts are written at once, because only their
 * record tells the next agent that they are at-most-once.
 */
export class DeferredSpool implements AttemptRecords {
  readonly #deferred = new Map<string, Deferred>();
  /** The keys of the attempts that have a record on disk, or one that is being written. */
  readonly #written = new Set<string>();

  constructor(
    readonly disk: AttemptRecords,
    readonly modules: { readonly timers: Timers },
  ) {}

  recover(): Map<string, SpoolRecord> {
    const records = this.disk.recover();
    for (const key of records.keys()) this.#written.add(key);
    return records;
  }

  /** Resolves to true once the record is flushed, and to false if the write fails or the record is deleted first. */
  put(key: string, record: SpoolRecord): Promise<boolean> {
    if (record.atMostOnce === true || this.#written.has(key)) return this.#write(key, record);
    const deferred = this.#deferred.get(key) ?? this.#defer(key, record);
    deferred.record = record;
    return new Promise((resolve) => deferred.waiters.push(resolve));
  }

  async delete(key: string): Promise<void> {
    for (const resolve of this.#take(key)?.waiters ?? []) resolve(false);
    if (this.#written.delete(key)) await this.disk.delete(key);
  }

  /** Writes all records that are still in memory. Call it before the store is closed. */
  async flush(): Promise<void> {
    await Promise.all([...this.#deferred.keys()].map((key) => this.#writeDeferred(key)));
  }

  #defer(key: string, record: SpoolRecord): Deferred {
    const cancel = this.modules.timers.after(SPOOL_DELAY_MS, () => void this.#writeDeferred(key));
    const deferred = { record, waiters: [], cancel };
    this.#deferred.set(key, deferred);
    return deferred;
  }

  #take(key: string): Deferred | undefined {
    const deferred = this.#deferred.get(key);
    deferred?.cancel();
    this.#deferred.delete(key);
    return deferred;
  }

  async #writeDeferred(key: string): Promise<void> {
    const deferred = this.#take(key);
    if (deferred === undefined) return;
    const isOnDisk = await this.#write(key, deferred.record);
    for (const resolve of deferred.waiters) resolve(isOnDisk);
  }

  #write(key: string, record: SpoolRecord): Promise<boolean> {
    this.#written.add(key);
    return this.disk.put(key, record);
  }
}
