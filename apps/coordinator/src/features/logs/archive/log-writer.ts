import { crc32 } from 'node:zlib';
import { encodeChunk, partAfter, streamOf } from './chunks.js';
import type { Chunk } from './chunks.js';
import { bytesIn, endOf } from './manifest.js';
import type { LogPositions, Manifest } from './manifest.js';

/** A piece grows until it has this size. A writer also buffers at most this much. */
export const PIECE_BYTES = 2 ** 20;

export interface LogWriterModules {
  /** Stores the manifest, and the bytes that were added to its last piece. */
  readonly append: (manifest: Manifest, bytes: Buffer) => Promise<void>;
  /** When the newest output left its worker. */
  readonly writtenAtMs: () => number;
}

/** Continues a stored log. Output that the log already has is skipped, so any source can resume the copy. */
export class LogWriter {
  private readonly end: { stdout: number; stderr: number };
  private readonly lastBytes: { stdout: number; stderr: number };
  private hasGaps: boolean;
  private buffered: Buffer[] = [];
  private bufferedBytes = 0;
  private totalBytes: number;
  /** Serializes writes, because a timer may call `flush` while another write is running. */
  private lastWrite: Promise<void> = Promise.resolve();

  constructor(
    private stored: Manifest,
    private readonly modules: LogWriterModules,
  ) {
    this.end = { ...endOf(stored) };
    this.lastBytes = { ...stored.lastBytes };
    this.hasGaps = stored.hasGaps;
    this.totalBytes = bytesIn(stored.pieces);
  }

  /** The size of the log, with what is not flushed yet. */
  get bytes(): number {
    return this.totalBytes;
  }

  get reached(): LogPositions {
    return { ...this.end };
  }

  /** Appends a chunk. Await each call before making the next. */
  async add(received: Chunk): Promise<void> {
    const stream = streamOf(received);
    const chunk = partAfter(received, this.end[stream]);
    if (chunk === undefined) return;
    const truncated = Number(chunk.position) > this.end[stream];
    const encoded = encodeChunk({ ...chunk, truncated });
    this.buffered.push(encoded);
    this.bufferedBytes += encoded.length;
    this.totalBytes += encoded.length;
    this.hasGaps ||= truncated;
    this.end[stream] = Number(chunk.position) + chunk.data.length;
    if (chunk.data.length > 0) this.lastBytes[stream] = this.end[stream];
    if (this.bufferedBytes >= PIECE_BYTES) await this.flush();
  }

  /** Stores all chunks added so far. After a write has failed, every later call rejects too. */
  flush(complete = false): Promise<void> {
    this.lastWrite = this.lastWrite.then(() => this.write(complete));
    return this.lastWrite;
  }

  private async write(complete: boolean): Promise<void> {
    if (this.totalBytes === 0 || (this.bufferedBytes === 0 && !complete)) return;
    const bytes = Buffer.concat(this.buffered);
    this.buffered = [];
    this.bufferedBytes = 0;
    const pieces = [...this.stored.pieces];
    if (bytes.length > 0) {
      const open = (pieces.at(-1)?.bytes ?? Infinity) < PIECE_BYTES ? pieces.pop() : undefined;
      pieces.push({ bytes: (open?.bytes ?? 0) + bytes.length, crc: crc32(bytes, open?.crc ?? 0), ...this.end });
    }
    this.stored = {
      ...this.stored,
      writtenAtMs: this.modules.writtenAtMs(),
      complete,
      hasGaps: this.hasGaps,
      pieces,
      lastBytes: { ...this.lastBytes },
    };
    await this.modules.append(this.stored, bytes);
  }
}
