import { ZERO_BALLOT } from '@synod/consensus';
import type { MemberSet } from '@synod/consensus';
import type { CallContext } from '@synod/rpc';
import type { WireGroupIdentityInput } from '@synod/wire';
import type { Kernel, KernelInternals } from '../../kernel/kernel.js';
import type { Replication } from '../../kernel/replica/replication.js';
import { GROUP_ID } from '../../kernel/storage/data-directory.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import type { ForwardingModules } from './forwarding.js';
import { checkMember, groupIdentity, peerRpcs } from './peer-rpcs.js';
import type { PeerRpcModules } from './peer-rpcs.js';

export interface PeersOptions {
  readonly workers: Workers;
  readonly nodesRenewed: ForwardingModules['nodesRenewed'];
  readonly transport: Pick<Transport, 'registerStream' | 'callerAtFollower'>;
  readonly needsTokens: () => boolean;
}

/** Helpers for features that serve RPCs which coordinators call on each other. */
export interface Peers {
  /**
   * Throws if the calling coordinator is not a member of this consensus group, or if its data directory has been
   * replaced since it joined.
   */
  readonly checkMember: (asker: Parameters<typeof checkMember>[1], call: CallContext) => void;
  /** Describes this group to a coordinator that isn't a member yet. */
  readonly groupIdentity: (members: MemberSet) => WireGroupIdentityInput;
}

/** The RPCs that members call on each other: Paxos messages, requests forwarded to the leader, snapshots and history. */
export function peersFeature(
  kernel: Kernel & KernelInternals,
  { workers, nodesRenewed, transport, needsTokens }: PeersOptions,
) {
  const { identity, members, replication, catchUp, logger } = kernel;
  const { host } = replication;
  const modules: PeerRpcModules = {
    clusterId: identity.clusterId,
    groupId: GROUP_ID,
    base: identity.base ?? 0,
    formerClusterIds: identity.formerClusterIds ?? [],
    roster: members,
    needsTokens,
    logger,
    forwarding: forwardingOf(replication, workers, nodesRenewed),
    callerAtFollower: () => transport.callerAtFollower(),
    receive: (message) => host.receive(message),
    peerDisconnected: (peer) => host.peerDisconnected(peer),
    snapshots: catchUp.server,
    history: catchUp.serveHistory,
    isMember: (id) => id !== identity.nodeId && members.get(id) !== undefined,
    exchangeOpened: (from, address, answer) => {
      if (address !== '') members.foundAt(from, address);
      return transport.registerStream(from, answer);
    },
    // A storage id identifies a member's data directory. For a member that joined after the group was founded, the
    // replicated member list has the id. For a founding member, use the id that it sent when it first connected.
    storageIdOf: (peer) =>
      members.set.members.find(({ nodeId }) => nodeId === peer)?.storageId || host.storageIdOf(peer),
  };
  const exports: Peers = {
    checkMember: (asker, call) => checkMember(modules, asker, call),
    groupIdentity: (set) => groupIdentity(modules, set),
  };
  return { rpcs: peerRpcs(modules), exports } satisfies Feature;
}

/** What the leader needs to answer the requests that followers forward. */
export function forwardingOf(
  { host, board, levelGate, proposals, comparison }: Replication,
  workers: Workers,
  nodesRenewed: ForwardingModules['nodesRenewed'],
): ForwardingModules {
  return {
    serving: () => host.serving && levelGate.isOpen,
    ballot: () => board.current?.ballot ?? ZERO_BALLOT,
    leader: () => board.current?.leader,
    proposals,
    read: (promise) => host.read(promise),
    compareStates: (member, hashes) => comparison.report(member, hashes),
    heard: workers.heard,
    gone: (workerId, incarnation) => workers.liveness.disconnected(workerId, incarnation),
    coordinatorOf: workers.coordinatorOf,
    workersHeard: (workerId) => workers.livenessReader.known(workerId),
    nodesRenewed,
  };
}
