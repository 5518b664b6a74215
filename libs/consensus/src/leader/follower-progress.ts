import { Queue } from '../queue.js';
import type { NodeId, Slot } from '../types.js';

interface Sent {
  readonly slot: Slot;
  readonly sizeBytes: number;
}

/**
 * Tracks how far the leader has replicated its log to one follower: which slots it sent, and which are unacknowledged.
 */
export class FollowerProgress {
  /** The next log slot that the leader will send to this follower. */
  nextSlot: Slot;
  /** The highest log slot that the leader has announced to this follower as chosen (committed). */
  sentChosenThroughSlot: Slot = 0;
  /** True if the follower timed out or disconnected. Nothing is streamed to it until it sends a message again. */
  stalled = false;
  resentAtMs: number;
  private readonly unanswered = new Queue<Sent>();
  private unansweredBytes = 0;
  private progressedAtMs: number;
  private answeredThrough: Slot = 0;

  /**
   * `bit` identifies this follower in the bit mask of members that have acknowledged a slot (`OpenSlot.answered`).
   * `index` is the follower's position among the voters, or undefined if it has no vote.
   */
  constructor(
    readonly nodeId: NodeId,
    readonly index: number | undefined,
    readonly bit: number,
    nextSlot: Slot,
    nowMs: number,
  ) {
    this.nextSlot = nextSlot;
    this.progressedAtMs = nowMs;
    this.resentAtMs = nowMs;
  }

  get inFlightSlots(): number {
    return this.unanswered.length;
  }

  /** The highest slot that the follower has acknowledged at this leader's ballot. */
  get answeredThroughSlot(): Slot {
    return this.answeredThrough;
  }

  get inFlightBytes(): number {
    return this.unansweredBytes;
  }

  noteSent(slot: Slot, sizeBytes: number, nowMs: number): void {
    if (this.unanswered.length === 0) this.progressedAtMs = nowMs;
    this.unanswered.push({ slot, sizeBytes });
    this.unansweredBytes += sizeBytes;
  }

  /**
   * Records that the follower has acknowledged `slot`. That slot and all earlier ones stop counting as in flight, so
   * the leader may send more entries. This is only flow control, and doesn't prove that the follower has the earlier
   * slots. The class `Phase2` counts the votes for each slot.
   */
  noteAnswered(slot: Slot, nowMs: number): void {
    this.progressedAtMs = nowMs;
    this.answeredThrough = Math.max(this.answeredThrough, slot);
    for (;;) {
      const oldest = this.unanswered.peek();
      if (oldest === undefined || oldest.slot > slot) return;
      this.unansweredBytes -= oldest.sizeBytes;
      this.unanswered.shift();
    }
  }

  isOverdue(nowMs: number, resendAfterMs: number): boolean {
    return !this.stalled && this.unanswered.length > 0 && nowMs - this.progressedAtMs >= resendAfterMs;
  }

  stall(): void {
    this.stalled = true;
    this.unanswered.drain();
    this.unansweredBytes = 0;
  }

  resume(nextSlot: Slot): void {
    this.stalled = false;
    this.nextSlot = nextSlot;
  }
}
