import type { Acceptor } from './acceptor.js';
import type { Environment } from './environment.js';
import type { MembersBody } from './messages.js';
import type { MembersRefusal } from './io.js';
import type { Leading } from './components.js';
import type { MemberSet, NodeId } from './types.js';

/**
 * Keeps peers informed of who the cluster's members are. Whichever node has the newer member list sends it to the
 * other, so a node that was offline learns the current members.
 *
 * Each node also records on disk that a membership change was chosen. Without that record, a node that restarts would
 * have to ask the previous members whether the change was chosen. Removed members must therefore keep running until a
 * quorum of the new members has written the record.
 */
export class MembershipSync {
  /** For this node and each peer: the version of the member list that the node uses and has saved to disk. */
  private readonly versions = new Map<NodeId, number>();
  private writing: { readonly version: number; readonly token: number } | undefined;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
  ) {
    this.versions.set(env.nodeId, env.membership.version);
  }

  /** The version of the member set that this node would use after a crash and restart. */
  get durableVersion(): number {
    if (this.writing !== undefined && this.writing.token <= this.env.outbox.durableToken) {
      this.versions.set(this.env.nodeId, this.writing.version);
      this.writing = undefined;
    }
    return this.versions.get(this.env.nodeId) ?? 0;
  }

  /**
   * True once a quorum of the current members has recorded on disk that the latest membership change was chosen. From
   * then on, the cluster no longer needs the data of the members that the change removed.
   */
  get isSettled(): boolean {
    const { membership, nodeId } = this.env;
    if (!membership.isCurrent) return false;
    const { version, members, phase1Quorum } = membership;
    const versionOf = (member: NodeId): number =>
      member === nodeId ? this.durableVersion : (this.versions.get(member) ?? -1);
    return members.filter((member) => versionOf(member) >= version).length >= phase1Quorum;
  }

  /**
   * Records on disk that the latest membership change is chosen. Does nothing if that is already recorded, so it is
   * cheap to call after every event.
   */
  settle(): void {
    const { membership, outbox, mayWrite } = this.env;
    const { version } = membership;
    if (version <= Math.max(this.durableVersion, this.writing?.version ?? -1) || !mayWrite) return;
    this.writing = { version, token: outbox.writeChosenThrough(this.acceptor.chosenThroughSlot) };
  }

  /**
   * Proposes `set` as the new list of members. If the change isn't possible now, emits the reason for the refusal
   * instead.
   */
  change(set: MemberSet, leading: Leading | undefined, isTransferring: boolean): void {
    const { outbox, membership } = this.env;
    const refuse = (reason: MembersRefusal): void => outbox.emit({ type: 'membersRefused', set, reason });
    if (leading?.serves !== true) return refuse('notLeader');
    if (set.version !== membership.version + 1) return refuse('outdated');
    const mayPropose = leading.renewal === undefined && !isTransferring;
    if (!mayPropose || !leading.phase2.proposeMembers(set)) refuse('busy');
  }

  /**
   * Sends the latest list of members to a node. The receiver may not be a member, so the secret key for join tokens is
   * left out.
   */
  sendMembers(to: NodeId): void {
    const { version, members } = this.env.membership.set;
    this.env.outbox.send(to, { type: 'members', set: { version, members }, isSettled: this.isSettled });
  }

  /**
   * Records which version of the member list a peer has. If that version is outdated, sends the peer the latest list.
   */
  onVersion(from: NodeId, version: number): void {
    this.versions.set(from, version);
    if (version < this.env.membership.set.version) this.sendMembers(from);
  }

  /**
   * Handles a list of members that a peer sent. Returns 'removed' if this node is no longer a member and the remaining
   * members no longer need its data.
   */
  onMembers(from: NodeId, { set, isSettled }: MembersBody): 'removed' | undefined {
    const { membership, outbox } = this.env;
    if (set.version < membership.set.version) this.sendMembers(from);
    else if (membership.hear(set)) outbox.emit({ type: 'membersReported', set });
    return isSettled && set.version === membership.set.version && membership.selfIsGone ? 'removed' : undefined;
  }
}
