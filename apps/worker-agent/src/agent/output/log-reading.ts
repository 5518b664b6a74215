import { existsSync, watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';
import type { Timers } from '@synod/base';
import type { LogReading } from '@synod/rpc';
import { LOG_END_BYTES } from '@synod/wire';
import type { WireGetJobLogsResponseInput, WireTailLogs } from '@synod/wire';
import { attemptDirectory, attemptKey, type DataDirectory } from '../../shared/storage/data-directory.js';
import { OutputHold } from '../../shared/output/output-holds.js';
import { streamEnd } from '../../shared/output/segments.js';
import { StreamCursor } from './stream-cursor.js';

export interface LogReadingModules {
  readonly timers: Timers;
  readonly directory: DataDirectory;
  /** Whether more output of this attempt may come. */
  isActive(key: string): boolean;
}

/**
 * How often the output files are checked for new data. Polling is needed on file systems that send no change
 * notifications.
 */
const POLL_MS = 250;
/**
 * The longest wait for missing output. stdout and stderr are returned in the order in which the job wrote them, so one
 * stream may have to wait until earlier bytes of the other are on disk. The wait is limited because those bytes never
 * appear if writing them failed.
 */
const TURN_MS = 1_000;

/**
 * Reads one attempt's output from the files on disk, and merges stdout and stderr in the order in which they arrived. A
 * slow reader doesn't slow down the job, unless the reader asked for the job to wait for it (lossless output).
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
  /**
   * Set while a chunk of one stream (stdout or stderr) is held back until earlier bytes of the other stream reach their
   * file.
   */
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

  /** @throws if the attempt's directory was removed after the reader had received some of the output */
  next(maxBytes: number): WireGetJobLogsResponseInput | undefined {
    const isActive = this.isActive();
    this.#hold?.advanceTo({ stdout: this.#stdout.reached, stderr: this.#stderr.reached });
    const hasStdout = this.#stdout.fill(!isActive);
    const hasStderr = this.#stderr.fill(!isActive);
    if (!hasStdout && !hasStderr) {
      const hasPart = this.#stdout.reached + this.#stderr.reached > 0;
      if (hasPart && !isActive && !existsSync(this.#root)) throw new Error('the rest of the output is gone');
      this.#hold?.caughtUp();
      return undefined;
    }
    const isStdout = hasStdout && (!hasStderr || this.#isStdoutFirst());
    const [next, other] = isStdout ? [this.#stdout, this.#stderr] : [this.#stderr, this.#stdout];
    const mayGrow = this.#follow && isActive;
    if (other.isEmpty && mayGrow && !next.isNextAfter(other)) {
      // stdout and stderr are returned in the order in which the job wrote them. The next bytes belong to the other
      // stream, and haven't been read yet. Try to read them now. If they aren't in the file yet, wait briefly for them.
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
    // Decide whether stdout or stderr has the next bytes. Normally the order recorded in the output files points to
    // exactly one of them. If it points to both or neither, take the stream with the earlier timestamp.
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
      // Watching failed: the directory doesn't exist yet, or the host's limit on file watches is reached. Ignore that,
      // because the files are also polled.
    }
  }
}
