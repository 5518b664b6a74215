import { open, unlink, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { assert, type CancelTimer, type Clock, type Logger, type Timers } from '@synod/base';
import { timesPath } from '../shared/log-times.js';
import { heldFrom } from '../shared/output-holds.js';
import { messageOf } from '../shared/platform.js';
import { segmentPath } from '../shared/segments.js';
import { ArrivalIndex, type Arrived } from './arrival-index.js';
import { Masker } from './masker.js';
import { leaveToCat } from './pipe-heir.js';

export interface OutputLimits {
  /** Of one stream on disk; the oldest segment goes when it is exceeded. */
  readonly streamBytes: number;
  /** An eighth of the above: so much at least is still there whatever was printed. */
  readonly segmentBytes: number;
}

export interface OutputModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

/** A reader that wants all of the output may take so long from the attempt's start until it is there. */
const READER_COMES_MS = 1_000;
/** How often it is looked whether a reader has gone on. */
const HOLD_LOOK_MS = 50;

/** Above this much unwritten output the child's pipe is not read on, so that the child waits for the disk. */
const HIGH_WATER_BYTES = 256 * 1024;

/**
 * After the attempt's processes have gone, a daemon may hold the pipe open for ever. What they had written is in the pipe; it has
 * been read when nothing came for 200 ms, or when the daemon has written for a second, or as much as the largest pipe holds.
 */
const DRAIN_IDLE_MS = 200;
const DRAIN_MS = 1_000;
const DRAIN_BYTES = 1024 * 1024;

/**
 * One output stream of an attempt: from a pipe into bounded, rotated files. The names carry the position of their first
 * byte, so that a reader can go on by position; beside each lies when its bytes arrived. A disk that refuses to take more loses
 * output, but never stops the job.
 */
export class OutputFile {
  readonly #closed: Promise<void>;
  #resolveClosed: () => void = () => undefined;
  #queue: Arrived[] = [];
  #queuedBytes = 0;
  #arrivedBytes = 0;
  #position = 0;
  #segments: number[] = [];
  #handle: FileHandle | undefined;
  #arrivals: ArrivalIndex | undefined;
  #writing = false;
  #failed = false;
  #atEnd = false;
  #finishing = false;
  readonly #openedAtMs: number;
  /** Path without the position: `…/stdout`. */
  readonly base: string;
  #idle: CancelTimer | undefined;
  #drained: { bytes: number; readonly sinceMs: number } | undefined;

  constructor(
    readonly source: Readable,
    /** The attempt's directory. */
    readonly root: string,
    readonly name: 'stdout' | 'stderr',
    readonly limits: OutputLimits,
    readonly modules: OutputModules,
    /** The other output stream of the attempt. */
    readonly other: () => Pick<OutputFile, 'arrivedBytes'>,
    readonly masker: Masker,
  ) {
    this.base = join(root, name);
    this.#openedAtMs = modules.clock.monotonicMs();
    this.#closed = new Promise((resolve) => (this.#resolveClosed = resolve));
    source.on('data', (chunk: Buffer) => this.#take(chunk));
    // An error of the pipe is its end as well: 'close' follows.
    source.on('error', () => undefined);
    source.on('close', () => {
      this.#keep(masker.end());
      this.#atEnd = true;
      this.#idle?.();
      this.#pump();
    });
  }

  /** Of all that will be in the file. */
  get arrivedBytes(): number {
    return this.#arrivedBytes;
  }

  /** Resolves when the pipe has ended and all is in the file. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  /** The attempt's processes have gone: read what is left and stop, even if somebody else holds the pipe. */
  finish(): void {
    this.#finishing = true;
    if (this.#atEnd) return;
    this.#drained ??= { bytes: 0, sinceMs: this.modules.clock.monotonicMs() };
    this.#idle?.();
    this.#idle = this.modules.timers.after(DRAIN_IDLE_MS, () => {
      if (this.source.isPaused()) this.finish();
      else leaveToCat(this.source);
    });
  }

  #drain(drained: { bytes: number; readonly sinceMs: number }, bytes: number): void {
    drained.bytes += bytes;
    const isOver = this.modules.clock.monotonicMs() - drained.sinceMs >= DRAIN_MS || drained.bytes >= DRAIN_BYTES;
    if (isOver) leaveToCat(this.source);
    else this.finish();
  }

  #take(chunk: Buffer): void {
    if (this.#drained !== undefined) this.#drain(this.#drained, chunk.length);
    this.#keep(this.masker.push(chunk));
  }

  #keep(chunk: Buffer): void {
    if (this.#failed || chunk.length === 0) return;
    const otherPosition = this.other().arrivedBytes;
    this.#queue.push({ data: chunk, atMs: this.modules.clock.wallMs(), otherPosition });
    this.#arrivedBytes += chunk.length;
    this.#queuedBytes += chunk.length;
    if (this.#queuedBytes >= HIGH_WATER_BYTES) this.source.pause();
    this.#pump();
  }

  #pump(): void {
    if (this.#writing) return;
    if (this.#queue.length === 0) {
      if (this.#atEnd) void this.#close();
      return;
    }
    this.#writing = true;
    const batch = this.#queue;
    this.#queue = [];
    this.#queuedBytes = 0;
    void this.#write(batch).then(
      () => this.#written(),
      (error: unknown) => {
        this.#failed = true;
        this.modules.log.error({ file: this.base, error: messageOf(error) }, 'output is lost from here on');
        this.#written();
      },
    );
  }

  #written(): void {
    this.#writing = false;
    if (this.source.isPaused()) this.source.resume();
    this.#pump();
  }

  async #write(arrived: readonly Arrived[]): Promise<void> {
    const batch = arrived.map(({ data }) => data);
    const bytes = batch.reduce((sum, it) => sum + it.length, 0);
    const segment = this.#segments.at(-1);
    if (segment === undefined || this.#position - segment >= this.limits.segmentBytes) await this.#rotate();
    assert(this.#handle !== undefined, 'a segment is open while output is written');
    // Before the bytes themselves, so that none that is read is taken for one that came earlier.
    await this.#arrivals?.add(this.#position, arrived);
    let { bytesWritten } = await this.#handle.writev(batch);
    // Only a disk that is about to be full takes a part.
    while (bytesWritten < bytes) {
      bytesWritten += (await this.#handle.write(Buffer.concat(batch).subarray(bytesWritten))).bytesWritten;
    }
    this.#position += bytes;
  }

  async #rotate(): Promise<void> {
    await this.#handle?.close();
    await this.#arrivals?.close();
    this.#arrivals = await ArrivalIndex.create(this.base, this.#position, this.limits.segmentBytes);
    this.#handle = await open(segmentPath(this.base, this.#position), 'w', 0o600);
    this.#segments.push(this.#position);
    await this.#dropOldest(Math.max(1, Math.floor(this.limits.streamBytes / this.limits.segmentBytes)));
  }

  /** Until so many segments are left. The child waits meanwhile for a reader who wants all of its output. */
  async #dropOldest(keep: number): Promise<void> {
    while (this.#segments.length > keep) {
      const [oldest = 0, end = 0] = this.#segments;
      if (this.#segments.length <= 2 * keep && this.#isHeld(end)) {
        // The end of an attempt waits for nobody: what is still in the pipe is kept besides.
        if (this.#finishing) return;
        await new Promise<void>((resolve) => this.modules.timers.after(HOLD_LOOK_MS, resolve));
        continue;
      }
      this.#segments.shift();
      await unlink(segmentPath(this.base, oldest));
      await unlink(timesPath(this.base, oldest));
    }
  }

  /** Half of what is kept stays behind the reader, who may lose what is on its way and ask for it again. */
  #isHeld(end: number): boolean {
    const { clock } = this.modules;
    if (clock.monotonicMs() - this.#openedAtMs < READER_COMES_MS) return true;
    const reached = heldFrom(this.root, clock.wallMs());
    return reached !== undefined && reached[this.name] < end + this.limits.streamBytes / 2;
  }

  async #close(): Promise<void> {
    this.#writing = true;
    await this.#handle?.close().catch(() => undefined);
    await this.#arrivals?.close().catch(() => undefined);
    this.#handle = undefined;
    this.#arrivals = undefined;
    this.#resolveClosed();
  }
}

/** Keeps both output streams of an attempt in its directory, with masks in place of the `hidden` values. */
export function keepOutput(
  sources: Readonly<Record<'stdout' | 'stderr', Readable>>,
  root: string,
  limits: OutputLimits,
  modules: OutputModules,
  hidden: readonly Buffer[] = [],
): readonly OutputFile[] {
  const stdout: OutputFile = new OutputFile(
    sources.stdout,
    root,
    'stdout',
    limits,
    modules,
    () => stderr,
    new Masker(hidden),
  );
  const stderr: OutputFile = new OutputFile(
    sources.stderr,
    root,
    'stderr',
    limits,
    modules,
    () => stdout,
    new Masker(hidden),
  );
  return [stdout, stderr];
}
