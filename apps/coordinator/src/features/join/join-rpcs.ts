import type { Clock } from '@synod/base';
import type { MemberSet, NodeId } from '@synod/consensus';
import { memberSetFromWire } from '@synod/contracts';
import { callUnary, checkCallerName, invalidArgument, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireInviteMemberRequest, WireInviteMemberRequestInput, WireJoinGroupRequest } from '@synod/wire';
import type { NoteRequest } from '../../api/access/note-request.js';
import { ADMIN, MEMBERS } from '../../api/access/permissions.js';
import { atLeader } from '../../api/at-leader.js';
import type { AtLeaderModules } from '../../api/at-leader.js';
import { isRelayed, relayedMetadata } from '../../api/relayed.js';
import { leaderWaitMs } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { MemberManager } from '../../kernel/members/member-manager.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Peers } from '../peers/index.js';
import { checkMayAutoJoin } from './auto-join.js';
import { inviteWithCertificate, joinTokenExpiryMs, wantsCertificate } from './invite.js';
import type { Signer } from './signer.js';

export interface JoinRpcModules {
  readonly clock: Clock;
  readonly memberManager: Pick<MemberManager, 'invite' | 'join' | 'joinInPlace'>;
  /** Signs certificates for joining hosts. Undefined if this coordinator has no CA key (`--tls-ca-key`). */
  readonly signer: Signer | undefined;
  /** Whether a coordinator's certificate admits a new member in place of a join token (`--auto-join`). */
  readonly autoJoin: boolean;
  readonly peerIds: () => readonly NodeId[];
  readonly transport: Pick<Transport, 'clusterClient' | 'paxosClient'>;
  readonly atLeader: AtLeaderModules;
  readonly note: NoteRequest;
  readonly groupIdentity: Peers['groupIdentity'];
}

export function joinRpcs(modules: JoinRpcModules) {
  return defineRpcs({
    inviteMember: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/cluster:invite',
        tag: 'cluster',
        summary: 'Create a join token for new coordinators or other hosts',
        problems: [409],
        example: { ttlMs: 3_600_000 },
      },
      handler: unary(async (request, call) => {
        await modules.note(call, 'invitation', `${request.role} ${request.name}`.trim());
        return inviteMember(modules, request, call);
      }),
    },

    joinGroup: {
      permission: MEMBERS,
      handler: unary(async (request, call) => ({
        group: modules.groupIdentity(await joinAtLeader(modules, request, call)),
      })),
    },
  });
}

function inviteMember(modules: JoinRpcModules, request: WireInviteMemberRequest, call: CallContext) {
  const { clock, memberManager, signer, transport } = modules;
  const inviteAtLeader = (forwarded: WireInviteMemberRequestInput, relayed: boolean) =>
    atLeader(
      modules.atLeader,
      { relayed, remainingMs: call.remainingMs },
      {
        here: async () => {
          const expiresAtMs = joinTokenExpiryMs(request, clock.wallMs());
          return { token: await memberManager.invite(expiresAtMs), expiresAtMs: String(expiresAtMs) };
        },
        there: (leader, deadlineMs) =>
          callUnary(transport.clusterClient(leader), 'inviteMember', forwarded, {
            deadlineMs,
            metadata: relayedMetadata(call),
          }),
      },
    );
  if (!wantsCertificate(request)) return inviteAtLeader(request, isRelayed(call));

  const others = isRelayed(call) ? [] : modules.peerIds();
  const remainingMs = leaderWaitMs(call.remainingMs);
  const ask = (other: NodeId) => {
    const options = { deadlineMs: remainingMs / others.length, metadata: relayedMetadata(call) };
    return callUnary(transport.clusterClient(other), 'inviteMember', request, options);
  };
  // Only the leader can issue the token that admits a new member. This call may already have been forwarded here,
  // because this coordinator has the CA key. Pass `false` for "already forwarded" anyway, so that the call can be
  // forwarded once more, to the leader.
  const inviteToGroup = () => inviteAtLeader({ ttlMs: request.ttlMs }, false);
  return inviteWithCertificate({ clock, signer, others, ask, inviteToGroup }, request);
}

/**
 * Handles a new coordinator's request to join the cluster. Any member may receive the request, and passes it on to the
 * leader.
 */
function joinAtLeader(modules: JoinRpcModules, request: WireJoinGroupRequest, call: CallContext): Promise<MemberSet> {
  const { member, token } = request;
  if (member === null) throw invalidArgument([{ field: 'member', description: 'is required' }]);
  const { nodeId, address, storageId, replaces } = member;
  const relayed = isRelayed(call);
  if (!relayed) checkCallerName(nodeId, call);
  if (token === '') checkMayAutoJoin(modules.autoJoin, call);
  const learner = { nodeId, address, storageId, votes: false };
  const admit = () =>
    token === ''
      ? modules.memberManager.joinInPlace(learner)
      : modules.memberManager.join(replaces === '' ? learner : { ...learner, replaces }, token);
  return atLeader(
    modules.atLeader,
    { relayed, remainingMs: call.remainingMs },
    {
      here: admit,
      there: async (leader, deadlineMs) => {
        const options = { deadlineMs, metadata: relayedMetadata() };
        const { group } = await callUnary(modules.transport.paxosClient(leader), 'joinGroup', request, options);
        return memberSetFromWire(group?.members ?? null);
      },
    },
  );
}
