import type { MemberSet, NodeId } from '@synod/consensus';
import type { LogIdentity } from '@synod/storage';

/** A member of the group of coordinators, as far as this coordinator knows. */
export interface RosterMember {
  readonly id: NodeId;
  /** The member's last known address. */
  readonly address: string;
  /** True if the member votes. False for a learner: a member that is still joining and only copies the log. */
  readonly votes: boolean;
}

/**
 * The cluster's members and their addresses, as far as this coordinator knows them. Both can change at any time. So
 * look a member up for each call, or subscribe with `onChange` to keep a long-lived connection up to date.
 */
export class Roster {
  /** Addresses that are newer than those in the log. `bySelf` is true if the member reported the address itself. */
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

  /** All members including this coordinator, sorted by id. */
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

  /** Registers a listener that is called after the members or their addresses have changed. */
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

  /**
   * Records an address for the member `id` that was learned second-hand. The address is used until the member itself
   * reports an address. `id` may be a member that this coordinator doesn't know yet.
   */
  suggestAddress(id: NodeId, address: string): void {
    this.moved.set(id, { address, bySelf: false });
    this.changed();
  }

  /** Records the address that a member reported for itself. */
  foundAt(id: NodeId, address: string): void {
    const known = this.get(id);
    const hasMoved = known?.address !== address;
    if (known === undefined || (!hasMoved && this.moved.get(id)?.bySelf !== false)) return;
    this.moved.set(id, { address, bySelf: true });
    if (hasMoved) this.changed();
  }

  /**
   * The members whose self-reported address differs from their address in the replicated log. Each maps to the
   * self-reported address.
   */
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

/**
 * Returns the members that were recorded when this coordinator's data directory was created. They are the cluster's
 * founding members or, if this coordinator joined later, the members at that time.
 */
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
