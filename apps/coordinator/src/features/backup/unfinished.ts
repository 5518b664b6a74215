import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '@synod/config';
import { flushDirectory, lockDirectory, renameDurably } from '@synod/storage';

// A restore or a recovery makes a new group in several steps, and takes minutes with many jobs. Between them the directory looks like that of a
// whole group without any job. So a note stands in it meanwhile, and no start that finds the note serves what is there.

/** `aside`: the folder to which a recovery moves the files of the former group. */
type Unfinished = { readonly what: 'restore' } | { readonly what: 'recovery'; readonly aside: string };

const MARKER_FILE = 'unfinished.json';
/** What a coordinator has in its directory once it is in a group. */
const MEMBER_FILES = ['log', 'image', 'snapshots', 'history', 'logs', 'ballast'];
/** What ties a directory to a group; finished jobs and their output don't. */
const GROUP_FILES = ['first-start.json', 'log', 'image', 'snapshots'];

/** Does the work of a restore, whole or not at all. Throws UsageError unless the directory is empty. */
export function restoreAtomically<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
  return runAtomically(directory, { what: 'restore' }, work);
}

export function checkEmpty(directory: string): void {
  const left = MEMBER_FILES.filter((name) => existsSync(join(directory, name)));
  if (left.length === 0) return;
  throw refused(
    `--data ${directory} has ${left.join(', ')} of an earlier coordinator: a backup is restored into an empty directory`,
  );
}

/** Does the work of a recovery, whole or not at all. The files of the former group are put aside first: should it be a mistake, they are still there. */
export function recoverAtomically<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
  let number = 1;
  while (existsSync(join(directory, `before-recovery-${number}`))) number += 1;
  const aside = `before-recovery-${number}`;
  return runAtomically(directory, { what: 'recovery', aside }, async () => {
    await mkdir(join(directory, aside));
    await moveGroup(directory, join(directory, aside));
    return work();
  });
}

/**
 * Takes back what a process that was killed has left, and says what that was; undefined: nothing. Throws `directoryLocked` while the process still
 * works. After a restore only a start that `restores` again may go on; any other throws UsageError and deletes nothing. That note stays
 * until a restore is whole: without it, the empty directory could found an empty group.
 */
export async function undoUnfinished(directory: string, restores: boolean): Promise<Unfinished['what'] | undefined> {
  if (!existsSync(join(directory, MARKER_FILE))) return undefined;
  const lock = lockDirectory(directory);
  try {
    const marker = JSON.parse(await readFile(join(directory, MARKER_FILE), 'utf8')) as Unfinished;
    if (marker.what === 'restore' && !restores) {
      throw refused(
        `the restore into --data ${directory} was interrupted: start it again with --restore FILE, or remove the directory`,
      );
    }
    await undo(directory, marker);
    if (marker.what === 'recovery') await removeMarker(directory);
    return marker.what;
  } finally {
    lock.release();
  }
}

/** `work` closes all that it has opened, also when it rejects. */
async function runAtomically<Result>(
  directory: string,
  marker: Unfinished,
  work: () => Promise<Result>,
): Promise<Result> {
  const lock = lockDirectory(directory);
  const file = join(directory, MARKER_FILE);
  const hadMarker = existsSync(file);
  try {
    // Only now: while the backup was awaited, another coordinator may have started here. A failure would delete its files.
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
    for (const name of MEMBER_FILES) await rm(join(directory, name), { recursive: true, force: true });
    return;
  }
  const aside = join(directory, marker.aside);
  if (!existsSync(aside)) return;
  await moveGroup(aside, directory);
  await rm(aside, { recursive: true });
}

/** What `from` has of a group takes the place of the same in `to`. */
async function moveGroup(from: string, to: string): Promise<void> {
  for (const name of GROUP_FILES.filter((it) => existsSync(join(from, it)))) {
    await rm(join(to, name), { recursive: true, force: true });
    await rename(join(from, name), join(to, name));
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
