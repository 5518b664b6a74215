import type { MemberSet, NodeId, Slot } from '@synod/consensus';

/** A set of members, and the slots that it governs: those above `slot`, up to the slot of the next set. */
export interface GoverningSet {
  readonly version: number;
  /** Where it was chosen; for those with whom the group began, the slot before its first. */
  readonly slot: Slot;
  readonly voters: ReadonlySet<NodeId>;
  readonly quorum: number;
  /** Voters whose disks say that everything through `slot` is chosen: they know for good that they are it. */
  readonly knownBy: Set<NodeId>;
}

/** Slots for which the same members have to answer. */
export interface Span {
  readonly set: GoverningSet;
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

/**
 * Who decides what, as it follows from the chosen slots alone. A set takes over from those before it when a quorum of its voters has
 * written down that it is chosen; until then the members before it are needed, too.
 */
export class GoverningSets {
  /** The last one that has taken over, and those after it. */
  private needed: GoverningSet[] = [];
  /** By version. */
  readonly all: GoverningSet[] = [];
  /** Sets that somebody was asked to propose, and that may still be chosen. */
  private awaited: GoverningSet[] = [];

  /** `beginsAfter`: the slot whose state the group began with. */
  constructor(
    first: MemberSet,
    private readonly startsAfter: Slot = 0,
  ) {
    this.add(governing(first, startsAfter));
  }

  get latest(): GoverningSet {
    return this.all.at(-1) as GoverningSet;
  }

  /** Who chooses the value of a slot, given that all slots below it are chosen. */
  at(slot: Slot): GoverningSet {
    let index = this.all.length - 1;
    while (index > 0 && (this.all[index] as GoverningSet).slot >= slot) index -= 1;
    return this.all[index] as GoverningSet;
  }

  /** An entry with this set is chosen; one that doesn't follow the latest changes nothing. */
  reach(set: MemberSet, slot: Slot): void {
    if (set.version !== this.latest.version + 1) return;
    this.add(governing(set, slot));
    this.awaited = this.awaited.filter(({ version }) => version > set.version);
  }

  /** The disk of a node says that everything through this slot is chosen. */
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

  /** From now on this set may be chosen, until another one of its version is. */
  await(set: MemberSet): void {
    const awaited = governing(set, Infinity);
    const isKnown = this.awaited.some((other) => isSame(other, awaited));
    if (set.version > this.latest.version && !isKnown) this.awaited.push(awaited);
  }

  /** All sets a majority of which has to stay well: those that are needed, and those that may come. */
  get inUse(): readonly GoverningSet[] {
    return [...this.needed, ...this.awaited];
  }

  /** The present members, or those before them, can't do without what this node has on its disk. */
  needs(nodeId: NodeId): boolean {
    return this.needed.some(({ voters }) => voters.has(nodeId));
  }

  /** Slots from the first on, by who has to have them: those who govern them, or who took over since. */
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
