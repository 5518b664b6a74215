import { open, rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { FileHandle } from 'node:fs/promises';
import { requireRoom } from './disk-reserve.js';
import { renameDurably, writeAll } from './durable-file.js';
import { DEFAULT_READING_MS } from './checkpoint-store.js';
import type { CheckpointReading, CheckpointStore } from './checkpoint-store.js';
import {
  ChunkBuilder,
  DEFAULT_CHUNK_BYTES,
  encodeFrameHead,
  encodeHeader,
  encodeTrailer,
  snapshotIdOf,
  startDigest,
} from './snapshot-format.js';
import type { SnapshotInfo } from './snapshot-format.js';
import { snapshotFailed } from './storage-error.js';

export interface WriteSnapshotOptions {
  readonly clusterId: string;
  readonly groupId: number;
  /**
   * The target size of a chunk of the snapshot file. Default 1 MiB. A chunk ends after the record that takes it to this
   * size, so it can be larger. The same data written with another chunk size gets a different snapshot id.
   */
  readonly chunkBytes?: number;
  /**
   * The time limit for writing the snapshot. When it expires, the call rejects with `readingTooLong` and leaves no
   * file. There is a limit because LMDB can't reuse pages while the checkpoint is being read, so the checkpoint's file
   * keeps growing. Default 180 s, plus 250 ms for each MiB of the checkpoint.
   */
  readonly maxDurationMs?: number;
}

/**
 * How long the writer pauses for each MiB that it has copied, because this node may be the leader and must keep serving
 * requests. Copying a MiB takes about 3 ms. The pause doesn't depend on the elapsed time, which on a busy node consists
 * mostly of other tasks.
 */
const PAUSE_MS_PER_MIB = 8;
const READING_MS_PER_MIB = 250;

/**
 * Copies the current checkpoint to a snapshot file at `path`, atomically and durably. The checkpoint may keep receiving
 * writes meanwhile. Returns undefined if there is no checkpoint. On failure, leaves `path` unchanged and rejects with
 * `imageDamaged`, `readingTooLong` or `snapshotFailed`.
 */
export async function writeSnapshot(
  checkpoint: Pick<CheckpointStore, 'openReading' | 'stats'>,
  path: string,
  options: WriteSnapshotOptions,
): Promise<SnapshotInfo | undefined> {
  const sizeMib = Math.floor(checkpoint.stats().bytesOnDisk / 2 ** 20);
  const { maxDurationMs = DEFAULT_READING_MS + READING_MS_PER_MIB * sizeMib } = options;
  const reading = checkpoint.openReading({ maxDurationMs });
  if (reading === undefined) return undefined;
  const part = `${path}.part`;
  let file: FileHandle | undefined;
  try {
    file = await open(part, 'w', 0o644);
    const info = await writeFile(file, part, reading, options);
    reading.close();
    await file.sync();
    await file.close();
    file = undefined;
    await renameDurably(part, path);
    return info;
  } catch (error) {
    await file?.close();
    await rm(part, { force: true });
    throw snapshotFailed(path, error);
  } finally {
    reading.close();
  }
}

async function writeFile(
  file: FileHandle,
  path: string,
  reading: CheckpointReading,
  options: WriteSnapshotOptions,
): Promise<SnapshotInfo> {
  const { clusterId, groupId } = options;
  const state = { clusterId, groupId, ...reading.state };
  const header = encodeHeader(state);
  const hash = startDigest(header);
  const builder = new ChunkBuilder(options.chunkBytes ?? DEFAULT_CHUNK_BYTES);
  let position = await writeAll(file, header, 0);
  let chunks = 0;
  let bytes = 0;
  const put = async (chunk: Buffer): Promise<void> => {
    await requireRoom(path, chunk.length, 'working');
    const head = encodeFrameHead(chunks, chunk);
    hash.update(head).update(chunk);
    position = await writeAll(file, head, position);
    position = await writeAll(file, chunk, position);
    chunks += 1;
    bytes += chunk.length;
  };
  for await (const records of reading.records()) {
    for (const record of records) {
      const full = builder.add(record);
      if (full !== undefined) await put(full);
    }
    const copiedBytes = records.reduce((sum, record) => sum + record.bytes.length, 0);
    await pause((PAUSE_MS_PER_MIB * copiedBytes) / 2 ** 20);
  }
  const rest = builder.take();
  if (rest !== undefined) await put(rest);
  const digest = hash.digest('hex');
  await writeAll(file, encodeTrailer({ chunks, bytes, digest }), position);
  return { ...state, chunks, bytes, snapshotId: snapshotIdOf(state.slot, digest) };
}
