import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type { Clock, Logger, Timers } from '@synod/base';
import { TAIL_BYTES } from '../assignments/attempt-report.js';
import { heldFrom } from './output-holds.js';
import { messageOf } from '../platform/platform.js';
import type { Arrived } from './arrival-index.js';
import { Masker } from '../secrets/masker.js';
import { drainPipe } from './pipe-drain.js';
import { SegmentWriter } from './segment-writer.js';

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

/** The disk has refused a part of a stream. */
export interface OutputLoss {
  readonly stream: 'stdout' | 'stderr';
  readonly cause: string;
  /** The last bytes of the stream, which its files may lack. */
  readonly tail: Buffer;
}

/** A reader that wants all of the output may take so long from the attempt's start until it is there. */
const READER_COMES_MS = 1_000;
/** How often it is looked whether a reader has gone on. */
const HOLD_LOOK_MS = 50;

/** Above this much unwritten output the child's pipe is not read on, so that the child waits for the disk. */
const HIGH_WATER_BYTES = 256 * 1024;

/**
 * One output stream of an attempt: from a pipe into bounded, rotated files. The names carry the position of their first
 * byte, so that a reader can go on by position; beside each lies when its bytes arrived. What the disk refuses is lost,
 * and that is said; it never stops the job.
 */
export class OutputFile {
  readonly #closed: Promise<void>;
  #resolveClosed: () => void = () => undefined;
  #queue: Arrived[] = [];
  #queuedBytes = 0;
  #arrivedBytes = 0;
  #tail = Buffer.alloc(0);
  readonly #writer: SegmentWriter;
  #writing = false;
  #lossCause: string | undefined;
  #atEnd = false;
  #finishing = false;
  readonly #openedAtMs: number;

  constructor(
    readonly source: Readable,
    /** The attempt's directory. */
    readonly root: string,
    readonly name: 'stdout' | 'stderr',
    readonly limits: OutputLimits,
    readonly modules: OutputModules,
    /** The other output stream of the attempt. */
    readonly other: () => Pick<OutputFile, 'arrivedBytes'>,
    masker: Masker,
  ) {
    this.#writer = new SegmentWriter(join(root, name), limits.segmentBytes);
    this.#openedAtMs = modules.clock.monotonicMs();
    this.#closed = new Promise((resolve) => (this.#resolveClosed = resolve));
    source.on('data', (chunk: Buffer) => this.#keep(masker.push(chunk)));
    // An error of the pipe is its end as well: 'close' follows.
    source.on('error', () => undefined);
    source.on('close', () => {
      this.#keep(masker.end());
      this.#atEnd = true;
      this.#pump();
    });
  }

  /** With those that are not written yet, or lost. */
  get arrivedBytes(): number {
    return this.#arrivedBytes;
  }

  get loss(): OutputLoss | undefined {
    return this.#lossCause === undefined ? undefined : { stream: this.name, cause: this.#lossCause, tail: this.#tail };
  }

  /** Resolves when the pipe has ended and all is in the file. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  /** The attempt's processes have gone: read what is left and stop, even if somebody else holds the pipe. */
  finish(): void {
    this.#finishing = true;
    if (!this.#atEnd) drainPipe(this.source, this.modules.timers);
  }

  #keep(chunk: Buffer): void {
    if (chunk.length === 0) return;
    this.#tail = Buffer.concat([this.#tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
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
    void this.#writer
      .append(batch, () => this.#dropOldest())
      .catch((error: unknown) => this.#lost(messageOf(error)))
      .then(() => this.#written());
  }

  #lost(error: string): void {
    if (this.#lossCause !== undefined) return;
    this.modules.log.error({ file: this.#writer.base, error }, 'output is lost');
    // Node names the system call and the path behind a comma.
    this.#lossCause = error.replace(/, .*/s, '');
  }

  #written(): void {
    this.#writing = false;
    if (this.source.isPaused()) this.source.resume();
    this.#pump();
  }

  /** Until no more is left than is kept. The child waits meanwhile for a reader who wants all of its output. */
  async #dropOldest(): Promise<void> {
    const keep = Math.max(1, Math.floor(this.limits.streamBytes / this.limits.segmentBytes));
    const writer = this.#writer;
    while (writer.filledSegments > keep - 1) {
      if (writer.filledSegments < 2 * keep && this.#isHeld(writer.positionBehindOldest)) {
        // The end of an attempt waits for nobody: what is still in the pipe is kept besides.
        if (this.#finishing) return;
        await new Promise<void>((resolve) => this.modules.timers.after(HOLD_LOOK_MS, resolve));
      } else {
        await writer.dropOldest();
      }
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
    await this.#writer.close();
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
