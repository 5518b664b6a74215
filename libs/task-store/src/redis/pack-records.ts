import type { TaskRecord } from '../task-store.js';

const LENGTH_BYTES = 4;

/**
 * Packs records into one script argument, because four arguments per record cost the client library more than twice as
 * much. Each record is its id, finish time and expiry time as zero-terminated strings, then a 4-byte length and its
 * bytes.
 */
export function packRecords(records: readonly TaskRecord[], keptForMs: number): Buffer {
  const parts = records.map(({ jobId, finishedAtMs, bytes }) => ({
    head: `${jobId}\0${String(finishedAtMs)}\0${String(finishedAtMs + keptForMs)}\0`,
    bytes,
  }));
  const size = parts.reduce((sum, { head, bytes }) => sum + Buffer.byteLength(head) + LENGTH_BYTES + bytes.length, 0);
  const packed = Buffer.allocUnsafe(size);
  let at = 0;
  for (const { head, bytes } of parts) {
    at += packed.write(head, at);
    at = packed.writeUInt32BE(bytes.length, at);
    packed.set(bytes, at);
    at += bytes.length;
  }
  return packed;
}
