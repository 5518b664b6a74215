import { linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readJsonFile } from '../shared/storage/data-directory.js';
import { errnoOf } from '../shared/platform/platform.js';
import { isSameProcess, processIdentity } from '../shared/platform/process-table.js';
import { GuardError } from '../shared/platform/errors.js';

interface Holder {
  readonly pid: number;
  readonly identity: string;
}

/**
 * Locks a data directory so that only one guard process uses it, and returns a function that releases the lock. The
 * lock is a file that names the process holding it. The file is created with link(2), which fails if it already exists.
 * A file left by a dead process is moved away first. The lock from the storage library isn't used here, because the
 * guard must not load native modules.
 */
export function lockGuardDirectory(directory: string): () => void {
  const path = join(directory, 'guard.lock');
  const mine = join(directory, `guard.lock.${process.pid}`);
  writeFileSync(mine, JSON.stringify({ pid: process.pid, identity: processIdentity(process.pid) } satisfies Holder));
  try {
    for (;;) {
      try {
        linkSync(mine, path);
        return () => rmSync(path, { force: true });
      } catch (error) {
        if (errnoOf(error) !== 'EEXIST') throw error;
      }
      removeStale(directory, path);
    }
  } finally {
    rmSync(mine, { force: true });
  }
}

function removeStale(directory: string, path: string): void {
  const holder = readJsonFile(path) as Holder | undefined;
  if (holder !== undefined && isSameProcess(holder.pid, holder.identity)) throw running(directory, holder);
  const aside = `${path}.stale.${process.pid}`;
  try {
    renameSync(path, aside);
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return;
    throw error;
  }
  // The lock file was moved away because its owner was dead. But another process may have taken the lock between that
  // check and the move. If the moved file names a live process, put it back.
  const moved = readJsonFile(aside) as Holder | undefined;
  if (moved !== undefined && isSameProcess(moved.pid, moved.identity)) {
    renameSync(aside, path);
    throw running(directory, moved);
  }
  rmSync(aside, { force: true });
}

function running(directory: string, holder: Holder): GuardError {
  return new GuardError(
    { code: 'guardRunning', directory, pid: holder.pid },
    `process ${holder.pid} is the guard of ${directory} already; stop it or use another data directory`,
  );
}
