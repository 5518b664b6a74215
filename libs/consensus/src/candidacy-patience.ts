import type { Slot } from './types.js';

/** The most stalls that one candidacy outlasts: ten minutes with the default options. */
const MAX_TOLERATED_STALLS = 600;
/** How many times as long a candidacy lasts as the one that failed before it. */
const GROWTH = 4;

/**
 * Decides when a candidate that lacks usable promises gives up its ballot.
 *
 * Giving up lets a node with better connections try. But each new ballot is a write to every log, and no log is trimmed
 * without a leader. Damaged records or full disks can block elections for days. So each candidacy in a row lasts longer,
 * and meanwhile asks again with the same ballot, which writes nothing and succeeds as soon as the obstacle is gone.
 */
export class CandidacyPatience {
  private toleratedStalls = 1;
  private stalls = 0;
  private chosenThroughSlot: Slot = 0;

  /** Counts a stall. The count starts over if a slot was chosen since the last stall. */
  onStall(chosenThroughSlot: Slot): 'askAgain' | 'giveUp' {
    if (chosenThroughSlot !== this.chosenThroughSlot) this.toleratedStalls = 1;
    this.chosenThroughSlot = chosenThroughSlot;
    this.stalls += 1;
    if (this.stalls < this.toleratedStalls) return 'askAgain';
    this.stalls = 0;
    this.toleratedStalls = Math.min(MAX_TOLERATED_STALLS, this.toleratedStalls * GROWTH);
    return 'giveUp';
  }
}
