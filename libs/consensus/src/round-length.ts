import type { NodeId } from './types.js';

/**
 * How many recent election rounds have their start time remembered. A reply to an older round is ignored, because its
 * round-trip time can't be computed.
 */
const REMEMBERED_ROUNDS = 64;
/**
 * An election round (the wait for peers' replies) is lengthened by this factor after a late reply. The factor is small,
 * so one late reply changes little. Repeated late replies still lengthen the round quickly.
 */
const GROWTH = 1.5;
/**
 * An election round (the wait for peers' replies) is shortened by this factor after each round in which no reply was
 * late.
 */
const SHRINKAGE = 0.8;
/**
 * An election round never shrinks below this multiple of the slowest recent round-trip time. With a shorter round,
 * replies would arrive after the round has ended.
 */
const ROOM = 1.5;
/**
 * The remembered slowest round-trip time is multiplied by this factor after each election round, so that an old slow
 * reply gradually stops counting.
 */
const FADING = 0.9;
/**
 * An election round grows to at most this multiple of its configured length. If replies take even longer than that, the
 * group can't keep a leader.
 */
const MAX_STRETCH = 16;

/** Says whose replies this node needs during an election round. */
export interface Awaited {
  /** The leader that this node follows, if any. */
  readonly leader: NodeId | undefined;
  /**
   * How many peers must reply for this node to have a quorum. Undefined if this node waits only for the leader's reply.
   */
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
  /** The number of replies to each recent round, indexed like `startedAtMs`. */
  private readonly repliesTo = new Uint16Array(REMEMBERED_ROUNDS);
  /** The latest election round that each peer has replied to. Used to ignore duplicate and outdated replies. */
  private readonly repliedTo = new Map<NodeId, number>();

  constructor(private readonly baseMs: number) {
    this.currentMs = baseMs;
  }

  get ms(): number {
    return this.currentMs;
  }

  /** The ratio of a round's current length to its configured length. */
  get stretch(): number {
    return this.currentMs / this.baseMs;
  }

  raiseTo(ms: number): void {
    this.currentMs = Math.max(this.currentMs, Math.min(ms, this.baseMs * MAX_STRETCH));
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
    // Remember the slowest round trip, which limits how far later rounds may shrink. Cap the value, or a single pause
    // of several seconds would keep the rounds long.
    this.slowestMs = Math.max(this.slowestMs, Math.min(tookMs, GROWTH * this.currentMs));
  }

  /**
   * Adjusts how long the next election round lasts. Call it when a round's time has run out. Returns true if the next
   * round is longer than the last.
   */
  ended(): boolean {
    const { baseMs, late, slowestMs, currentMs: before } = this;
    if (late) this.currentMs = Math.min(before * GROWTH, baseMs * MAX_STRETCH);
    else this.currentMs = Math.max(baseMs, before * SHRINKAGE, Math.min(before, ROOM * slowestMs));
    this.late = false;
    this.slowestMs = slowestMs * FADING;
    return this.currentMs > before;
  }
}
