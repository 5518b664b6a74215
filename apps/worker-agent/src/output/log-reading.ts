import { existsSync, watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';
import type { Timers } from '@synod/base';
import type { LogReading } from '@synod/rpc';
import { LOG_END_BYTES } from '@synod/wire';
import type { WireGetJobLogsResponseInput, WireTailLogs } from '@synod/wire';
import { attemptDirectory, attemptKey, type DataDirectory } from '../storage/data-directory.js';
import { OutputHold } from './output-holds.js';
import { streamEnd } from './segments.js';
import { StreamCursor } from './stream-cursor.js';

export interface LogReadingModules {
  readonly timers: Timers;
  readonly directory: DataDirectory;
  /** Whether more output of this attempt may come. */
  isActive(key: string): boolean;
}

/** The files' changes are watched; on a file system that tells none, they are looked at this often. */
const POLL_MS = 250;
/** How long a part waits for what had arrived before it in the other stream and isn't in its file: a moment, unless its disk refused it. */
const TURN_MS = 1_000;

/**
 * The output of one attempt, from the files that the guard writes: both streams in the order in which they arrived. Slow readers slow down
 * nobody but themselves, unless they ask the job to wait for them.
 */
export class FileLogReading implements LogReading {
  readonly #key: string;
  readonly #root: string;
  readonly #follow: boolean;
  readonly #stdout: StreamCursor;
  readonly #stderr: StreamCursor;
  readonly #hold: OutputHold | undefined;
  #watcher: FSWatcher | undefined;
  #wake: () => void = () => undefined;
  /** While a part waits for its turn. */
  #turn: { isOver: boolean; readonly cancel: () => void } | undefined;

  constructor(
    { tailId, jobId, attempt, follow, stdoutPosition, stderrPosition, lossless, endsOnly }: WireTailLogs,
    readonly modules: LogReadingModules,
  ) {
    this.#key = attemptKey(jobId, attempt);
    this.#root = attemptDirectory(modules.directory, this.#key).root;
    this.#follow = follow;
    const cursorAt = (base: string, position: string): StreamCursor => {
      if (!endsOnly) return new StreamCursor(base, Number(position));
      const end = streamEnd(base);
      return new StreamCursor(base, Math.max(Number(position), end - LOG_END_BYTES), end);
    };
    this.#stdout = cursorAt(join(this.#root, 'stdout'), stdoutPosition);
    this.#stderr = cursorAt(join(this.#root, 'stderr'), stderrPosition);
    if (lossless) this.#hold = new OutputHold(this.#root, tailId, modules.timers);
  }

  isActive(): boolean {
    return this.modules.isActive(this.#key);
  }

  /** @throws when the attempt's directory was removed, and the reader has had a part of its output */
  next(maxBytes: number): WireGetJobLogsResponseInput | undefined {
    const isActive = this.isActive();
    this.#hold?.readsOn({ stdout: this.#stdout.reached, stderr: this.#stderr.reached });
    const hasStdout = this.#stdout.fill(!isActive);
    const hasStderr = this.#stderr.fill(!isActive);
    if (!hasStdout && !hasStderr) {
      const hasPart = this.#stdout.reached + this.#stderr.reached > 0;
      if (hasPart && !isActive && !existsSync(this.#root)) throw new Error('the rest of the output is gone');
      this.#hold?.hasAll();
      return undefined;
    }
    const isStdout = hasStdout && (!hasStderr || this.#isStdoutFirst());
    const [next, other] = isStdout ? [this.#stdout, this.#stderr] : [this.#stderr, this.#stdout];
    const mayGrow = this.#follow && isActive;
    if (other.isEmpty && mayGrow && !next.isNextAfter(other)) {
      // What had arrived before it is about to be written, or just was.
      if (other.fill(false)) return this.next(maxBytes);
      if (!this.#isTurnOver()) return undefined;
    }
    this.#endTurn();
    const { times, ...part } = next.take(maxBytes, other.isEmpty && !mayGrow ? undefined : other);
    return {
      stream: isStdout ? 'LOG_STREAM_STDOUT' : 'LOG_STREAM_STDERR',
      ...part,
      times: times.map(({ position, timeMs }) => ({ position, timeMs })),
    };
  }

  #isStdoutFirst(): boolean {
    const stdout = this.#stdout.isNextAfter(this.#stderr);
    const stderr = this.#stderr.isNextAfter(this.#stdout);
    // Both or none: the records are coarse there, or something is missing.
    return stdout === stderr ? this.#stdout.timeMs <= this.#stderr.timeMs : stdout;
  }

  #isTurnOver(): boolean {
    if (this.#turn === undefined) {
      const turn = { isOver: false, cancel: this.modules.timers.after(TURN_MS, () => (turn.isOver = true)) };
      this.#turn = turn;
    }
    return this.#turn.isOver;
  }

  #endTurn(): void {
    this.#turn?.cancel();
    this.#turn = undefined;
  }

  onChange(wake: () => void): () => void {
    this.#wake = wake;
    this.#watch();
    return this.modules.timers.after(POLL_MS, wake);
  }

  close(): void {
    this.#endTurn();
    this.#hold?.close();
    this.#watcher?.close();
  }

  #watch(): void {
    if (this.#watcher !== undefined) return;
    try {
      this.#watcher = watch(this.#root, () => this.#wake());
      this.#watcher.on('error', () => undefined);
    } catch {
      // Not there yet, or no watches left on this host: then the poll finds it.
    }
  }
}
