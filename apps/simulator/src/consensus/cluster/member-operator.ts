import type { CancelTimer } from '@synod/base';
import { hasCaughtUp } from '@synod/consensus';
import type { Member, MemberSet, NodeId, ReplicaStatus } from '@synod/consensus';
import type { SeededRandom, VirtualClock } from '@synod/testkit';
import type { Checker } from './checker.js';
import type { DurabilityChecker } from './durability.js';
import type { Fleet } from './fleet.js';
import type { GroupOrigin } from './group-origin.js';
import type { SimulatedHost } from './host.js';
import { diskOf } from './identity.js';

export interface OperatorModules {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  readonly fleet: Fleet;
  readonly checker: Checker;
  readonly durability: DurabilityChecker;
  readonly origin: GroupOrigin;
}

/** A change that somebody asked for, until a leader shows that it took place. */
type ChangeRequest =
  | { readonly kind: 'join'; readonly nodeId: NodeId; readonly member: Member }
  /** `handsOver`: a leader isn't removed before another one leads. */
  | { readonly kind: 'leave'; readonly nodeId: NodeId; readonly handsOver: boolean };

interface Change {
  readonly members: readonly Member[];
  /** The leader is to go, and another one has to lead before. */
  readonly handsOver: boolean;
}

const POLL_INTERVAL_MS = 40;
/** Members that a leader hasn't heard for so long count as silent. */
const HEARD_WITHIN_MS = 500;
/** Who joins gets its vote when no more than this is missing in its log. */
const CAUGHT_UP_SLOTS = 20;
/** A member that was removed is told so by others, unless somebody ends it first. */
const MAX_WIPE_DELAY_MS = 400;

/**
 * Changes the members as coordinators and their operators do: who joins gets its vote when it has caught up; who is replaced leaves in the same
 * entry; a change waits while too few of the members after it answer, and is asked for again whoever leads. What a leader says that isn't needed
 * any more is wiped.
 */
export class MemberOperator {
  private requests: ChangeRequest[] = [];
  /** The latest set that a leader has shown. */
  private known: MemberSet;
  /** With the version of the set that was the first without them. */
  private readonly left = new Map<NodeId, number>();
  /** Removed, and about to be wiped. */
  private leaving = 0;
  /** Names that are free again, with the disks that nodes of that name would have next. */
  private readonly free = new Map<NodeId, string>();
  private joined = 0;

  private cancelPolling: CancelTimer = () => undefined;

  constructor(private readonly modules: OperatorModules) {
    this.known = modules.origin.members;
  }

  /** Nobody looks after the group any more. */
  stop(): void {
    this.cancelPolling();
  }

  start(): void {
    this.cancelPolling = this.modules.clock.every(POLL_INTERVAL_MS, () => {
      for (const host of [...this.modules.fleet.hosts]) if (host.isServing) this.reconcile(host);
    });
  }

  /** Who votes, or is to do so. */
  get voters(): NodeId[] {
    const leaving = new Set(
      this.requests.map((request) => (request.kind === 'leave' ? request.nodeId : request.member.replaces)),
    );
    const joining = this.requests.flatMap((request) => (request.kind === 'join' ? [request.nodeId] : []));
    const present = this.known.members.filter(({ nodeId, votes }) => votes || mayBecomeVoter(nodeId));
    for (const { replaces } of present) leaving.add(replaces);
    return [...present.map(({ nodeId }) => nodeId), ...joining].filter((id) => !leaving.has(id));
  }

  /** A new node joins, or one with the name of another that is gone. */
  join(replaces?: NodeId): void {
    const [nodeId, storageId] = this.newNode();
    const member = { nodeId, address: '', storageId, votes: false };
    this.requests.push({ kind: 'join', nodeId, member: replaces === undefined ? member : { ...member, replaces } });
  }

  leave(nodeId: NodeId, handsOver: boolean): void {
    this.requests.push({ kind: 'leave', nodeId, handsOver });
  }

  /** Nothing is left that the leader could do now, and whoever was removed is gone. */
  isIdle(leader: SimulatedHost): boolean {
    const { status } = leader;
    return status !== undefined && this.left.size + this.leaving === 0 && this.possible(leader, status).length === 0;
  }

  private newNode(): readonly [NodeId, string] {
    const { random } = this.modules;
    if (this.free.size > 0 && random.chance(0.5)) {
      const again = random.pick([...this.free]);
      this.free.delete(again[0]);
      return again;
    }
    this.joined += 1;
    const nodeId = `n${this.joined}`;
    return [nodeId, diskOf(nodeId, this.modules.origin.clusterId)];
  }

  private reconcile(host: SimulatedHost): void {
    const { status } = host;
    if (status === undefined) return;
    this.learn(status.set);
    if (status.setIsSettled) this.wipeUnneeded(status.set.version);
    const possible = this.possible(host, status);
    if (possible.length === 0) return;
    const { checker, random } = this.modules;
    const { members, handsOver } = random.pick(possible);
    if (handsOver) return host.input({ type: 'transferLeadership', transferId: 0, to: undefined });
    const set = { version: status.set.version + 1, members };
    checker.members.await(set);
    host.input({ type: 'changeMembers', set });
  }

  /** Starts those that were taken in, and forgets wishes that came true. */
  private learn(set: MemberSet): void {
    if (set.version <= this.known.version) return;
    const { fleet } = this.modules;
    const before = this.known;
    this.known = set;
    const isIn = (id: NodeId): boolean => set.members.some(({ nodeId }) => nodeId === id);
    for (const { nodeId } of before.members) if (!isIn(nodeId)) this.left.set(nodeId, set.version);
    this.requests = this.requests.filter(({ kind, nodeId }) => isIn(nodeId) !== (kind === 'join'));
    for (const member of set.members) if (fleet.get(member.nodeId) === undefined) fleet.join(member, set);
  }

  private wipeUnneeded(version: number): void {
    const { clock, durability, fleet, random } = this.modules;
    for (const [nodeId, leftWith] of this.left) {
      const host = fleet.get(nodeId);
      if (leftWith > version || host === undefined) continue;
      durability.expectUnneeded(nodeId);
      this.left.delete(nodeId);
      this.leaving += 1;
      clock.after(random.between(0, MAX_WIPE_DELAY_MS), () => {
        this.leaving -= 1;
        fleet.wipe(host);
        this.free.set(nodeId, host.storageId);
        durability.expectGoodCopies(`${nodeId} was removed and is wiped`);
      });
    }
  }

  /** What could be changed now. */
  private possible(host: SimulatedHost, status: ReplicaStatus): Change[] {
    const { members } = status.set;
    const promoted = this.promote(status);
    const changes = this.requests.flatMap((request) => grant(request, members, host.nodeId));
    if (promoted !== undefined) changes.push({ members: promoted, handsOver: false });
    return changes.filter((change) => this.isSafeChange(change.members, host, status));
  }

  /** Votes for those that joined and have caught up, in the place of whom they replace. */
  private promote(status: ReplicaStatus): readonly Member[] | undefined {
    const { members } = status.set;
    const mayVote = (id: NodeId): boolean => mayBecomeVoter(id) && hasCaughtUp(id, status, CAUGHT_UP_SLOTS);
    const ready = members.filter(({ nodeId, votes }) => !votes && mayVote(nodeId));
    if (ready.length === 0) return undefined;
    const gone = new Set(ready.map(({ replaces }) => replaces));
    const after = members
      .filter(({ nodeId }) => !gone.has(nodeId))
      .map((member) => (ready.includes(member) ? { ...member, votes: true } : member));
    const countOf = (all: readonly Member[]): number => all.filter(({ votes }) => votes).length;
    // Two decide nothing when one is away: a lone member waits for a third.
    return countOf(after) === 2 && countOf(members) === 1 ? undefined : after;
  }

  /** A majority of them answers the leader, and has its disk. */
  private isSafeChange(members: readonly Member[], host: SimulatedHost, { peers }: ReplicaStatus): boolean {
    const voters = members.filter(({ votes }) => votes).map(({ nodeId }) => nodeId);
    const nowMs = host.ownClock.monotonicMs();
    const isHeard = (id: NodeId): boolean => {
      const heardAtMs = peers.find(({ nodeId }) => nodeId === id)?.heardAtMs;
      return id === host.nodeId || (heardAtMs !== undefined && nowMs - heardAtMs < HEARD_WITHIN_MS);
    };
    const isEnough = voters.filter(isHeard).length * 2 > voters.length;
    return isEnough && this.modules.durability.mayGovern(voters);
  }
}

/** It isn't one of the learners that never vote. */
function mayBecomeVoter(nodeId: NodeId): boolean {
  return !nodeId.startsWith('l');
}

/** What a wish makes of these members; nothing if it has come true. */
function grant(request: ChangeRequest, members: readonly Member[], leader: NodeId): Change[] {
  const { kind, nodeId } = request;
  const isIn = members.some((member) => member.nodeId === nodeId);
  if (isIn === (kind === 'join')) return [];
  if (kind === 'leave') {
    const rest = members.filter((member) => member.nodeId !== nodeId);
    return [{ members: rest, handsOver: request.handsOver && nodeId === leader }];
  }
  return [{ members: [...members, request.member], handsOver: false }];
}
