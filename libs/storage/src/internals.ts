// The building blocks of the stores, for `@synod/migrations`, which reads older formats and writes today's.
export { readUint64, seal, uint64Key, unseal } from './bytes.js';
export { watermarksOf } from './disk-health.js';
export { isDamage } from './lmdb-checkpoint-open.js';
export { readCheckpointFile } from './lmdb-checkpoint-file.js';
export type { CheckpointFile } from './lmdb-checkpoint-file.js';
export { getBytes, guarded, openEnvironment } from './lmdb-environment.js';
export type { Environment, WriteSink } from './lmdb-environment.js';
export {
  LEAF,
  MAGIC,
  META_BYTES,
  NO_PAGE,
  NODE_HEADER_BYTES,
  NODE_IS_BIG,
  NODE_IS_TREE,
  PAGE_HEADER_BYTES,
  PAGE_SIZES,
  PageFile,
  TREE_DESCRIPTION_BYTES,
  treeDescriptionAt,
} from './lmdb-pages.js';
export type { Meta } from './lmdb-pages.js';
export { isWellFormed } from './lmdb-structure-check.js';
export { encodeEntry, entryMatches, readBallot } from './log/entry-record.js';
export type { EncodedEntry } from './log/entry-record.js';
export { writeIdentityFile } from './log/identity-file.js';
export { LOG_FORMAT_VERSION } from './log/log-state.js';
export type { LogState } from './log/log-state.js';
export type { SlotState } from './log/recovery.js';
export {
  draftOf,
  draftSegments,
  hasLogSegments,
  hasOtherLog,
  placeholderOf,
  publishSegments,
} from './log/segment-directory.js';
export { SegmentLog } from './log/segments/segment-log.js';
export { listSetAside } from './set-aside-files.js';
export { promiseDamaged, storeDamaged, unsupportedFormat } from './storage-error.js';
