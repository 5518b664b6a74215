import { chmodSync, mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

const GROUP_AND_OTHER_BITS = 0o077;
/** The sticky bit, which marks shared directories such as /tmp. */
const STICKY = 0o1000;

/**
 * Creates a directory if it is missing, and restricts access to its owner. Returns a warning if access can't be
 * restricted, for example on a volume owned by another user. Throws if the directory can't be created.
 */
export function restrictDirectory(directory: string): string | undefined {
  const path = resolve(directory);
  mkdirSync(path, { recursive: true });
  const { mode } = statSync(path);
  if ((mode & GROUP_AND_OTHER_BITS) === 0) return undefined;
  const isOpen = `other users of this host can look into ${path}`;
  if ((mode & STICKY) !== 0 || dirname(path) === path)
    return `${isOpen}, which they share: choose a directory below it`;
  try {
    chmodSync(path, mode & 0o7700);
    return undefined;
  } catch (error) {
    return `${isOpen}, and it can't be closed (${(error as NodeJS.ErrnoException).code}): choose a directory that this user owns`;
  }
}
