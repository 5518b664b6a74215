import type { MemberSet, NodeId, Slot } from '@synod/consensus';

/** A set of members. It governs (votes on) the slots above `slot`, up to and including the slot of the next set. */
export interface GoverningSet {
  readonly version: number;
  /** The slot in which this set was chosen. For the founding set, the slot before the group's first. */
  readonly slot: Slot;
  readonly voters: ReadonlySet<NodeId>;
  readonly quorum: number;
  /**
   * The voters that have durably recorded that everything through `slot` is chosen, and so know that this set is in
   * force.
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
 * Tracks which members vote on which slots, derived only from the chosen slots. A set takes over from earlier sets once
 * a quorum of its voters has durably recorded that it is chosen. Until then the earlier members are still needed.
 */
export class GoverningSets {
  /**
   * The member sets that are still needed: the latest one that a quorum of its voters durably knows to be chosen,
   * followed by any newer ones.
   */
  private needed: GoverningSet[] = [];
  /** Every chosen set, in version order. */
  readonly all: GoverningSet[] = [];
  /** Sets that a leader was asked to propose and that may still be chosen. */
  private awaited: GoverningSet[] = [];

  /** `startsAfter` is the slot of the group's initial state. */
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

  /** Records that this set may be chosen from now on, until some set with the same version is chosen. */
  await(set: MemberSet): void {
    const awaited = governing(set, Infinity);
    const isKnown = this.awaited.some((other) => isSame(other, awaited));
    if (set.version > this.latest.version && !isKnown) this.awaited.push(awaited);
  }

  /** Every set that must keep a healthy majority: the sets still needed, and the sets that may yet be chosen. */
  get inUse(): readonly GoverningSet[] {
    return [...this.needed, ...this.awaited];
  }

  /** True if the node is a voter in the current set, or in an earlier set that is still needed. */
  needs(nodeId: NodeId): boolean {
    return this.needed.some(({ voters }) => voters.has(nodeId));
  }

  /**
   * Splits a slot range into spans, according to which member set must keep copies of each slot. That is the set that
   * voted on the slot, unless a later set has taken over.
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
