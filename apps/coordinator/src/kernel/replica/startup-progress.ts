import type { Slot } from '@synod/consensus';
import type { OwnStatus } from '../member-status.js';
import { CAUGHT_UP_SLOTS } from '../members/member-manager.js';
import { isReachable } from './fitness.js';

/**
 * Tracks whether this coordinator has caught up with the log since its process started. A rolling upgrade waits for
 * that before it stops the next member.
 *
 * The end of a busy log keeps moving, so catching up goes in rounds. Each round aims at the slot that was the latest
 * when the round began. The coordinator has caught up when a round ends close to the log's end. It then stays caught
 * up, so that a burst of work doesn't take every follower out of a load balancer.
 */
export class StartupProgress {
  /** The slot that the current round aims at. Undefined until a leader has reported its progress. */
  private targetSlot: Slot | undefined;
  private isDone = false;

  constructor(private readonly nodeId: string) {}

  get hasCaughtUp(): boolean {
    return this.isDone;
  }

  /** The slot through which this coordinator must apply the log. Undefined before a leader was heard, and once caught up. */
  get awaitedSlot(): Slot | undefined {
    return this.isDone ? undefined : this.targetSlot;
  }

  update({ leader, role, appliedSlot, replica, nowMs }: OwnStatus): void {
    if (this.isDone || replica === undefined) return;
    const leaderStatus = replica.peers.find((peer) => peer.nodeId === leader && isReachable(peer, nowMs));
    const leads = leader === this.nodeId && role === 'leader';
    if (!leads && leaderStatus === undefined) return;

    const latestSlot = Math.max(replica.highestKnownChosenSlot, leaderStatus?.chosenThroughSlot ?? 0);
    // The latest slot falls if the member that reported it returns with an old copy of its disk.
    this.targetSlot = Math.min(this.targetSlot ?? latestSlot, latestSlot);
    if (appliedSlot < this.targetSlot) return;
    this.isDone = latestSlot - appliedSlot <= CAUGHT_UP_SLOTS;
    this.targetSlot = latestSlot;
  }
}
