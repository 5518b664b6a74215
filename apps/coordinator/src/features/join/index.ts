import { noteRequest } from '../../api/access/note-request.js';
import { leaderLookup } from '../../api/at-leader.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { MemberManager } from '../../kernel/members/member-manager.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Peers } from '../peers/index.js';
import { joinRpcs } from './join-rpcs.js';
import { Signer } from './signer.js';
import type { SignerModules } from './signer.js';
import type { SigningPlan } from './signing-options.js';

export interface JoinOptions {
  readonly propose: ProposeFor;
  /** The settings for signing certificates, or undefined if this coordinator signs none. */
  readonly signingPlan: SigningPlan | undefined;
  readonly secretsKeys: SignerModules['secretsKeys'];
  readonly autoJoin: boolean;
  readonly memberManager: MemberManager;
  readonly peers: Peers;
  readonly transport: Pick<Transport, 'clusterClient' | 'paxosClient'>;
  /** The address at which others reach this coordinator. */
  readonly address: string;
  readonly directory: string;
}

/**
 * Issues join tokens and certificates for new hosts, and admits new coordinators. This coordinator's own founding or
 * joining of a group is not part of the feature, because it happens earlier in the startup.
 */
export function joinFeature(kernel: Kernel, options: JoinOptions) {
  const { propose, signingPlan, secretsKeys, memberManager, peers, transport, address, directory } = options;
  const { view, members, clock, logger } = kernel;
  const memberAddresses = () => members.members.map((member) => member.address);
  const signer =
    signingPlan &&
    new Signer(signingPlan, { id: members.selfId, address, directory, memberAddresses, secretsKeys, clock, logger });
  return {
    rpcs: joinRpcs({
      clock,
      memberManager,
      signer,
      autoJoin: options.autoJoin,
      transport,
      peerIds: () => members.otherIds,
      atLeader: leaderLookup(kernel),
      groupIdentity: peers.groupIdentity,
      note: (call, request, target) => noteRequest({ view, propose }, call, request, target),
    }),
    prepare: async () => signer?.start(),
    drain: () => signer?.stop(),
  } satisfies Feature;
}
