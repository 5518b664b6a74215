/**
 * The program that tests run as a child process, in order to kill it, trace it, or let a damaged file crash it. Its
 * first argument selects the mode, and it reports through lines on stdout.
 */
import { lockDirectory } from './directory-lock.js';
import { openLogStore } from './log/open-log-store.js';
import { accept, identityOf } from './storage.spec-support.js';
import { batchOf } from './log/crash-model.spec-support.js';
import { flipImageAndCheck } from './checkpoint-flip.spec-support.js';
import { checkpointBatchOf } from './checkpoint-model.spec-support.js';
import { inChunks, openCheckpoint, OWNER, recordsOf } from './checkpoint.spec-support.js';
import { openCheckpointStore } from './lmdb-checkpoint-store.js';
import type { CheckpointRecord } from './checkpoint-store.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

async function heardLine(): Promise<void> {
  await new Promise((resolve) => process.stdin.once('data', resolve));
}

/**
 * Appends batches of log entries, a few at a time, until the process is killed. Prints a line for each batch that the
 * store has acknowledged.
 */
async function appendForever(directory: string, seed: number, from: number): Promise<void> {
  const log = await openLogStore({ directory, identityIfNew: () => identityOf('c1') });
  for (let number = from; ; number += 4) {
    const calls = [0, 1, 2, 3].map((offset) =>
      log.append(batchOf(seed, number + offset)).then(() => say(`acknowledged ${String(number + offset)}`)),
    );
    await Promise.all(calls);
  }
}

async function openAndClose(directory: string): Promise<void> {
  const log = await openLogStore({ directory, identityIfNew: () => identityOf('c1') });
  await log.close();
}

/** Writes checkpoint batches, a few at a time, until the process is killed. */
async function writeCheckpoint(directory: string, seed: number, from: number): Promise<void> {
  const image = await openCheckpoint(directory);
  for (let number = from; ; number += 3) {
    const calls = [0, 1, 2].map((offset) =>
      image.write(checkpointBatchOf(seed, number + offset)).then(() => say(`acknowledged ${String(number + offset)}`)),
    );
    await Promise.all(calls);
  }
}

async function writeCheckpointOnce(directory: string): Promise<void> {
  const image = await openCheckpointStore({ directory, owner: OWNER });
  say('opened');
  await heardLine();
  await image.write(checkpointBatchOf(1, 1));
  say('acknowledged');
}

/** Replaces the checkpoint repeatedly, and reports when each replacement is partly and fully on disk. */
async function replaceImage(directory: string): Promise<void> {
  const image = await openCheckpoint(directory);
  for (let round = 1; ; round++) {
    const records = recordsOf(7_000 + round, `round ${String(round)}`);
    const source = async function* (): AsyncGenerator<readonly CheckpointRecord[]> {
      yield* inChunks(records.slice(0, 5_000));
      say(`amid ${String(round)}`);
      yield* inChunks(records.slice(5_000));
    };
    await image.replace({ slot: round * 1_000, stateHash: 'h', records: records.length }, source());
    say(`done ${String(round)}`);
  }
}

async function appendOnce(directory: string, onFatal: 'report' | 'default'): Promise<void> {
  const fatal = onFatal === 'report' ? { onFatal: () => say('fatal') } : {};
  const log = await openLogStore({ directory, identityIfNew: () => identityOf('c1'), ...fatal });
  process.on('unhandledRejection', () => say('unhandledRejection'));
  say('opened');
  await heardLine();
  await log.append([accept(1, 'one')]).then(
    () => say('acknowledged'),
    (error: unknown) => say(`rejected ${(error as { code: string }).code}`),
  );
  await log.append([accept(2, 'two')]).then(
    () => say('acknowledged'),
    (error: unknown) => say(`rejected ${(error as { code: string }).code}`),
  );
  say('end');
  process.exit(0);
}

/** Appends large entries until a commit fails. */
async function fillDisk(directory: string): Promise<void> {
  const log = await openLogStore({ directory, identityIfNew: () => identityOf('c1'), onFatal: () => say('fatal') });
  for (let slot = 1; ; slot++) {
    await log.append([accept(slot, 'x'.repeat(50_000))]);
    say(`acknowledged ${String(slot)}`);
  }
}

function hold(directory: string, flockProgram: string): void {
  lockDirectory(directory, { flockProgram });
  say('held');
  setInterval(() => undefined, 1000);
}

async function main([mode = '', directory = '', first = '', second = '']: readonly string[]): Promise<void> {
  if (mode === 'appendForever') await appendForever(directory, Number(first), Number(second));
  else if (mode === 'writeCheckpoint') await writeCheckpoint(directory, Number(first), Number(second));
  else if (mode === 'writeCheckpointOnce') await writeCheckpointOnce(directory);
  else if (mode === 'replaceImage') await replaceImage(directory);
  else if (mode === 'flipImage') await flipImageAndCheck(directory, first.split(',').map(Number), say);
  else if (mode === 'openAndClose') await openAndClose(directory);
  else if (mode === 'appendOnce') await appendOnce(directory, first === 'report' ? 'report' : 'default');
  else if (mode === 'fillDisk')
    await fillDisk(directory).catch((error: unknown) => say((error as { code: string }).code));
  else if (mode === 'hold') hold(directory, first);
  else throw new Error(`no mode ${mode}`);
}

void main(process.argv.slice(2));
