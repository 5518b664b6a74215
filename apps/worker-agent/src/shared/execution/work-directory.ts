import { createHash } from 'node:crypto';
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AttemptDirectory } from '../storage/data-directory.js';
import { INPUTS_DIRECTORY, RESULTS_DIRECTORY } from './result-files.js';

// An attempt that runs as a different user than the agent can't enter the agent's data directory. The agent therefore
// creates a temporary directory elsewhere, and the attempt works in its `work` subdirectory. `LINK` is the name of a
// symlink from the attempt's own directory to that temporary directory.

const LINK = 'outside';
/** The name of the directory that holds an attempt's result files. It is a sibling of the working directory. */
export const HANDED_DIRECTORY = 'handed';
/** The default parent of temporary working directories. /tmp is avoided because it is often kept in memory. */
const USUAL_PARENT = '/var/tmp';

/**
 * Creates a working directory for an attempt that runs as a different user than the agent. Returns its path. The user
 * can't reach it before {@link openOutsideWorkDirectory}, so the agent can safely write files into it until then.
 */
export function createOutsideWorkDirectory(files: AttemptDirectory, parent = usualParent()): string {
  const outside = mkdtempSync(join(parent, outsidePrefix(files)));
  symlinkSync(outside, join(files.root, LINK));
  const work = join(outside, 'work');
  mkdirSync(work, { mode: 0o700 });
  return work;
}

/** Hands the directory of {@link createOutsideWorkDirectory} over to the job's user. Returns its path. */
export function openOutsideWorkDirectory(
  files: AttemptDirectory,
  user: { readonly uid: number; readonly gid: number },
): string {
  const outside = outsideDirectory(files);
  if (outside === undefined) throw new Error('the temporary directory of the attempt is gone');
  const work = join(outside, 'work');
  chownSync(work, user.uid, user.gid);
  chmodSync(outside, 0o711);
  return work;
}

/** Deletes what an attempt has got from earlier steps, wherever it is. */
export async function removeInputs(files: AttemptDirectory): Promise<void> {
  const outside = outsideDirectory(files);
  const parents = [files.root, join(files.root, HANDED_DIRECTORY)];
  if (outside !== undefined) parents.push(join(outside, HANDED_DIRECTORY));
  for (const parent of parents) {
    for (const name of [INPUTS_DIRECTORY, RESULTS_DIRECTORY])
      await rm(join(parent, name), { recursive: true, force: true });
  }
}

/** Deletes an attempt's working directory and its inputs, wherever they are. The attempt's output stays. */
export async function removeWorkDirectory(files: AttemptDirectory): Promise<void> {
  const outside = outsideDirectory(files);
  if (outside !== undefined) await rm(outside, { recursive: true, force: true });
  await rm(join(files.root, LINK), { force: true });
  await rm(files.work, { recursive: true, force: true });
  await removeInputs(files);
}

/** Like {@link removeWorkDirectory}, but also finds a temporary directory whose link was lost in a power cut. */
export async function removeAbandonedWork(files: AttemptDirectory, parent = usualParent()): Promise<void> {
  reclaimWorkDirectory(files);
  await removeWorkDirectory(files);
  const prefix = outsidePrefix(files);
  for (const name of await readdir(parent)) {
    const path = join(parent, name);
    if (name.startsWith(prefix) && isOwnDirectory(path)) await rm(path, { recursive: true, force: true });
  }
}

/**
 * Moves a finished attempt's files from their temporary directory into the agent's data directory. Later jobs that run
 * as the same user can't reach the files there. Never throws.
 */
export function reclaimWorkDirectory(files: AttemptDirectory): void {
  const outside = outsideDirectory(files);
  if (outside === undefined) return;
  try {
    chmodSync(outside, 0o700);
    renameSync(join(outside, 'work'), files.work);
    const handed = join(outside, HANDED_DIRECTORY);
    if (existsSync(handed)) renameSync(handed, join(files.root, HANDED_DIRECTORY));
    rmdirSync(outside);
    unlinkSync(join(files.root, LINK));
  } catch {
    // The rename fails if the temporary directory is on another file system. The directory then stays where it is until
    // the attempt's files are deleted. The `chmod` above has already locked the job's user out of it.
  }
}

/**
 * Returns the temporary directory that an attempt uses outside the agent's data directory, if it has one. The host may
 * have deleted that directory, and another user may have reused its name. So the directory is returned only if this
 * process's user owns it.
 */
export function outsideDirectory(files: AttemptDirectory): string | undefined {
  try {
    const link = join(files.root, LINK);
    // Most attempts have no link. Asking first is much cheaper than the error that `readlink` would throw.
    if (!existsSync(link)) return undefined;
    const outside = readlinkSync(link);
    return isOwnDirectory(outside) ? outside : undefined;
  } catch {
    return undefined;
  }
}

function isOwnDirectory(path: string): boolean {
  const found = lstatSync(path);
  return found.isDirectory() && found.uid === process.getuid?.();
}

function outsidePrefix({ root }: AttemptDirectory): string {
  return `synod-job-${createHash('sha256').update(root).digest('hex').slice(0, 12)}`;
}

function usualParent(): string {
  try {
    accessSync(USUAL_PARENT, constants.W_OK);
    return USUAL_PARENT;
  } catch {
    return tmpdir();
  }
}
