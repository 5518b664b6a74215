import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { errnoOf } from '../platform/platform.js';

/**
 * One file of a job's stored output. It is named after the stream and its starting byte offset, as in `stdout.4096`.
 */
export interface Segment {
  readonly path: string;
  readonly position: number;
}

export function segmentPath(base: string, position: number): string {
  return `${base}.${position}`;
}

/**
 * Lists the files that hold an output stream, in order. `base` is their path without the offset, such as `…/stdout`.
 */
export function listSegments(base: string): Segment[] {
  const prefix = `${basename(base)}.`;
  return namesIn(dirname(base))
    .filter((name) => name.startsWith(prefix) && /^\d+$/.test(name.slice(prefix.length)))
    .map((name) => ({ path: join(dirname(base), name), position: Number(name.slice(prefix.length)) }))
    .sort((a, b) => a.position - b.position);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return [];
    throw error;
  }
}

export interface StreamPiece {
  /** Stream position of the first byte of `data`. It exceeds the requested position if earlier bytes were dropped. */
  readonly position: number;
  readonly data: Buffer;
}

/**
 * Reads up to `maxBytes` of a job's output, starting at the byte offset `position`. If the bytes there were deleted or
 * lost, it skips past them. Returns empty data if there is nothing more to read yet.
 */
export function readStream(base: string, position: number, maxBytes: number): StreamPiece {
  for (let from = position; ;) {
    const segments = listSegments(base);
    const at = Math.max(from, segments[0]?.position ?? 0);
    const index = segments.findLastIndex((it) => it.position <= at);
    const segment = segments[index];
    const next = segments[index + 1];
    if (segment === undefined) return { position, data: Buffer.alloc(0) };
    const data = readAt(segment.path, at - segment.position, maxBytes);
    // The file was deleted after the files were listed, so list them again.
    if (data === undefined) continue;
    if (data.length > 0 || next === undefined) return { position: at, data };
    from = next.position;
  }
}

/** The position just after the last byte of the stream that is on disk. */
export function streamEnd(base: string): number {
  for (const { path, position } of listSegments(base).reverse()) {
    const size = sizeOf(path) ?? 0;
    if (size > 0) return position + size;
  }
  return 0;
}

/** The last `maxBytes` of a stream. */
export function readTail(base: string, maxBytes: number): Buffer {
  const end = streamEnd(base);
  const pieces: Buffer[] = [];
  for (let position = Math.max(0, end - maxBytes); position < end;) {
    const piece = readStream(base, position, end - position);
    if (piece.data.length === 0) break;
    pieces.push(piece.data);
    position = piece.position + piece.data.length;
  }
  return Buffer.concat(pieces);
}

function sizeOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.size;
}

function readAt(path: string, offset: number, maxBytes: number): Buffer | undefined {
  let fd: number;
  try {
    fd = openSync(path, 'r');
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return undefined;
    throw error;
  }
  try {
    const available = Math.min(maxBytes, Math.max(0, (sizeOf(path) ?? 0) - offset));
    const buffer = Buffer.allocUnsafe(available);
    return buffer.subarray(0, readSync(fd, buffer, 0, available, offset));
  } finally {
    closeSync(fd);
  }
}
