import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Logger } from '@synod/base';
import { UsageError } from '@synod/config';
import { succeed } from '@synod/consensus';
import type { FormerGroup, Slot } from '@synod/consensus';
import { decodeCommands } from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import type { RpcSecurity } from '@synod/rpc';
import type { LogIdentity } from '@synod/storage';
import type { FoundingAccess } from '../../api/access/access-options.js';
import { advice } from '../../kernel/death.js';
import { firstStart } from '../../kernel/members/first-start.js';
import { membersOf } from '../../kernel/members/roster.js';
import { newMachine } from '../../kernel/replica/replication.js';
import { restoreModules } from '../../kernel/snapshots/catch-up.js';
import { EntryFailure } from '../../kernel/state/entry-failure.js';
import { recoverState } from '../../kernel/state/load-state.js';
import { ReplicatedState } from '../../kernel/state/replicated-state.js';
import { closeDurable, isMember, openDurable } from '../../kernel/storage/data-directory.js';
import type { Durable, DurableOptions } from '../../kernel/storage/data-directory.js';
import { hasHadLog } from '../../kernel/storage/data-files.js';
import { logLost } from '../../kernel/storage/lost-log.js';
import { copyHistoryBefore } from './before-slot/former-history.js';
import { readStateBeforeSlot } from './before-slot/state-before-slot.js';
import type { StateBeforeSlot } from './before-slot/state-before-slot.js';
import { checkMajorityLost, checkOthersStopped } from './running-members.js';
import { seedGroup } from './restore-backup.js';
import { applyAll, orderSurvivors, withSurvivors } from './survivors.js';
import type { Survivor } from './survivors.js';
import { recoverAtomically } from './unfinished.js';
import { replaceUnreadableLog } from './unreadable-log.js';

export interface RecoverOptions
  extends Omit<DurableOptions, 'initialMembers' | 'identityIfNew' | 'log'>, Pick<FoundingAccess, 'access'> {
  /** The value of `--initial-members`. It is used only if no file names the members any more. */
  readonly initialMembers?: DurableOptions['initialMembers'];
  /** The data directories of the other surviving members. */
  readonly survivors: readonly string[];
  /** If true, the recovery continues even if log entries that may have been acknowledged are unreadable or left out. */
  readonly acceptLoss: boolean;
  /** If set, the entries from this slot on are left out, and the new group is frozen until it is released. */
  readonly beforeSlot?: Slot | undefined;
}

interface RecoverModules {
  readonly clock: Clock;
  readonly timers: Parameters<typeof openDurable>[1]['timers'];
  readonly logger: Logger;
  readonly featureLevel: number;
  readonly security: RpcSecurity;
  /** Prints plain text for the operator. */
  readonly print: (text: string) => void;
}

/** The state that the new group starts from. It has the fields of `StateBeforeSlot` if entries are left out. */
interface FormerState extends Partial<StateBeforeSlot> {
  readonly state: ReplicatedState;
  readonly identity: LogIdentity;
}

const LISTING_FILE = 'omitted-entries.txt';

/**
 * Recovers from the loss of a majority of the coordinators, by creating a new group with this coordinator as its only
 * member. Every log entry found on a surviving member is kept, because a client may have been told that it succeeded.
 * With `beforeSlot`, it instead recovers from an entry that stops every coordinator, and keeps only the entries before
 * that one. The new group gets a new cluster id and higher slot numbers, so it can't be mistaken for the old one.
 */
export async function recoverGroup(options: RecoverOptions, modules: RecoverModules): Promise<Durable> {
  const { directory } = options;
  if (!isMember(directory) && !hasHadLog(directory)) {
    throw new UsageError(
      { code: 'invalidValue', option: 'data' },
      `--data ${directory} belongs to no member of a group: give the data directory of a surviving member`,
    );
  }
  const formerState = await withSurvivors(options.survivors, directory, (others) =>
    readFormerState(options, others, modules).catch((error: unknown) => {
      throw withAdvice(error, options);
    }),
  );
  const { state, identity, isInHistory = false } = formerState;
  const { clusterId } = identity;
  const newId = await recoverAtomically(directory, (aside) => createGroup(options, formerState, aside, modules), {
    withHistory: isInHistory,
  });
  modules.logger.warn(
    { former: clusterId, clusterId: newId },
    'the group was recreated with only this member: let others join, and never start its former members again',
  );
  return { ...(await openDurable(durableOptions(options), modules)), checkpointed: state.machine };
}

/** Creates the new group in the data directory, and returns its cluster id. `aside` holds the old group's files. */
async function createGroup(
  options: RecoverOptions,
  { state, identity, omission, usedThrough = state.appliedSlot, isInHistory, listing }: FormerState,
  aside: string,
  modules: RecoverModules,
): Promise<string> {
  const { clusterId, formerClusterIds = [] } = identity;
  const wallMs = modules.clock.wallMs();
  const { storageId } = await firstStart(options.directory, wallMs);
  const former = { clusterId, formerClusterIds, slot: usedThrough, atMs: wallMs };
  const identityIfNew = loneIdentity(options, storageId, former, wallMs);
  const durable = await openDurable(durableOptions(options, identityIfNew), modules);
  try {
    if (omission !== undefined && isInHistory) await copyHistoryBefore(omission.beforeSlot, aside, durable.history);
    await seedGroup(durable, state.machine, omission && wallMs, omission);
  } finally {
    await closeDurable(durable);
  }
  if (listing !== undefined) {
    await writeFile(join(aside, LISTING_FILE), listing, { flush: true });
    modules.print(
      `The old files are kept in ${aside}, with this list in ${LISTING_FILE}.\n` +
        'The cluster is frozen. Cancel, pause or delete what caused the failure, and then run: synod cluster release\n',
    );
  }
  return identityIfNew.clusterId;
}

/** Gives the failure of an entry the same advice as when it stops a running coordinator. */
function withAdvice(error: unknown, { id: nodeId, directory }: RecoverOptions): unknown {
  if (!(error instanceof EntryFailure)) return error;
  const { code: cause, slot } = error.facts;
  const message = advice({ nodeId, directory, reason: error.message, cause, slot });
  return new EntryFailure(error.facts, message, { cause: error.cause });
}

function durableOptions(
  { directory, id, address, clusterName, history }: RecoverOptions,
  identityIfNew?: LogIdentity,
): DurableOptions {
  return { directory, id, address, clusterName, history, initialMembers: undefined, identityIfNew };
}

/**
 * Creates the identity for a restored or recovered cluster. It has a single member and a new, unique cluster id, and
 * continues from the state of the `former` cluster.
 */
export function loneIdentity(
  {
    id,
    address,
    clusterName,
    access,
  }: Pick<DurableOptions, 'id' | 'address' | 'clusterName'> & Pick<FoundingAccess, 'access'>,
  storageId: string,
  former: FormerGroup,
  wallMs: number,
): LogIdentity {
  const succession = succeed(former, `${clusterName}-${randomBytes(6).toString('hex')}`, wallMs);
  const initialMembers = [{ id, address, storageId }];
  return {
    formatVersion: 1,
    groupId: 0,
    nodeId: id,
    storageId,
    initialMembers,
    ...succession,
    ...(access === 'tokens' ? { needsTokens: true } : {}),
  };
}

/**
 * Returns the identity of the group that is being recovered, and that group's state after applying all log entries
 * found on the surviving members, or those before `beforeSlot`.
 */
async function readFormerState(
  options: RecoverOptions,
  others: readonly Survivor[],
  modules: RecoverModules,
): Promise<FormerState> {
  const { durable, isLogLost } = await openFormerMember(options, modules);
  const { log, checkpoint, history } = durable;
  const { identity } = log;
  try {
    const { beforeSlot } = options;
    if (beforeSlot !== undefined) {
      const checkStopped = ({ members = membersOf(identity) }: JobsView) =>
        checkOthersStopped(identity, members, modules.security);
      const found = await readStateBeforeSlot({ ...options, beforeSlot }, durable, others, {
        ...modules,
        checkStopped,
      });
      return { ...found, identity };
    }
    const state = new ReplicatedState(newMachine(modules.featureLevel, identity.base), decodeCommands);
    state.onApplied((applied) => history.retired(applied.slot, applied.retired));
    const restoring = restoreModules(modules.clock, modules.featureLevel);
    const written = (): Promise<void> => history.written();
    const found = await recoverState({ restoring, log, checkpoint, state, written, logger: modules.logger });
    const hasNothing = isLogLost && found.imageSlot <= (identity.base ?? 0);
    if (hasNothing || found.chosenThroughSlot < found.trimmedThroughSlot) {
      const message = `--data ${options.directory} has lost its state: name another survivor, or restore a backup`;
      throw new UsageError({ code: 'invalidValue', option: 'data' }, message);
    }
    const own = { directory: options.directory, log, found };
    const ordered = orderSurvivors(own, others, { acceptLoss: options.acceptLoss, logger: modules.logger });
    const memberSet = state.view.members ?? membersOf(identity);
    // A lone member is its own majority, but can't go on if it has lost entries.
    const isStuckAlone = memberSet.members.length === 1 && (isLogLost || found.unknownSlots.length > 0);
    if (!isStuckAlone) await checkMajorityLost(identity, memberSet, modules.security);
    await applyAll(state, own, ordered, written);
    return { state, identity };
  } finally {
    await closeDurable(durable);
  }
}

/** Opens the data directory. If its log is gone or unreadable and a loss is accepted, an empty log takes its place. */
async function openFormerMember(
  options: RecoverOptions,
  modules: RecoverModules,
): Promise<{ readonly durable: Durable; readonly isLogLost: boolean }> {
  try {
    if (!isMember(options.directory)) throw await logLost(options);
    return { durable: await openDurable(durableOptions(options), modules), isLogLost: false };
  } catch (error) {
    if (!options.acceptLoss || options.beforeSlot !== undefined) throw error;
    const log = await replaceUnreadableLog(options, error, modules.logger);
    return { durable: await openDurable({ ...durableOptions(options), log }, modules), isLogLost: true };
  }
}
