import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { hasCaughtUp, MAX_MEMBERS } from '@synod/consensus';
import type { Member, MemberSet, NodeId } from '@synod/consensus';
import { RequestRefusedError } from '@synod/contracts';
import { apiError } from '@synod/rpc';
import type { LeaderTask } from '../leadership/leader-tasks.js';
import { UNREACHABLE_AFTER_MS } from '../replica/fitness.js';
import type { ReplicaHost } from '../replica/replica-host.js';
import { admit, invite, newInviteKey } from './invitations.js';
import type { Roster } from './roster.js';

export interface MemberManagerModules {
  readonly host: Pick<ReplicaHost, 'status' | 'changeMembers' | 'transferLeadership'>;
  readonly leadership: { readonly serving: boolean };
  readonly roster: Roster;
  /** Whether the given member is reachable and has the records of all finished jobs. */
  readonly hasCompleteHistory: (id: NodeId) => Promise<boolean>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

type Change = (members: readonly Member[]) => readonly Member[];

const CHECK_INTERVAL_MS = 250;
const RETRY_MS = 20;
/**
 * How long to wait for a membership change to take effect. A change normally takes only a round trip or two. The
 * timeout is much longer, so that a change is unlikely to take effect after it was reported as failed.
 */
const CHANGE_TIMEOUT_MS = 10_000;
/**
 * A new member gets its vote once its log is at most this many slots behind the leader's log. The member catches up on
 * so few slots almost at once.
 */
export const CAUGHT_UP_SLOTS = 200;

/**
 * Manages membership on the leader: adds and removes coordinators, and promotes learners that have caught up to voters.
 */
export class MemberManager implements LeaderTask {
  readonly runsWhileHeld = true;
  private cancel: CancelTimer = () => undefined;
  private changing = false;

  constructor(private readonly modules: MemberManagerModules) {}

  onLeadershipGained(): void {
    this.cancel();
    this.cancel = this.modules.timers.every(CHECK_INTERVAL_MS, () => void this.applyDueChange());
  }

  onLeadershipLost(): void {
    this.cancel();
  }

  /** Creates a join token that is valid until `untilMs`. */
  async invite(untilMs: number): Promise<string> {
    const set = this.currentSet();
    const key = set.inviteKey ?? newInviteKey();
    if (set.inviteKey === undefined) await this.change((members) => members, key);
    return invite(this.currentSet().inviteKey ?? key, untilMs);
  }

  /** Adds a coordinator as a learner (without a vote), and returns the member set that includes it. Safe to retry. */
  async join(joining: Member, token: string): Promise<MemberSet> {
    const admission = admit(this.currentSet().inviteKey, token, this.modules.clock.wallMs());
    if (admission !== 'invited') throw notInvited(admission);
    return this.add(joining, (others) => [...others, joining]);
  }

  /**
   * Like {@link join}, for a coordinator that its certificate admits. The coordinator replaces the voter at its address,
   * if there is one. A learner at that address is an earlier replacement that lost its disk too, and leaves at once.
   */
  joinInPlace(joining: Omit<Member, 'replaces'>): Promise<MemberSet> {
    return this.add(joining, (others) => {
      const staying = others.filter(({ address, votes }) => votes || address !== joining.address);
      const predecessor = staying.find(({ address }) => address === joining.address);
      return [...staying, predecessor === undefined ? joining : { ...joining, replaces: predecessor.nodeId }];
    });
  }

  /** `withJoining` gets the members other than `joining`, and returns the new members. */
  private async add(joining: Member, withJoining: Change): Promise<MemberSet> {
    const set = this.currentSet();
    const known = set.members.find(({ nodeId }) => nodeId === joining.nodeId);
    if (known?.storageId === joining.storageId) return set;
    if (known?.votes === true) throw idTaken(joining.nodeId);
    const { replaces } = joining;
    if (replaces !== undefined && set.members.every(({ nodeId }) => nodeId !== replaces)) {
      throw refusedJoin(
        `${replaces} is not a member: the members are ${idsOf(set.members).join(', ')}. Leave --replaces out.`,
      );
    }
    if (set.members.length >= MAX_MEMBERS) throw refusedJoin(`A group has ${MAX_MEMBERS} members at most.`);
    await this.change((members) => withJoining(members.filter(({ nodeId }) => nodeId !== joining.nodeId)));
    this.modules.logger.info({ member: joining.nodeId, address: joining.address }, 'a coordinator joins');
    return this.currentSet();
  }

  /**
   * Removes a member from the group, and resolves once the group no longer needs that member's data. Returns false if
   * `id` was not a member.
   */
  async remove(id: NodeId): Promise<boolean> {
    const { host, roster, logger } = this.modules;
    const set = this.currentSet();
    if (set.members.every(({ nodeId }) => nodeId !== id)) {
      await this.settled();
      return false;
    }
    const others = set.members.filter(({ nodeId }) => nodeId !== id);
    const why = await this.whyNoQuorum(others);
    if (why !== '') throw apiError('REMOVAL_REFUSED', why);
    const whyNotYet = await this.whyHistoryWouldBeLost(others);
    if (whyNotYet !== '') throw apiError('HISTORY_INCOMPLETE', whyNotYet);
    if (id === roster.selfId) {
      await host.transferLeadership(undefined);
      throw new RequestRefusedError({ code: 'notLeader', leaderId: '' });
    }
    await this.change((members) => members.filter(({ nodeId }) => nodeId !== id));
    logger.info({ member: id }, 'a coordinator was removed');
    await this.settled();
    return true;
  }

  /**
   * Checks that a majority of the voters among `members` is reachable. Returns an explanation if not, and otherwise an
   * empty string. A voter counts as reachable only if it is heard from after this call, because one that answered a
   * moment ago may be down by now.
   */
  private async whyNoQuorum(members: readonly Member[]): Promise<string> {
    const { clock } = this.modules;
    const voters = idsOf(members.filter(({ votes }) => votes));
    if (voters.length === 0) return 'It is the only coordinator with a vote: nothing would be left.';
    const askedMs = clock.monotonicMs();
    for (;;) {
      const silent = voters.filter((id) => !this.hasRespondedSince(id, askedMs));
      if (silent.length * 2 < voters.length) return '';
      if (clock.monotonicMs() - askedMs < UNREACHABLE_AFTER_MS) await this.pause(RETRY_MS);
      else return tooFew(voters.length, silent);
    }
  }

  /**
   * Checks that at least one coordinator in the proposed `members` has the records of all finished jobs. Returns an
   * empty string if so, and otherwise an explanation for the user. The check is needed because a new member gets its
   * vote long before it has copied those records.
   */
  private async whyHistoryWouldBeLost(members: readonly Member[]): Promise<string> {
    const stays = (id: NodeId): boolean => members.some(({ nodeId }) => nodeId === id);
    const ids = idsOf(this.currentSet().members);
    if (ids.every(stays)) return '';
    const answers = await Promise.all(ids.map((id) => this.modules.hasCompleteHistory(id)));
    const complete = ids.filter((_id, index) => answers[index]);
    if (complete.length === 0 || complete.some(stays)) return '';
    return `Only ${complete.join(' and ')} has all finished jobs: the others still fetch them. Try again in a moment.`;
  }

  private hasRespondedSince(id: NodeId, sinceMs: number): boolean {
    const { host, roster } = this.modules;
    const heardAtMs = host.status()?.peers.find(({ nodeId }) => nodeId === id)?.heardAtMs;
    return id === roster.selfId || (heardAtMs !== undefined && heardAtMs > sinceMs);
  }

  /** Returns the current member set. Throws unless this node serves as the leader. */
  private currentSet(): MemberSet {
    const { host, leadership, roster } = this.modules;
    const status = host.status();
    if (!leadership.serving || status === undefined) {
      const { leader = '' } = status ?? {};
      throw new RequestRefusedError({ code: 'notLeader', leaderId: leader === roster.selfId ? '' : leader });
    }
    return status.set;
  }

  /** Applies `update` to the current members and proposes the result, retrying until it takes effect or times out. */
  private async change(update: Change, inviteKey?: string): Promise<void> {
    const { host, clock } = this.modules;
    for (const endMs = clock.monotonicMs() + CHANGE_TIMEOUT_MS; clock.monotonicMs() < endMs;) {
      const { version, members, inviteKey: key = inviteKey } = this.currentSet();
      const next = { version: version + 1, members: update(members), ...(key === undefined ? {} : { inviteKey: key }) };
      const outcome = await host.changeMembers(next);
      if (outcome === 'changed') return;
      if (outcome === 'lost') throw apiError('LEADERSHIP_LOST', 'The leader changed meanwhile: try again.');
      await this.pause(RETRY_MS);
    }
    throw apiError('CHANGE_TIMED_OUT', 'Another membership change is in progress: try again in a moment.');
  }

  private async settled(): Promise<void> {
    const { host, clock } = this.modules;
    for (const endMs = clock.monotonicMs() + CHANGE_TIMEOUT_MS; clock.monotonicMs() < endMs;) {
      this.currentSet();
      if (host.status()?.setIsSettled === true) return;
      await this.pause(RETRY_MS);
    }
    const message = 'Too few of the remaining coordinators have caught up: keep the data directory, and try again.';
    throw apiError('CHANGE_TIMED_OUT', message);
  }

  private async applyDueChange(): Promise<void> {
    const { leadership, logger } = this.modules;
    if (this.changing || !leadership.serving) return;
    const change = this.dueChange();
    if (change === undefined) return;
    this.changing = true;
    try {
      const members = change(this.currentSet().members);
      const why = (await this.whyNoQuorum(members)) || (await this.whyHistoryWouldBeLost(members));
      if (why === '') await this.change(change);
      else logger.warn({ why }, 'a membership change has to wait');
    } catch (error) {
      logger.debug({ error }, 'a membership change has to wait');
    } finally {
      this.changing = false;
    }
  }

  /**
   * Returns the next membership change that the leader should make without being asked, if any. There are two kinds:
   * giving the vote to new members that have caught up, and recording members' changed addresses.
   */
  private dueChange(): Change | undefined {
    const { host, roster, logger } = this.modules;
    const status = host.status();
    if (status === undefined) return undefined;
    const { members } = status.set;
    const ready = members.filter((member) => !member.votes && hasCaughtUp(member.nodeId, status, CAUGHT_UP_SLOTS));
    const gone = new Set(ready.flatMap(({ replaces }) => (replaces === undefined ? [] : [replaces])));
    const voters = members.filter(({ nodeId, votes }) => votes && !gone.has(nodeId)).length + ready.length;
    // Don't go from one voter to two: a group of two stops when either is down. Wait until there can be three voters.
    if (ready.length > 0 && (voters !== 2 || members.filter(({ votes }) => votes).length !== 1)) {
      logger.info({ members: idsOf(ready), leaving: [...gone] }, 'coordinators that caught up get their vote');
      return (all) => all.filter(({ nodeId }) => !gone.has(nodeId)).map((member) => voting(member, ready));
    }
    const { relocated } = roster;
    if (members.every(({ nodeId, address }) => (relocated.get(nodeId) ?? address) === address)) return undefined;
    return (all) => all.map((member) => ({ ...member, address: relocated.get(member.nodeId) ?? member.address }));
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.modules.timers.after(ms, resolve);
    });
  }
}

function voting(member: Member, ready: readonly Member[]): Member {
  if (!ready.some(({ nodeId }) => nodeId === member.nodeId)) return member;
  const { nodeId, address, storageId } = member;
  return { nodeId, address, storageId, votes: true };
}

function tooFew(count: number, silent: readonly NodeId[]): string {
  const them = silent.length === 1 ? 'it' : 'them';
  return (
    `Then ${count - silent.length} of ${count} coordinators would answer, and nothing could be decided: ${silent.join(', ')} can't be reached. ` +
    `Bring ${them} back, or replace ${them} first.`
  );
}

function idsOf(members: readonly Member[]): NodeId[] {
  return members.map(({ nodeId }) => nodeId);
}

function notInvited(admission: 'expired' | 'unknown'): Error {
  const why = admission === 'expired' ? 'The join token has expired' : 'This group did not issue that join token';
  return apiError('NOT_INVITED', `${why}: \`synod cluster invite\` prints a new one.`);
}

function idTaken(id: NodeId): Error {
  return refusedJoin(
    `${id} is a member, with another data directory. Start that one again; or, if its disk is lost, join under a new id with --replaces ${id}.`,
  );
}

function refusedJoin(message: string): Error {
  return apiError('JOIN_REFUSED', message);
}
