import type { NodeId } from './types.js';

/** How many rounds late a reply may be and still count as a round-trip measurement. */
const REMEMBERED_ROUNDS = 64;
/**
 * After a late reply, the election round's length is multiplied by this factor. The factor is small, so that a single
 * pause has little effect, while lasting slowness compounds quickly.
 */
const GROWTH = 1.5;
/** After a round without late replies, the round's length is multiplied by this factor. */
const SHRINKAGE = 0.8;
/**
 * An election round never shrinks below this multiple of the slowest recent round trip. Otherwise replies would be late
 * again.
 */
const ROOM = 1.5;
/** After each round, the slowest recent round trip is multiplied by this factor, so that it is gradually forgotten. */
const FADING = 0.9;
/**
 * An election round grows to at most this multiple of its configured length. If replies take even longer than that, the
 * group can't keep a leader.
 */
const MAX_STRETCH = 16;

/** The replies that an election round depends on. */
export interface Awaited {
  /** The leader that this node follows, if any. */
  readonly leader: NodeId | undefined;
  /** The number of peers needed for a quorum; undefined if this node only needs its leader's reply. */
  readonly peers: number | undefined;
}

/**
 * Adapts the length of an election round, which is how long a node waits for its peers' replies.
 *
 * If a round is shorter than a round trip, every reply arrives too late. On overloaded hosts, one leader after another
 * would then be deposed although the network works. So a round gets longer after a late reply, and shorter otherwise.
 *
 * Only two replies per round are timed: the leader's, and the one that completes a quorum. Otherwise a single paused
 * peer that wakes up and answers old polls would lengthen the rounds, and so slow down the next failover. Each node
 * adapts on its own, and numbers its own rounds.
 */
export class RoundLength {
  private currentMs: number;
  private late = false;
  private slowestMs = 0;
  /** The start time of each recent round, indexed by round number modulo `REMEMBERED_ROUNDS`. */
  private readonly startedAtMs = new Float64Array(REMEMBERED_ROUNDS);
  private readonly repliesTo = new Uint16Array(REMEMBERED_ROUNDS);
  /** The last round that each peer replied to, for ignoring duplicate and replayed replies. */
  private readonly repliedTo = new Map<NodeId, number>();

  constructor(private readonly baseMs: number) {
    this.currentMs = baseMs;
  }

  get ms(): number {
    return this.currentMs;
  }

  started(round: number, nowMs: number): void {
    this.startedAtMs[round % REMEMBERED_ROUNDS] = nowMs;
    this.repliesTo[round % REMEMBERED_ROUNDS] = 0;
  }

  /** Records a peer's reply to `round`, which may already have ended. */
  replied(peer: NodeId, round: number, now: { readonly round: number; readonly ms: number }, awaited: Awaited): void {
    if (round > now.round || now.round - round >= REMEMBERED_ROUNDS) return;
    if (round <= (this.repliedTo.get(peer) ?? 0)) return;
    this.repliedTo.set(peer, round);
    const place = round % REMEMBERED_ROUNDS;
    const replies = (this.repliesTo[place] ?? 0) + 1;
    this.repliesTo[place] = replies;
    if (peer !== awaited.leader && replies !== awaited.peers) return;
    const tookMs = now.ms - (this.startedAtMs[place] ?? now.ms);
    if (tookMs > this.currentMs) this.late = true;
    // Remember the slowest round trip, but cap it at GROWTH times the round's length. Without the cap, a single pause
    // of several seconds would keep the rounds long.
    this.slowestMs = Math.max(this.slowestMs, Math.min(tookMs, GROWTH * this.currentMs));
  }

  /** Adjusts the length after a round that ran its full time. Returns true if the next round is longer. */
  ended(): boolean {
    const { baseMs, late, slowestMs, currentMs: before } = this;
    if (late) this.currentMs = Math.min(before * GROWTH, baseMs * MAX_STRETCH);
    else this.currentMs = Math.max(baseMs, before * SHRINKAGE, Math.min(before, ROOM * slowestMs));
    this.late = false;
    this.slowestMs = slowestMs * FADING;
    return this.currentMs > before;
  }
}
