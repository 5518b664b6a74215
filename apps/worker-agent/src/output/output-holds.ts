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
 * Name prefix of the hold files in an attempt's directory. A hold file records a reader's position, so that unread
 * output isn't deleted. It expires unless renewed.
 */
const PREFIX = 'reader.';
const RENEW_INTERVAL_MS = 1_000;
/**
 * A reader's claim on unread output expires this long after its last renewal. That is enough to reconnect through
 * another coordinator.
 */
const HOLD_TTL_MS = 10_000;
/** How long unread output is kept for a reader that has stopped reading. */
const MAX_STALL_MS = 600_000;
/** The file with the reader's position is rewritten when the reader has advanced this far, or has caught up. */
const STEP_BYTES = 1024 * 1024;

/** Publishes a lossless reader's position in a file, so that the guard doesn't drop output before it is read. */
export class OutputHold {
  readonly #path: string;
  readonly #cancel: CancelTimer;
  #reached: Reached = { stdout: 0, stderr: 0 };
  /** The sum of both stream positions, as last written to the file. */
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
   * Stops renewing the file with the reader's position. The file stays valid for a while, in case the reader
   * reconnects.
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

/** The slowest position in each stream among the readers that want every byte. Undefined if there is no such reader. */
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
