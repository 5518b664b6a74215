import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import { attemptDirectory, type DataDirectory } from './data-directory.js';
import { heldFrom } from '../output/output-holds.js';
import { hostClock, messageOf } from '../platform/platform.js';
import { outsideDirectory } from '../execution/work-directory.js';
import type { AttemptFiles } from './attempt-files.js';

export interface PrunerOptions {
  /** How many directories of finished attempts are kept. */
  readonly maxCount: number;
  /** The maximum total size, in bytes, of the directories of finished attempts that are kept on disk. */
  readonly maxBytes: number;
}

export interface PrunerModules {
  readonly timers: Timers;
  readonly log: Logger;
  readonly directory: DataDirectory;
  readonly files: AttemptFiles;
  /** Whether the attempt's directory must be kept: it is running, or no coordinator has acknowledged its end yet. */
  isHeld(key: string): boolean;
}

const INTERVAL_MS = 60_000;

/**
 * After this many attempts have ended, their directories are pruned without waiting for the next periodic run.
 * Otherwise many short jobs could fill the disk between two runs.
 */
const ENDINGS = 500;

/** The age and size of a finished attempt's directory. */
interface Measured {
  readonly key: string;
  readonly endedAtMs: number;
  readonly bytes: number;
}

/**
 * Deletes the directories of finished attempts, oldest first, when their number or total size exceeds the configured
 * limit.
 */
export class Pruner {
  #running: Promise<void> | undefined;
  #ticks: CancelTimer | undefined;
  #endings = 0;
  /**
   * The directories that the latest run found, by key. Runs that many endings cause measure only new directories. The
   * periodic run measures all of them again, because a job's daemon may still write to its directory.
   */
  #measured = new Map<string, Measured>();

  constructor(
    readonly options: PrunerOptions,
    readonly modules: PrunerModules,
  ) {}

  start(): void {
    this.#ticks ??= this.modules.timers.every(INTERVAL_MS, () => {
      this.#measured = new Map();
      void this.prune();
    });
  }

  async stop(): Promise<void> {
    this.#ticks?.();
    await this.#running;
  }

  attemptEnded(): void {
    this.#endings += 1;
    if (this.#endings >= ENDINGS) void this.prune();
  }

  /**
   * Deletes old attempt directories until the limits are met. If that is already in progress, waits for it instead.
   * Never rejects.
   */
  prune(): Promise<void> {
    this.#endings = 0;
    this.#running ??= this.#prune()
      .catch((error: unknown) =>
        this.modules.log.error({ error: messageOf(error) }, 'old attempts could not be removed'),
      )
      .finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #prune(): Promise<void> {
    const earlier = this.#measured;
    const measured = new Map<string, Measured>();
    this.#measured = measured;
    for (const key of this.modules.files.keys()) {
      if (!this.modules.isHeld(key)) measured.set(key, earlier.get(key) ?? (await this.#measure(key)));
    }
    const ended = [...measured.values()].sort((a, b) => b.endedAtMs - a.endedAtMs);
    let bytes = 0;
    for (const [index, it] of ended.entries()) {
      bytes += it.bytes;
      if (index < this.options.maxCount && bytes <= this.options.maxBytes) continue;
      const files = attemptDirectory(this.modules.directory, it.key);
      if (heldFrom(files.root, hostClock.wallMs()) !== undefined) continue;
      const outside = outsideDirectory(files);
      if (outside !== undefined) await rm(outside, { recursive: true, force: true });
      await removeAtOnce(files.root);
      measured.delete(it.key);
    }
  }

  async #measure(key: string): Promise<Measured> {
    const files = attemptDirectory(this.modules.directory, key);
    // An attempt's age comes from the file that records its end. An attempt that never started may lack that file, so
    // fall back to the modification time of the attempt's directory.
    const { mtimeMs } = await stat(files.endedFile).catch(() => stat(files.root));
    const outside = outsideDirectory(files);
    const outsideBytes = outside === undefined ? 0 : await bytesIn(outside);
    return { key, endedAtMs: mtimeMs, bytes: outsideBytes + (await bytesIn(files.root)) };
  }
}

/**
 * Deletes an attempt's directory. It is renamed first, so that nobody reads half-deleted output and takes it for
 * complete. If the process crashes after the rename, a later pruning run deletes the renamed directory. If the rename
 * fails because the disk is full, the directory is deleted under its original name.
 */
async function removeAtOnce(directory: string): Promise<void> {
  const aside = `${directory}.removed`;
  await rename(directory, aside).catch(() => rm(directory, { recursive: true, force: true }));
  await rm(aside, { recursive: true, force: true });
}

async function bytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) bytes += await bytesIn(path);
    else bytes += (await stat(path).catch(() => undefined))?.size ?? 0;
  }
  return bytes;
}
