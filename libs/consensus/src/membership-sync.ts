import type { Acceptor } from './acceptor.js';
import type { Environment } from './environment.js';
import type { MembersBody } from './messages.js';
import type { MembersRefusal } from './io.js';
import type { Leading } from './components.js';
import type { MemberSet, NodeId } from './types.js';

/**
 * Tells and hears who is in the group. Whoever knows the later set tells the other, so that a node that was away finds the present members.
 *
 * A node that forgot in a crash that a set was chosen would need the members before it to find out. So it writes that down, and who has left is
 * needed until a quorum of the new members has done so.
 */
export class MembershipSync {
  /** What this node and its peers have on their disks: the version of the set that is in force there. */
  private readonly versions = new Map<NodeId, number>();
  private writing: { readonly version: number; readonly token: number } | undefined;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
  ) {
    this.versions.set(env.nodeId, env.membership.version);
  }

  /** The set that is in force here, whatever happens to this process. */
  get durableVersion(): number {
    if (this.writing !== undefined && this.writing.token <= this.env.outbox.durableToken) {
      this.versions.set(this.env.nodeId, this.writing.version);
      this.writing = undefined;
    }
    return this.versions.get(this.env.nodeId) ?? 0;
  }

  /** A quorum of the present members knows for good that they are it: the disk of who left isn't needed any more. */
  get isSettled(): boolean {
    const { membership, nodeId } = this.env;
    if (!membership.isCurrent) return false;
    const { version, members, phase1Quorum } = membership;
    const versionOf = (member: NodeId): number =>
      member === nodeId ? this.durableVersion : (this.versions.get(member) ?? -1);
    return members.filter((member) => versionOf(member) >= version).length >= phase1Quorum;
  }

  /** Writes down the set in force, at the end of the step in which it came to be. */
  settle(): void {
    const { membership, outbox, mayWrite } = this.env;
    const { version } = membership;
    if (version <= Math.max(this.durableVersion, this.writing?.version ?? -1) || !mayWrite) return;
    this.writing = { version, token: outbox.writeChosenThrough(this.acceptor.chosenThroughSlot) };
  }

  /** Has the leader propose another set of members, or says why not. */
  change(set: MemberSet, leading: Leading | undefined, isTransferring: boolean): void {
    const { outbox, membership } = this.env;
    const refuse = (reason: MembersRefusal): void => outbox.emit({ type: 'membersRefused', set, reason });
    if (leading?.serves !== true) return refuse('notLeader');
    if (set.version !== membership.version + 1) return refuse('outdated');
    const mayPropose = leading.renewal === undefined && !isTransferring;
    if (!mayPropose || !leading.phase2.proposeMembers(set)) refuse('busy');
  }

  /** Without the key of invitations: whoever asks may be no member. */
  sendMembers(to: NodeId): void {
    const { version, members } = this.env.membership.set;
    this.env.outbox.send(to, { type: 'members', set: { version, members }, isSettled: this.isSettled });
  }

  /** A peer says which set it has. */
  onVersion(from: NodeId, version: number): void {
    this.versions.set(from, version);
    if (version < this.env.membership.set.version) this.sendMembers(from);
  }

  /** Gives 'removed' when this node is none of the members, and not needed by them. */
  onMembers(from: NodeId, { set, isSettled }: MembersBody): 'removed' | undefined {
    const { membership, outbox } = this.env;
    if (set.version < membership.set.version) this.sendMembers(from);
    else if (membership.hear(set)) outbox.emit({ type: 'membersHeard', set });
    return isSettled && set.version === membership.set.version && membership.selfIsGone ? 'removed' : undefined;
  }
}
