import { decodeSnapshotChunk } from '@synod/storage';
import type { CheckpointRecord } from '@synod/storage';
import { isDamage } from '../../kernel/state/load-state.js';
import { parseKeys } from '../secrets/index.js';
import type { SecretsKey } from '../secrets/index.js';
import { BackupError, damaged, decodeBackup } from './backup-file.js';
import type { BackupChunk, BackupHeader } from './backup-file.js';

export type HistoryChunk = Extract<BackupChunk, { kind: 'history' }>;

/** A backup whose header has been read. A restore and a verification read the rest in the same way. */
export interface BackupContent {
  readonly header: BackupHeader;
  /** The keys of the named secrets. Empty until `records` has read the backup to its end. */
  readonly secretsKeys: readonly SecretsKey[];
  /**
   * Reads the backup to its end. Yields the records of the state, and passes each block of finished jobs to
   * `onHistory`, and at last the history's removals, if it has them, to `onRemovals`. Call it only once.
   * Throws {@link BackupError}.
   */
  records(
    onHistory: (chunk: HistoryChunk) => Promise<void> | void,
    onRemovals?: (removals: Uint8Array) => void,
  ): AsyncGenerator<readonly CheckpointRecord[]>;
}

/** Throws {@link BackupError} if the source is not a backup, or the passphrase is wrong. */
export async function openBackup(source: AsyncIterable<Uint8Array>, passphrase: string): Promise<BackupContent> {
  const chunks = decodeBackup(source, passphrase);
  const first = await chunks.next();
  if (first.done === true || first.value.kind !== 'header') throw damaged('it has no header');
  const { header } = first.value;
  const secretsKeys: SecretsKey[] = [];
  return {
    header,
    secretsKeys,
    async *records(onHistory, onRemovals) {
      let count = 0;
      for await (const chunk of chunks) {
        if (chunk.kind === 'history') await onHistory(chunk);
        if (chunk.kind === 'removals') onRemovals?.(chunk.data);
        if (chunk.kind === 'secretsKeys') secretsKeys.push(...parseKeys(chunk.text));
        if (chunk.kind !== 'state') continue;
        const records = stateRecordsOf(chunk.data);
        count += records.length;
        yield records;
      }
      if (count !== header.records) throw damaged(`it has ${count} records of the state instead of ${header.records}`);
    },
  };
}

/** Splits a chunk of the state into its records, which share memory with `data`. Throws {@link BackupError}. */
export function stateRecordsOf({ buffer, byteOffset, byteLength }: Uint8Array): readonly CheckpointRecord[] {
  const records = decodeSnapshotChunk(Buffer.from(buffer, byteOffset, byteLength));
  if (records === undefined) throw damaged('a chunk of the state holds no records');
  return records;
}

/** Turns the error of a record that can't be decoded into a {@link BackupError}. Returns other errors unchanged. */
export function asBackupDamage(error: unknown): unknown {
  if (!isDamage(error)) return error;
  const what = (error as Error).message;
  const message = `the backup's records can't be read back. ${what}`;
  return new BackupError({ code: 'backupDamaged', what }, message, { cause: error });
}
