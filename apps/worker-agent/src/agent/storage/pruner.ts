import { existsSync } from 'node:fs';
import { rm, stat } from 'node:fs/promises';
import { FairPool } from '@synod/base';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import { MAX_KEPT_ATTEMPTS } from '@synod/jobs';
import { attemptDirectory, parseAttemptKey, type DataDirectory } from '../../shared/storage/data-directory.js';
import { heldFrom } from '../../shared/output/output-holds.js';
import { hostClock, messageOf } from '../../shared/platform/platform.js';
import { outsideDirectory, removeWorkDirectory } from '../../shared/execution/work-directory.js';
import type { AttemptFiles } from './attempt-files.js';
import { bytesIn, removeAtOnce } from './directory-trees.js';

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
  /** How much space the disk lacks for the host to accept jobs. */
  readonly lackingBytes?: () => number;
}

const INTERVAL_MS = 60_000;
/** How often directories are pruned while the disk lacks space. */
const SHORTAGE_INTERVAL_MS = 5_000;

/**
 * After this many attempts have ended, their directories are pruned without waiting for the next periodic run.
 * Otherwise many short jobs could fill the disk between two runs.
 */
const ENDINGS = 500;

/**
 * How many directories are measured or deleted at a time. Their file operations share the wake-ups of Node's threads,
 * which cost more than the operations themselves.
 */
const BATCH_SIZE = 32;

/** The age and size of a finished attempt's directory. */
interface Measured {
  readonly key: string;
  /** Empty if the attempt never started, or if an earlier version ran it. */
  readonly queue: string;
  readonly endedAtMs: number;
  readonly bytes: number;
}

/**
 * Deletes directories of finished attempts when their number or total size exceeds the configured limit. The queue with
 * the most loses its oldest first. A job that polls keeps only its last checks, so that they push out no other output.
 */
export class Pruner {
  #running: Promise<void> | undefined;
  #ticks: CancelTimer | undefined;
  #shortageTicks: CancelTimer | undefined;
  #endings = 0;
  /** The size of the files that attempts have been given since the latest pruning. */
  #copiedBytes = 0;
  /**
   * The attempt directories that the latest pruning measured, by key. A pruning that starts because many attempts have
   * ended measures only new directories. The periodic pruning measures all of them again, because a job's daemon may
   * still write to its directory.
   */
  #measured = new Map<string, Measured>();
  /** The jobs that have finished a check since the latest pruning. */
  #pollingJobIds = new Set<string>();

  constructor(
    readonly options: PrunerOptions,
    readonly modules: PrunerModules,
  ) {}

  start(): void {
    this.#ticks ??= this.modules.timers.every(INTERVAL_MS, () => {
      this.#measured = new Map();
      void this.prune();
    });
    this.#shortageTicks ??= this.modules.timers.every(SHORTAGE_INTERVAL_MS, () => {
      if ((this.modules.lackingBytes?.() ?? 0) > 0) void this.prune();
    });
  }

  async stop(): Promise<void> {
    this.#shortageTicks?.();
    this.#ticks?.();
    await this.#running;
  }

  attemptEnded(): void {
    this.#endings += 1;
    if (this.#endings >= ENDINGS) void this.prune();
  }

  /** Like {@link attemptEnded}, for an attempt of a job that polls. */
  checkEnded(jobId: string): void {
    this.#pollingJobIds.add(jobId);
    this.attemptEnded();
  }

  /** Called when an attempt has been given files. A few large copies can fill the disk before the next periodic run. */
  filesCopied(bytes: number): void {
    this.#copiedBytes += bytes;
    if (this.#copiedBytes > this.options.maxBytes) void this.prune();
  }

  /**
   * Deletes old attempt directories until the limits are met. If that is already in progress, waits for it instead.
   * Never rejects.
   */
  prune(): Promise<void> {
    this.#endings = 0;
    this.#copiedBytes = 0;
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
    const pollingJobIds = this.#pollingJobIds;
    this.#pollingJobIds = new Set();
    await inBatches(this.modules.files.keys(), async (key) => {
      if (!this.modules.isHeld(key)) measured.set(key, earlier.get(key) ?? (await this.#measure(key)));
    });
    await this.#remove(oldChecks([...measured.values()], pollingJobIds), measured);
    const maxBytes = this.#allowedBytes([...measured.values()]);
    await this.#removeCopies(measured, maxBytes);
    await this.#remove(this.#overLimit([...measured.values()], maxBytes), measured);
  }

  /**
   * Returns the space that finished attempts may keep. If they are what stops the host from accepting jobs, they keep
   * half of the room that there is. They aren't deleted for a shortage that would remain without them.
   */
  #allowedBytes(directories: readonly Measured[]): number {
    const { maxBytes } = this.options;
    const lackingBytes = this.modules.lackingBytes?.() ?? 0;
    const roomBytes = directories.reduce((sum, { bytes }) => sum + bytes, 0) - lackingBytes;
    return lackingBytes > 0 && roomBytes > 0 ? Math.min(maxBytes, roomBytes / 2) : maxBytes;
  }

  /** Deletes directories, also from `measured`, except those whose output is held for a reader. */
  async #remove(directories: readonly Measured[], measured: Map<string, Measured>): Promise<void> {
    await inBatches(directories, async ({ key }) => {
      const files = attemptDirectory(this.modules.directory, key);
      if (heldFrom(files.root, hostClock.wallMs()) !== undefined) return;
      const outside = outsideDirectory(files);
      if (outside !== undefined) await rm(outside, { recursive: true, force: true });
      await removeAtOnce(files.root);
      measured.delete(key);
    });
  }

  /**
   * While the directories take too much space, deletes the working directories that hold copies of `files`, `fetch`
   * or outputs, oldest first. Otherwise one large file would push out the output of all earlier attempts, and its own.
   */
  async #removeCopies(measured: Map<string, Measured>, maxBytes: number): Promise<void> {
    const directories = [...measured.values()];
    let excessBytes = directories.reduce((sum, { bytes }) => sum + bytes, 0) - maxBytes;
    for (const { key, bytes } of directories.sort((a, b) => a.endedAtMs - b.endedAtMs)) {
      if (excessBytes <= 0) return;
      const files = attemptDirectory(this.modules.directory, key);
      if (!existsSync(files.preparedFile)) continue;
      await removeWorkDirectory(files);
      await rm(files.preparedFile, { force: true });
      const smaller = await this.#measure(key);
      measured.set(key, smaller);
      excessBytes -= bytes - smaller.bytes;
    }
  }

  /** Returns the directories that must go for the others to fit the limits. */
  #overLimit(directories: readonly Measured[], maxBytes: number): Measured[] {
    const pool = new FairPool<Measured>({
      userOf: ({ queue }) => queue,
      orderOf: ({ endedAtMs }) => endedAtMs,
      sizeOf: ({ bytes }) => bytes,
    });
    for (const directory of directories.toSorted((a, b) => a.endedAtMs - b.endedAtMs)) pool.add(directory);
    const limits = { maxCount: this.options.maxCount, maxSize: maxBytes };
    const surplus: Measured[] = [];
    for (let next = pool.nextToEvict(limits); next !== undefined; next = pool.nextToEvict(limits)) {
      pool.remove(next);
      surplus.push(next);
    }
    return surplus;
  }

  async #measure(key: string): Promise<Measured> {
    const files = attemptDirectory(this.modules.directory, key);
    // An attempt's age comes from the file that records its end. An attempt that never started may lack that file, so
    // fall back to the modification time of the attempt's directory.
    const { mtimeMs } = await stat(files.endedFile).catch(() => stat(files.root));
    const outside = outsideDirectory(files);
    const outsideBytes = outside === undefined ? 0 : await bytesIn(outside);
    const queue = this.modules.files.process(key)?.queue ?? '';
    return { key, queue, endedAtMs: mtimeMs, bytes: outsideBytes + (await bytesIn(files.root)) };
  }
}

/** Returns the directories of these jobs, except for as many of each job's newest as a job's record lists. */
function oldChecks(directories: readonly Measured[], jobIds: ReadonlySet<string>): Measured[] {
  if (jobIds.size === 0) return [];
  const checks = directories
    .map((directory) => ({ directory, ...parseAttemptKey(directory.key) }))
    .filter(({ jobId }) => jobIds.has(jobId))
    .sort((a, b) => b.attempt - a.attempt);
  const counts = new Map<string, number>();
  const old: Measured[] = [];
  for (const { directory, jobId } of checks) {
    const count = (counts.get(jobId) ?? 0) + 1;
    counts.set(jobId, count);
    if (count > MAX_KEPT_ATTEMPTS) old.push(directory);
  }
  return old;
}

/**
 * Calls `action` for each item, a batch at a time. If a call fails, rejects after the rest of its batch has finished.
 */
async function inBatches<Item>(items: readonly Item[], action: (item: Item) => Promise<void>): Promise<void> {
  for (let from = 0; from < items.length; from += BATCH_SIZE) {
    const results = await Promise.allSettled(items.slice(from, from + BATCH_SIZE).map(action));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }
}
