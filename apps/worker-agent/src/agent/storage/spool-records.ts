import type { AttemptRef, AttemptReport } from '@synod/jobs';
import type { Spool } from '@synod/storage';
import type { Logger, Timers } from '@synod/base';
import { DeferredKeys } from '../base/deferred-keys.js';
import { messageOf } from '../../shared/platform/platform.js';

/**
 * The agent's on-disk record of an attempt. It is written when the attempt is handed to the guard, the helper process
 * that runs jobs. When the attempt ends, the record is rewritten to include the final report.
 */
export interface SpoolRecord {
  readonly ref: AttemptRef;
  readonly leaseMs: number;
  /** True if the job must never be started twice (at-most-once delivery). Absent otherwise. */
  readonly atMostOnce?: boolean;
  /** The boot of the host in which the attempt was handed to the guard. Releases before 0.5 don't write it. */
  readonly bootId?: string | undefined;
  readonly report: AttemptReport | undefined;
}

const KEY_PREFIX = 'attempt/';

/** How much disk space to preallocate for the database of attempts. It is enough for thousands of attempt records. */
const RESERVED_BYTES = 512 * 1024;

/** Keeps attempts on disk until a coordinator has acknowledged their end. */
export class AttemptSpool {
  readonly #deleted: DeferredKeys;

  constructor(
    readonly spool: Spool,
    readonly modules: { readonly log: Logger; readonly timers: Timers },
  ) {
    this.#deleted = new DeferredKeys(modules.timers, (keys) => void this.#deleteNow(keys));
  }

  /**
   * Grows the database file in advance, so that writes still succeed if the disk fills up while jobs run. This matters
   * because a failed write terminates the process.
   */
  async reserve(): Promise<void> {
    // A store with this much data already has a large enough file.
    if (this.spool.stats().bytes > RESERVED_BYTES) return;
    // Grow the file by writing a large value and deleting it. The database can reuse the freed pages only two
    // transactions later. So the second round, with an empty value, just adds two transactions.
    for (const bytes of [RESERVED_BYTES, 0]) {
      await this.spool.put('reserve', new Uint8Array(bytes));
      await this.spool.delete('reserve');
    }
  }

  /**
   * Reads all attempt records. A damaged record is skipped. That is safe, because the guard (the helper process that
   * runs jobs) keeps its own record of each attempt.
   */
  recover(): Map<string, SpoolRecord> {
    const records = new Map<string, SpoolRecord>();
    for (const { key, value } of this.spool.entries()) {
      if (!key.startsWith(KEY_PREFIX)) continue;
      if (value === undefined) this.modules.log.warn({ key }, 'skipping a damaged spool record');
      else records.set(key.slice(KEY_PREFIX.length), JSON.parse(Buffer.from(value).toString()) as SpoolRecord);
    }
    return records;
  }

  /**
   * Writes an attempt's record, and resolves to true once it is flushed. If the write fails, for example for lack of
   * space, logs the error and resolves to false.
   */
  async put(key: string, record: SpoolRecord): Promise<boolean> {
    this.#deleted.flush();
    try {
      await this.spool.put(KEY_PREFIX + key, Buffer.from(JSON.stringify(record)));
      return true;
    } catch (error) {
      this.modules.log.error({ key, error: messageOf(error) }, 'an attempt could not be spooled');
      return false;
    }
  }

  /**
   * Deletes an attempt's record soon, in the same transaction as the next write if there is one. If a crash comes
   * first, the next agent reports the attempt again, and the cluster ignores the duplicate.
   */
  delete(key: string): void {
    this.#deleted.add(key);
  }

  /** Finishes all writes and deletions, and closes the database. */
  async close(): Promise<void> {
    this.#deleted.flush();
    await this.spool.close();
  }

  async #deleteNow(keys: readonly string[]): Promise<void> {
    try {
      await this.spool.deleteMany(keys.map((key) => KEY_PREFIX + key));
    } catch (error) {
      this.modules.log.error({ keys, error: messageOf(error) }, 'spool records could not be removed');
    }
  }
}
