import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { sleep } from '@synod/base';
import type { Clock, Logger, Timers } from '@synod/base';
import { requireRoom } from '@synod/storage';
import { TAIL_BYTES } from '../../shared/reports/attempt-report.js';
import { heldFrom } from '../../shared/output/output-holds.js';
import { messageOf } from '../../shared/platform/platform.js';
import type { Arrived } from '../../shared/output/arrival-index.js';
import { Masker } from '../../shared/secrets/masker.js';
import { drainPipe } from './pipe-drain.js';
import { SegmentWriter } from '../../shared/output/segment-writer.js';

export interface OutputLimits {
  /** The most bytes of stdout, or of stderr, to keep on disk. Above this limit, the oldest output file is deleted. */
  readonly streamBytes: number;
  /**
   * The size of each file (segment) into which the output stream is split: an eighth of `streamBytes`. At least this
   * much of the latest output is always kept.
   */
  readonly segmentBytes: number;
}

export interface OutputModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

/** Describes output that could not be written to disk. */
export interface OutputLoss {
  readonly stream: 'stdout' | 'stderr';
  readonly cause: string;
  /** The last bytes of the stream. They are kept in memory, because they may not have reached the disk. */
  readonly tail: Buffer;
}

/**
 * For this long after an attempt starts, none of its output is deleted. This gives a client that wants the complete
 * output time to connect.
 */
const READER_GRACE_MS = 1_000;
/** How often to check a slow client's progress while waiting to delete old output that the client still needs. */
const HOLD_CHECK_MS = 50;

/** Above this many unwritten bytes, reading from the pipe pauses, so that the command waits for the disk. */
const HIGH_WATER_BYTES = 256 * 1024;
/** A stream this short is written without measuring the disk, which had room when the agent accepted the job. */
const UNCHECKED_BYTES = 16 * 1024;

/**
 * Copies an attempt's stdout or stderr from a pipe into a series of files with a limited total size. Each file's name
 * contains the stream offset of its first byte, so that a client can resume reading at an offset. An index next to each
 * file records when the bytes arrived. Output that can't be written is reported as lost, and the job keeps running.
 */
export class OutputFile {
  readonly #closed: Promise<void>;
  #resolveClosed: () => void = () => undefined;
  #queue: Arrived[] = [];
  #queuedBytes = 0;
  #arrivedBytes = 0;
  #tail = Buffer.alloc(0);
  readonly #writer: SegmentWriter;
  #masker: Masker;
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
    /** Returns the attempt's other output stream: stderr if this one is stdout, and vice versa. */
    readonly other: () => Pick<OutputFile, 'arrivedBytes'>,
    masker: Masker,
  ) {
    this.#writer = new SegmentWriter(join(root, name), limits.segmentBytes);
    this.#masker = masker;
    this.#openedAtMs = modules.clock.monotonicMs();
    this.#closed = new Promise((resolve) => (this.#resolveClosed = resolve));
    source.on('data', (chunk: Buffer) => this.#keep(this.#masker.push(chunk)));
    // A pipe error also ends the stream: 'close' follows.
    source.on('error', () => undefined);
    source.on('close', () => {
      this.#keep(this.#masker.end());
      this.#atEnd = true;
      this.#pump();
    });
  }

  /** Total bytes received from the pipe, including unwritten and lost bytes. */
  get arrivedBytes(): number {
    return this.#arrivedBytes;
  }

  get loss(): OutputLoss | undefined {
    return this.#lossCause === undefined ? undefined : { stream: this.name, cause: this.#lossCause, tail: this.#tail };
  }

  /** Resolves when the pipe has closed and all output is written. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  /** Sets which secret values are masked in later output. `hidden` takes the place of the previous list. */
  mask(hidden: readonly Buffer[]): void {
    this.#keep(this.#masker.end());
    this.#masker = new Masker(hidden);
  }

  /**
   * Reads the remaining output and stops, even if a leftover background process keeps the pipe open. Call it when the
   * attempt's processes have exited.
   */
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
    const batchBytes = this.#queuedBytes;
    this.#queue = [];
    this.#queuedBytes = 0;
    void this.#writer
      .append(batch, () => this.#makeRoom(batchBytes))
      .catch((error: unknown) => this.#lost(messageOf(error)))
      .then(() => this.#written());
  }

  #lost(error: string): void {
    if (this.#lossCause !== undefined) return;
    this.modules.log.error({ file: this.#writer.base, error }, 'output is lost');
    // Strip the system call and path that Node appends after a comma.
    this.#lossCause = error.replace(/, .*/s, '');
  }

  #written(): void {
    this.#writing = false;
    if (this.source.isPaused()) this.source.resume();
    this.#pump();
  }

  /** Rejects if the disk can't spare `bytes`, even without the output that exceeds the stream's limit. */
  async #makeRoom(bytes: number): Promise<void> {
    await this.#dropOldest();
    if (this.#arrivedBytes > UNCHECKED_BYTES) await requireRoom(this.root, bytes, 'working');
  }

  /**
   * Deletes the oldest output files until the stream fits its size limit. If a client that wants the complete output
   * still needs those files, waits for that client first. The wait also blocks the job's command from writing more.
   */
  async #dropOldest(): Promise<void> {
    const keep = Math.max(1, Math.floor(this.limits.streamBytes / this.limits.segmentBytes));
    const writer = this.#writer;
    while (writer.filledSegments > keep - 1) {
      if (writer.filledSegments < 2 * keep && this.#isHeld(writer.positionAfterOldest)) {
        // Once the job's command has exited, stop waiting for slow clients. Keep the files that they still need, even
        // though the output then exceeds its size limit.
        if (this.#finishing) return;
        await sleep(this.modules.timers, HOLD_CHECK_MS);
      } else {
        await writer.dropOldest();
      }
    }
  }

  /**
   * True if a client that wants the complete output may still need the bytes before position `end`. A client may
   * request recent bytes again if they were lost in transit. So the bytes count as needed until the client has read
   * past `end` by a safety margin, which is half of `streamBytes`.
   */
  #isHeld(end: number): boolean {
    const { clock } = this.modules;
    if (clock.monotonicMs() - this.#openedAtMs < READER_GRACE_MS) return true;
    const reached = heldFrom(this.root, clock.wallMs());
    return reached !== undefined && reached[this.name] < end + this.limits.streamBytes / 2;
  }

  async #close(): Promise<void> {
    this.#writing = true;
    await this.#writer.close();
    this.#resolveClosed();
  }
}

/** Writes both output streams of an attempt to its directory, masking the `hidden` values. */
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

/**
 * The stdout and stderr of an attempt are each stored in this many files. At the size limit the oldest file is deleted,
 * which drops only an eighth of the output.
 */
const SEGMENTS = 8;

/** Returns the limits for keeping `streamBytes` of each stream. */
export function outputLimits(streamBytes: number): OutputLimits {
  return { streamBytes, segmentBytes: Math.max(1, Math.floor(streamBytes / SEGMENTS)) };
}
