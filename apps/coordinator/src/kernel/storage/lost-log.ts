import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { TypedError } from '@synod/base';
import { readCheckpointOwner, readIdentityFile } from '@synod/storage';
import { EXIT_STATUS, howToReplace } from '../death.js';
import { logOf, ownerOf } from './data-directory.js';
import type { DurableOptions } from './data-directory.js';
import { readIdentityCopy } from './identity-copy.js';

/** The data directory lacks its log. The exit status tells a process supervisor not to restart the coordinator. */
export class LogLost extends TypedError<{ readonly code: 'logLost' | 'logForeign' }> {
  readonly exitStatus = EXIT_STATUS.logLost;
}

/** Returns the error for a data directory whose log is gone. It offers a recovery only if there is a checkpoint. */
export async function logLost({ directory, id }: Pick<DurableOptions, 'directory' | 'id'>): Promise<LogLost> {
  const restore = 'restore a backup into an empty directory with `synod cluster restore`';
  const withoutOthers =
    (await readCheckpointOwner(directory)) === undefined
      ? `${restore}, because there is no checkpoint to recover from`
      : `go on from the checkpoint with \`synod cluster recover --accept-loss --id ${id} --data ${directory}\` and the ` +
        `other usual options of ${id}, which loses what was acknowledged after that checkpoint; or ${restore}`;
  return new LogLost(
    { code: 'logLost' },
    `the log in ${logOf(directory)} is gone, although a member has used this data directory, so no new cluster is founded in it. ` +
      `If the log was moved or its volume isn't mounted, put it back. If no other member has its data, ${withoutOthers}. ` +
      `If the other members still work, ${howToReplace(id)}`,
  );
}

/** Throws `logForeign` if the log has been replaced with that of another data directory. */
export async function checkLogIsOwn(directory: string): Promise<void> {
  const own = await readIdentityCopy(directory);
  const found = await readIdentityFile(logOf(directory));
  if (own === undefined || found === undefined || own.storageId === found.storageId) return;
  // An earlier version may have recovered the member without updating the copy.
  const checkpointOwner = await readCheckpointOwner(directory);
  if (checkpointOwner === ownerOf(found)) return;
  // An earlier version may have founded a cluster while this log was away, and has then kept the log's checkpoint.
  if (checkpointOwner !== undefined && (await hasForeignCheckpoint(directory))) return;
  throw new LogLost(
    { code: 'logForeign' },
    `the log in ${logOf(directory)} comes from another data directory: it belongs to ${found.nodeId} of ${found.clusterId}, ` +
      `and the files beside it to ${own.nodeId} of ${own.clusterId}. Put each log back in its place, and start again`,
  );
}

async function hasForeignCheckpoint(directory: string): Promise<boolean> {
  return (await readdir(join(directory, 'image'))).some((name) => name.startsWith('data.mdb.foreign-'));
}
