import { LOG_END_BYTES, services } from '@synod/wire';
import type { WireGetJobLogsResponse } from '@synod/wire';
import type { LogPositions } from './manifest.js';

// A piece of a stored log is a series of chunks, each a GetJobLogsResponse behind its length.

export type Chunk = WireGetJobLogsResponse;

/** Yields chunks, and returns true if they reach the end of the log. */
export type Chunks = AsyncGenerator<Chunk, boolean>;

/** A stored log, as far as a reader needs to know it. */
export interface StoredLog {
  readonly complete: boolean;
  /** The positions at the end of each piece. */
  readonly ends: readonly LogPositions[];
  /** The positions just past the last stored bytes. */
  readonly lastBytes: LogPositions | undefined;
  /** Resolves to undefined if the piece is gone. */
  readonly piece: (index: number) => Promise<Buffer | undefined>;
}

const LENGTH_BYTES = 4;

export function streamOf({ stream }: Chunk): keyof LogPositions {
  return stream === 'LOG_STREAM_STDERR' ? 'stderr' : 'stdout';
}

export function encodeChunk(chunk: Chunk): Buffer {
  const body = services.JobService.service.GetJobLogs.responseSerialize(chunk);
  const length = Buffer.allocUnsafe(LENGTH_BYTES);
  length.writeUInt32LE(body.length);
  return Buffer.concat([length, body]);
}

/**
 * Returns the part of a chunk that lies after the offset `reached`, or undefined if there is none. An empty chunk at a
 * higher offset is kept, because it says that some output was lost.
 */
export function partAfter(chunk: Chunk, reached: number): Chunk | undefined {
  const position = Number(chunk.position);
  if (position + chunk.data.length <= reached) return undefined;
  if (position >= reached) return chunk;
  return { ...chunk, position: String(reached), data: chunk.data.subarray(reached - position), truncated: false };
}

/** Reads a log from the given positions. With `endsOnly`, only the last part of each stream is read. */
export async function* readChunks(log: StoredLog, from: LogPositions, endsOnly: boolean): Chunks {
  const size = endsOnly ? log.lastBytes : undefined;
  const startOf = (stream: keyof LogPositions): number => Math.max(from[stream], (size?.[stream] ?? 0) - LOG_END_BYTES);
  const reached = { stdout: startOf('stdout'), stderr: startOf('stderr') };
  let before: LogPositions = { stdout: 0, stderr: 0 };
  for (const [index, end] of log.ends.entries()) {
    const isNeeded =
      end.stdout > Math.max(before.stdout, reached.stdout) || end.stderr > Math.max(before.stderr, reached.stderr);
    before = end;
    if (!isNeeded) continue;
    const piece = await log.piece(index);
    if (piece === undefined) return false;
    for (const stored of chunksIn(piece)) {
      const chunk = partAfter(stored, reached[streamOf(stored)]);
      if (chunk === undefined) continue;
      reached[streamOf(chunk)] = Number(chunk.position) + chunk.data.length;
      yield chunk;
    }
  }
  return log.complete;
}

function* chunksIn(piece: Buffer): Generator<Chunk> {
  for (let at = 0; at + LENGTH_BYTES <= piece.length;) {
    const start = at + LENGTH_BYTES;
    at = start + piece.readUInt32LE(at);
    yield services.JobService.service.GetJobLogs.responseDeserialize(piece.subarray(start, at));
  }
}
