import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CancelTimer, Timers } from '@synod/base';
import { readJsonFile, writeJsonFile } from '../storage/data-directory.js';
import { errnoOf } from '../platform/platform.js';

/** How far a client has read an attempt's output, as byte offsets into stdout and stderr. */
export interface Reached {
  readonly stdout: number;
  readonly stderr: number;
}

/**
 * The file name prefix of reader files. A reader file, stored in an attempt's directory, records how far one client has
 * read the attempt's output. Output that this client has not read yet is not deleted. The file loses its effect unless
 * it is rewritten regularly.
 */
const PREFIX = 'reader.';
const RENEW_INTERVAL_MS = 1_000;
/**
 * How long a client's unread output stays protected from deletion after the client's read offsets were last saved to
 * disk. This gives a disconnected client time to reconnect through another coordinator.
 */
const HOLD_TTL_MS = 10_000;
/** How long unread output is protected from deletion for a client that is still connected but reads nothing. */
const MAX_STALL_MS = 600_000;
/** A client's read offsets are saved to disk each time the client has read this many more bytes of a job's output. */
const STEP_BYTES = 1024 * 1024;

/**
 * Saves a reader's position in a job's output to a file. The guard process, which deletes old output, reads that file
 * and keeps everything that the reader has not read yet.
 */
export class OutputHold {
  readonly #path: string;
  readonly #cancel: CancelTimer;
  #reached: Reached = { stdout: 0, stderr: 0 };
  /** The number of bytes (stdout plus stderr) that the client had read when its offsets were last saved to disk. */
  #writtenBytes = -Infinity;
  #renewals = 0;

  /**
   * `root` is the attempt's directory. `reader` is an id of the client that reads the output, and must be unique among
   * the readers of this attempt.
   */
  constructor(root: string, reader: string, timers: Timers) {
    this.#path = join(root, `${PREFIX}${encodeURIComponent(reader)}`);
    this.#cancel = timers.every(RENEW_INTERVAL_MS, () => {
      this.#renewals += 1;
      if (this.#renewals * RENEW_INTERVAL_MS <= MAX_STALL_MS) this.#write();
    });
  }

  /**
   * Records that the client has read the output up to these stdout and stderr offsets, and has asked for what follows.
   */
  advanceTo(reached: Reached): void {
    this.#reached = reached;
    this.#renewals = 0;
    if (this.#unwrittenBytes >= STEP_BYTES) this.#write();
  }

  /** Records that the client has read all the output that exists so far, by saving its offsets to disk. */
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
    } catch (error) {
      // The attempt has no directory yet. The reader's next request saves the offsets.
      if (errnoOf(error) === 'ENOENT') return;
      // After any other error, such as a full disk, only the periodic save tries again. Even a failed save changes the
      // directory, which wakes the reader. If that led to another save, the agent would never do anything else.
    }
    this.#writtenBytes = this.#reached.stdout + this.#reached.stderr;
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
