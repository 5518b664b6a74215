import { randomBytes } from 'node:crypto';
import type { Clock, Logger } from '@synod/base';
import { UsageError } from '@synod/config';
import { succeed } from '@synod/consensus';
import type { FormerGroup, MemberSet } from '@synod/consensus';
import { decodeCommand } from '@synod/contracts';
import { callUnary, ClientPool } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import type { LogIdentity } from '@synod/storage';
import { services } from '@synod/wire';
import type { FoundingAccess } from '../../api/access/access-options.js';
import { firstStart } from '../../kernel/members/first-start.js';
import { membersOf } from '../../kernel/members/roster.js';
import { newMachine } from '../../kernel/replica/replication.js';
import { restoreModules } from '../../kernel/snapshots/catch-up.js';
import { recoverState } from '../../kernel/state/load-state.js';
import { ReplicatedState } from '../../kernel/state/replicated-state.js';
import { closeDurable, isMember, openDurable } from '../../kernel/storage/data-directory.js';
import type { Durable, DurableOptions } from '../../kernel/storage/data-directory.js';
import { seedGroup } from './restore-backup.js';
import { applyAll, orderSurvivors, withSurvivors } from './survivors.js';
import type { Survivor } from './survivors.js';
import { recoverAtomically } from './unfinished.js';

export interface RecoverOptions
  extends Omit<DurableOptions, 'initialMembers' | 'identityIfNew'>, Pick<FoundingAccess, 'access'> {
  /** The data directories of the other surviving members. */
  readonly survivors: readonly string[];
  /** If true, the recovery continues even if some log entries on the surviving members are unreadable. */
  readonly acceptLoss: boolean;
}

interface RecoverModules {
  readonly clock: Clock;
  readonly timers: Parameters<typeof openDurable>[1]['timers'];
  readonly logger: Logger;
  readonly featureLevel: number;
  readonly security: RpcSecurity;
}

/** How long another member may take to respond before it counts as lost. */
const ANSWER_DEADLINE_MS = 2_000;

/**
 * Recovers from the loss of a majority of the coordinators, by creating a new group with this coordinator as its only
 * member. Every log entry found on a surviving member is kept, because a client may have been told that it succeeded.
 * The new group gets a new cluster id and higher slot numbers, so it can't be mistaken for the old one.
 */
export async function recoverGroup(options: RecoverOptions, modules: RecoverModules): Promise<Durable> {
  const { directory } = options;
  if (!isMember(directory)) {
    throw new UsageError(
      { code: 'invalidValue', option: 'data' },
      `--data ${directory} belongs to no member of a group: give the data directory of a surviving member`,
    );
  }
  const { state, identity } = await withSurvivors(options.survivors, directory, (others) =>
    readFormerState(options, others, modules),
  );
  const { clusterId, formerClusterIds = [] } = identity;
  const newId = await recoverAtomically(directory, async () => {
    const wallMs = modules.clock.wallMs();
    const { storageId } = await firstStart(directory, wallMs);
    const former = { clusterId, formerClusterIds, slot: state.appliedSlot, atMs: wallMs };
    const identityIfNew = loneIdentity(options, storageId, former, wallMs);
    const durable = await openDurable(durableOptions(options, identityIfNew), modules);
    await seedGroup(durable, state.machine).finally(() => closeDurable(durable));
    return identityIfNew.clusterId;
  });
  modules.logger.warn(
    { former: clusterId, clusterId: newId },
    'the group was recreated with only this member: let others join, and never start its former members again',
  );
  return { ...(await openDurable(durableOptions(options), modules)), checkpointed: state.machine };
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
 * found on the surviving members.
 */
async function readFormerState(
  options: RecoverOptions,
  others: readonly Survivor[],
  modules: RecoverModules,
): Promise<{ readonly state: ReplicatedState; readonly identity: LogIdentity }> {
  const durable = await openDurable(durableOptions(options), modules);
  const { log, checkpoint, history } = durable;
  const { identity } = log;
  try {
    const state = new ReplicatedState(newMachine(modules.featureLevel, identity.base), decodeCommand);
    state.onApplied((applied) => history.retired(applied.slot, applied.retired));
    const restoring = restoreModules(modules.clock, modules.featureLevel);
    const written = (): Promise<void> => history.written();
    const found = await recoverState({ restoring, log, checkpoint, state, written, logger: modules.logger });
    if (found.chosenThroughSlot < found.trimmedThroughSlot) {
      const message = `--data ${options.directory} has lost its state: name another survivor, or restore a backup`;
      throw new UsageError({ code: 'invalidValue', option: 'data' }, message);
    }
    const own = { directory: options.directory, log, found };
    const ordered = orderSurvivors(own, others, { acceptLoss: options.acceptLoss, logger: modules.logger });
    await checkMajorityLost(identity, state.view.members ?? membersOf(identity), modules.security);
    await applyAll(state, own, ordered, written);
    return { state, identity };
  } finally {
    await closeDurable(durable);
  }
}

/**
 * Throws if a majority of the old group's members still responds, because that group is working and must not be
 * recovered. Recovering anyway would create a second group, which would shut down the old members and lose their data.
 */
async function checkMajorityLost(
  { nodeId, clusterId }: LogIdentity,
  { members }: Pick<MemberSet, 'members'>,
  security: RpcSecurity,
): Promise<void> {
  const voters = members.filter(({ votes }) => votes);
  const clients = new ClientPool(services.PaxosService, security);
  const isReachable = async (member: (typeof voters)[number]): Promise<boolean> => {
    if (member.nodeId === nodeId) return true;
    try {
      const client = clients.get(member.address);
      const { group } = await callUnary(client, 'greet', { nodeId }, { deadlineMs: ANSWER_DEADLINE_MS });
      return group?.clusterId === clusterId;
    } catch {
      return false;
    }
  };
  const reachable = await Promise.all(voters.map(isReachable));
  clients.close();
  const answering = voters.filter((_, index) => reachable[index]).map((member) => member.nodeId);
  if (answering.length * 2 <= voters.length) return;
  const message = `the group isn't lost: ${answering.join(', ')} of its ${voters.length} members are enough to go on. Start without --recover`;
  throw new UsageError({ code: 'invalidCombination', option: 'recover' }, message);
}
