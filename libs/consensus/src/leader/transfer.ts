import type { Catchup } from '../catchup.js';
import { compareBallots, equalBallots } from '../ballot.js';
import type { Environment } from '../environment.js';
import type { Fitness } from '../fitness.js';
import type { TransferOutcome } from '../io.js';
import { TOLERATED_LAGS } from '../options.js';
import type { Ballot, NodeId } from '../types.js';
import type { Phase2 } from './phase2.js';
import type { ProposalQueue } from './proposal-queue.js';

interface Transfer {
  readonly transferId: number;
  readonly to: NodeId;
  readonly ballot: Ballot;
  readonly startedMs: number;
  handedOverAtMs: number | undefined;
}

/**
 * Transfers leadership to another member, the target (Ongaro's Raft thesis, section 3.10, adapted to Paxos).
 *
 * The leader first refuses new proposals, with the reason `transferring`. It still commits the proposals that it has
 * already queued, so that their callers don't have to retry. Once the target has every log entry, the leader asks the
 * target to start an election immediately.
 *
 * A bug here can't break Paxos safety, because the target uses a new ballot and runs its own Paxos phase 1.
 */
export class LeadershipTransfer {
  private current: Transfer | undefined;

  constructor(
    private readonly env: Environment,
    private readonly fitness: Fitness,
    private readonly catchup: Catchup,
  ) {}

  get underWay(): boolean {
    return this.current !== undefined;
  }

  begin(transferId: number, to: NodeId | undefined, phase2: Phase2 | undefined): void {
    if (phase2 === undefined) return this.emitOutcome(transferId, 'notLeader');
    if (this.current !== undefined) return this.emitOutcome(transferId, 'busy');
    const target = to ?? this.furthest();
    if (target === undefined || !this.mayLead(target)) return this.emitOutcome(transferId, 'unfitTarget');
    const { nowMs } = this.env;
    this.current = { transferId, to: target, ballot: phase2.ballot, startedMs: nowMs, handedOverAtMs: undefined };
  }

  /**
   * Picks the best next leader: among the healthy voting peers, the one with the most committed log entries. Ties go to
   * the lowest node id.
   */
  furthest(): NodeId | undefined {
    let best: NodeId | undefined;
    for (const peer of this.env.membership.peers) {
      if (!this.mayLead(peer)) continue;
      if (best === undefined || this.catchup.chosenThroughOf(peer) > this.catchup.chosenThroughOf(best)) best = peer;
    }
    return best;
  }

  /**
   * Advances the leadership transfer. Once the intended new leader has every log entry, sends it `handOver`, which
   * tells it to start an election. The message is resent until that member has become the leader, or the transfer times
   * out.
   */
  settle(phase2: Phase2, queue: ProposalQueue): void {
    const { current } = this;
    if (current === undefined) return;
    // A different ballot means that this node lost leadership and was re-elected since the transfer began. Give up.
    if (!equalBallots(phase2.ballot, current.ballot)) return this.end('timedOut');
    // Check the health of the intended new leader (`current.to`) only until it has been sent `handOver`. That message
    // makes it start an election, during which it reports having no leader. The check would mistake that for bad
    // health.
    if (current.handedOverAtMs === undefined && !this.mayLead(current.to)) return this.end('unfitTarget');
    const { nowMs, options, counters, outbox } = this.env;
    const repeats = current.handedOverAtMs !== undefined;
    if (repeats && nowMs - (current.handedOverAtMs ?? 0) < options.resendAfterMs) return;
    if (queue.length > 0 || !phase2.hasEverything(current.to, this.catchup.chosenThroughOf(current.to))) return;
    current.handedOverAtMs = nowMs;
    counters.handOversSent += 1;
    outbox.send(current.to, { type: 'handOver', ballot: current.ballot });
  }

  onTick(): void {
    const { current } = this;
    if (current === undefined) return;
    const timeoutMs = Math.max(this.env.options.transferTimeoutMs, TOLERATED_LAGS * this.fitness.groupLagMs);
    if (this.env.nowMs - current.startedMs < timeoutMs) return;
    this.env.counters.transfersTimedOut += 1;
    this.end('timedOut');
  }

  /**
   * Called with the ballot of each `accept` or `chosen` message from a leader. A ballot above the one with which the
   * transfer began means that a new leader has taken over, so the transfer ends successfully.
   */
  onLeader(ballot: Ballot): void {
    const { current } = this;
    if (current === undefined || compareBallots(ballot, current.ballot) <= 0) return;
    this.env.counters.leadershipTransfers += 1;
    this.end('transferred');
  }

  /**
   * Abandons the leadership transfer if the connection to the intended new leader breaks before that member was told to
   * take over.
   */
  onDisconnected(peer: NodeId): void {
    if (this.current?.to === peer && this.current.handedOverAtMs === undefined) this.end('unfitTarget');
  }

  private mayLead(peer: NodeId): boolean {
    return peer !== this.env.nodeId && this.env.membership.isVoter(peer) && this.fitness.isFit(peer);
  }

  private end(outcome: TransferOutcome): void {
    if (this.current === undefined) return;
    const { transferId } = this.current;
    this.current = undefined;
    this.emitOutcome(transferId, outcome);
  }

  private emitOutcome(transferId: number, outcome: TransferOutcome): void {
    this.env.outbox.emit({ type: 'transferEnded', transferId, outcome });
  }
}
