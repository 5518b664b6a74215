import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '@synod/config';
import { flushDirectory, lockDirectory, renameDurably } from '@synod/storage';
import { DATA_FILES } from '../../kernel/storage/data-files.js';
import { holdsData, moveAside, moveBack, removeData } from './move-files.js';

// A restore or recovery creates a new group in several steps, which can take minutes with many jobs. Between the steps,
// the data directory looks like a valid group without jobs. A marker file stays in the directory until the last step,
// so that a coordinator never serves such a half-built group.

/**
 * The content of the marker file, which exists while a restore or recovery is unfinished. `aside` is the folder to
 * which a recovery moves the old group's files.
 */
type Unfinished = { readonly what: 'restore' } | { readonly what: 'recovery'; readonly aside: string };

const MARKER_FILE = 'unfinished.json';
/**
 * The files and folders that a coordinator keeps in its data directory. If any of them holds data, a backup can't be
 * restored into that directory.
 */
const MEMBER_FILES = ['log', 'image', 'snapshots', 'history', 'logs', 'ballast'];
/**
 * The files and folders in a data directory that are valid only for one consensus group. The archive of finished jobs
 * and their logs is not listed, because a new group can keep using it.
 */
const GROUP_FILES = ['first-start.json', DATA_FILES.identityCopy, 'log', 'image', 'snapshots'];
/** All files and folders that a recovery may move aside. */
const MOVED_FILES = [...GROUP_FILES, 'history'];

/**
 * Runs `work`, which restores a backup into `directory`, so that it takes effect completely or not at all. Throws
 * UsageError if the directory is not empty.
 */
export function restoreAtomically<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
  return runAtomically(directory, { what: 'restore' }, work);
}

export function checkEmpty(directory: string): void {
  const left = MEMBER_FILES.filter((name) => holdsData(join(directory, name)));
  if (left.length === 0) return;
  throw refused(
    `--data ${directory} has ${left.join(', ')} of an earlier coordinator: a backup is restored into an empty directory`,
  );
}

/**
 * Runs `work`, which rebuilds a consensus group from this coordinator's data, so that it takes effect completely or not
 * at all. The old group's files are moved to a separate folder and kept, in case the recovery was a mistake. With
 * `withHistory`, the history of finished jobs is moved there too. `work` is given the path of that folder.
 */
export function recoverAtomically<Result>(
  directory: string,
  work: (aside: string) => Promise<Result>,
  { withHistory = false } = {},
): Promise<Result> {
  let number = 1;
  while (existsSync(join(directory, `before-recovery-${number}`))) number += 1;
  const aside = `before-recovery-${number}`;
  return runAtomically(directory, { what: 'recovery', aside }, async () => {
    // A rollback removes the new log by moving the old folder over it, so there has to be an old folder.
    if (!existsSync(join(directory, 'log'))) await mkdir(join(directory, 'log'));
    await mkdir(join(directory, aside));
    await moveFiles(withHistory ? MOVED_FILES : GROUP_FILES, directory, join(directory, aside), moveAside);
    return work(join(directory, aside));
  });
}

/**
 * Rolls back a restore or recovery whose process was killed, and returns which of the two it was, if any. Throws
 * `directoryLocked` if that process is still running.
 *
 * After an interrupted restore, the coordinator must be started with `--restore` again (`restores` is true). Otherwise
 * this throws UsageError and deletes nothing. The marker file stays until a restore completes, because a normal start
 * in the emptied directory would create a new cluster without any jobs.
 */
export async function undoUnfinished(directory: string, restores: boolean): Promise<Unfinished['what'] | undefined> {
  if (!existsSync(join(directory, MARKER_FILE))) return undefined;
  const lock = lockDirectory(directory);
  try {
    const marker = JSON.parse(await readFile(join(directory, MARKER_FILE), 'utf8')) as Unfinished;
    if (marker.what === 'restore' && !restores) {
      throw refused(
        `the restore into --data ${directory} was interrupted: start it again with --restore FILE, or choose another --data`,
      );
    }
    await undo(directory, marker);
    if (marker.what === 'recovery') await removeMarker(directory);
    return marker.what;
  } finally {
    lock.release();
  }
}

/**
 * Runs `work`, and undoes its changes if it fails. A marker file exists while it runs, so that a later start can detect
 * an interrupted run. `work` must close everything it opens, even when it rejects.
 */
async function runAtomically<Result>(
  directory: string,
  marker: Unfinished,
  work: () => Promise<Result>,
): Promise<Result> {
  const lock = lockDirectory(directory);
  const file = join(directory, MARKER_FILE);
  const hadMarker = existsSync(file);
  try {
    // Check again that the directory is empty, now that it is locked. Another coordinator may have started in it since
    // the first check, and undoing a failed restore would delete that coordinator's files.
    if (marker.what === 'restore') checkEmpty(directory);
    await writeFile(`${file}.new`, `${JSON.stringify(marker)}\n`, { flush: true });
    await renameDurably(`${file}.new`, file);
    const result = await work().catch(async (error: unknown) => {
      await undo(directory, marker);
      if (!hadMarker) await removeMarker(directory);
      throw error;
    });
    await removeMarker(directory);
    return result;
  } finally {
    lock.release();
  }
}

async function undo(directory: string, marker: Unfinished): Promise<void> {
  if (marker.what === 'restore') {
    for (const name of MEMBER_FILES) await removeData(join(directory, name));
    return;
  }
  const aside = join(directory, marker.aside);
  if (!existsSync(aside)) return;
  await moveFiles(MOVED_FILES, aside, directory, moveBack);
  await rm(aside, { recursive: true });
}

/** Moves those of the named files that exist from one directory to another. */
async function moveFiles(
  names: readonly string[],
  from: string,
  to: string,
  move: (from: string, to: string) => Promise<void>,
): Promise<void> {
  for (const name of names.filter((it) => existsSync(join(from, it)))) {
    await move(join(from, name), join(to, name));
  }
  await Promise.all([flushDirectory(to), flushDirectory(from)]);
}

async function removeMarker(directory: string): Promise<void> {
  await rm(join(directory, MARKER_FILE));
  await flushDirectory(directory);
}

function refused(message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option: 'restore' }, message);
}
