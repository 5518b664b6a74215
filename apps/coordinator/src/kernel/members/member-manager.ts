import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { hasCaughtUp, MAX_MEMBERS } from '@synod/consensus';
import type { Member, MemberSet, NodeId } from '@synod/consensus';
import { CommandRefusedError, RequestRefusedError } from '@synod/contracts';
import { MEMBERS_CHANGE_LEVEL } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import { failedPrecondition, rpcError, unavailable } from '@synod/rpc';
import type { LeaderTask } from '../leadership/leader-tasks.js';
import { UNHEARD_AFTER_MS } from '../replica/fitness.js';
import type { ReplicaHost } from '../replica/replica-host.js';
import { admit, invite, newInviteKey } from './invitations.js';
import type { Roster } from './roster.js';

export interface MemberManagerModules {
  readonly host: Pick<ReplicaHost, 'serving' | 'status' | 'changeMembers' | 'transferLeadership'>;
  readonly view: Pick<JobsView, 'featureLevel'>;
  readonly roster: Roster;
  /** Whether this member answers, and has the records of all finished jobs. */
  readonly hasWholeHistory: (id: NodeId) => Promise<boolean>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

type Change = (members: readonly Member[]) => readonly Member[];

const LOOK_INTERVAL_MS = 250;
const RETRY_MS = 20;
/** A change is a round trip or two; with less patience one would be reported that still happens. */
const CHANGE_PATIENCE_MS = 10_000;
/** A member that joins gets its vote when no more than this is missing in its log: it has it before the next answer. */
export const CAUGHT_UP_SLOTS = 200;

/** The leader's part in who is a member: lets coordinators join and leave, and gives those their vote that have caught up. */
export class MemberManager implements LeaderTask {
  readonly runsWhileHeld = true;
  private cancel: CancelTimer = () => undefined;
  private looking = false;

  constructor(private readonly modules: MemberManagerModules) {}

  onLeadershipGained(): void {
    this.cancel();
    this.cancel = this.modules.timers.every(LOOK_INTERVAL_MS, () => void this.look());
  }

  onLeadershipLost(): void {
    this.cancel();
  }

  /** A word with which others may join until then. */
  async invite(untilMs: number): Promise<string> {
    const set = this.present();
    const key = set.inviteKey ?? newInviteKey();
    if (set.inviteKey === undefined) await this.change((members) => members, key);
    return invite(this.present().inviteKey ?? key, untilMs);
  }

  /** Takes a coordinator in, as one without a vote at first. The same one may ask again. Gives the set that it is in. */
  async join(joining: Member, token: string): Promise<MemberSet> {
    const set = this.present();
    const admission = admit(set.inviteKey, token, this.modules.clock.wallMs());
    if (admission !== 'invited') throw notInvited(admission);
    const known = set.members.find(({ nodeId }) => nodeId === joining.nodeId);
    if (known?.storageId === joining.storageId) return set;
    if (known?.votes === true) throw idTaken(joining.nodeId);
    const { replaces } = joining;
    if (replaces !== undefined && set.members.every(({ nodeId }) => nodeId !== replaces)) {
      throw refusedJoin(`${replaces} is no member: there are ${idsOf(set.members).join(', ')}. Leave --replaces out.`);
    }
    if (set.members.length >= MAX_MEMBERS) throw refusedJoin(`A group has ${MAX_MEMBERS} members at most.`);
    await this.change((members) => [...members.filter(({ nodeId }) => nodeId !== joining.nodeId), joining]);
    this.modules.logger.info({ member: joining.nodeId, address: joining.address }, 'a coordinator joins');
    return this.present();
  }

  /** Resolves when nothing of it is needed any more. */
  async remove(id: NodeId): Promise<boolean> {
    const { host, roster, logger } = this.modules;
    const set = this.present();
    if (set.members.every(({ nodeId }) => nodeId !== id)) {
      await this.settled();
      return false;
    }
    const others = set.members.filter(({ nodeId }) => nodeId !== id);
    const why = await this.whyNotWith(others);
    if (why !== '') throw failedPrecondition('REMOVAL_REFUSED', why);
    const whyNotYet = await this.whyNotYetWith(others);
    if (whyNotYet !== '') throw unavailable('HISTORY_INCOMPLETE', whyNotYet);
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
   * What would keep a group of these from deciding anything; empty when nothing would. Who was heard a moment ago may be gone by now: only what is
   * heard from here on counts.
   */
  private async whyNotWith(members: readonly Member[]): Promise<string> {
    const { clock } = this.modules;
    const voters = idsOf(members.filter(({ votes }) => votes));
    if (voters.length === 0) return 'It is the only coordinator with a vote: nothing would be left.';
    const askedMs = clock.monotonicMs();
    for (;;) {
      const silent = voters.filter((id) => !this.isHeardSince(id, askedMs));
      if (silent.length * 2 < voters.length) return '';
      if (clock.monotonicMs() - askedMs < UNHEARD_AFTER_MS) await this.pause(RETRY_MS);
      else return tooFew(voters.length, silent);
    }
  }

  /** A member gets its vote long before it has fetched the finished jobs: the last one that has them all must not leave meanwhile. */
  private async whyNotYetWith(members: readonly Member[]): Promise<string> {
    const stays = (id: NodeId): boolean => members.some(({ nodeId }) => nodeId === id);
    const ids = idsOf(this.present().members);
    if (ids.every(stays)) return '';
    const answers = await Promise.all(ids.map((id) => this.modules.hasWholeHistory(id)));
    const whole = ids.filter((_id, index) => answers[index]);
    if (whole.length === 0 || whole.some(stays)) return '';
    return `Only ${whole.join(' and ')} has all finished jobs: the others still fetch them. Try again in a moment.`;
  }

  private isHeardSince(id: NodeId, sinceMs: number): boolean {
    const { host, roster } = this.modules;
    const heardAtMs = host.status()?.peers.find(({ nodeId }) => nodeId === id)?.heardAtMs;
    return id === roster.selfId || (heardAtMs !== undefined && heardAtMs > sinceMs);
  }

  /** The set in force, at a leader whose group can change it. */
  private present(): MemberSet {
    const { host, view, roster } = this.modules;
    const status = host.status();
    if (!host.serving || status === undefined) {
      const { leader = '' } = status ?? {};
      throw new RequestRefusedError({ code: 'notLeader', leaderId: leader === roster.selfId ? '' : leader });
    }
    const { featureLevel: level } = view;
    if (level >= MEMBERS_CHANGE_LEVEL) return status.set;
    throw new CommandRefusedError({ code: 'featureLevelTooLow', needed: MEMBERS_CHANGE_LEVEL, level });
  }

  /** Proposes what `make` gives of the present members, until it is in force. */
  private async change(make: Change, inviteKey?: string): Promise<void> {
    const { host, clock } = this.modules;
    for (const endMs = clock.monotonicMs() + CHANGE_PATIENCE_MS; clock.monotonicMs() < endMs;) {
      const { version, members, inviteKey: key = inviteKey } = this.present();
      const next = { version: version + 1, members: make(members), ...(key === undefined ? {} : { inviteKey: key }) };
      const outcome = await host.changeMembers(next);
      if (outcome === 'changed') return;
      if (outcome === 'lost') throw unavailable('LEADERSHIP_LOST', 'The leader changed meanwhile: try again.');
      await this.pause(RETRY_MS);
    }
    throw rpcError('ABORTED', 'CHANGE_TIMED_OUT', 'Another change of members is under way: try again in a moment.');
  }

  private async settled(): Promise<void> {
    const { host, clock } = this.modules;
    for (const endMs = clock.monotonicMs() + CHANGE_PATIENCE_MS; clock.monotonicMs() < endMs;) {
      this.present();
      if (host.status()?.setIsSettled === true) return;
      await this.pause(RETRY_MS);
    }
    const message = 'Too few of the remaining coordinators have caught up: keep the data directory, and try again.';
    throw rpcError('ABORTED', 'CHANGE_TIMED_OUT', message);
  }

  private async look(): Promise<void> {
    const { host, view, logger } = this.modules;
    if (this.looking || !host.serving || view.featureLevel < MEMBERS_CHANGE_LEVEL) return;
    const change = this.due();
    if (change === undefined) return;
    this.looking = true;
    try {
      const members = change(this.present().members);
      const why = (await this.whyNotWith(members)) || (await this.whyNotYetWith(members));
      if (why === '') await this.change(change);
      else logger.warn({ why }, 'a change of members has to wait');
    } catch (error) {
      logger.debug({ error }, 'a change of members has to wait');
    } finally {
      this.looking = false;
    }
  }

  /** What the leader does by itself: votes for those that have caught up, and addresses at which members say they are. */
  private due(): Change | undefined {
    const { host, roster, logger } = this.modules;
    const status = host.status();
    if (status === undefined) return undefined;
    const { members } = status.set;
    const ready = members.filter((member) => !member.votes && hasCaughtUp(member.nodeId, status, CAUGHT_UP_SLOTS));
    const gone = new Set(ready.flatMap(({ replaces }) => (replaces === undefined ? [] : [replaces])));
    const voters = members.filter(({ nodeId, votes }) => votes && !gone.has(nodeId)).length + ready.length;
    // Two decide nothing when one is away: a lone member waits for a third.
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
  const why = admission === 'expired' ? 'The invitation has expired' : 'This group has not given that invitation';
  return rpcError('PERMISSION_DENIED', 'NOT_INVITED', `${why}: \`synod cluster invite\` prints a new one.`);
}

function idTaken(id: NodeId): Error {
  return refusedJoin(
    `${id} is a member, with another data directory. Start that one again; or, if its disk is lost, join under a new id with --replaces ${id}.`,
  );
}

function refusedJoin(message: string): Error {
  return failedPrecondition('JOIN_REFUSED', message);
}
