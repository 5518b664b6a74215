import { TypedError } from '@synod/base';

export type StorageFacts =
  /** Another process has locked the directory. `pid` is that process's id, or undefined if the id could not be read. */
  | { readonly code: 'directoryLocked'; readonly directory: string; readonly pid: number | undefined }
  /** The directory holds data in a format that this version can't read, or belongs to a different kind of store. */
  | { readonly code: 'unsupportedFormat'; readonly directory: string; readonly found: string }
  /**
   * The stored Paxos promise (to reject lower ballots) is damaged or missing. The node could now accept a ballot that
   * it promised to reject, so it must never run again under the same node id.
   */
  | { readonly code: 'promiseDamaged'; readonly directory: string; readonly detail: string }
  /** The store's metadata is damaged, so its contents can't be determined. */
  | { readonly code: 'storeDamaged'; readonly directory: string; readonly detail: string }
  /** The log has a record for this slot, but the record is damaged. The slot must never be treated as empty. */
  | { readonly code: 'slotUnknown'; readonly slot: number }
  /**
   * The checkpoint (the saved copy of the state) is damaged or inconsistent with its own metadata. Rebuild the
   * checkpoint from the log or from a peer.
   */
  | { readonly code: 'imageDamaged'; readonly directory: string; readonly detail: string }
  /**
   * Reading the checkpoint took longer than the time limit. The limit exists because LMDB can't reuse freed pages while
   * a read is open, so the file would keep growing.
   */
  | { readonly code: 'readingTooLong'; readonly limitMs: number }
  /** A snapshot file is damaged, or doesn't match what its sender announced. */
  | { readonly code: 'snapshotDamaged'; readonly path: string; readonly detail: string }
  /** A received chunk of a snapshot was refused: it was damaged, or it arrived out of order. */
  | { readonly code: 'chunkRefused'; readonly index: number; readonly reason: 'checksum' | 'order' | 'content' }
  /** The operating system failed to read or write a snapshot. `reason` is the system's error code. */
  | { readonly code: 'snapshotFailed'; readonly path: string; readonly reason: string }
  | { readonly code: 'storeClosed' }
  /** A commit failed. The process must not keep using this store. */
  | { readonly code: 'commitFailed'; readonly directory: string }
  | { readonly code: 'queueFull'; readonly limit: number }
  | { readonly code: 'spoolFull'; readonly limit: 'count' | 'bytes'; readonly maximum: number }
  | { readonly code: 'keyTooLong'; readonly bytes: number; readonly maximum: number };

/**
 * The error that this library throws for every failure. Code should check `code`. The message is for people, and tells
 * them what to do.
 */
export class StorageError extends TypedError<StorageFacts> {}

export function directoryLocked(directory: string, pid: number | undefined): StorageError {
  const holder = pid === undefined ? 'another process' : `process ${String(pid)}`;
  return new StorageError(
    { code: 'directoryLocked', directory, pid },
    `${directory} is in use by ${holder}. Stop that process, or start this one with a data directory of its own.`,
  );
}

export function unsupportedFormat(directory: string, found: string): StorageError {
  return new StorageError(
    { code: 'unsupportedFormat', directory, found },
    `${directory} can't be read by this version (${found}). Start the version that wrote it, or point at another data directory.`,
  );
}

const REPLACE_THE_NODE =
  'Do not start it again on this directory: keep a copy for analysis, add a new member with a new id and an empty directory, and remove this one. ' +
  'If the cluster has no other member, restore a backup into an empty directory with `synod cluster restore`, ' +
  'or go on from the last checkpoint with `synod cluster recover --accept-loss`.';

export function promiseDamaged(directory: string, detail: string): StorageError {
  return new StorageError(
    { code: 'promiseDamaged', directory, detail },
    `The record of this node's promise in ${directory} is damaged (${detail}). ${REPLACE_THE_NODE}`,
  );
}

export function storeDamaged(directory: string, detail: string): StorageError {
  return new StorageError(
    { code: 'storeDamaged', directory, detail },
    `The store in ${directory} is damaged (${detail}). ${REPLACE_THE_NODE}`,
  );
}

export function slotUnknown(slot: number): StorageError {
  return new StorageError(
    { code: 'slotUnknown', slot },
    `Slot ${String(slot)} was accepted here, but its record is damaged. Fetch it from another replica.`,
  );
}

export function imageDamaged(directory: string, detail: string): StorageError {
  return new StorageError(
    { code: 'imageDamaged', directory, detail },
    `The checkpoint in ${directory} is damaged (${detail}). It is rebuilt from the log, or from a snapshot of a peer.`,
  );
}

export function readingTooLong(limitMs: number): StorageError {
  return new StorageError(
    { code: 'readingTooLong', limitMs },
    `Reading the checkpoint took longer than ${String(limitMs)} ms and was aborted to keep its file from growing without bound. Try again when the disk is less busy.`,
  );
}

export function snapshotDamaged(path: string, detail: string): StorageError {
  return new StorageError(
    { code: 'snapshotDamaged', path, detail },
    `The snapshot ${path} is damaged (${detail}). A new one is created or fetched when needed.`,
  );
}

/** Wraps a file operation's error. A {@link StorageError} is returned unchanged. */
export function snapshotFailed(path: string, cause: unknown): StorageError {
  if (cause instanceof StorageError) return cause;
  const reason = (cause as NodeJS.ErrnoException | undefined)?.code ?? String(cause);
  const text = `The snapshot ${path} can't be read or written (${reason}). Check that its disk works and has free space.`;
  return new StorageError({ code: 'snapshotFailed', path, reason }, text, { cause });
}

export function storeClosed(): StorageError {
  return new StorageError({ code: 'storeClosed' }, 'The store is closed. Open it again before using it.');
}
