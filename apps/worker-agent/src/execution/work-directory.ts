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

// An attempt that runs as another user can't pass through the agent's data directory. It works in `OUTSIDE/work`, where OUTSIDE is a fresh
// directory of the agent's that a link in the attempt's directory leads to.

const LINK = 'outside';
/** Beside `work`: where results are handed over. */
export const HANDED_DIRECTORY = 'handed';
/** On a disk, where /tmp is often in memory. */
const USUAL_PARENT = '/var/tmp';

/** Makes a working directory that this user can reach, and gives its path. */
export function lendWorkDirectory(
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

/** When the attempt has ended: what it left goes to its other files, out of the reach of later jobs of that user. Never throws. */
export function takeBackWorkDirectory(files: AttemptDirectory): void {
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
    // On another file system it stays, closed, until the attempt is pruned.
  }
}

/** What the attempt has outside the data directory. The host may have cleaned that up, and anybody may have taken its name since. */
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
