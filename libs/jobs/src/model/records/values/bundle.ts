import { added, count, flag, only, text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

// A bundle is a set of files that travels with jobs (ADR 0027). The state machine stores its archive without looking
// inside: the coordinator that received the upload has verified the archive, and computed both hashes. Everything here
// is available since feature level 10, and changing one of the constants needs a new level.

/** How long an incomplete upload is kept after its latest chunk. */
export const UPLOAD_LIFETIME_MS = 60_000;

/** The least that an archive takes from the cluster's budget. This bounds the number of small bundles. */
export const MIN_CHARGED_BYTES = 16 * 1024;

/** How many of the latest uploaders a bundle remembers. An earlier uploader must upload it again. */
export const MAX_UPLOADERS = 100;

export const archiveRecord = record({
  /** The hash of the archive's bytes. Archives that differ, for example in compression, can hold the same bundle. */
  archiveId: text,
  /** The hash of the bundle's content, by which jobs name it. */
  sha256: text,
  sizeBytes: count,
  receivedBytes: count,
  /** False during the upload. Jobs can name only a committed archive. */
  committed: flag,
  /** The time of the latest chunk or upload, or the time when the last job or schedule stopped using the bundle. */
  usedAtMs: count,
  /** How long the archive is kept after `usedAtMs`, if no job or schedule uses it. */
  retentionMs: count,
  /** The ids of the tokens that uploaded the content, oldest first. An empty id stands for callers without a token. */
  uploaders: texts,
  /**
   * Set once the retention is over, while dead letters or a schedule's kept runs still need the bundle. Such a spare
   * bundle gives way to uploads. Available since feature level 13.
   */
  spare: added(only(true)),
  /**
   * Among the dead letters that need the bundle and have moved to the history, the one that is kept longest: its queue,
   * and until when it is kept. Available since feature level 19.
   */
  retiredDeadLetter: added(record({ queue: text, untilMs: count }), 'retiredDeadLetter'),
});
export type ArchiveRecord = ValueOf<typeof archiveRecord>;

export const archiveChunk = record({
  archiveId: text,
  offset: count,
  /** The chunk's bytes, in base64. */
  data: text,
});
export type ArchiveChunk = ValueOf<typeof archiveChunk>;

export const stageBundleCommand = record({
  type: only('stageBundle'),
  ...archiveChunk.fields,
  sha256: text,
  /** The size of the whole archive, which the first chunk reserves in the budget. */
  sizeBytes: count,
  /** The proposing coordinator's budget for all archives. It is in the command so that all replicas decide alike. */
  budgetBytes: count,
});
/** Appends a chunk to an upload. The first chunk starts the upload, and a chunk that is already there is ignored. */
export type StageBundle = ValueOf<typeof stageBundleCommand>;

export const commitBundleCommand = record({
  type: only('commitBundle'),
  archiveId: text,
  sha256: text,
  retentionMs: count,
});
/**
 * Turns a complete upload into a bundle, and lets the caller name it. If the cluster already has the bundle, no upload
 * is needed, and its retention starts again.
 */
export type CommitBundle = ValueOf<typeof commitBundleCommand>;

/** The bytes that an archive of this size takes from the budget. */
export function chargedBytes(sizeBytes: number): number {
  return Math.max(sizeBytes, MIN_CHARGED_BYTES);
}

/** The number of bytes that a chunk's base64 text stands for. */
export function chunkBytes({ data }: ArchiveChunk): number {
  const padding = data.endsWith('==') ? 2 : Number(data.endsWith('='));
  return Math.floor((data.length * 3) / 4) - padding;
}

/** Returns the record of a bundle that is uploaded or used again. */
export function notSpare({ spare: _, ...archive }: ArchiveRecord): ArchiveRecord {
  return archive;
}
