import type { Clock } from '@synod/base';
import { decodeJobRecords, decodeStateRecord } from '@synod/contracts';
import { beginJobsRestore, MAX_FEATURE_LEVEL, StateCheck } from '@synod/jobs';
import { restoreState } from '../../../kernel/state/restore-state.js';
import { decryptValue } from '../../secrets/index.js';
import { asBackupDamage } from '../backup-content.js';
import type { BackupContent } from '../backup-content.js';
import { damaged } from '../backup-file.js';

/** What an intact backup holds. `synod cluster verify-backup` prints it. */
export interface BackupSummary {
  readonly clusterId: string;
  readonly madeAtMs: number;
  /** The version of Synod that made the backup. */
  readonly version: string;
  readonly slot: number;
  readonly stateHash: string;
  readonly unfinishedJobs: number;
  /** The records of finished jobs in the history. A job that was retried and finished again counts twice. */
  readonly historyRecords: number;
  /** About how many records of finished jobs the cluster had lost before the backup was made. */
  readonly lostJobRecords: number;
  /** Each of them was decrypted with a key that the backup holds. */
  readonly namedSecrets: number;
}

/**
 * Decodes every record and checks the state hash, by building the state in memory as a restore does. Unlike a restore,
 * it also hashes every waiting job again. Throws `BackupError` if the backup is damaged.
 */
export async function verifyByRestoring(backup: BackupContent, clock: Clock): Promise<BackupSummary> {
  const { clusterId, groupId, madeAtMs, version, slot, stateHash, lostJobRecords = 0 } = backup.header;
  let historyRecords = 0;
  const records = backup.records(({ data }) => {
    historyRecords += decodeJobRecords(data).length;
  });
  const machine = await restoreState({ slot, stateHash }, records, {
    clock,
    begin: () => beginJobsRestore({ groupId, maxFeatureLevel: MAX_FEATURE_LEVEL }, slot, { rehashesAllJobs: true }),
    decode: decodeStateRecord,
  }).catch((error: unknown) => {
    throw asBackupDamage(error);
  });
  const secrets = machine.secrets.all();
  for (const { name, encrypted } of secrets) {
    const key = backup.secretsKeys.find(({ fingerprint }) => fingerprint === encrypted.keyFingerprint);
    if (key === undefined || decryptValue(key, name, encrypted.ciphertext) === undefined)
      throw damaged(`its keys don't decrypt the secret ${name}`);
  }
  const { waiting, ready, assigned, running } = machine.counts();
  const unfinishedJobs = waiting + ready + assigned + running;
  return {
    clusterId,
    madeAtMs,
    version,
    slot,
    stateHash,
    unfinishedJobs,
    historyRecords,
    lostJobRecords,
    namedSecrets: secrets.length,
  };
}

/**
 * Decodes every record and checks the state hash, with only one chunk in memory at a time. Throws `BackupError` if the
 * backup is damaged.
 */
export async function verifyAsStream(backup: BackupContent): Promise<void> {
  const check = new StateCheck(backup.header.slot);
  try {
    for await (const records of backup.records(({ data }) => void decodeJobRecords(data))) {
      for (const record of records) check.add(decodeStateRecord(record));
    }
    check.finish(backup.header.stateHash);
  } catch (error) {
    throw asBackupDamage(error);
  }
}
