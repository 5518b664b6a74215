import type { MemberSet, NodeId, Slot } from '@synod/consensus';

/**
 * One version of the group's membership. It votes on ("governs") the log slots after `slot`, up to and including the
 * slot in which the next version is chosen.
 */
export interface GoverningSet {
  readonly version: number;
  /** The log slot in which this member set was chosen. For the initial members, the slot just before the log starts. */
  readonly slot: Slot;
  readonly voters: ReadonlySet<NodeId>;
  readonly quorum: number;
  /**
   * The voters that know that this member set is in force, because their disks record that all slots up to `slot` are
   * chosen.
   */
  readonly knownBy: Set<NodeId>;
}

/** A range of slots that one set of members is responsible for holding. */
export interface Span {
  readonly set: GoverningSet;
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

/**
 * Tracks which members vote on which log slots, using only the chosen log entries. After a membership change, the old
 * members are still needed for a while. The new member set takes over once a quorum of its voters has recorded on disk
 * that the change is chosen.
 */
export class GoverningSets {
  /**
   * The member sets that the group still depends on, oldest first. The first is the newest set for which a quorum of
   * its voters has recorded on disk that the set is chosen. All newer sets follow.
   */
  private needed: GoverningSet[] = [];
  /** Every chosen set, in version order. */
  readonly all: GoverningSet[] = [];
  /** Sets that a leader was asked to propose and that may still be chosen. */
  private awaited: GoverningSet[] = [];

  /** `startsAfter` is the log slot just before the group's first entry. */
  constructor(
    first: MemberSet,
    private readonly startsAfter: Slot = 0,
  ) {
    this.add(governing(first, startsAfter));
  }

  get latest(): GoverningSet {
    return this.all.at(-1) as GoverningSet;
  }

  /** Returns the set that votes on this slot. All lower slots must already be chosen. */
  at(slot: Slot): GoverningSet {
    let index = this.all.length - 1;
    while (index > 0 && (this.all[index] as GoverningSet).slot >= slot) index -= 1;
    return this.all[index] as GoverningSet;
  }

  /**
   * Records that a membership entry was chosen. The entry is ignored unless its version directly follows the latest.
   */
  reach(set: MemberSet, slot: Slot): void {
    if (set.version !== this.latest.version + 1) return;
    this.add(governing(set, slot));
    this.awaited = this.awaited.filter(({ version }) => version > set.version);
  }

  /** Notes that a node has durably recorded that everything through `chosenThroughSlot` is chosen. */
  note(nodeId: NodeId, chosenThroughSlot: Slot): void {
    for (let index = this.needed.length - 1; index > 0; index -= 1) {
      const set = this.needed[index] as GoverningSet;
      if (set.slot > chosenThroughSlot || !set.voters.has(nodeId)) continue;
      set.knownBy.add(nodeId);
      if (set.knownBy.size < set.quorum) continue;
      this.needed = this.needed.slice(index);
      return;
    }
  }

  /**
   * Records that this member set was proposed. It may be chosen at any time, until a set with its version is chosen.
   */
  await(set: MemberSet): void {
    const awaited = governing(set, Infinity);
    const isKnown = this.awaited.some((other) => isSame(other, awaited));
    if (set.version > this.latest.version && !isKnown) this.awaited.push(awaited);
  }

  /** The member sets that must each keep a healthy majority: those the group still depends on, and proposed ones. */
  get inUse(): readonly GoverningSet[] {
    return [...this.needed, ...this.awaited];
  }

  /** True if the node is a voter in the current member set, or in an earlier one that the group still depends on. */
  needs(nodeId: NodeId): boolean {
    return this.needed.some(({ voters }) => voters.has(nodeId));
  }

  /**
   * Splits a range of log slots into parts, by which member set must keep copies of the slots. Normally that is the set
   * that voted on them. Once the group no longer depends on that set, a later set is responsible.
   */
  spans(fromSlot: Slot, throughSlot: Slot): Span[] {
    return this.needed
      .map((set, index): Span => {
        const next = this.needed[index + 1];
        const first = (index === 0 ? this.startsAfter : set.slot) + 1;
        return { set, fromSlot: Math.max(fromSlot, first), throughSlot: Math.min(throughSlot, next?.slot ?? Infinity) };
      })
      .filter((span) => span.fromSlot <= span.throughSlot);
  }

  private add(set: GoverningSet): void {
    this.all.push(set);
    this.needed.push(set);
  }
}

function governing({ version, members }: MemberSet, slot: Slot): GoverningSet {
  const voters = new Set(members.filter(({ votes }) => votes).map(({ nodeId }) => nodeId));
  return { version, slot, voters, quorum: Math.floor(voters.size / 2) + 1, knownBy: new Set() };
}

function isSame(left: GoverningSet, right: GoverningSet): boolean {
  return left.version === right.version && [...left.voters].join() === [...right.voters].join();
}
