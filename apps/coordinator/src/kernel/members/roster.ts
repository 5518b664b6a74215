import type { MemberSet, NodeId } from '@synod/consensus';
import type { LogIdentity } from '@synod/storage';

/** A coordinator of the group, as this one knows it. */
export interface RosterMember {
  readonly id: NodeId;
  /** Where it was found last. */
  readonly address: string;
  /** False: it is about to join. */
  readonly votes: boolean;
}

/**
 * Who is in the group, and where: the latest that this coordinator has heard. Whoever talks to others asks here, each time; who has to
 * connect to them listens.
 */
export class Roster {
  /** Where members are, though the log still has them elsewhere; and whether they said so themselves. */
  private readonly moved = new Map<NodeId, { readonly address: string; readonly bySelf: boolean }>();
  private readonly listeners: (() => void)[] = [];
  private all: readonly RosterMember[];

  constructor(
    readonly selfId: NodeId,
    private latest: MemberSet,
  ) {
    this.all = this.membersOf(latest);
  }

  get set(): MemberSet {
    return this.latest;
  }

  /** Sorted by id, this coordinator included. */
  get members(): readonly RosterMember[] {
    return this.all;
  }

  get others(): readonly RosterMember[] {
    return this.all.filter(({ id }) => id !== this.selfId);
  }

  get otherIds(): readonly string[] {
    return this.others.map(({ id }) => id);
  }

  get voters(): readonly RosterMember[] {
    return this.all.filter(({ votes }) => votes);
  }

  get(id: NodeId): RosterMember | undefined {
    return this.all.find((member) => member.id === id);
  }

  /** Listeners are told after a change. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  learn(set: MemberSet): void {
    if (set.version <= this.latest.version) return;
    this.latest = set;
    for (const { nodeId, address } of set.members)
      if (this.moved.get(nodeId)?.address === address) this.moved.delete(nodeId);
    this.changed();
  }

  /** Somebody else says where a member may be reached now: to be tried until it says so itself. It may be one that isn't known yet. */
  maybeAt(id: NodeId, address: string): void {
    this.moved.set(id, { address, bySelf: false });
    this.changed();
  }

  /** A member says where it can be reached now. */
  foundAt(id: NodeId, address: string): void {
    const known = this.get(id);
    const isNews = known?.address !== address;
    if (known === undefined || (!isNews && this.moved.get(id)?.bySelf !== false)) return;
    this.moved.set(id, { address, bySelf: true });
    if (isNews) this.changed();
  }

  /** Members that are elsewhere than the log has them, by their own word. */
  get relocated(): ReadonlyMap<NodeId, string> {
    return new Map([...this.moved].flatMap(([id, { address, bySelf }]) => (bySelf ? [[id, address]] : [])));
  }

  private changed(): void {
    this.all = this.membersOf(this.latest);
    for (const listener of this.listeners) listener();
  }

  private membersOf({ members }: MemberSet): RosterMember[] {
    return members
      .map(({ nodeId: id, address, votes }) => ({ id, address: this.moved.get(id)?.address ?? address, votes }))
      .sort((left, right) => (left.id < right.id ? -1 : 1));
  }
}

/** Whom the data directory names: the members of the first start, or those that this one was told when it joined. */
export function membersOf({ joined, initialMembers }: LogIdentity): MemberSet {
  if (joined !== undefined) return joined;
  const members = initialMembers.map(({ id, address, storageId = '' }) => ({
    nodeId: id,
    address,
    storageId,
    votes: true,
  }));
  return { version: 0, members };
}
