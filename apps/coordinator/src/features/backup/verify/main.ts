// The program that reads a backup back from standard input. The coordinator's build bundles it as
// `backup-verifier.cjs`. If the backup is intact, it prints a summary as JSON and exits with 0. Otherwise it writes one
// line to standard error, and exits with 1.
//
// --stream       checks the backup in bounded memory, and prints no summary. A coordinator does this for each backup.
// --key-fd N     reads the passphrase from a descriptor instead of SYNOD_BACKUP_KEY or SYNOD_BACKUP_KEY_FILE. A
//                passphrase from a file may have characters that a variable can't hold.
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { backupPassphrase } from '@synod/config';
import { systemClock } from '@synod/observability';
import { openBackup } from '../backup-content.js';
import { verifyAsStream, verifyByRestoring } from './verify-backup.js';

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { stream: { type: 'boolean' }, 'key-fd': { type: 'string' } } });
  const backup = await openBackup(process.stdin, passphraseFrom(values['key-fd']));
  if (values.stream === true) return verifyAsStream(backup);
  const summary = await verifyByRestoring(backup, systemClock);
  await new Promise((resolve) => process.stdout.write(`${JSON.stringify(summary)}\n`, resolve));
}

function passphraseFrom(descriptor: string | undefined): string {
  if (descriptor !== undefined) return readFileSync(Number(descriptor), 'utf8');
  const { SYNOD_BACKUP_KEY: backupKey, SYNOD_BACKUP_KEY_FILE: keyFile = '' } = process.env;
  return backupPassphrase({ backupKey, backupKeyFile: keyFile === '' ? undefined : keyFile });
}

// Exit explicitly, because standard input may still be open.
main().then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`, () => process.exit(1));
  },
);
