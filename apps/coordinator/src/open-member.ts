import type { Clock } from '@synod/base';
import { UsageError } from '@synod/config';
import type { LogIdentity } from '@synod/storage';
import { checkRestoredAccess, foundedWithTokens } from './api/access/access-options.js';
import type { FoundingAccess } from './api/access/access-options.js';
import { loneIdentity, recoverGroup } from './features/backup/recover-group.js';
import { BackupReader } from './features/backup/restore-backup.js';
import { checkEmpty, restoreAtomically, undoUnfinished } from './features/backup/unfinished.js';
import { foundOrAutoJoin } from './features/join/auto-join.js';
import { foundGroup } from './features/join/found-group.js';
import type { FoundingModules } from './features/join/found-group.js';
import { joinGroup } from './features/join/join-group.js';
import { firstStart, forgetFirstStart } from './kernel/members/first-start.js';
import { checkPeersAtStart } from './kernel/members/peer-checks.js';
import { restoreModules } from './kernel/snapshots/catch-up.js';
import { closeDurable, isMember, openDurable } from './kernel/storage/data-directory.js';
import type { Durable, DurableOptions } from './kernel/storage/data-directory.js';
import { hasHadLog } from './kernel/storage/data-files.js';
import { removeIdentityCopy, writeIdentityCopy } from './kernel/storage/identity-copy.js';
import { checkLogIsOwn, logLost } from './kernel/storage/lost-log.js';
import type { joining, recovering } from './options.js';

/**
 * The options that determine how this coordinator becomes a member of a cluster. With a new data directory, it founds a
 * cluster, joins one or restores a backup. With an existing data directory, it can recover a cluster that has lost its
 * majority.
 */
export interface OpenMemberOptions
  extends
    Omit<FoundingModules, 'members' | 'first' | 'needsTokens' | 'refusal'>,
    FoundingAccess,
    Omit<DurableOptions, 'initialMembers' | 'identityIfNew'> {
  readonly clock: Clock;
  readonly members: DurableOptions['initialMembers'];
  readonly joining: ReturnType<typeof joining>;
  readonly autoJoin: boolean;
  readonly restore: string | undefined;
  readonly backupKey: string | undefined;
  readonly secretsKeyFile?: string | undefined;
  readonly recovery: ReturnType<typeof recovering>;
  readonly featureLevel: number;
  /** Prints plain text for the operator. */
  readonly print: (text: string) => void;
}

/** Opens the data directory. If the directory is empty, first founds a group, joins a group or restores a backup. */
export async function openMember(options: OpenMemberOptions): Promise<Durable> {
  const durable = await openOrCreate(options);
  await forgetFirstStart(options.directory);
  await writeIdentityCopy(options.directory, durable.log.identity, options.logger);
  return durable;
}

async function openOrCreate(options: OpenMemberOptions): Promise<Durable> {
  const { directory, members, restore, recovery } = options;
  const storage = storageOf(options);
  const undone = await undoUnfinished(directory, restore !== undefined);
  if (undone !== undefined)
    options.logger.warn({ what: undone }, 'the last start was interrupted: its changes were rolled back');
  await checkPeersAtStart({ directory, members, joinAddresses: joinAddresses(options), security: options.security });
  await checkLogIsOwn(directory);
  if (recovery !== undefined) {
    return recoverGroup({ ...storage, ...recovery, initialMembers: members, access: options.access }, options);
  }
  if (isMember(directory)) {
    // With `--auto-join`, the list of members follows the size of the group, so it may differ from the first start's.
    const initialMembers = options.autoJoin ? undefined : members;
    const durable = await openDurable({ ...storage, initialMembers }, options);
    const { formerClusterIds, joined } = durable.log.identity;
    const wasRestored = formerClusterIds !== undefined && joined === undefined;
    if (restore === undefined) return durable;
    if (wasRestored) {
      // This is no error, because a unit file or a pod may keep the flag after the restore.
      const warning =
        `--restore ${restore} is not read, because --data ${directory} keeps the state of an earlier restore or recovery: ` +
        'remove the flag, or restore the backup into an empty directory';
      options.logger.warn({ warning }, 'a flag has no effect on this cluster');
      return durable;
    }
    await closeDurable(durable);
    const message = `--data ${directory} already belongs to a member of a group: restore the backup into an empty directory`;
    throw new UsageError({ code: 'invalidCombination', option: 'restore' }, message);
  }
  if (restore !== undefined) return restoreGroup(options, restore);
  const identityIfNew = await foundOrJoinGroup(options);
  // A member that has lost its log has now joined under a new identity.
  await removeIdentityCopy(directory);
  return openDurable({ ...storage, id: identityIfNew.nodeId, identityIfNew }, options);
}

function joinAddresses({ id, joining, autoJoin, members = [] }: OpenMemberOptions): readonly string[] {
  if (!autoJoin) return joining?.join ?? [];
  return members.filter((member) => member.id !== id).map(({ address }) => address);
}

/** Picks the options that concern the data directory. */
function storageOf({ directory, id, address, clusterName, history }: OpenMemberOptions): DurableOptions {
  return { directory, id, address, clusterName, history, initialMembers: undefined };
}

async function foundOrJoinGroup(options: OpenMemberOptions): Promise<LogIdentity> {
  const { id, address, members = [{ id, address }], clusterName, listen, security, timers, logger, signal } = options;
  // A member that has lost its log may join under a new id, as after the loss of its disk, but it never founds a group.
  const refusal = hasHadLog(options.directory) ? await logLost(options) : undefined;
  const mayJoin = options.joining !== undefined || (options.autoJoin && members.length > 1);
  if (refusal !== undefined && !mayJoin) throw refusal;
  const first = await firstStart(options.directory, options.clock.wallMs());
  if (options.joining !== undefined) {
    const { join, token, replaces } = options.joining;
    return joinGroup({ id, address, join, token, replaces, first, security, timers, logger, signal });
  }
  const needsTokens = foundedWithTokens(options, members.length);
  const founding = { id, clusterName, members, listen, first, needsTokens, refusal, security, timers, logger, signal };
  return options.autoJoin ? foundOrAutoJoin(founding, options) : foundGroup(founding);
}

async function restoreGroup(options: OpenMemberOptions, file: string): Promise<Durable> {
  const { directory, clock, featureLevel } = options;
  checkEmpty(directory);
  const backup = await BackupReader.open(file, options.backupKey ?? '');
  const { clusterId, formerClusterIds = [], slot, madeAtMs: atMs } = backup.header;
  const storage = storageOf(options);
  const checkpointed = await restoreAtomically(directory, async () => {
    const wallMs = clock.wallMs();
    const { storageId } = await firstStart(directory, wallMs);
    const identityIfNew = loneIdentity(options, storageId, { clusterId, formerClusterIds, slot, atMs }, wallMs);
    const durable = await openDurable({ ...storage, identityIfNew }, options);
    const { begin, decode } = restoreModules(clock, featureLevel);
    const modules = { clock, begin, decode, logger: options.logger };
    const restored = await backup
      .restoreInto(durable, modules, options.secretsKeyFile)
      .finally(() => closeDurable(durable));
    checkRestoredAccess(options, restored.access.mode());
    return restored;
  });
  return { ...(await openDurable(storage, options)), checkpointed };
}
