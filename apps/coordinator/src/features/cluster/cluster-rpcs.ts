import type { Clock } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import { memoryLimitText } from '@synod/contracts';
import type { BacklogUsage, JobsView } from '@synod/jobs';
import { callUnary, invalidArgument, RpcError, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { services, WireBackupStatusInput, WireMemberInput, WireRemoveMemberResponseInput } from '@synod/wire';
import { maySee } from '../../api/access/caller.js';
import type { NoteRequest } from '../../api/access/note-request.js';
import { ADMIN, OPERATE, READ, RELAYED } from '../../api/access/permissions.js';
import { atLeader } from '../../api/at-leader.js';
import type { AtLeaderModules } from '../../api/at-leader.js';
import { notKeptOf } from '../../api/not-kept.js';
import type { Horizons } from '../../api/not-kept.js';
import { isRelayed, relayedMetadata } from '../../api/relayed.js';
import { defineRpcs } from '../../api/rpc.js';
import { reachesMajority, ownMember } from '../../kernel/member-status.js';
import type { OwnIdentity, OwnStatus } from '../../kernel/member-status.js';
import type { MemberManager } from '../../kernel/members/member-manager.js';
import { backlogWarnings, keyRoomWarnings, keyWarnings, warningText } from '../backlog/index.js';
import type { MemberMemory } from '../backlog/index.js';
import { mergeBackupStatuses, wireHold } from '../backup/index.js';
import { timeWarningsOf } from '../cluster-time/index.js';
import { listedJobCounts } from '../jobs/index.js';
import { valueStoreCondition } from '../values/index.js';
import { healthAlerts, healthSummary, lacksRoom } from './health-summary.js';
import { transferLeadership } from './transfer.js';
import type { TransferModules } from './transfer.js';

export interface ClusterRpcModules extends OwnIdentity, Pick<TransferModules, 'transfer'> {
  readonly clock: Clock;
  readonly memberManager: Pick<MemberManager, 'remove'>;
  readonly clusterId: string;
  readonly view: Pick<JobsView, 'counts' | 'childCounts' | 'idempotencyKeys' | 'hold' | 'workers' | 'values'>;
  readonly backlog: () => BacklogUsage;
  readonly history: Horizons;
  readonly base: number;
  /** Records a request in the audit log. */
  readonly note: NoteRequest;
  readonly atLeader: AtLeaderModules;
  readonly own: () => OwnStatus;
  readonly peers: () => readonly { readonly id: string; readonly address: string }[];
  /** The members that are joining and don't vote yet. */
  readonly learners: () => readonly NodeId[];
  readonly client: (peer: NodeId) => InstanceType<(typeof services)['ClusterService']>;
}

/** How long another coordinator may take to report its status. */
const PEER_DEADLINE_MS = 1_000;
/** The same in a slow cluster. It stays below the five seconds after which clients try another coordinator. */
const SLOW_PEER_DEADLINE_MS = 3_000;

export function clusterRpcs(modules: ClusterRpcModules) {
  return defineRpcs({
    getMemberStatus: {
      permission: { ...READ, ...RELAYED },
      handler: unary(({ brief }) => {
        const own = modules.own();
        const { clusterId } = modules;
        return { clusterId, leaderId: own.leader ?? '', member: ownMember(modules, own, brief), backup: own.backup };
      }),
    },

    getClusterStatus: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/cluster',
        tag: 'cluster',
        summary: 'Get the coordinators, the leader, and the health of each',
        inQuery: ['brief'],
      },
      handler: unary(async ({ brief }, call) => {
        const others = await Promise.all(modules.peers().map((peer) => peerStatus(modules, peer, brief)));
        const own = modules.own();
        const learners = modules.learners();
        const ownBackups = { id: modules.coordinatorId, backup: own.backup };
        const members = [ownMember(modules, own, brief), ...others.map(({ member }) => member)]
          .map((member) => (learners.includes(member.id ?? '') ? { ...member, learner: true } : member))
          .sort((a, b) => ((a.id ?? '') < (b.id ?? '') ? -1 : 1));
        const leaderId = lacksRoom(members) ? '' : leaderAmong(members, own, modules.coordinatorId);
        const backup = mergeBackupStatuses([ownBackups, ...others]);
        const backlog = modules.backlog();
        const { jobs, maxJobs, usedBytes, budgetBytes, limitedBy } = backlog;
        const warnings = [
          ...backlogWarnings(backlog, knownMemories(members)),
          ...keyRoomWarnings(modules.view.idempotencyKeys, (queue) => maySee(call, queue)),
          ...keyWarnings(modules.view.idempotencyKeys.drops(), modules.clock.wallMs()),
        ];
        const values = valueStoreCondition(modules.view.values, members, modules.coordinatorId);
        const condition = {
          members,
          leaderId,
          workers: modules.view.workers(),
          nowMs: modules.clock.wallMs(),
          isHeld: modules.view.hold !== undefined,
          isRecovered: modules.view.hold?.recovery !== undefined,
          backlogProblems: warnings.map(({ problem }) => problem),
          timeProblems: timeWarningsOf(members, leaderId),
          valueProblems: values.problems,
          backupFailed: (backup?.problem ?? '') !== '',
        };
        return {
          clusterId: modules.clusterId,
          leaderId,
          members,
          jobsByState: listedJobCounts(modules.view),
          base: String(modules.base),
          hold: wireHold(modules.view.hold),
          verdict: healthSummary(condition),
          alerts: healthAlerts(condition),
          backup,
          history: { notKept: notKeptOf(modules.history, {}, call) },
          valueStore: values.status ?? null,
          backlog: {
            jobs,
            maxJobs,
            usedBytes,
            budgetBytes,
            limitedBy: limitedBy && memoryLimitText(limitedBy),
            warnings: warnings.map(warningText),
          },
        };
      }),
    },

    transferLeadership: {
      permission: OPERATE,
      http: {
        method: 'POST',
        path: '/v1/cluster:transferLeadership',
        tag: 'cluster',
        summary: 'Transfer leadership to another coordinator',
        problems: [409],
        example: { targetId: 'c2' },
      },
      handler: unary(async ({ targetId }, call) => {
        await modules.note(call, 'lead', targetId);
        const relayed = isRelayed(call);
        return transferLeadership(transferModules(modules, call), targetId, { relayed, remainingMs: call.remainingMs });
      }),
    },

    removeMember: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/cluster:remove',
        tag: 'cluster',
        summary: 'Remove a coordinator from the cluster',
        problems: [409],
        example: { id: 'c2' },
      },
      handler: unary(async (request, call) => {
        await modules.note(call, 'removal', request.id);
        return atLeader<WireRemoveMemberResponseInput>(
          modules.atLeader,
          { relayed: isRelayed(call), remainingMs: call.remainingMs },
          {
            here: async () => {
              if (request.id === '') throw invalidArgument([{ field: 'id', description: 'must name a coordinator' }]);
              const wasMember = await modules.memberManager.remove(request.id);
              const others = modules.peers().map(({ id }) => id);
              return { wasMember, memberIds: [modules.coordinatorId, ...others].sort() };
            },
            there: (leader, deadlineMs) =>
              callUnary(modules.client(leader), 'removeMember', request, {
                deadlineMs,
                metadata: relayedMetadata(call),
              }),
          },
        );
      }),
    },
  });
}

/** Leaves out the members that are unreachable. */
function knownMemories(members: readonly WireMemberInput[]): MemberMemory[] {
  return members.flatMap(({ id = '', memoryBytes }) => (memoryBytes ? { id, memoryBytes: Number(memoryBytes) } : []));
}

function transferModules(modules: ClusterRpcModules, call: CallContext): TransferModules {
  return {
    coordinatorId: modules.coordinatorId,
    memberIds: [modules.coordinatorId, ...modules.peers().map(({ id }) => id)].sort(),
    leader: () => modules.own().leader,
    transfer: modules.transfer,
    leadershipChange: modules.atLeader.leadershipChange,
    relay: (leader, targetId, remainingMs) => {
      const options = { deadlineMs: remainingMs, metadata: relayedMetadata(call) };
      return callUnary(modules.client(leader), 'transferLeadership', { targetId }, options);
    },
  };
}

/**
 * Returns the id of the leader to show in the cluster status, or an empty string if there is none. Only reachable
 * members are considered. The first choice is the member that claims to lead with the highest Paxos ballot. The second
 * choice is the leader that this coordinator follows.
 */
function leaderAmong(members: readonly WireMemberInput[], own: OwnStatus, ownId: NodeId): string {
  const able = members.filter(({ id, role }) => role !== undefined && (id !== ownId || reachesMajority(own)));
  const leaders = able.filter(({ role }) => role === 'MEMBER_ROLE_LEADER');
  leaders.sort((a, b) => Number(b.ballot?.round ?? 0) - Number(a.ballot?.round ?? 0));
  return (leaders[0] ?? able.find(({ id }) => id === own.leader))?.id ?? '';
}

interface PeerStatus {
  readonly id: string;
  readonly member: WireMemberInput;
  readonly backup: WireBackupStatusInput | null;
}

async function peerStatus(
  modules: ClusterRpcModules,
  { id, address }: { readonly id: string; readonly address: string },
  brief: boolean,
): Promise<PeerStatus> {
  const unreachable = (problem: string): PeerStatus => {
    return { id, member: { id, address, happy: false, problem }, backup: null };
  };
  try {
    const { replica, featureLevel } = modules.own();
    const { pollIntervalMs = 0 } = replica?.peers.find(({ nodeId }) => nodeId === id) ?? {};
    const options = { deadlineMs: pollIntervalMs > SLOW_PEER_DEADLINE_MS ? SLOW_PEER_DEADLINE_MS : PEER_DEADLINE_MS };
    const { clusterId, member, backup } = await callUnary(modules.client(id), 'getMemberStatus', { brief }, options);
    if (clusterId !== modules.clusterId) return unreachable('belongs to another cluster');
    if (member === null) return unreachable('unreachable');
    // A member of 0.1 can't read today's Paxos messages, so it never learns that it must stop, and reports no problem.
    if (member.maxFeatureLevel < featureLevel) return unreachable(`runs ${member.version}: upgrade it`);
    return { id, member, backup };
  } catch (error) {
    return unreachable(whyUnreachable(error));
  }
}

/**
 * Returns the text that explains why a member is unreachable: either it didn't answer in time, or the connection
 * failed.
 */
function whyUnreachable(error: unknown): string {
  if (error instanceof RpcError && error.status === 'DEADLINE_EXCEEDED') return 'unreachable: no answer within 1 s';
  return 'unreachable';
}
