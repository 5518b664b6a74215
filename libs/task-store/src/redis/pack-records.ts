import type { TaskRecord } from '../task-store.js';

const LENGTH_BYTES = 4;

/**
 * Packs all records into one buffer, to pass as a single argument to a Lua script. Separate arguments for each field
 * would take the Redis client more than twice as long to send. Each record is laid out as its id, finish time and
 * expiry time (zero-terminated strings), then a 4-byte length, then that many bytes of data.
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
