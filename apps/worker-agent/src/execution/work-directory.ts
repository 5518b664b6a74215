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
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AttemptDirectory } from '../storage/data-directory.js';

// An attempt that runs as another user can't traverse the agent's data directory. It works in `OUTSIDE/work` instead,
// where OUTSIDE is a new directory owned by the agent. This symlink in the attempt's directory points to it.

const LINK = 'outside';
/** The directory next to `work` that holds the attempt's result files. */
export const HANDED_DIRECTORY = 'handed';
/** Preferred to /tmp, which is often in memory. */
const USUAL_PARENT = '/var/tmp';

/** Creates a working directory that the user can reach, and returns its path. */
export function createUserWorkDirectory(
  files: AttemptDirectory,
  user: { readonly uid: number; readonly gid: number },
  parent = usualParent(),
): string {
  const outside = mkdtempSync(join(parent, 'synod-job-'));
  symlinkSync(outside, join(files.root, LINK));
  const work = join(outside, 'work');
  mkdirSync(work, { mode: 0o700 });
  chownSync(work, user.uid, user.gid);
  chmodSync(outside, 0o711);
  return work;
}

/** Moves a finished attempt's files into its directory, out of reach of that user's later jobs. Never throws. */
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
    // The rename fails across file systems. The directory then stays, inaccessible, until the attempt is pruned.
  }
}

/**
 * The attempt's directory outside the data directory, if any. Ownership is checked, because the host may have removed
 * the directory and another user may have reused its name.
 */
export function outsideDirectory(files: AttemptDirectory): string | undefined {
  try {
    const outside = readlinkSync(join(files.root, LINK));
    const found = lstatSync(outside);
    return found.isDirectory() && found.uid === process.getuid?.() ? outside : undefined;
  } catch {
    return undefined;
  }
}

function usualParent(): string {
  try {
    accessSync(USUAL_PARENT, constants.W_OK);
    return USUAL_PARENT;
  } catch {
    return tmpdir();
  }
}
