import { ballotOwner, compareBallots, equalBallots, ZERO_BALLOT } from './ballot.js';
import type { Environment } from './environment.js';
import type { MemberReport, PollReplyBody } from './messages.js';
import { LEADER_TIMEOUT_ROUNDS, MAX_UNHAPPY_ROUNDS, ROUNDS_BETWEEN_FULL_ONES, TOLERATED_LAGS } from './options.js';
import { RoundLength } from './round-length.js';
import type { Awaited } from './round-length.js';
import type { Ballot, NodeId } from './types.js';

/** The inputs to the election that depend on this node's current role. */
export interface Standing {
  /** The ballot this node holds as leader or candidate, undefined for a follower. */
  readonly ownBallot: Ballot | undefined;
  /**
   * The number of nodes, counting this one, whose support this node needs. For a leader it is the size of a Paxos
   * phase-2 (accept) quorum. For any other node it is the size of a phase-1 (prepare) quorum.
   */
  readonly quorum: number;
  /** Whether this node may become a candidate now. */
  readonly mayStand: boolean;
  /**
   * If true, this node polls all peers, even while it has a working leader. A node that has just started needs replies
   * from a majority of the voters, counting itself, to detect whether its own disk was rolled back to older contents.
   */
  readonly asksAll: boolean;
  /**
   * This node's own status. It is included in the poll messages that this node sends to its peers in each election
   * round.
   */
  readonly report: MemberReport;
}

/** What the replica should do after an election round: keep its role, become a candidate, or step down. */
export type Decision = 'stay' | 'takeOver' | 'giveWay';

/**
 * Ballot leader election after OmniPaxos (Ng, Haridi, Carbone, "OmniPaxos", EuroSys 2023, section 5).
 *
 * A plain leader timeout livelocks under partial partitions: a node that can't reach the leader deposes it, even though
 * the leader still serves a quorum. So a node polls its peers once per round, and takes over only if it is unhappy, no
 * peer that replied is happy, and those peers form a phase-1 quorum with it. A leader is "happy" while a quorum
 * supports it. A follower is happy while its leader reports being happy. This elects a hub that is the only node
 * connected to a quorum (the quorum-loss scenario), and keeps the leader of a chain whose middle node reaches both ends
 * (the chained scenario).
 *
 * A busy process answers late now and then. So a follower doesn't give up on a working leader for one missed
 * poll. A broken connection, or a report that the leader is unhappy, counts at once.
 *
 * A healthy cluster needs few polls. A happy follower polls only its leader. A happy leader counts that poll as
 * support, and polls only the peers that didn't support it in the previous round. An unhappy node polls all peers
 * before it decides.
 *
 * The election only decides who starts a ballot. Safety doesn't depend on it: a wrong decision only costs time.
 */
export class Election {
  /** The ballot of the leader or candidate that this node follows. `ZERO_BALLOT` if this node follows nobody. */
  private followedBallot: Ballot;
  private happyNow = false;
  /** When this follower's leader last showed that it works, by a poll reply or an `accept`. */
  private leaderWorkedAtMs = -Infinity;
  private pollRound = 0;
  private roundStartedMs: number | undefined;
  private readonly roundLength: RoundLength;
  private readonly replies = new Map<NodeId, PollReplyBody>();
  /** For each peer, the last election round in which the peer supported this node as its leader. */
  private readonly supportedInRound = new Map<NodeId, number>();
  private askedAll = true;
  /** The peers whose connection broke during the current election round. The round doesn't wait for their replies. */
  private readonly disconnected = new Set<NodeId>();
  private unhappyRounds = 0;
  private followedSinceRound = 0;
  private highestRound: number;
  private highestRumour: Ballot = ZERO_BALLOT;

  constructor(
    private readonly env: Environment,
    promised: Ballot,
  ) {
    // After a restart, don't follow a ballot that this node itself owns. The node can't know whether its peers still
    // follow that ballot.
    this.followedBallot = promised.nodeId === env.nodeId ? ZERO_BALLOT : promised;
    this.highestRound = promised.round;
    const { electionRoundMs } = env.options;
    this.roundLength = new RoundLength(electionRoundMs + jitterMs(env.nodeId, electionRoundMs));
  }

  get followed(): Ballot {
    return this.followedBallot;
  }

  get happy(): boolean {
    return this.happyNow;
  }

  get round(): number {
    return this.pollRound;
  }

  /**
   * The time at which the current election round times out. The round may end earlier if a connection to a peer breaks.
   */
  get roundEndsMs(): number {
    return (this.roundStartedMs ?? this.env.nowMs) + this.roundLength.ms;
  }

  /** The time since this election round's polls were sent. A reply that arrives now took at most this long. */
  get roundAgeMs(): number {
    return this.env.nowMs - (this.roundStartedMs ?? this.env.nowMs);
  }

  /**
   * The node that probably leads, to which clients are redirected. It is the leader that this node follows, unless a
   * peer has reported a higher ballot. In that case it is the owner of the higher ballot.
   */
  get leaderHint(): NodeId | undefined {
    const higher =
      compareBallots(this.highestRumour, this.followedBallot) > 0 ? this.highestRumour : this.followedBallot;
    const owner = ballotOwner(higher);
    return owner === this.env.nodeId ? ballotOwner(this.followedBallot) : owner;
  }

  /**
   * Returns the round number for this node's next ballot. It exceeds the round of every ballot that this node has
   * stored or seen, so that no ballot is used twice (pitfall P2 in docs/internals/mutants.md).
   */
  nextRound(): number {
    return this.highestRound + 1;
  }

  noteBallot(ballot: Ballot): void {
    if (ballot.round > this.highestRound) this.highestRound = ballot.round;
  }

  /**
   * Records a ballot that a peer follows or has promised. `leaderHint` uses the highest such ballot to guess the
   * leader.
   */
  noteRumour(ballot: Ballot): void {
    if (compareBallots(ballot, this.highestRumour) > 0) this.highestRumour = ballot;
  }

  /**
   * Makes this node a follower of the node that owns `ballot`. Called when this node has promised the ballot, or has
   * seen its owner act as leader. The new leader is assumed to work until the end of the next election round.
   */
  follow(ballot: Ballot): void {
    const order = compareBallots(ballot, this.followedBallot);
    if (order === 0 || (order < 0 && this.happyNow)) return;
    this.followedBallot = ballot;
    this.happyNow = true;
    this.leaderWorkedAtMs = -Infinity;
    this.followedSinceRound = this.pollRound;
    this.unhappyRounds = 0;
  }

  /** Called when this node stops being a candidate or leader. */
  followNobody(): void {
    this.followedBallot = ZERO_BALLOT;
    this.happyNow = false;
    this.unhappyRounds = 0;
  }

  /** Called when this node becomes a candidate. */
  followSelf(): void {
    this.followedBallot = ZERO_BALLOT;
    this.happyNow = true;
    this.unhappyRounds = 0;
    this.supportedInRound.clear();
  }

  /**
   * Lengthens the rounds so that a leader isn't deposed for a delay that is usual in its group. Returns the ratio of
   * their current length to the configured length.
   */
  adaptTo(groupLagMs: number): number {
    this.roundLength.raiseTo((TOLERATED_LAGS * groupLagMs) / LEADER_TIMEOUT_ROUNDS);
    return this.roundLength.stretch;
  }

  /**
   * Handles a timer tick. The first tick starts the first election round. A later tick starts the next round if the
   * current round has timed out.
   */
  onTick(standing: Standing): Decision {
    if (this.roundStartedMs === undefined) {
      this.startRound(standing);
      return this.judgeEarly(standing);
    }
    if (this.env.nowMs - this.roundStartedMs < this.roundLength.ms) return 'stay';
    if (this.roundLength.ended()) this.env.counters.roundsLengthened += 1;
    const decision = this.endRound(standing);
    this.startRound(standing);
    return decision;
  }

  /**
   * Handles a broken connection to a peer. Starts the next election round at once, because that peer's reply to the
   * current round will never arrive.
   */
  onDisconnected(peer: NodeId, standing: Standing): Decision {
    if (standing.ownBallot === undefined && peer === ballotOwner(this.followedBallot)) this.happyNow = false;
    const fresh = this.roundStartedMs === this.env.nowMs;
    this.disconnected.add(peer);
    this.replies.delete(peer);
    this.supportedInRound.delete(peer);
    if (!fresh) {
      const gone = [...this.disconnected];
      this.startRound(standing);
      for (const nodeId of gone) this.disconnected.add(nodeId);
    }
    return this.judgeEarly(standing);
  }

  /**
   * Counts a voter's reply to this node's election poll. The reply also names the leader that the voter follows. The
   * caller must handle that leader information before calling this method.
   */
  onPollReply(from: NodeId, reply: PollReplyBody, standing: Standing): Decision {
    this.roundLength.replied(
      from,
      reply.pollRound,
      { round: this.pollRound, ms: this.env.nowMs },
      this.awaited(standing),
    );
    if (reply.pollRound !== this.pollRound) return 'stay';
    this.disconnected.delete(from);
    this.replies.set(from, reply);
    if (standing.ownBallot === undefined && this.isHappyLeader(from, reply)) {
      this.happyNow = true;
      this.leaderWorkedAtMs = this.env.nowMs;
    }
    return this.judgeEarly(standing);
  }

  /**
   * Handles the status report that a peer includes when it polls this node. A leader counts a follower's report as
   * support. A follower learns from its leader's report whether that leader has lost its quorum.
   */
  onPollReport(from: NodeId, report: MemberReport, standing: Standing): void {
    if (standing.ownBallot !== undefined) {
      if (report.happy && equalBallots(report.leader, standing.ownBallot))
        this.supportedInRound.set(from, this.pollRound);
    } else if (
      this.happyNow &&
      !report.happy &&
      equalBallots(report.leader, this.followedBallot) &&
      this.follows(from)
    ) {
      // The leader that this node follows reports that it has lost its quorum. Poll all peers to see who can take over.
      this.happyNow = false;
      this.startRound(standing);
    }
  }

  /**
   * Counts an `accept` from the followed leader as a sign that the leader works. Poll replies travel behind the leader's
   * entries, so a burst of large entries can make every reply late. The `accept` counts from the start of the round,
   * like a prompt reply, so that a leader that hangs is replaced no later than an idle one.
   */
  onAccept(ballot: Ballot): void {
    if (this.roundStartedMs === undefined || !equalBallots(ballot, this.followedBallot)) return;
    this.leaderWorkedAtMs = Math.max(this.leaderWorkedAtMs, this.roundStartedMs);
  }

  /**
   * Counts a follower's `accepted` for this leader's ballot as support. During a burst of large entries, the leader's
   * polls wait behind those entries, and the follower's own polls become rare because its rounds grow.
   */
  onAccepted(from: NodeId): void {
    this.supportedInRound.set(from, this.pollRound);
  }

  private awaited({ ownBallot, quorum }: Standing): Awaited {
    const leader = ownBallot === undefined ? ballotOwner(this.followedBallot) : undefined;
    return { leader, peers: leader !== undefined && this.happyNow ? undefined : quorum - 1 };
  }

  /**
   * Starts an election round now, by asking peers for their status. This method is also called right after this node
   * steps down, so that a new leader is found quickly.
   */
  startRound(standing: Standing): void {
    this.pollRound += 1;
    this.roundStartedMs = this.env.nowMs;
    this.roundLength.started(this.pollRound, this.env.nowMs);
    this.replies.clear();
    this.disconnected.clear();
    this.askedAll = !this.happyNow || standing.asksAll || this.pollRound % ROUNDS_BETWEEN_FULL_ONES === 0;
    // The report's `happy` flag says that this node leads a quorum or has a working leader. That may have changed since
    // `standing` was computed, so check the current value `happyNow` too.
    const report = { ...standing.report, happy: standing.report.happy && this.happyNow };
    for (const peer of this.env.membership.others) {
      if (!this.askedAll && !this.needsToHear(peer, standing)) continue;
      this.env.outbox.send(peer, { type: 'poll', pollRound: this.pollRound, report });
    }
  }

  private needsToHear(peer: NodeId, { ownBallot }: Standing): boolean {
    if (ownBallot === undefined) return this.follows(peer);
    return this.supportedInRound.get(peer) !== this.pollRound - 1;
  }

  /**
   * True if `peer` supports this node as leader. Either of two facts proves that. (1) In this election round or the
   * previous one, the peer accepted an entry, or sent a poll that named this node as its working leader. (2) In this
   * round, the peer replied that it follows no ballot higher than `ownBallot`.
   */
  private isSupportedBy(peer: NodeId, ownBallot: Ballot): boolean {
    if ((this.supportedInRound.get(peer) ?? -1) >= this.pollRound - 1) return true;
    const reply = this.replies.get(peer);
    return reply !== undefined && compareBallots(reply.leader, ownBallot) <= 0;
  }

  private endRound(standing: Standing): Decision {
    const { ownBallot, quorum } = standing;
    if (ownBallot !== undefined) {
      let supporters = 1;
      for (const peer of this.env.membership.peers) if (this.isSupportedBy(peer, ownBallot)) supporters += 1;
      this.happyNow = supporters >= quorum;
      this.unhappyRounds = this.happyNow ? 0 : this.unhappyRounds + 1;
      return this.unhappyRounds >= MAX_UNHAPPY_ROUNDS ? 'giveWay' : 'stay';
    }
    if (this.happyNow && this.followedSinceRound === this.pollRound) return 'stay';
    const leader = ballotOwner(this.followedBallot);
    const reply = leader === undefined ? undefined : this.replies.get(leader);
    const timesOutAtMs = this.leaderWorkedAtMs + LEADER_TIMEOUT_ROUNDS * this.env.options.electionRoundMs;
    if (reply === undefined && this.happyNow && this.env.nowMs < timesOutAtMs) return 'stay';
    this.happyNow = leader !== undefined && reply !== undefined && this.isHappyLeader(leader, reply);
    return this.askedAll && this.mayTakeOver(standing) ? 'takeOver' : 'stay';
  }

  /**
   * Lets a follower that has lost its leader become a candidate without waiting for the election round to time out. The
   * decision is made once all connected peers, except the lost leader, have replied to this node's poll.
   */
  private judgeEarly(standing: Standing): Decision {
    if (standing.ownBallot !== undefined || this.happyNow) return 'stay';
    const lost = ballotOwner(this.followedBallot);
    for (const peer of this.env.membership.peers) {
      if (peer !== lost && !this.disconnected.has(peer) && !this.replies.has(peer)) return 'stay';
    }
    return this.mayTakeOver(standing) ? 'takeOver' : 'stay';
  }

  private mayTakeOver({ ownBallot, quorum, mayStand }: Standing): boolean {
    if (!mayStand || ownBallot !== undefined || this.happyNow) return false;
    for (const reply of this.replies.values()) if (reply.happy) return false;
    return this.replies.size + 1 >= quorum;
  }

  private follows(peer: NodeId): boolean {
    return peer === ballotOwner(this.followedBallot);
  }

  private isHappyLeader(from: NodeId, reply: PollReplyBody): boolean {
    return reply.happy && this.follows(from) && equalBallots(reply.leader, this.followedBallot);
  }
}

/**
 * Returns extra time to add to this node's election rounds, up to a quarter of `roundMs`. It comes from a hash (FNV-1a)
 * of the node id, so it differs between nodes. Nodes that start together then don't keep becoming candidates at the
 * same moment.
 */
function jitterMs(nodeId: NodeId, roundMs: number): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < nodeId.length; index += 1) {
    hash = Math.imul(hash ^ nodeId.charCodeAt(index), 0x01000193) >>> 0;
  }
  return hash % Math.max(1, Math.floor(roundMs / 4));
}
