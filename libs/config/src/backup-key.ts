import { readFileSync } from 'node:fs';
import { option } from './option.js';
import { UsageError } from './usage-error.js';

/** The options for the backup passphrase, shared by everything that writes or restores a backup. */
export const BACKUP_KEY_OPTIONS = {
  backupKey: option.string({
    summary:
      'Passphrase that encrypts new backups and decrypts a backup being restored. Without it, backups are not ' +
      'encrypted',
    secret: true,
    valueName: 'text',
    group: 'Backup',
  }),
  backupKeyFile: option.string({
    summary: 'File that contains the passphrase, instead of --backup-key',
    valueName: 'file',
    group: 'Backup',
  }),
};

/**
 * Returns the passphrase from the option or its file, or an empty string if there is none. Trailing newlines in the
 * file are stripped. Throws UsageError.
 */
export function backupPassphrase(values: {
  readonly backupKey: string | undefined;
  readonly backupKeyFile: string | undefined;
}): string {
  const { backupKey = '', backupKeyFile: file } = values;
  if (file === undefined) return backupKey;
  const refuse = (code: 'invalidValue' | 'invalidCombination', why: string, cause?: unknown): UsageError =>
    new UsageError({ code, option: 'backup-key-file' }, why, { cause });
  if (backupKey !== '') {
    throw refuse(
      'invalidCombination',
      '--backup-key and --backup-key-file (SYNOD_BACKUP_KEY, SYNOD_BACKUP_KEY_FILE) are both given: leave one out',
    );
  }
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const why = (error as Error).message;
    throw refuse('invalidValue', `the passphrase of --backup-key-file can't be read: ${why}`, error);
  }
  const passphrase = text.replace(/[\r\n]+$/, '');
  if (passphrase !== '') return passphrase;
  throw refuse('invalidValue', `--backup-key-file ${file} is empty: write the passphrase into it`);
}
