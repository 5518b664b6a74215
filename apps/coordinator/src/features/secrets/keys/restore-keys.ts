import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { UsageError } from '@synod/config';
import type { JobsStateMachine } from '@synod/jobs';
import { renameDurably } from '@synod/storage';
import { Keyring } from '../keyring.js';
import { formatKeys, newKey, readKeyFile, unusableKeyFile } from './key-file.js';
import type { SecretsKey } from './key-file.js';

/**
 * Makes the named secrets of a restored state readable with the key file at `path`. A missing file is created with the
 * backup's keys. An existing file is never changed, because it may be read-only or shared: secrets whose key it lacks
 * are encrypted with its first key instead. Throws UsageError.
 */
export async function restoreKeys(
  machine: Pick<JobsStateMachine, 'secrets' | 'rekeyRestoredSecret'>,
  backupKeys: readonly SecretsKey[],
  path: string | undefined,
): Promise<void> {
  const secrets = machine.secrets.all();
  if (path === undefined) {
    if (secrets.length === 0) return;
    throw new UsageError(
      { code: 'invalidCombination', option: 'secrets-key-file' },
      'the backup has named secrets and their keys: add --secrets-key-file FILE, outside --data. The restore creates the file if it is missing',
    );
  }
  if (!existsSync(path)) await createKeyFile(path, backupKeys.length > 0 ? backupKeys : [newKey()]);
  const fileKeys = readKeyFile(path);
  const keyring = new Keyring(() => [...fileKeys, ...backupKeys]);
  for (const { name, encrypted } of secrets) {
    if (fileKeys.some(({ fingerprint }) => fingerprint === encrypted.keyFingerprint)) continue;
    machine.rekeyRestoredSecret(name, keyring.encrypt(name, keyring.decrypt(name, encrypted)));
  }
}

async function createKeyFile(path: string, keys: readonly SecretsKey[]): Promise<void> {
  const unfinished = `${path}.${process.pid}.part`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(unfinished, formatKeys(keys), { flag: 'wx', mode: 0o600, flush: true });
    await renameDurably(unfinished, path);
  } catch (error) {
    throw unusableKeyFile(path, `it can't be created (${(error as Error).message}): choose another place`);
  }
}
