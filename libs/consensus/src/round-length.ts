import type { NodeId } from './types.js';

/** How many rounds late a reply may be and still count as a round-trip measurement. */
const REMEMBERED_ROUNDS = 64;
/** Rounds grow gradually, so that a single pause has little effect while sustained slowness is soon matched. */
const GROWTH = 1.5;
const SHRINKAGE = 0.8;
/**
 * A round doesn't shrink below ROOM times the slowest recent round trip, or replies would be late again. The remembered
 * round trip is multiplied by FADING after each round.
 */
const ROOM = 1.5;
const FADING = 0.9;
/** The longest election round, as a multiple of the base length. Peers that reply more slowly can't keep a leader. */
const MAX_STRETCH = 16;

/** The replies that an election round depends on. */
export interface Awaited {
  /** The leader that this node follows, if any. */
  readonly leader: NodeId | undefined;
  /** The number of peers needed for a quorum; undefined if this node only needs its leader's reply. */
  readonly peers: number | undefined;
}

/**
 * How long an election round waits for its replies.
 *
 * A round that is shorter than a round trip never sees its replies. On a host that is short of CPU, one leader after
 * another would be deposed although all links work. So the next round is longer if an awaited reply came late, and
 * shorter otherwise. Only awaited replies count: a peer that wakes after seconds answers every poll that it missed,
 * which would make the whole group slow to replace its next leader. Each node adapts on its own, and round numbers are
 * local to a node.
 */
export class RoundLength {
  private currentMs: number;
  private late = false;
  private slowestMs = 0;
  /** Start time and reply count of recent rounds, indexed by round number modulo `REMEMBERED_ROUNDS`. */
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
    // Count at most GROWTH times the current round length: a single pause of seconds says nothing about the next round.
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
