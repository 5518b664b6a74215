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

/**
 * A requested membership change. It stays pending until some leader's list of members shows that the change has
 * happened.
 */
type ChangeRequest =
  | { readonly kind: 'join'; readonly nodeId: NodeId; readonly member: Member }
  /** Removes a node. If `handsOver` is true, a node that is the leader transfers leadership before it is removed. */
  | { readonly kind: 'leave'; readonly nodeId: NodeId; readonly handsOver: boolean };

interface Change {
  readonly members: readonly Member[];
  /** True if the change removes the leader, which must first transfer leadership. */
  readonly handsOver: boolean;
}

const POLL_INTERVAL_MS = 40;
/** A member counts as unreachable if the leader has received nothing from it for this long. */
const HEARD_WITHIN_MS = 500;
/** A joining node becomes a voter once its log is at most this many slots behind. */
const CAUGHT_UP_SLOTS = 20;
/**
 * The longest delay before the simulation stops a removed member and wipes its disk. The delay gives the member a
 * chance to learn of its removal from its peers.
 */
const MAX_WIPE_DELAY_MS = 400;

/**
 * Simulates the membership changes that coordinators and human operators make.
 *
 * A joining node becomes a voter once it has caught up. If it replaces a member, the same log entry removes that
 * member. A change is proposed only when a majority of the resulting voters responds, and is proposed again to each new
 * leader. A removed node's disk is wiped once a leader reports that the group no longer needs it.
 */
export class MemberOperator {
  private requests: ChangeRequest[] = [];
  /** The newest list of members that any leader has reported. */
  private known: MemberSet;
  /** The removed nodes. Each maps to the version of the first member list that no longer includes the node. */
  private readonly left = new Map<NodeId, number>();
  /** The number of removed nodes whose disks the simulation is about to wipe. */
  private leaving = 0;
  /** The names of removed nodes, which new nodes may reuse. Each maps to the disk id that the new node will have. */
  private readonly free = new Map<NodeId, string>();
  private joined = 0;

  private cancelPolling: CancelTimer = () => undefined;

  constructor(private readonly modules: OperatorModules) {
    this.known = modules.origin.members;
  }

  /** Stops making membership changes. */
  stop(): void {
    this.cancelPolling();
  }

  start(): void {
    this.cancelPolling = this.modules.clock.every(POLL_INTERVAL_MS, () => {
      for (const host of [...this.modules.fleet.hosts]) if (host.isServing) this.reconcile(host);
    });
  }

  /** The nodes that will be voters once all requested changes are done. */
  get voters(): NodeId[] {
    const leaving = new Set(
      this.requests.map((request) => (request.kind === 'leave' ? request.nodeId : request.member.replaces)),
    );
    const joining = this.requests.flatMap((request) => (request.kind === 'join' ? [request.nodeId] : []));
    const present = this.known.members.filter(({ nodeId, votes }) => votes || mayBecomeVoter(nodeId));
    for (const { replaces } of present) leaving.add(replaces);
    return [...present.map(({ nodeId }) => nodeId), ...joining].filter((id) => !leaving.has(id));
  }

  /**
   * Requests that a new node joins the group. The node usually gets a new name, but sometimes reuses the name of a
   * removed node whose disk was wiped.
   */
  join(replaces?: NodeId): void {
    const [nodeId, storageId] = this.newNode();
    const member = { nodeId, address: '', storageId, votes: false };
    this.requests.push({ kind: 'join', nodeId, member: replaces === undefined ? member : { ...member, replaces } });
  }

  leave(nodeId: NodeId, handsOver: boolean): void {
    this.requests.push({ kind: 'leave', nodeId, handsOver });
  }

  /** True if the leader has no membership change to propose now, and the disks of all removed nodes have been wiped. */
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

  /**
   * Handles a new version of the member list: starts the added nodes, and forgets the change requests that are done.
   */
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

  /** Returns the membership changes that are safe to propose now. */
  private possible(host: SimulatedHost, status: ReplicaStatus): Change[] {
    const { members } = status.set;
    const promoted = this.promote(status);
    const changes = this.requests.flatMap((request) => grant(request, members, host.nodeId));
    if (promoted !== undefined) changes.push({ members: promoted, handsOver: false });
    return changes.filter((change) => this.isSafeChange(change.members, host, status));
  }

  /**
   * Computes the member list in which every joining node that has caught up is a voter. Members that those nodes
   * replace are left out. Returns undefined if the list would not change.
   */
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
    // Don't grow from one voter to two: a group of two tolerates no more failures than a group of one. Wait until two
    // joining nodes can become voters together.
    return countOf(after) === 2 && countOf(members) === 1 ? undefined : after;
  }

  /**
   * Whether two conditions hold for the voters in `members`: a majority responds to the leader, and a majority has
   * intact disks.
   */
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

/** Whether the node may become a voter. The nodes named l1, l2, … only copy the log and never vote. */
function mayBecomeVoter(nodeId: NodeId): boolean {
  return !nodeId.startsWith('l');
}

/** Returns the change that fulfils a request, or an empty list if the request is already fulfilled. */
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
