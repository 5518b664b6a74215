import { promisify } from 'node:util';
import { gunzip, gunzipSync, gzip } from 'node:zlib';
import type { ZlibOptions } from 'node:zlib';

// zlib works on another thread, and returns to the event loop whenever its output buffer is full. With the default
// buffer of 16 KiB, that happens 64 times for each MiB. So these functions give it a buffer for the whole frame.

/** A frame is about 1 MiB unless it holds a large record. Such a frame fills the buffer several times. */
const MAX_BUFFER_BYTES = 2 * 2 ** 20;
/** Room for gzip's header and trailer, in case the content doesn't shrink. */
const SPARE_BYTES = 1_024;
/** A frame of up to this size is decompressed at once, which takes less time than a trip to another thread. */
const SMALL_FRAME_BYTES = 64 * 1_024;

const gzipAsync = promisify<Uint8Array, ZlibOptions, Buffer>(gzip);
const gunzipAsync = promisify<Uint8Array, ZlibOptions, Buffer>(gunzip);

/** Compresses the content of one frame of a backup. */
export function compressFrame(content: Buffer): Promise<Buffer> {
  return gzipAsync(content, { level: 1, chunkSize: bufferBytesFor(content.length) });
}

/** The inverse of {@link compressFrame}. Rejects if `packed` is damaged, or holds more than `maxBytes`. */
export async function decompressFrame(packed: Buffer, maxBytes: number): Promise<Buffer> {
  // gzip ends with the length of the content.
  const length = Math.min(packed.readUInt32LE(packed.length - 4), maxBytes);
  const options = { maxOutputLength: length, chunkSize: bufferBytesFor(length) };
  return length <= SMALL_FRAME_BYTES ? gunzipSync(packed, options) : gunzipAsync(packed, options);
}

function bufferBytesFor(contentBytes: number): number {
  return Math.min(contentBytes + SPARE_BYTES, MAX_BUFFER_BYTES);
}
