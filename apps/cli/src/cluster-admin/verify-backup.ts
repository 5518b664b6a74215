import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { CliError, EXIT } from '../errors/failure.js';
import type { CliIo } from '../io/io.js';
import { shellWord } from '../text/shell-word.js';

/** What the coordinator's verifier prints about an intact backup. */
export interface BackupSummary {
  readonly clusterId: string;
  readonly madeAtMs: number;
  readonly version: string;
  readonly slot: number;
  readonly stateHash: string;
  readonly unfinishedJobs: number;
  readonly historyRecords: number;
  readonly lostJobRecords: number;
  readonly namedSecrets: number;
}

/**
 * Reads a backup back with the verifier that is installed with the coordinator, because only the coordinator knows the
 * records. A `file` of `-` means standard input. @throws CliError unless the backup is intact
 */
export async function verifyBackup(
  io: CliIo,
  appsDir: string,
  { file, passphrase }: { readonly file: string; readonly passphrase: string },
): Promise<BackupSummary> {
  const program = join(appsDir, 'coordinator', 'backup-verifier.cjs');
  if (!existsSync(program)) {
    const itself = `node synod-coordinator-VERSION/backup-verifier.cjs < ${file === '-' ? 'FILE' : shellWord(file)}`;
    throw new CliError('buildMissing', `the coordinator is not installed beside this program; run: ${itself}`);
  }
  const input = file === '-' ? undefined : await openFile(file);
  const child = spawn(process.execPath, [program, '--key-fd', '3'], {
    stdio: [input?.fd ?? 'inherit', 'pipe', 'pipe', 'pipe'],
    env: { ...io.env },
  });
  const [, stdout, stderr, keyInput] = child.stdio as unknown as [null, Readable, Readable, Writable];
  // Writing fails if the child has already exited, which its exit status reports.
  keyInput.on('error', () => undefined).end(passphrase);
  const stopListening = io.onInterrupt(() => child.kill('SIGINT'));
  const [output, message] = await Promise.all([
    text(stdout),
    text(stderr),
    once(child, 'close'),
    input?.close(),
  ]).finally(stopListening);
  const name = file === '-' ? 'standard input' : file;
  const { exitCode, signalCode } = child;
  if (exitCode === 0) return JSON.parse(output) as BackupSummary;
  if (signalCode === null) throw new CliError('fileMalformed', `${name}: ${message.trim()}`);
  if (signalCode === 'SIGINT') throw new CliError('childFailed', `${name} was not verified`, EXIT.interrupted);
  const advice = 'it needs as much memory as a coordinator with this state';
  throw new CliError('childFailed', `${name} was not verified: the check was ended by ${signalCode}; ${advice}`);
}

async function openFile(file: string): Promise<FileHandle> {
  const unreadable = (code: string | undefined): CliError =>
    new CliError('fileUnreadable', `${file} can't be read (${String(code)})`, EXIT.usage);
  const handle = await open(file).catch((error: unknown) => {
    throw unreadable((error as NodeJS.ErrnoException).code);
  });
  if (!(await handle.stat()).isDirectory()) return handle;
  await handle.close();
  throw unreadable('EISDIR');
}
