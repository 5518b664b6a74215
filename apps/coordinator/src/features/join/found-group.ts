import { createHash } from 'node:crypto';
import { sleep, TypedError } from '@synod/base';
import type { Logger, Timers } from '@synod/base';
import { UsageError } from '@synod/config';
import type { MemberSet } from '@synod/consensus';
import { memberSetFromWire } from '@synod/contracts';
import { apiError, callUnary, checkCallerName, ClientPool, createRpcServer, RpcError, unary } from '@synod/rpc';
import type { RpcSecurity, RpcServer } from '@synod/rpc';
import type { LogIdentity } from '@synod/storage';
import { services } from '@synod/wire';
import type { WireGreetRequest, WireGreetResponse, WireGroupIdentity } from '@synod/wire';
import { EXIT_STATUS, howToReplace } from '../../kernel/death.js';
import type { FirstStart } from '../../kernel/members/first-start.js';
import type { Member } from '../../kernel/members/member.js';
import { foundingGuard } from './founding-guard.js';
import { refuseAll } from './refuse-all.js';

export interface FoundingModules {
  readonly id: string;
  readonly clusterName: string;
  /** All initial members, including this coordinator, sorted by id. */
  readonly members: readonly Member[];
  readonly listen: string;
  readonly first: FirstStart;
  readonly needsTokens: boolean;
  /** If set, this member only looks for an existing group. The error is thrown where a group would be founded. */
  readonly refusal?: Error | undefined;
  readonly security: RpcSecurity;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const GROUP_ID = 0;
const GREET_INTERVAL_MS = 100;
const GREET_DEADLINE_MS = 1_000;
const LOG_INTERVAL_MS = 5_000;

/**
 * Founds a new group of coordinators. Each member asks all the others for the id of their data directory. The group is
 * founded only once every member has answered and all directories are empty. The cluster id and the first slot number
 * are derived from the answers, so every member computes the same values.
 *
 * Answers from a majority would not be enough. If two of three members lost their disks, those two would found a new,
 * empty group, although the third still has the real group's data.
 *
 * If the group already exists but doesn't list this member with its current data directory, `whenExcluded` decides the
 * result. By default it throws. If `whenExcluded` returns undefined, all members are asked again, because the group may
 * have lost its last disk in the meantime.
 */
export async function foundGroup(
  modules: FoundingModules,
  whenExcluded: (group: WireGroupIdentity) => Promise<LogIdentity | undefined> = (group) =>
    Promise.reject(excluded(modules, group)),
): Promise<LogIdentity> {
  const { id, members, first } = modules;
  const answers = new Map<string, FirstStart>([[id, first]]);
  if (members.length === 1) return foundedBy(modules, answers);
  const missing = (): Member[] => members.filter((member) => !answers.has(member.id));
  const others = members.filter((member) => member.id !== id);
  const server = await startFoundingServer(modules, missing);
  const clients = new ClientPool(services.PaxosService, modules.security, { isFounding: true });
  /** The last error from each member that hasn't answered, by member id. */
  const reasons = new Map<string, string>();
  try {
    for (let waitedMs = 0; ; waitedMs += GREET_INTERVAL_MS) {
      // Members that have answered are asked again, because they may have founded the group with one that is now down.
      const replies = await Promise.all(others.map((member) => greet(modules, clients, member, reasons)));
      const group = replies.find((reply) => reply?.group)?.group;
      if (group) {
        const identity = adoptExistingGroup(modules, group) ?? (await whenExcluded(group));
        if (identity !== undefined) return identity;
        // A member whose directory was empty may have joined that group in the meantime.
        answers.clear();
        answers.set(id, first);
        continue;
      }
      for (const reply of replies) {
        if (reply !== undefined) answers.set(reply.from, { storageId: reply.storageId, base: Number(reply.base) });
      }
      if (missing().length === 0) return foundedBy(modules, answers);
      if (waitedMs % LOG_INTERVAL_MS === 0) {
        modules.logger.info(
          { waitsFor: missing().map((member) => ({ ...member, reason: reasons.get(member.id) })) },
          modules.refusal?.message ?? 'a new group is founded by all of its members together: waiting for the others',
        );
      }
      await sleep(modules.timers, GREET_INTERVAL_MS);
      modules.signal.throwIfAborted();
    }
  } finally {
    clients.close();
    await server.stop(0);
  }
}

/**
 * Starts a temporary server for use while the cluster is being created. It tells the other initial members the id of
 * this member's data directory, and answers all other calls with UNAVAILABLE.
 */
async function startFoundingServer(modules: FoundingModules, missing: () => readonly Member[]): Promise<RpcServer> {
  const { security, logger, first, listen } = modules;
  const server = createRpcServer({ security, logger, reflection: false, guard: foundingGuard(security) });
  if (modules.refusal !== undefined) {
    // The others must not take this directory for an empty one, so their greetings are refused too.
    refuseAll(server, () => `${modules.id} has lost its log, and waits for a group to join: see its log output`, {});
    await server.listen(listen);
    return server;
  }
  const why = (): string =>
    `A new group is founded by all of its members together: ${modules.id} waits for ${missing()
      .map(({ id, address }) => `${id} at ${address}`)
      .join(' and ')}`;
  refuseAll(server, why, {
    greet: unary((request: WireGreetRequest, call) => {
      checkCallerName(request.nodeId, call);
      checkSameOptions(modules, request);
      return { storageId: first.storageId, base: first.base };
    }),
  });
  await server.listen(listen);
  return server;
}

function checkSameOptions({ id, clusterName, members, needsTokens }: FoundingModules, caller: WireGreetRequest): void {
  const own = describeOptions(clusterName, needsTokens, members);
  const others = describeOptions(
    caller.clusterName,
    caller.needsTokens,
    caller.members.map(({ nodeId, address }) => ({ id: nodeId, address })),
  );
  if (own === others) return;
  throw apiError(
    'OTHER_GROUP',
    `${id} was started with ${own}, but ${caller.nodeId} with ${others}: start all with the same options`,
  );
}

function describeOptions(clusterName: string, needsTokens: boolean, members: readonly Member[]): string {
  return `--access ${needsTokens ? 'tokens' : 'open'} --cluster-name ${clusterName} --initial-members ${members.map(({ id, address }) => `${id}=${address}`).join(',')}`;
}

/** Asks another initial member for the id of its data directory. Returns undefined if that member is unreachable. */
async function greet(
  { id, clusterName, members, first, needsTokens }: FoundingModules,
  clients: ClientPool<InstanceType<(typeof services)['PaxosService']>>,
  to: Member,
  reasons: Map<string, string>,
): Promise<(WireGreetResponse & { readonly from: string }) | undefined> {
  const named = members.map((member) => ({ nodeId: member.id, address: member.address }));
  const request = { clusterName, members: named, nodeId: id, storageId: first.storageId, needsTokens };
  try {
    return {
      ...(await callUnary(clients.get(to.address), 'greet', request, { deadlineMs: GREET_DEADLINE_MS })),
      from: to.id,
    };
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'OTHER_GROUP') throw usageError('initial-members', error.message);
    if (error instanceof RpcError && error.status === 'UNIMPLEMENTED') {
      throw usageError(
        'initial-members',
        `${to.id} at ${to.address} runs a version of synod that can't found a group with this one`,
      );
    }
    if (error instanceof RpcError && ['UNAUTHENTICATED', 'PERMISSION_DENIED'].includes(error.status))
      throw usageError('tls-cert', `${to.id} at ${to.address} refuses this coordinator: ${error.message}`);
    reasons.set(to.id, (error as Error).message);
    return undefined;
  }
}

/**
 * Handles a peer's reply that the group of coordinators already exists. If the group lists this member with its current
 * data directory, returns the cluster identity to store in this member's log. Otherwise returns undefined.
 */
function adoptExistingGroup({ id, first }: FoundingModules, group: WireGroupIdentity): LogIdentity | undefined {
  const set = memberSetFromWire(group.members);
  const own = set.members.find(({ nodeId }) => nodeId === id);
  if (own?.storageId !== first.storageId) return undefined;
  return identityOf({ id, first, needsTokens: group.needsTokens }, group.clusterId, Number(group.base), set);
}

/** Returns the startup error for a group that exists, but doesn't list this member with its current data directory. */
function excluded({ id, members }: FoundingModules, group: WireGroupIdentity): Error {
  const own = memberSetFromWire(group.members).members.find(({ nodeId }) => nodeId === id);
  const others = members.filter((member) => member.id !== id).map(({ address }) => address);
  if (own === undefined) {
    return usageError(
      'initial-members',
      `the group ${group.clusterId} is there already, without ${id}: ${howToReplace('ID', others)}`,
    );
  }
  return new DirectoryUnknown(
    { code: 'directoryUnknown', clusterId: group.clusterId },
    `the others know ${id} with another data directory than this empty one. If its disk was lost or replaced, ${howToReplace(id, others)}`,
  );
}

/**
 * Thrown when the other coordinators know this member by a different data directory, for example because its disk was
 * replaced. The exit status tells a process supervisor not to restart the coordinator.
 */
class DirectoryUnknown extends TypedError<{ readonly code: 'directoryUnknown'; readonly clusterId: string }> {
  readonly exitStatus = EXIT_STATUS.storageIdRefused;
}

function foundedBy(modules: FoundingModules, answers: ReadonlyMap<string, FirstStart>): LogIdentity {
  if (modules.refusal !== undefined) throw modules.refusal;
  const storageIds = modules.members.map(({ id }) => answers.get(id)?.storageId ?? '');
  const digest = createHash('sha256').update(storageIds.join('\n')).digest('hex').slice(0, 12);
  const base = Math.max(...[...answers.values()].map((answer) => answer.base));
  const members = modules.members.map(({ id: nodeId, address }, index) => {
    return { nodeId, address, storageId: storageIds[index] ?? '', votes: true };
  });
  return identityOf(modules, `${modules.clusterName}-${digest}`, base, { version: 0, members });
}

function identityOf(
  { id, first, needsTokens }: Pick<FoundingModules, 'id' | 'first' | 'needsTokens'>,
  clusterId: string,
  base: number,
  set: MemberSet,
): LogIdentity {
  const initialMembers = set.members.map(({ nodeId, address, storageId }) => ({ id: nodeId, address, storageId }));
  const joined = set.version === 0 ? {} : { joined: set };
  return {
    formatVersion: 1,
    clusterId,
    groupId: GROUP_ID,
    nodeId: id,
    storageId: first.storageId,
    initialMembers,
    base,
    ...joined,
    ...(needsTokens ? { needsTokens } : {}),
  };
}

function usageError(option: string, message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, message);
}
