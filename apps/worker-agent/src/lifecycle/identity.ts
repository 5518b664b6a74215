import { FollowedCluster } from '@synod/rpc';
import type { Followed } from '@synod/rpc';
import { readJsonFile, writeJsonFile, type DataDirectory } from '../storage/data-directory.js';
import { errnoOf } from '../platform/platform.js';
import { AgentError } from '../errors.js';

interface Kept {
  readonly workerId: string;
  readonly incarnation: number;
  readonly followed?: Followed;
}

/**
 * The restart number of this start: above every earlier one, also when the clock was set back or the directory is new
 * (then Unix time is above what an earlier directory had). The directory's lock is held.
 */
export function nextIncarnation(directory: DataDirectory, workerId: string, wallMs: number): number {
  const kept = readJsonFile(directory.incarnationFile) as Kept | undefined;
  if (kept !== undefined && kept.workerId !== workerId) {
    throw new AgentError(
      { code: 'workerIdChanged', workerId, previous: kept.workerId },
      `${directory.root} belongs to worker '${kept.workerId}', not '${workerId}': use another --data directory, or give --id ${kept.workerId}`,
    );
  }
  const incarnation = Math.max(wallMs, (kept?.incarnation ?? 0) + 1);
  writeJsonFile(directory.incarnationFile, { ...kept, workerId, incarnation } satisfies Kept);
  return incarnation;
}

/** The cluster that this worker has followed, in this start or an earlier one. */
export function followedCluster(directory: DataDirectory): FollowedCluster {
  const kept = readJsonFile(directory.incarnationFile) as Kept;
  return new FollowedCluster(kept.followed, (followed) => {
    try {
      writeJsonFile(directory.incarnationFile, { ...kept, followed } satisfies Kept);
    } catch (error) {
      // Without room on the disk the session goes on; it is written down with a later token.
      if (errnoOf(error) === '') throw error;
    }
  });
}
