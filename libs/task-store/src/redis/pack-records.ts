import type { TaskRecord } from '../task-store.js';

const LENGTH_BYTES = 4;

/**
 * Packs all records into one argument for a Lua script. Passing four arguments per record would cost the client library
 * more than twice as much. Each record starts with its id, finish time and expiry time as zero-terminated strings. A
 * 4-byte length and the record's bytes follow.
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
