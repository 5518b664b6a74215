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
 * Stores and returns the incarnation (restart number) for this start. It exceeds every earlier incarnation, even if the
 * clock was set back, or if the directory is new (Unix time then exceeds the old directory's number). The caller must
 * hold the directory's lock.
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

/** Loads the record of which cluster this worker belongs to. The record is kept across restarts. */
export function followedCluster(directory: DataDirectory): FollowedCluster {
  const kept = readJsonFile(directory.incarnationFile) as Kept;
  return new FollowedCluster(kept.followed, (followed) => {
    try {
      writeJsonFile(directory.incarnationFile, { ...kept, followed } satisfies Kept);
    } catch (error) {
      // A full disk must not break the session. The record is written again with a later fencing token.
      if (errnoOf(error) === '') throw error;
    }
  });
}
