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
   * The voters that know that this member set is in force. A voter knows that once its disk records that all log slots
   * up to `slot` are chosen.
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
   * The member sets that the group still depends on, oldest first. A set stays in this list until a newer set has taken
   * over. A newer set takes over once a quorum of its voters has recorded on disk that it was chosen.
   */
  private needed: GoverningSet[] = [];
  /** Every member set that Paxos has chosen, in version order. */
  readonly all: GoverningSet[] = [];
  /** The member sets that a leader was asked to propose, and that Paxos may still choose. */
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

  /** Returns the member set that votes on this log slot. All lower slots must already be chosen. */
  at(slot: Slot): GoverningSet {
    let index = this.all.length - 1;
    while (index > 0 && (this.all[index] as GoverningSet).slot >= slot) index -= 1;
    return this.all[index] as GoverningSet;
  }

  /**
   * Records that Paxos chose a log entry with this member set. The set is ignored unless its version is exactly one
   * above the latest chosen version.
   */
  reach(set: MemberSet, slot: Slot): void {
    if (set.version !== this.latest.version + 1) return;
    this.add(governing(set, slot));
    this.awaited = this.awaited.filter(({ version }) => version > set.version);
  }

  /** Called when a node has recorded on disk that all log slots up to `chosenThroughSlot` are chosen. */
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
   * Records that this member set was proposed. From now on, Paxos may choose the set at any time. That possibility ends
   * once any set with the same version is chosen.
   */
  await(set: MemberSet): void {
    const awaited = governing(set, Infinity);
    const isKnown = this.awaited.some((other) => isSame(other, awaited));
    if (set.version > this.latest.version && !isKnown) this.awaited.push(awaited);
  }

  /**
   * The member sets in which a majority must stay healthy for the group to work. These are the current set, older sets
   * that it has not fully taken over from, and proposed sets.
   */
  get inUse(): readonly GoverningSet[] {
    return [...this.needed, ...this.awaited];
  }

  /** True if the node is a voter in the current member set, or in an earlier one that the group still depends on. */
  needs(nodeId: NodeId): boolean {
    return this.needed.some(({ voters }) => voters.has(nodeId));
  }

  /**
   * Splits a range of log slots into parts, and names for each part the member set that must keep copies of its
   * entries. Normally that is the set that voted on the slots. After a newer set has fully taken over from that set,
   * the newer set is responsible instead.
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
