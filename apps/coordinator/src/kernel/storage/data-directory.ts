import { createHash, randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '@synod/base';
import type { Clock, Logger, Timers } from '@synod/base';
import { UsageError } from '@synod/config';
import type { JobsStateMachine } from '@synod/jobs';
import { hasStoredLog, migrateDirectory } from '@synod/migrations';
import {
  isFormatted,
  openCheckpointStore,
  openLogStore,
  readIdentityFile,
  releaseBallastIfFull,
  requireRoom,
  SnapshotDirectory,
} from '@synod/storage';
import type { CheckpointStore, LogIdentity, LogStore } from '@synod/storage';
import { DEFAULT_HISTORY_LIMITS } from '../history/history.js';
import type { History, HistoryLimits } from '../history/history.js';
import { toBlocks } from '../history/history-blocks.js';
import { openHistory } from '../history/open-history.js';
import type { Member } from '../members/member.js';
import { membersOf, Roster } from '../members/roster.js';
import type { SnapshotInbox, SnapshotSource } from '../snapshots/snapshot-source.js';
import { ownVolume } from './own-volume.js';
import { hasHadLog } from './data-files.js';

export interface DurableOptions {
  readonly directory: string;
  readonly id: string;
  /** This coordinator's address. Used only when it founds a new cluster as the sole member. */
  readonly address: string;
  readonly clusterName: string;
  readonly initialMembers: readonly Member[] | undefined;
  /**
   * The cluster id and member identity to write into a new data directory. The default describes a new cluster of
   * `initialMembers`. Without `initialMembers`, it describes a cluster of this coordinator alone.
   */
  readonly identityIfNew?: LogIdentity | undefined;
  /** Retention limits for finished jobs; default: {@link DEFAULT_HISTORY_LIMITS}. */
  readonly history?: HistoryLimits | undefined;
  /** A log to use in place of the one in the directory. */
  readonly log?: LogStore | undefined;
}

export interface Durable {
  readonly log: LogStore;
  /** The checkpoint of the state, which is written in the background. */
  readonly checkpoint: CheckpointStore;
  /** Stores outgoing snapshots for other members, and an incoming snapshot during its download. */
  readonly snapshots: SnapshotSource & SnapshotInbox & { close(): Promise<void> };
  readonly history: History;
  readonly roster: Roster;
  /**
   * The state that a restore or disaster recovery has just written to the checkpoint, if any. Startup uses this object
   * to avoid reading the checkpoint back from disk.
   */
  readonly checkpointed?: JobsStateMachine;
}

/** The id of the consensus group. A process runs only one group. */
export const GROUP_ID = 0;
const LOG_FORMAT_VERSION = 1;
/**
 * How long a snapshot that was made for one member may be reused for other members. A member that receives a snapshot
 * also needs the log entries that follow it. This time must be short, so that those entries have not been deleted yet.
 */
const SNAPSHOT_REUSE_MS = 5_000;

export function logOf(directory: string): string {
  return join(directory, 'log');
}

/** Identifies the owner of a checkpoint. A checkpoint is valid only with the log of the member that wrote it. */
export function ownerOf({ clusterId, groupId, storageId }: LogIdentity): string {
  return `${clusterId}/${String(groupId)}/${storageId}`;
}

/** The inverse of {@link ownerOf}. */
export function parseOwner(owner: string): Pick<LogIdentity, 'clusterId' | 'groupId' | 'storageId'> {
  const [, clusterId, groupId, storageId] = /^(.+)\/(\d+)\/([^/]+)$/.exec(owner) ?? [];
  assert(clusterId !== undefined && storageId !== undefined, 'an owner names a cluster, a group and a storage id');
  return { clusterId, groupId: Number(groupId), storageId };
}

/** Whether the data directory has the log of a member of a group. That log may be damaged. */
export function isMember(directory: string): boolean {
  const log = logOf(directory);
  // If only the file `identity` is gone, opening the log writes it again.
  return isFormatted(log) || (hasHadLog(directory) && hasStoredLog(log));
}

/**
 * Opens the data directory. It is formatted if it is new, and converted if it has the formats of an earlier version.
 * Throws if the directory belongs to another node, or if the ids in `initialMembers` differ from those at the first
 * start. The members' addresses may have changed.
 */
export async function openDurable(
  options: DurableOptions,
  modules: { readonly clock: Clock; readonly timers: Timers; readonly logger: Logger },
): Promise<Durable> {
  const { clock, timers, logger } = modules;
  // A start with wrong options must not convert the directory, because its release could then no longer open it.
  const storedIdentity = options.log?.identity ?? (await readIdentityFile(logOf(options.directory)));
  if (storedIdentity !== undefined) checkIdentity(storedIdentity, options);
  await migrateDirectory(options.directory, { toBlocks, withoutLog: options.log !== undefined, logger });
  await mkdir(options.directory, { recursive: true });
  const alone = [{ id: options.id, address: options.address }];
  for (const directory of [options.directory, ownVolume(logOf(options.directory))]) {
    if (directory === undefined || (await releaseBallastIfFull(directory)) !== 'released') continue;
    logger.error(
      { directory },
      'no room on the disk: the ballast file was deleted so that this coordinator can start; free or add space',
    );
  }
  const opened: { close(): Promise<void> }[] = [];
  try {
    const log =
      options.log ??
      (await openLogStore({
        directory: logOf(options.directory),
        identityIfNew: () => options.identityIfNew ?? newIdentity(options, options.initialMembers ?? alone),
        leastIncarnation: clock.wallMs(),
        logger,
      }));
    opened.push(log);
    checkIdentity(log.identity, options);
    const { clusterId, groupId } = log.identity;
    const checkpoint = await openCheckpointStore({ directory: options.directory, owner: ownerOf(log.identity) });
    opened.push(checkpoint);
    const snapshots = await SnapshotDirectory.open({
      directory: options.directory,
      clusterId,
      groupId,
      image: checkpoint,
      reuseForMs: SNAPSHOT_REUSE_MS,
    });
    opened.push(snapshots);
    const limits = options.history ?? DEFAULT_HISTORY_LIMITS;
    const history = await openHistory(options.directory, checkpoint.state?.slot ?? 0, {
      clock,
      timers,
      logger,
      groupId: GROUP_ID,
      limits,
      requireRoom: (bytes) => requireRoom(join(options.directory, 'history'), bytes, 'working'),
    });
    opened.push({ close: () => history.stop() });

    const roster = new Roster(options.id, membersOf(log.identity));
    for (const { id, address } of movedTo(log.identity, options)) roster.suggestAddress(id, address);
    return { log, checkpoint, snapshots, history, roster };
  } catch (error) {
    for (const store of opened.reverse()) await store.close();
    throw error;
  }
}

/**
 * Creates the identity of a new cluster. The cluster id is derived from the cluster name and the initial members. All
 * founding coordinators therefore compute the same id, and clusters with different names or members get different ids.
 */
function newIdentity(options: DurableOptions, members: readonly Member[]): LogIdentity {
  const text = members.map(({ id, address }) => `${id}=${address}`).join(',');
  const digest = createHash('sha256').update(`${options.clusterName}\n${text}`).digest('hex').slice(0, 12);
  return {
    formatVersion: LOG_FORMAT_VERSION,
    clusterId: `${options.clusterName}-${digest}`,
    groupId: GROUP_ID,
    nodeId: options.id,
    storageId: randomUUID(),
    initialMembers: members,
  };
}

function checkIdentity(identity: LogIdentity, options: DurableOptions): void {
  if (identity.nodeId !== options.id) {
    throw new UsageError(
      { code: 'invalidCombination', option: 'id' },
      `--data ${options.directory} belongs to coordinator ${identity.nodeId}, not ${options.id}: ` +
        `start it with --id ${identity.nodeId}, or give ${options.id} a directory of its own`,
    );
  }
  const { initialMembers } = options;
  if (initialMembers === undefined || identity.joined !== undefined) return;
  if (idsOf(initialMembers) === idsOf(identity.initialMembers)) return;
  throw new UsageError(
    { code: 'invalidCombination', option: 'initial-members' },
    `--initial-members differs from those that --data ${options.directory} was first started with ` +
      `(${textOf(identity.initialMembers)}): leave the option out, or start a new group in an empty directory`,
  );
}

/**
 * Returns the other members whose address in `--initial-members` has changed since this coordinator's first start. If
 * all members get new addresses at once, they can find each other only through that flag.
 */
function movedTo(identity: LogIdentity, { id: own, initialMembers = [] }: DurableOptions): readonly Member[] {
  const first = membersOf(identity).members;
  return initialMembers.filter(
    ({ id, address }) => id !== own && !first.some((member) => member.nodeId === id && member.address === address),
  );
}

function idsOf(members: readonly Member[]): string {
  return members.map(({ id }) => id).join();
}

function textOf(members: readonly Member[]): string {
  return members.map(({ id, address }) => `${id}=${address}`).join(',');
}

export async function closeDurable({ log, checkpoint, snapshots, history }: Durable): Promise<void> {
  await snapshots.close();
  await Promise.all([checkpoint.close(), history.stop(), log.close()]);
}
