import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CancelTimer, Timers } from '@synod/base';
import { readJsonFile, writeJsonFile } from '../storage/data-directory.js';
import { errnoOf } from '../platform/platform.js';

/** How far somebody has read the output of an attempt. */
export interface Reached {
  readonly stdout: number;
  readonly stderr: number;
}

/** In the attempt's directory, with how far the reader is. An agent that is gone renews it no more. */
const PREFIX = 'reader.';
const RENEWED_EACH_MS = 1_000;
/** One that is older counts no longer: time enough for a reader that has to come back through another coordinator. */
const STANDS_FOR_MS = 10_000;
/** For a reader that takes nothing the output is held so long. */
const PATIENCE_MS = 600_000;
/** The file is written again when the reader is so much further, or has read all that there is. */
const STEP_BYTES = 1024 * 1024;

/** Tells the guard of a reader who wants all of the output, so that nothing is dropped before it was read. */
export class OutputHold {
  readonly #path: string;
  readonly #cancel: CancelTimer;
  #reached: Reached = { stdout: 0, stderr: 0 };
  /** Bytes of both streams up to there, as the file has it. */
  #writtenBytes = -Infinity;
  #renewals = 0;

  /** `reader` is a name of its own for each. */
  constructor(root: string, reader: string, timers: Timers) {
    this.#path = join(root, `${PREFIX}${encodeURIComponent(reader)}`);
    this.#cancel = timers.every(RENEWED_EACH_MS, () => {
      this.#renewals += 1;
      if (this.#renewals * RENEWED_EACH_MS <= PATIENCE_MS) this.#write();
    });
  }

  /** The reader asks for what comes behind these positions. */
  readsOn(reached: Reached): void {
    this.#reached = reached;
    this.#renewals = 0;
    if (this.#unwrittenBytes >= STEP_BYTES) this.#write();
  }

  /** There was nothing behind these positions. */
  hasAll(): void {
    if (this.#unwrittenBytes > 0) this.#write();
  }

  /** The reader may come back: what it has not read is held for a while yet. */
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
      // The attempt has no directory yet, or the disk is full: the next renewal may do better.
    }
  }
}

/** How far the slowest reader is who wants all of the output; undefined: nobody does. */
export function heldFrom(root: string, nowMs: number): Reached | undefined {
  const readers = readersIn(root).flatMap((name) => {
    const path = join(root, name);
    const writtenAtMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
    if (Math.abs(nowMs - writtenAtMs) > STANDS_FOR_MS) return [];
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
