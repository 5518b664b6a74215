import type { Catchup } from '../catchup.js';
import { compareBallots, equalBallots } from '../ballot.js';
import type { Environment } from '../environment.js';
import type { Fitness } from '../fitness.js';
import type { TransferOutcome } from '../io.js';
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
 * Leadership transfer (Ongaro's thesis, section 3.10, adapted to ballots). The leader stops taking proposals, proposes
 * the queued ones, waits until they are all chosen and the target has them, and then asks the target to become a
 * candidate at once.
 *
 * New proposals are refused as `transferring`, because the next leader isn't known yet. Queued proposals are still
 * proposed: their number is bounded, and their callers get an answer instead of having to retry.
 *
 * Safety doesn't depend on this class, because the target uses a new ballot and runs its own phase 1.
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

  /** Returns the fit voter with the highest chosen slot. Ties go to the lowest node id. */
  furthest(): NodeId | undefined {
    let best: NodeId | undefined;
    for (const peer of this.env.membership.peers) {
      if (!this.mayLead(peer)) continue;
      if (best === undefined || this.catchup.chosenThroughOf(peer) > this.catchup.chosenThroughOf(best)) best = peer;
    }
    return best;
  }

  /** Sends `handOver` once the target has every entry, and resends it until the target takes over. */
  settle(phase2: Phase2, queue: ProposalQueue): void {
    const { current } = this;
    if (current === undefined) return;
    // This node was deposed and re-elected with a new ballot, so it abandons the transfer.
    if (!equalBallots(phase2.ballot, current.ballot)) return this.end('timedOut');
    // Check that the target is fit to lead only before the hand-over. Afterwards the target is a candidate, and briefly
    // reports that it has no working leader, which would fail the check.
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
    if (current === undefined || this.env.nowMs - current.startedMs < this.env.options.transferTimeoutMs) return;
    this.env.counters.transfersTimedOut += 1;
    this.end('timedOut');
  }

  /** Called for each `accept` or `chosen` from a leader. A higher ballot completes the transfer. */
  onLeader(ballot: Ballot): void {
    const { current } = this;
    if (current === undefined || compareBallots(ballot, current.ballot) <= 0) return;
    this.env.counters.leadershipTransfers += 1;
    this.end('transferred');
  }

  /** Ends the transfer if the connection to the target breaks before the hand-over. */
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
