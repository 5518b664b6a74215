import { FollowedCluster } from '@synod/rpc';
import type { Followed } from '@synod/rpc';
import { readJsonFile, writeJsonFile, type DataDirectory } from '../../shared/storage/data-directory.js';
import { errnoOf } from '../../shared/platform/platform.js';
import { AgentError } from '../base/errors.js';

interface StoredIdentity {
  readonly workerId: string;
  readonly incarnation: number;
  readonly followed?: Followed;
}

/**
 * Chooses, stores and returns the worker's incarnation, a number that must be higher at every start. Normally it is the
 * current Unix time, which rises even if the data directory was wiped. If the clock was set back, the previous
 * incarnation plus one is used instead. The caller must hold the data directory's lock.
 */
export function nextIncarnation(directory: DataDirectory, workerId: string, wallMs: number): number {
  const stored = readJsonFile(directory.incarnationFile) as StoredIdentity | undefined;
  if (stored !== undefined && stored.workerId !== workerId) {
    throw new AgentError(
      { code: 'workerIdChanged', workerId, previous: stored.workerId },
      `${directory.root} belongs to worker '${stored.workerId}', not '${workerId}': use another --data directory, or give --id ${stored.workerId}`,
    );
  }
  const incarnation = Math.max(wallMs, (stored?.incarnation ?? 0) + 1);
  writeJsonFile(directory.incarnationFile, { ...stored, workerId, incarnation } satisfies StoredIdentity);
  return incarnation;
}

/** Loads the record of which cluster this worker belongs to. The record is kept across restarts. */
export function followedCluster(directory: DataDirectory): FollowedCluster {
  const stored = readJsonFile(directory.incarnationFile) as StoredIdentity;
  return new FollowedCluster(stored.followed, (followed) => {
    try {
      writeJsonFile(directory.incarnationFile, { ...stored, followed } satisfies StoredIdentity);
    } catch (error) {
      // Ignore file system errors such as a full disk, so that the worker stays connected. The write is tried again
      // when a newer fencing token arrives.
      if (errnoOf(error) === '') throw error;
    }
  });
}
