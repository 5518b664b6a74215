import { Metadata } from '@grpc/grpc-js';
import type { Logger } from '@synod/base';
import { MESSAGE_FORMAT_VERSION } from '@synod/consensus';
import type { MemberSet, Message, NodeId } from '@synod/consensus';
import { decodePaxosMessage, encodePaxosMessage, memberSetToWire, RequestRefusedError } from '@synod/contracts';
import { apiError, bidi, checkCallerName, closed, serverStream, unary, writeWithBackpressure } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type {
  WireExchangeRequest,
  WireFetchHistoryRequest,
  WireFetchHistoryResponseInput,
  WireGroupIdentityInput,
} from '@synod/wire';
import { MEMBERS } from '../../api/access/permissions.js';
import { answerEach } from '../../api/grpc/answer-each.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Roster } from '../../kernel/members/roster.js';
import type { SnapshotServer } from '../../kernel/snapshots/snapshot-server.js';
import { GROUP_SUPERSEDED } from '../../kernel/transport/peer-exchange.js';
import { ADDRESS_HEADER } from '../../kernel/transport/transport.js';
import { answerForwarded, isForCaller } from './forwarding.js';
import type { ForwardingModules } from './forwarding.js';

export interface PeerRpcModules {
  readonly forwarding: ForwardingModules;
  /** Called for each request that a follower forwards for a client or a worker. */
  readonly callerAtFollower: () => void;
  readonly receive: (message: Message) => void;
  readonly peerDisconnected: (peer: NodeId) => void;
  readonly logger: Logger;
  readonly clusterId: string;
  readonly groupId: number;
  readonly isMember: (nodeId: NodeId) => boolean;
  /**
   * Called when another coordinator opens an Exchange stream. `address` is that coordinator's advertised address.
   * `answer` sends a message back on the same stream, which is how non-members get replies. Returns a function to call
   * when the stream closes.
   */
  readonly exchangeOpened: (from: NodeId, address: string, answer: (message: Message) => void) => () => void;
  /** The id of the data directory that this peer is known to have, or undefined if none is known yet. */
  readonly storageIdOf: (peer: NodeId) => string | undefined;
  readonly snapshots: Pick<SnapshotServer, 'serve'>;
  readonly roster: Roster;
  readonly base: number;
  /** The earlier ids of this cluster. A cluster gets a new id each time it is restored from a backup or recovered. */
  readonly formerClusterIds: readonly string[];
  readonly needsTokens: () => boolean;
  readonly history: (request: WireFetchHistoryRequest) => AsyncIterable<WireFetchHistoryResponseInput>;
}

/**
 * The most unanswered requests that the leader accepts from one follower that forwards requests. Followers limit
 * themselves, so they normally stay below this number.
 */
const MAX_FORWARDED_IN_FLIGHT = 4_096;

/** The RPCs of PaxosService, which the other coordinators call. */
export function peerRpcs(modules: PeerRpcModules) {
  return defineRpcs({
    exchange: {
      permission: MEMBERS,
      handler: bidi(async (stream, call) => {
        let from: NodeId | undefined;
        let onClosed = (): void => undefined;
        // Send the headers now. Otherwise the sender would never learn that the stream is established.
        stream.sendMetadata(new Metadata());
        // Read with 'data' events rather than `for await`. The overhead of `for await` would exceed the cost of
        // handling each message.
        stream.on('data', ({ messages }: WireExchangeRequest) => {
          try {
            for (const wire of messages) {
              const message = decodePaxosMessage(wire);
              if (wire.from !== from) checkCallerName(wire.from, call);
              if (from === undefined) {
                checkVersion(message, modules.logger);
                if (modules.formerClusterIds.includes(wire.clusterId))
                  throw superseded(wire.clusterId, modules.clusterId);
                const [address = ''] = stream.metadata.get(ADDRESS_HEADER).map(String);
                onClosed = modules.exchangeOpened(
                  wire.from,
                  address,
                  (answer) => void stream.write({ messages: [encodePaxosMessage(answer)] }),
                );
              }
              from = wire.from;
              modules.receive(message);
            }
          } catch (error) {
            call.fail(error);
          }
        });
        await closed(stream);
        onClosed();
        if (from !== undefined) modules.peerDisconnected(from);
      }),
    },

    forward: {
      permission: MEMBERS,
      handler: bidi((stream, call) =>
        answerEach(stream, call, {
          maxInFlight: MAX_FORWARDED_IN_FLIGHT,
          open: (request) => ({ requests: () => [request] }),
          answer: (request) => {
            const member = request.promise?.nodeId ?? request.stateHashes?.nodeId;
            if (member !== undefined) checkCallerName(member, call);
            if (isForCaller(request)) modules.callerAtFollower();
            return answerForwarded(modules.forwarding, request);
          },
          repliesOf: (answers) => answers,
        }),
      ),
    },

    fetchSnapshot: {
      permission: MEMBERS,
      handler: serverStream(async (request, stream, call) => {
        checkMember(modules, request, call);
        for await (const response of modules.snapshots.serve(request.nodeId, request)) {
          await writeWithBackpressure(stream, response);
        }
      }),
    },

    fetchHistory: {
      permission: MEMBERS,
      handler: serverStream(async (request, stream, call) => {
        checkMember(modules, request, call);
        for await (const response of modules.history(request)) await writeWithBackpressure(stream, response);
      }),
    },

    greet: {
      permission: MEMBERS,
      handler: unary(() => ({ group: groupIdentity(modules, modules.roster.set) })),
    },
  });
}

/**
 * The error for a caller that still belongs to the old group, which a restore or recovery has replaced. The old members
 * must stop, or they could form a majority and serve outdated state.
 */
function superseded(formerClusterId: string, clusterId: string): Error {
  const message = `${formerClusterId} was restored or recovered without this member, and is ${clusterId} now`;
  return apiError(GROUP_SUPERSEDED, message);
}

/**
 * Describes this group of coordinators. Any caller may get the result, so the secret key for join tokens is left out.
 */
export function groupIdentity(
  { clusterId, formerClusterIds, groupId, base, needsTokens }: PeerRpcModules,
  { version, members }: MemberSet,
): WireGroupIdentityInput {
  return {
    clusterId,
    formerClusterIds: [...formerClusterIds],
    groupId,
    base,
    needsTokens: needsTokens(),
    members: memberSetToWire({ version, members }),
  };
}

/**
 * Writes a log line if a peer uses a different version of the message format, so that operators can find that peer. The
 * consensus code drops such a peer's messages.
 */
function checkVersion({ header: { from, formatVersion } }: Message, logger: Logger): void {
  if (formatVersion === MESSAGE_FORMAT_VERSION) return;
  logger.error(
    { peer: from, formatVersion, expected: MESSAGE_FORMAT_VERSION },
    `${from} runs a version of synod that can't vote together with this one: upgrade the older of the two`,
  );
}

/**
 * Throws unless the caller is a member of this group of coordinators. Also throws if the id of the caller's data
 * directory differs from the id recorded for that member. Only callers that pass may fetch snapshots and job history.
 */
export function checkMember(
  modules: PeerRpcModules,
  asker: { readonly clusterId: string; readonly groupId: number; readonly nodeId: string; readonly storageId: string },
  call: CallContext,
): void {
  checkCallerName(asker.nodeId, call);
  const { clusterId, groupId, isMember, storageIdOf } = modules;
  if (asker.clusterId !== clusterId || asker.groupId !== groupId || !isMember(asker.nodeId)) {
    throw new RequestRefusedError({ code: 'wrongCluster', clusterId });
  }
  const known = storageIdOf(asker.nodeId);
  if (known === undefined || known === asker.storageId) return;
  throw apiError('STORAGE_ID_REFUSED', `${asker.nodeId} is known here with another data directory.`);
}
