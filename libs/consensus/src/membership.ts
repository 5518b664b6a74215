import { assert } from '@synod/base';
import type { MemberSet, NodeId } from './types.js';

/**
 * The group size is limited because votes are stored as the bits of one integer, so that counting allocates nothing.
 */
export const MAX_MEMBERS = 30;

/**
 * This node's view of the group's members, and their quorums.
 *
 * The log decides which member set governs a slot. An entry with a new set is proposed with nothing above it, and the
 * new set chooses all later slots. So a node that knows the log through some slot knows the set that governs the next
 * slot. That set is called "in force", and it alone is used to count votes.
 *
 * A node that was offline or has just joined may learn of a newer set than its log has reached. It then talks to every
 * node that it has met, because the members in force may be gone, or may be the only nodes that know the later slots.
 */
export class Membership {
  /** Voters of the set in force, sorted: the index of a voter is the number of its bit. */
  members: readonly NodeId[] = [];
  /** The voters other than this node, sorted. Only their messages count in a quorum or an election. */
  peers: readonly NodeId[] = [];
  /** Nodes that receive and apply the log but don't vote, sorted. */
  learners: readonly NodeId[] = [];
  /** The nodes that a leader sends the log to: `peers`, then learners. */
  followers: readonly NodeId[] = [];
  /** All nodes to talk to: `followers` first, then the nodes that this node has met while catching up. */
  others: readonly NodeId[] = [];
  /** False if this node is a learner or was removed. It then never votes or becomes a candidate. */
  selfVotes = false;
  private inForce: MemberSet;
  private latest: MemberSet;
  /** Nodes that this node learned of while its log was behind: members of a newer set, and nodes that polled it. */
  private readonly met = new Set<NodeId>();
  private readonly indexes = new Map<NodeId, number>();
  private readonly bits = new Map<NodeId, number>();
  private readonly storageIds = new Map<NodeId, string>();

  /**
   * `inForce` is the member set that results from the log entries that this node knows to be chosen. `heard` is a newer
   * set, if one is known. `storageId` identifies this node's own disk.
   */
  constructor(
    private readonly self: NodeId,
    inForce: MemberSet,
    heard: MemberSet = inForce,
    private readonly storageId?: string,
  ) {
    this.latest = heard.version > inForce.version ? heard : inForce;
    this.inForce = inForce;
    for (const { nodeId } of heard.members) this.met.add(nodeId);
    this.use();
  }

  /** The newest set that this node knows of, which may not be in force here yet. */
  get set(): MemberSet {
    return this.latest;
  }

  /** The version of the set in force. */
  get version(): number {
    return this.inForce.version;
  }

  /** True if this node's log has reached the newest set that it knows of. */
  get isCurrent(): boolean {
    return this.inForce.version === this.latest.version;
  }

  /** Both phases use a majority. All vote counting takes its quorum from these two getters. */
  get phase1Quorum(): number {
    return Math.floor(this.members.length / 2) + 1;
  }

  get phase2Quorum(): number {
    return Math.floor(this.members.length / 2) + 1;
  }

  /** True if the newest set doesn't contain this node. */
  get selfIsGone(): boolean {
    return this.latest.members.every(({ nodeId }) => nodeId !== this.self);
  }

  /** Index of this node among the voters. */
  get selfIndex(): number {
    const index = this.indexes.get(this.self);
    assert(index !== undefined, 'a learner never votes', () => this.self);
    return index;
  }

  /**
   * Switches to `set`, once its log entry and all earlier entries are chosen. The set is ignored unless its version is
   * the next one. Two leaders may each have proposed a set with the same version, and a third leader may have recovered
   * both entries.
   */
  reach(set: MemberSet): void {
    if (this.inForce.version >= 0 && set.version !== this.inForce.version + 1) return;
    this.install(set);
  }

  /** Switches to a newer member set. Versions may be skipped, as when the set comes from a snapshot. */
  install(set: MemberSet): void {
    if (set.version <= this.inForce.version) return;
    this.inForce = set;
    // Replace `latest` even if its version is the same, because a set that came from a peer lacks the invite key.
    if (set.version >= this.latest.version) this.latest = set;
    this.use();
  }

  /** Records a set that a peer sent. Returns true if it is newer than any known set. */
  hear(set: MemberSet): boolean {
    if (set.version <= this.latest.version) return false;
    this.latest = set;
    for (const { nodeId } of set.members) this.met.add(nodeId);
    this.use();
    return true;
  }

  /**
   * Handles a poll from a node that is in no known set. Returns true, and remembers the node, if this node is behind,
   * because the sender may have the missing entries.
   */
  meet(nodeId: NodeId): boolean {
    if (this.isCurrent) return false;
    this.met.add(nodeId);
    this.use();
    return true;
  }

  /** Returns a voter's index, or undefined for a learner or a non-member, whose votes never count. */
  indexOf(nodeId: NodeId): number | undefined {
    return this.indexes.get(nodeId);
  }

  isVoter(nodeId: NodeId): boolean {
    return this.indexes.has(nodeId);
  }

  isLearner(nodeId: NodeId): boolean {
    return this.bits.has(nodeId) && !this.indexes.has(nodeId);
  }

  /** True for this node and for the nodes in `others`. */
  knows(nodeId: NodeId): boolean {
    return nodeId === this.self || this.others.includes(nodeId);
  }

  /**
   * Returns the storage id that a member joined with, from the set in force or else from the newest set. Undefined for
   * a founding member.
   */
  storageIdOf(nodeId: NodeId): string | undefined {
    const storageId = this.storageIds.get(nodeId);
    return storageId === '' ? undefined : storageId;
  }

  /** True if the newest set contains a member with this node id and this storage id. */
  names(nodeId: NodeId, storageId: string | undefined): boolean {
    return this.latest.members.some((member) => member.nodeId === nodeId && member.storageId === storageId);
  }

  /** Returns the node's bit in acknowledgement masks. Voters have the low bits, and learners the bits above them. */
  bitOf(nodeId: NodeId): number {
    const index = this.bits.get(nodeId);
    assert(index !== undefined, 'only members acknowledge', () => nodeId);
    return 1 << index;
  }

  /** True if this node reuses the id of a removed member, and the member set in force still lists that older member. */
  private get hasPredecessor(): boolean {
    const joinedWith = this.storageIdOf(this.self);
    return joinedWith === undefined ? this.names(this.self, this.storageId) : joinedWith !== this.storageId;
  }

  private use(): void {
    const { members } = this.inForce;
    const idsOf = (votes: boolean): NodeId[] => {
      const chosen = members.filter((member) => member.votes === votes);
      return chosen.map(({ nodeId }) => nodeId).sort();
    };
    this.members = idsOf(true);
    this.learners = idsOf(false);
    this.indexes.clear();
    this.bits.clear();
    this.storageIds.clear();
    this.members.forEach((member, index) => this.indexes.set(member, index));
    [...this.members, ...this.learners].forEach((nodeId, index) => this.bits.set(nodeId, index));
    for (const { nodeId, storageId } of [...this.latest.members, ...members]) this.storageIds.set(nodeId, storageId);
    assert(this.bits.size === members.length, 'members are distinct', () => members.map((it) => it.nodeId).join(','));
    assert(members.length <= MAX_MEMBERS, 'members fit the vote mask', () => String(members.length));
    this.selfVotes = this.indexes.has(this.self) && !this.hasPredecessor;
    this.peers = this.members.filter((member) => member !== this.self);
    this.followers = [...this.peers, ...this.learners.filter((learner) => learner !== this.self)];
    if (this.isCurrent) this.met.clear();
    this.met.delete(this.self);
    this.others = [...new Set([...this.followers, ...this.met])];
  }
}

/** Builds a member set from node ids alone, with empty addresses and storage ids. */
export function memberSet(voters: readonly NodeId[], learners: readonly NodeId[] = [], version = 0): MemberSet {
  const member = (nodeId: NodeId, votes: boolean) => ({ nodeId, address: '', storageId: '', votes });
  return { version, members: [...voters.map((id) => member(id, true)), ...learners.map((id) => member(id, false))] };
}

export function equalMembers(left: MemberSet, right: MemberSet): boolean {
  if (left.version !== right.version || left.inviteKey !== right.inviteKey) return false;
  if (left.members.length !== right.members.length) return false;
  return left.members.every(({ nodeId, address, storageId, votes, replaces }, at) => {
    const other = right.members[at];
    if (other?.nodeId !== nodeId || other.votes !== votes || other.replaces !== replaces) return false;
    return other.address === address && other.storageId === storageId;
  });
}
