import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { NodeId, Slot } from '@synod/consensus';
import { areDifferentStates } from '@synod/jobs';

/** The hash of a member's state at a slot. */
export interface StateAt {
  readonly slot: Slot;
  readonly hash: string;
}

export interface StateComparisonModules {
  readonly nodeId: NodeId;
  /** The ids of the voting members. A state hash counts as correct if a majority of these members reports it. */
  readonly memberIds: () => readonly NodeId[];
  readonly timers: Timers;
  readonly logger: Logger;
  readonly leading: () => boolean;
  /**
   * Sends this member's state hashes to the leader. Resolves with the hashes on which a majority of the voters agrees.
   */
  readonly askLeader: (hashes: readonly StateAt[]) => Promise<readonly StateAt[]>;
  /** Does part of the hashing in advance, so that computing the state hash later doesn't block the event loop. */
  readonly prepareHash: () => void;
  /** Called when this replica's state hash differs from the majority's at the same slot, violating invariant I11. */
  readonly differs: (own: StateAt, agreed: StateAt) => void;
}

/** The interval, in log slots, at which the members compare hashes of their replicated state. */
export const COMPARED_EVERY_SLOTS = 1_000;
/**
 * How many log slots before each state comparison a member starts to hash its state. It hashes one part after each of
 * those slots, so that no single step blocks the event loop for long.
 */
const PREPARING_SLOTS = 40;
/**
 * How many of its recent state hashes a member keeps. Eight hashes span 8,000 log slots, so a member that lags slightly
 * still has a hash for a slot that the others remember too.
 */
const MAX_REMEMBERED = 8;
const ASK_INTERVAL_MS = 1_000;

/**
 * Checks that all members have the same state at the same log slot (invariant I11). The leader collects the members'
 * state hashes. A hash counts as correct if more than half of *all* voters, reachable or not, report it. A member with
 * a different hash stops, even if it is the leader. If no hash has a majority, the disagreement is only logged.
 */
export class StateComparison {
  private readonly own = new Map<Slot, string>();
  private readonly reported = new Map<Slot, Map<NodeId, string>>();
  private newestAsked = 0;
  private asking = false;
  private readonly warned = new Set<Slot>();
  private cancel: CancelTimer = () => undefined;

  constructor(private readonly modules: StateComparisonModules) {}

  start(): void {
    this.cancel = this.modules.timers.every(ASK_INTERVAL_MS, () => {
      void this.ask();
    });
  }

  stop(): void {
    this.cancel();
  }

  /** Called after each applied entry. */
  applied(slot: Slot, hash: () => string): void {
    const slotsLeft = (COMPARED_EVERY_SLOTS - (slot % COMPARED_EVERY_SLOTS)) % COMPARED_EVERY_SLOTS;
    if (slotsLeft > 0) {
      if (slotsLeft <= PREPARING_SLOTS) this.modules.prepareHash();
      return;
    }
    this.own.set(slot, hash());
    forgetOldest(this.own);
    this.note(this.modules.nodeId, [{ slot, hash: this.own.get(slot) ?? '' }]);
  }

  /**
   * Called when a snapshot has replaced the state. Forgets the old state's hashes, which say nothing about the new one.
   */
  replaced(): void {
    this.own.clear();
    this.newestAsked = 0;
    for (const byMember of this.reported.values()) byMember.delete(this.modules.nodeId);
  }

  /** On the leader: records a member's hashes, and returns the hashes that a majority agrees on. */
  report(nodeId: NodeId, hashes: readonly StateAt[]): readonly StateAt[] {
    if (!this.modules.memberIds().includes(nodeId)) return [];
    this.note(nodeId, hashes.slice(-MAX_REMEMBERED));
    const agreed = this.agreed();
    this.check(agreed);
    return agreed;
  }

  private note(nodeId: NodeId, hashes: readonly StateAt[]): void {
    for (const { slot, hash } of hashes) {
      const known = this.reported.get(slot) ?? new Map<NodeId, string>();
      known.set(nodeId, hash);
      this.reported.set(slot, known);
    }
    // Bound the memory by keeping only the hashes of the highest slots. Sort by slot rather than by arrival, because a
    // lagging member reports low slots after the others have reported higher ones.
    const slots = [...this.reported.keys()].sort((a, b) => b - a);
    for (const slot of slots.slice(2 * MAX_REMEMBERED)) {
      this.reported.delete(slot);
      this.warned.delete(slot);
    }
  }

  private agreed(): StateAt[] {
    const agreed: StateAt[] = [];
    for (const [slot, byMember] of this.reported) {
      const counts = new Map<string, number>();
      for (const hash of byMember.values()) counts.set(hash, (counts.get(hash) ?? 0) + 1);
      const winner = [...counts].find(([, count]) => count > this.modules.memberIds().length / 2);
      if (winner !== undefined) agreed.push({ slot, hash: winner[0] });
      else if (!this.warned.has(slot) && isDisagreement([...counts.keys()])) {
        this.warned.add(slot);
        this.modules.logger.error(
          { slot, hashes: Object.fromEntries(byMember) },
          'members differ in their state, and no majority says which is right: keep all data directories and report it',
        );
      }
    }
    return agreed;
  }

  private async ask(): Promise<void> {
    const newest = Math.max(0, ...this.own.keys());
    if (this.asking || newest <= this.newestAsked || this.modules.leading()) return;
    this.asking = true;
    try {
      const asked = [...this.own].map(([slot, hash]) => ({ slot, hash }));
      const agreed = await this.modules.askLeader(asked);
      this.check(agreed);
      // Stop asking the leader about the newest slot only once a majority has agreed on that slot's state hash.
      if (agreed.some(({ slot }) => slot === newest)) this.newestAsked = newest;
    } catch {
      // The leader is unreachable, or there is none. The hashes are sent again at the next periodic comparison.
    } finally {
      this.asking = false;
    }
  }

  private check(agreed: readonly StateAt[]): void {
    for (const theirs of agreed) {
      const hash = this.own.get(theirs.slot);
      if (hash !== undefined && areDifferentStates(hash, theirs.hash))
        return this.modules.differs({ slot: theirs.slot, hash }, theirs);
    }
  }
}

function isDisagreement(hashes: readonly string[]): boolean {
  return hashes.some((hash, at) => hashes.slice(at + 1).some((other) => areDifferentStates(hash, other)));
}

/**
 * Limits the map's size by removing the entries with the lowest slots. Those come first in the map, because slots are
 * inserted in ascending order.
 */
function forgetOldest(map: Map<Slot, string>): void {
  for (const slot of map.keys()) {
    if (map.size <= MAX_REMEMBERED) return;
    map.delete(slot);
  }
}
