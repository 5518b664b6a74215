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
  /** The ids of the voters. The state that a majority of them has counts as correct. */
  readonly memberIds: () => readonly NodeId[];
  readonly timers: Timers;
  readonly logger: Logger;
  readonly leading: () => boolean;
  /** Sends these hashes to the leader, and resolves with the hashes that a majority agrees on. */
  readonly askLeader: (hashes: readonly StateAt[]) => Promise<readonly StateAt[]>;
  /** Hashes some of the state's changes in advance, so that the next full state hash doesn't block the event loop. */
  readonly prepareHash: () => void;
  /** Called when a majority has a different state than this replica at the same slot (I11). */
  readonly differs: (own: StateAt, agreed: StateAt) => void;
}

/** States are compared at slots that are multiples of this number. */
export const COMPARED_EVERY_SLOTS = 1_000;
/** Hashing starts this many slots before a comparison, with one `prepareHash` call per slot to spread the work. */
const PREPARING_SLOTS = 40;
/**
 * How many hashes a member keeps. They span 8,000 slots, so members that are slightly apart still have a slot in
 * common.
 */
const MAX_REMEMBERED = 8;
const ASK_INTERVAL_MS = 1_000;

/**
 * Compares the members' state hashes at the same slots (I11). The leader collects the hashes. A state counts as correct
 * only if more than half of *all* voters, reachable or not, have it. A member with a different state stops, even the
 * leader, so at most a minority ever stops. A disagreement without a majority is only logged.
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
    // Members at different positions report slots out of order, so keep the highest slots rather than the latest.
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
      // If no majority has reached the newest slot yet, the next round asks about it again.
      if (agreed.some(({ slot }) => slot === newest)) this.newestAsked = newest;
    } catch {
      // The leader is unreachable, or there is none. The next round retries.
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

/** Drops the lowest slots. A Map iterates in insertion order, and slots are inserted in ascending order. */
function forgetOldest(map: Map<Slot, string>): void {
  for (const slot of map.keys()) {
    if (map.size <= MAX_REMEMBERED) return;
    map.delete(slot);
  }
}
