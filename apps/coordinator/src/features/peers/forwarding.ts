import { assert } from '@synod/base';
import {
  ballotFromWire,
  ballotToWire,
  describeError,
  heartbeatFromWire,
  RequestRefusedError,
  unsignedFromWire,
  workerHeardToWire,
} from '@synod/contracts';
import type { WorkerHeard, WorkerLoad } from '@synod/contracts';
import { equalBallots } from '@synod/consensus';
import type { Ballot, HeldPromise, NodeId } from '@synod/consensus';
import { encodeStatus } from '@synod/rpc';
import type { WireForwardRequest, WireForwardResponseInput } from '@synod/wire';
import type { LeaderProposals } from '../../kernel/commands/leader-proposals.js';
import type { StateAt } from '../../kernel/replica/state-comparison.js';

/** What the leader needs to answer the requests that followers forward. */
export interface ForwardingModules {
  readonly serving: () => boolean;
  readonly ballot: () => Ballot;
  readonly leader: () => NodeId | undefined;
  readonly proposals: LeaderProposals;
  /**
   * Prepares a linearizable read that a follower forwarded. It has a quorum confirm that this node still leads, and
   * then resolves with the last applied log slot. `promise` holds the Paxos ballot that the follower has promised,
   * which can count as the follower's confirmation.
   */
  readonly read: (promise: HeldPromise | undefined) => Promise<number>;
  readonly heard: (workerId: string, incarnation: number, load: WorkerLoad | undefined) => void;
  readonly gone: (workerId: string, incarnation: number) => void;
  /** Returns the coordinator at which the worker last opened a session. */
  readonly coordinatorOf: (workerId: string) => NodeId | undefined;
  /**
   * Records the hashes that a member computed of its replicated state at some log slots. Returns the hashes that a
   * majority of members agrees on.
   */
  readonly compareStates: (nodeId: NodeId, hashes: readonly { slot: number; hash: string }[]) => readonly StateAt[];
  /** The leader's heartbeat information for one worker, or for all online workers if `workerId` is undefined. */
  readonly workersHeard: (workerId: string | undefined) => readonly WorkerHeard[];
  readonly nodesRenewed: (renewals: readonly { nodeId: string; incarnation: number }[]) => void;
}

/**
 * Whether a forwarded request shows that the follower has a client or a worker. Every follower also compares its state
 * and renews its entry in the registry, even if nobody uses that follower.
 */
export function isForCaller({ commands, readIndex, heartbeats }: WireForwardRequest): boolean {
  return Boolean(commands ?? readIndex) || (heartbeats?.heartbeats.length ?? 0) > 0;
}

/** Answers one request that a follower forwarded. Commands are proposed immediately, in the order of the calls. */
export async function answerForwarded(
  modules: ForwardingModules,
  request: WireForwardRequest,
): Promise<WireForwardResponseInput> {
  const { requestId, commands, heartbeats, stateHashes, workersHeard } = request;
  if (!modules.serving()) return { requestId, error: notLeading(modules) };
  if (stateHashes) return { requestId, stateHashesAgreed: compared(modules, stateHashes) };
  if (workersHeard) {
    const workers = modules.workersHeard(workersHeard.workerId === '' ? undefined : workersHeard.workerId);
    return { requestId, workersHeard: { workers: workers.map(workerHeardToWire) } };
  }
  if (commands) return { requestId, ...(await propose(modules, commands.commands)) };
  if (heartbeats) recordHeartbeats(modules, heartbeats, request.promise?.nodeId);
  const before = modules.ballot();
  try {
    const appliedSlot = await modules.read(promiseOf(request));
    if (!heartbeats) return { requestId, readIndexed: { appliedSlot: String(appliedSlot) } };
    // Refuse if this node's ballot changed during the await, which happens when it loses and regains leadership. The
    // quorum confirmed the leadership only for the old ballot.
    if (!equalBallots(modules.ballot(), before)) return { requestId, error: notLeading(modules) };
    return { requestId, heartbeatsConfirmed: { heartbeats: heartbeats.heartbeats, leader: ballotToWire(before) } };
  } catch {
    return { requestId, error: notLeading(modules) };
  }
}

/**
 * Returns the Paxos ballot that the follower says it has promised, from the follower's forwarded request. Returns
 * undefined for a follower that may not vote yet, which sends none.
 */
function promiseOf({ promise }: WireForwardRequest): HeldPromise | undefined {
  if (!promise) return undefined;
  const { nodeId, storageId, ballot } = promise;
  return { nodeId, storageId, ballot: ballotFromWire(ballot) };
}

function compared(
  modules: ForwardingModules,
  { nodeId, hashes }: NonNullable<WireForwardRequest['stateHashes']>,
): NonNullable<WireForwardResponseInput['stateHashesAgreed']> {
  const reported = hashes.map(({ slot, hash }) => ({ slot: unsignedFromWire(slot, 'slot'), hash }));
  const agreed = modules.compareStates(nodeId, reported);
  return { hashes: agreed.map(({ slot, hash }) => ({ slot: String(slot), hash })) };
}

/**
 * Records the worker heartbeats and disconnects that a follower forwarded to the leader. The heartbeats are not
 * acknowledged here, but later, once a quorum has confirmed that this node still leads. Disconnects are recorded first,
 * because the same message may hold a newer heartbeat from a worker that has reconnected.
 */
function recordHeartbeats(
  modules: ForwardingModules,
  relayed: NonNullable<WireForwardRequest['heartbeats']>,
  followerId: NodeId | undefined,
): void {
  for (const { workerId, incarnation } of relayed.disconnected.map(heartbeatFromWire)) {
    // A follower that was frozen or cut off reports the end of sessions that their workers have long since replaced.
    // A follower that may not vote yet sends no promise, and so no id.
    const hasMoved = followerId !== undefined && modules.coordinatorOf(workerId) !== followerId;
    if (!hasMoved) modules.gone(workerId, incarnation);
  }
  for (const { workerId, incarnation, load } of relayed.heartbeats.map(heartbeatFromWire))
    modules.heard(workerId, incarnation, load);
  const renewals = relayed.nodes.map(heartbeatFromWire);
  if (renewals.length > 0)
    modules.nodesRenewed(renewals.map(({ workerId: nodeId, incarnation }) => ({ nodeId, incarnation })));
}

function propose(modules: ForwardingModules, commands: readonly Uint8Array[]): Promise<WireForwardResponseInput> {
  return new Promise((resolve) => {
    modules.proposals.submit(commands, (outcome) => {
      if (outcome === 'applied') resolve({ commandsProposed: {} });
      else if (outcome === 'shed') resolve({ error: overloaded() });
      else resolve({ error: encodedRefusal(new RequestRefusedError({ code: 'outcomeUnknown' })) });
    });
  });
}

function notLeading(modules: ForwardingModules) {
  return encodedRefusal(new RequestRefusedError({ code: 'notLeader', leaderId: modules.leader() ?? '' }));
}

function overloaded() {
  return encodedRefusal(new RequestRefusedError({ code: 'overloaded', retryAfterMs: 500 }));
}

function encodedRefusal(error: RequestRefusedError) {
  const description = describeError(error);
  assert(description !== undefined, 'every refusal has a status');
  return encodeStatus(description);
}
