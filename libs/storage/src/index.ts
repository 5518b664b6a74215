export { createBallastIfRoom, releaseBallastIfFull } from './ballast.js';
export { lockDirectory, lockToRead } from './directory-lock.js';
export { diskHealth } from './disk-health.js';
export type { DiskHealth, DiskLevel } from './disk-health.js';
export { diskSpace, requireRoom, spareRoom, toDiskSpace, whileRoomLasts } from './disk-reserve.js';
export type { DiskSpace } from './disk-reserve.js';
export type { JobPlace } from './history-index.js';
export type {
  BatchChange,
  BatchShare,
  BlockKey,
  BlockRecords,
  BlockShare,
  BlockSummary,
  GroupTotal,
  HistoryBlock,
  HistoryExtent,
  HistoryLosses,
  HistoryStore,
  JobTerms,
  MissingBlocks,
  SlotRange,
  StoredBlock,
} from './history-store.js';
export { compareKeys, textOfKey } from './history-store.js';
export type {
  CheckpointBatch,
  CheckpointChange,
  CheckpointReading,
  CheckpointRecord,
  CheckpointState,
  CheckpointStore,
} from './checkpoint-store.js';
export { IncomingSnapshot } from './incoming-snapshot.js';
export { openHistoryStore } from './lmdb-history-store.js';
export { checkLmdbFile } from './lmdb-file-check.js';
export { openCheckpointStore } from './lmdb-checkpoint-store.js';
export { openLogStore } from './log/open-log-store.js';
export type { LogIdentity, LogStore, LogSegment, RecoveredLog } from './log/log-store.js';
export { MemoryHistoryStore } from './memory-history-store.js';
export {
  MemoryCheckpointStore,
  newMemoryCheckpointDisk,
  openMemoryCheckpointStore,
} from './memory-checkpoint-store.js';
export type { MemoryCheckpointDisk } from './memory-checkpoint-store.js';
export { damageSlot, MemoryLogStore, newMemoryDisk, openMemoryLogStore } from './log/memory-log-store.js';
export type { MemoryDisk } from './log/memory-log-store.js';
export { SnapshotDirectory } from './snapshot-directory.js';
export { decodeChunk as decodeSnapshotChunk, MAX_CHUNK_BYTES as MAX_SNAPSHOT_CHUNK_BYTES } from './snapshot-format.js';
export type { SnapshotOffer } from './snapshot-format.js';
export { SnapshotReader } from './snapshot-reader.js';
export { writeSnapshot } from './snapshot-writer.js';
export { openSpool } from './spool.js';
export type { Spool, SpoolEntry } from './spool.js';
export { StorageError } from './storage-error.js';
export { readCheckpointOwner, readCheckpointRecord } from './checkpoint-peek.js';
export { findFileLoss } from './file-presence.js';
export type { FileLoss } from './file-presence.js';
export { flushDirectory, renameDurably, replaceDurably } from './durable-file.js';
export { isFormatted, parseIdentity, readIdentityFile } from './log/identity-file.js';
