import { decodeJobRecords, encodeJobRecords } from '@synod/contracts';
import { isAuditPage, jobWithoutSecrets, SECRET_COLUMN } from '@synod/jobs';
import { failedPrecondition } from '@synod/rpc';
import { decodeSnapshotChunk } from '@synod/storage';
import type { BackupChunk } from './backup-file.js';

/**
 * A part as a backup without a passphrase may hold it. Finished jobs go without their secret values. What is still to run would be of no use
 * without them: then this throws `BACKUP_KEY_NEEDED`.
 */
export function plainChunk(chunk: BackupChunk): BackupChunk {
  if (chunk.kind === 'header') return chunk;
  const { data } = chunk;
  if (!hasMarks(data)) return chunk;
  if (chunk.kind === 'history')
    return { ...chunk, data: encodeJobRecords(decodeJobRecords(data).map(jobWithoutSecrets)) };
  // Former schedules in the audit have marks, and masks for their values.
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
