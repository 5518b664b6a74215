import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CancelTimer, Timers } from '@synod/base';
import { readJsonFile, writeJsonFile } from '../storage/data-directory.js';
import { errnoOf } from '../platform/platform.js';

/** A reader's position in each output stream of an attempt. */
export interface Reached {
  readonly stdout: number;
  readonly stderr: number;
}

/**
 * The name prefix of the files that record how far each reader has read an attempt's output. While such a file exists
 * in the attempt's directory, output that its reader has not read is not deleted. The file expires unless it is
 * rewritten regularly.
 */
const PREFIX = 'reader.';
const RENEW_INTERVAL_MS = 1_000;
/**
 * How long a reader's position file protects unread output from deletion after the file was last written. It is long
 * enough for the reader to reconnect through another coordinator.
 */
const HOLD_TTL_MS = 10_000;
/** How long unread output is kept for a reader that has stopped reading. */
const MAX_STALL_MS = 600_000;
/** A reader's position is saved to its file each time the reader has advanced by this many bytes. */
const STEP_BYTES = 1024 * 1024;

/**
 * Saves a reader's position in a job's output to a file. The guard process, which deletes old output, reads that file
 * and keeps everything that the reader has not read yet.
 */
export class OutputHold {
  readonly #path: string;
  readonly #cancel: CancelTimer;
  #reached: Reached = { stdout: 0, stderr: 0 };
  /** The reader's stdout offset plus its stderr offset, as last saved to the position file. */
  #writtenBytes = -Infinity;
  #renewals = 0;

  /** `reader` must be unique for each reader of the attempt. */
  constructor(root: string, reader: string, timers: Timers) {
    this.#path = join(root, `${PREFIX}${encodeURIComponent(reader)}`);
    this.#cancel = timers.every(RENEW_INTERVAL_MS, () => {
      this.#renewals += 1;
      if (this.#renewals * RENEW_INTERVAL_MS <= MAX_STALL_MS) this.#write();
    });
  }

  /** Records that the reader has asked for the output after these positions. */
  advanceTo(reached: Reached): void {
    this.#reached = reached;
    this.#renewals = 0;
    if (this.#unwrittenBytes >= STEP_BYTES) this.#write();
  }

  /** Records that the reader has caught up with the output. */
  caughtUp(): void {
    if (this.#unwrittenBytes > 0) this.#write();
  }

  /**
   * Stops renewing the file that records how far this reader has read. Until that file expires, the unread output is
   * not deleted, in case the reader reconnects.
   */
  close(): void {
    this.#cancel();
  }

  get #unwrittenBytes(): number {
    return this.#reached.stdout + this.#reached.stderr - this.#writtenBytes;
  }

  #write(): void {
    try {
      writeJsonFile(this.#path, this.#reached);
      this.#writtenBytes = this.#reached.stdout + this.#reached.stderr;
    } catch {
      // The attempt has no directory yet, or the disk is full. The next renewal tries again.
    }
  }
}

/**
 * Returns the offsets in stdout and stderr from which output must be kept, because some reader has not read it yet.
 * Returns undefined if no reader has asked for output to be kept.
 */
export function heldFrom(root: string, nowMs: number): Reached | undefined {
  const readers = readersIn(root).flatMap((name) => {
    const path = join(root, name);
    const writtenAtMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
    if (Math.abs(nowMs - writtenAtMs) > HOLD_TTL_MS) return [];
    const reached = readJsonFile(path) as Reached | undefined;
    return reached === undefined ? [] : [reached];
  });
  if (readers.length === 0) return undefined;
  return {
    stdout: Math.min(...readers.map(({ stdout }) => stdout)),
    stderr: Math.min(...readers.map(({ stderr }) => stderr)),
  };
}

function readersIn(root: string): string[] {
  try {
    return readdirSync(root).filter((name) => name.startsWith(PREFIX));
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return [];
    throw error;
  }
}
