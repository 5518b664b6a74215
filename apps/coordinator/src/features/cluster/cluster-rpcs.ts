import type { Clock } from '@synod/base';
import type { NodeId } from '@synod/consensus';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { callUnary, invalidArgument, RpcError, serverStream, unary, writeWithBackpressure } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type {
  ClusterServiceClient,
  services,
  WireBackupStatusInput,
  WireInviteMemberRequest,
  WireMemberInput,
} from '@synod/wire';
import { joinedBackups } from '../backup/backup-status.js';
import type { MemberManager } from '../../kernel/members/member-manager.js';
import { atLeader } from '../../api/at-leader.js';
import { joinTokenExpiryMs, inviteWithCertificate, wantsCertificate } from '../join/invite.js';
import type { InviteModules } from '../join/invite.js';
import { isRelayed, relayedMetadata } from '../../api/relayed.js';
import { hearsMajority, ownMember } from '../../kernel/member-status.js';
import type { OwnIdentity, OwnStatus } from '../../kernel/member-status.js';
import { releaseCluster, wireHold } from '../backup/release-cluster.js';
import { patienceMs } from '../../api/rpc-context.js';
import { transferLeadership } from './transfer.js';
import type { TransferModules } from './transfer.js';
import { lacksRoom, verdict } from './health-summary.js';

export interface ClusterServiceModules extends OwnIdentity, Pick<TransferModules, 'transfer' | 'leadershipChange'> {
  readonly clock: Clock;
  readonly keeper: Pick<MemberManager, 'invite' | 'remove'>;
  readonly signer: InviteModules['signer'];
  readonly clusterId: string;
  readonly view: Pick<JobsView, 'counts' | 'hold' | 'scheduleIds' | 'schedule' | 'listJobs' | 'workers'>;
  readonly base: number;
  /** Resolves when all that was acknowledged before is applied here. */
  readonly readPoint: () => Promise<unknown>;
  readonly backup: (key: string) => AsyncIterable<Buffer>;
  /** Null when this coordinator has no part in backups by schedule. */
  readonly ownBackups: () => WireBackupStatusInput | null;
  readonly propose: (command: Command, call: CallContext) => Promise<CommandReply>;
  /** Writes into the audit what is asked for. */
  readonly note: (call: CallContext, request: string, target?: string) => Promise<void>;
  readonly own: () => OwnStatus;
  readonly peers: () => readonly { readonly id: string; readonly address: string }[];
  /** Those that are about to join. */
  readonly learners: () => readonly NodeId[];
  readonly client: (peer: NodeId) => InstanceType<(typeof services)['ClusterService']>;
}

/** How long another coordinator may take to say how it is. */
const PEER_DEADLINE_MS = 1_000;

export function clusterServiceHandlers(modules: ClusterServiceModules): Handlers<(typeof services)['ClusterService']> {
  return {
    getMemberStatus: unary(({ brief }) => {
      const own = modules.own();
      const { clusterId, ownBackups } = modules;
      return { clusterId, leaderId: own.leader ?? '', member: ownMember(modules, own, brief), backup: ownBackups() };
    }),
    getClusterStatus: unary(async ({ brief }) => {
      const others = await Promise.all(modules.peers().map((peer) => peerStatus(modules, peer, brief)));
      const own = modules.own();
      const learners = modules.learners();
      const ownBackups = { id: modules.coordinatorId, backup: modules.ownBackups() };
      const members = [ownMember(modules, own, brief), ...others.map(({ member }) => member)]
        .map((member) => (learners.includes(member.id ?? '') ? { ...member, learner: true } : member))
        .sort((a, b) => ((a.id ?? '') < (b.id ?? '') ? -1 : 1));
      const leaderId = lacksRoom(members) ? '' : leaderAmong(members, own, modules.coordinatorId);
      const backup = joinedBackups([ownBackups, ...others]);
      return {
        clusterId: modules.clusterId,
        leaderId,
        members,
        jobsByState: { ...modules.view.counts() },
        base: String(modules.base),
        hold: wireHold(modules.view.hold),
        verdict: verdict({
          members,
          leaderId,
          workers: modules.view.workers(),
          nowMs: modules.clock.wallMs(),
          isHeld: modules.view.hold !== undefined,
          backupFailed: (backup?.problem ?? '') !== '',
        }),
        backup,
      };
    }),
    transferLeadership: unary(async ({ targetId }, call) => {
      await modules.note(call, 'lead', targetId);
      const relayed = isRelayed(call);
      return transferLeadership(transferModules(modules, call), targetId, { relayed, remainingMs: call.remainingMs });
    }),
    makeBackup: serverStream(async ({ key }, stream, call) => {
      await modules.note(call, 'backup');
      for await (const data of modules.backup(key)) await writeWithBackpressure(stream, { data });
    }),
    releaseCluster: unary(({ dryRun }, call) =>
      releaseCluster({ ...modules, propose: (command) => modules.propose(command, call) }, dryRun),
    ),
    inviteMember: unary(async (request, call) => {
      await modules.note(call, 'invitation', `${request.role} ${request.name}`.trim());
      return invite(modules, request, call);
    }),
    removeMember: unary(async (request, call) => {
      await modules.note(call, 'removal', request.id);
      return asked(modules, call, 'removeMember', request, async () => {
        if (request.id === '') throw invalidArgument([{ field: 'id', description: 'say which coordinator' }]);
        const wasMember = await modules.keeper.remove(request.id);
        const others = modules.peers().map(({ id }) => id);
        return { wasMember, memberIds: [modules.coordinatorId, ...others].sort() };
      });
    }),
  };
}

function invite(modules: ClusterServiceModules, request: WireInviteMemberRequest, call: CallContext) {
  const { clock, keeper, signer } = modules;
  const here = async () => {
    const expiresAtMs = joinTokenExpiryMs(request, clock.wallMs());
    return { token: await keeper.invite(expiresAtMs), expiresAtMs: String(expiresAtMs) };
  };
  if (!wantsCertificate(request)) return asked(modules, call, 'inviteMember', request, here);
  const others = isRelayed(call) ? [] : modules.peers().map(({ id }) => id);
  const remainingMs = patienceMs(call.remainingMs);
  const ask = (other: NodeId) => {
    const options = { deadlineMs: remainingMs / others.length, metadata: relayedMetadata(call) };
    return callUnary(modules.client(other), 'inviteMember', request, options);
  };
  // Who has the key asks the leader, even when another has asked it.
  const intoGroup = () => asked(modules, call, 'inviteMember', { ttlMs: request.ttlMs }, here, false);
  return inviteWithCertificate({ clock, signer, others, ask, intoGroup }, request);
}

/** The leader's answer to a call of this service. */
function asked<Name extends 'inviteMember' | 'removeMember', Answer>(
  modules: ClusterServiceModules,
  call: CallContext,
  name: Name,
  request: Parameters<ClusterServiceClient[Name]>[0],
  here: () => Promise<Answer>,
  relayed = isRelayed(call),
): Promise<Answer> {
  const { coordinatorId, clock, leadershipChange } = modules;
  return atLeader(
    { coordinatorId, clock, leadershipChange, leader: () => modules.own().leader },
    { relayed, remainingMs: call.remainingMs },
    {
      here,
      there: (leader, deadlineMs) =>
        callUnary(modules.client(leader), name, request as never, {
          deadlineMs,
          metadata: relayedMetadata(call),
        }) as Promise<Answer>,
    },
  );
}

function transferModules(modules: ClusterServiceModules, call: CallContext): TransferModules {
  return {
    coordinatorId: modules.coordinatorId,
    memberIds: [modules.coordinatorId, ...modules.peers().map(({ id }) => id)].sort(),
    leader: () => modules.own().leader,
    transfer: modules.transfer,
    leadershipChange: modules.leadershipChange,
    relay: (leader, targetId, remainingMs) => {
      const options = { deadlineMs: remainingMs, metadata: relayedMetadata(call) };
      return callUnary(modules.client(leader), 'transferLeadership', { targetId }, options);
    },
  };
}

/** Of those that answer, the one with the highest ballot that says it leads; else the one that this coordinator follows; else nobody. */
function leaderAmong(members: readonly WireMemberInput[], own: OwnStatus, ownId: NodeId): string {
  const able = members.filter(({ id, role }) => role !== undefined && (id !== ownId || hearsMajority(own)));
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
  modules: ClusterServiceModules,
  { id, address }: { readonly id: string; readonly address: string },
  brief: boolean,
): Promise<PeerStatus> {
  const unreachable = (problem: string): PeerStatus => {
    return { id, member: { id, address, happy: false, problem }, backup: null };
  };
  try {
    const options = { deadlineMs: PEER_DEADLINE_MS };
    const { clusterId, member, backup } = await callUnary(modules.client(id), 'getMemberStatus', { brief }, options);
    if (clusterId !== modules.clusterId) return unreachable('belongs to another cluster');
    return member === null ? unreachable('unreachable') : { id, member, backup };
  } catch (error) {
    return unreachable(whyUnreachable(error));
  }
}

/** No connection is one thing; a process that takes a call and doesn't answer is another. */
function whyUnreachable(error: unknown): string {
  if (error instanceof RpcError && error.status === 'DEADLINE_EXCEEDED') return 'unreachable: no answer within 1 s';
  return 'unreachable';
}
