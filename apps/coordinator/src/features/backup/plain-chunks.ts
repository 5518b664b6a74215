import { decodeJobRecords, encodeJobRecords } from '@synod/contracts';
import { isAuditPage, jobWithoutSecrets, SECRET_COLUMN } from '@synod/jobs';
import { failedPrecondition } from '@synod/rpc';
import { decodeSnapshotChunk } from '@synod/storage';
import type { BackupChunk } from './backup-file.js';

/**
 * Prepares a chunk for an unencrypted backup by removing secret values from finished jobs. Throws `BACKUP_KEY_NEEDED`
 * if the live state holds secrets, because its jobs and schedules could not run without them.
 */
export function plainChunk(chunk: BackupChunk): BackupChunk {
  if (chunk.kind === 'header') return chunk;
  const { data } = chunk;
  if (!hasMarks(data)) return chunk;
  if (chunk.kind === 'history')
    return { ...chunk, data: encodeJobRecords(decodeJobRecords(data).map(jobWithoutSecrets)) };
  // Audit log records can be ignored: the old schedule versions in them may be marked as having secrets, but the secret
  // values are already masked.
  if (decodeSnapshotChunk(Buffer.from(data))?.every(({ key, bytes }) => isAuditPage(key) || !hasMarks(bytes)))
    return chunk;
  throw failedPrecondition(
    'BACKUP_KEY_NEEDED',
    'Jobs, schedules or notifications have secret values, which a backup holds only encrypted: set SYNOD_BACKUP_KEY, or give coordinators --backup-key-file for their own backups.',
  );
}

function hasMarks({ buffer, byteOffset, byteLength }: Uint8Array): boolean {
  return Buffer.from(buffer, byteOffset, byteLength).includes(SECRET_COLUMN);
}
