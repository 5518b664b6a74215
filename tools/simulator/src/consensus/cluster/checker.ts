import { compareBallots, formatBallot, ZERO_BALLOT } from '@synod/consensus';
import type {
  AcceptedEntry,
  Ballot,
  Entry,
  LogWrite,
  MemberSet,
  Message,
  NodeId,
  Slot,
  SlotEntry,
} from '@synod/consensus';
import { Digest } from '../../common/digest.js';
import { Violation } from '../../common/violation.js';
import type { DurableLog } from './durable-log.js';
import { GoverningSets } from './governing-sets.js';

/**
 * The value that a leader proposed for one log slot under one Paxos ballot. There is at most one such value for each
 * slot and ballot (invariant I3).
 */
interface Proposed {
  readonly ballot: Ballot;
  readonly entry: Entry;
  /** A hash of the proposed log entry. */
  readonly value: string;
  readonly flushedBy: Set<NodeId>;
}

interface SlotHistory {
  /** The values proposed for this slot, keyed by ballot. */
  readonly values: Map<string, Proposed>;
  chosen: Proposed | undefined;
}

/**
 * Checks the safety of Paxos in a simulated run. It observes every node, so it knows exactly which values are chosen:
 * those that a quorum has accepted and flushed, counting only members that never lost their disk.
 *
 * It throws a `Violation` at the first event that chooses two values for a slot, breaks one of the invariants I1 to I6,
 * I9 and I11, or lets a read miss an acknowledged write. (`durability.ts` checks that enough copies of each value
 * remain.)
 *
 * Slots are evaluated in order, because earlier slots determine which members vote on a later slot.
 */
export class Checker {
  readonly members: GoverningSets;
  private readonly slots = new Map<Slot, SlotHistory>();
  private readonly ballotUsers = new Map<string, string>();
  private readonly machineDigests = new Map<Slot, string>();
  private readonly promisedInOrder = new Map<NodeId, Ballot>();
  private chosenThrough: Slot;
  private highest: Slot;
  private acknowledgedThrough: Slot = 0;
  private proposedMembers: { readonly slot: Slot; readonly leader: NodeId } | undefined;
  private highestLeader: Ballot = ZERO_BALLOT;

  constructor(
    first: MemberSet,
    private readonly maxOpenSlots: number,
    startsAfter: Slot = 0,
  ) {
    this.members = new GoverningSets(first, startsAfter);
    this.chosenThrough = startsAfter;
    this.highest = startsAfter;
  }

  /** The highest slot up to which Paxos has chosen a value for every log slot. */
  get chosenThroughSlot(): Slot {
    return this.chosenThrough;
  }

  /** The highest slot that has been acknowledged to any client. */
  get acknowledgedThroughSlot(): Slot {
    return this.acknowledgedThrough;
  }

  /** The highest slot for which any leader has proposed a value. */
  get highestSlot(): Slot {
    return this.highest;
  }

  entryAt(slot: Slot): Entry | undefined {
    return this.chosenAt(slot)?.entry;
  }

  chosenAt(slot: Slot): Omit<AcceptedEntry, 'slot'> | undefined {
    return this.slots.get(slot)?.chosen;
  }

  /** Returns the node that first proposed, as leader, the value that Paxos chose for this log slot. */
  firstLeaderAt(slot: Slot): NodeId | undefined {
    const { values, chosen } = this.history(slot);
    const ballots = [...values.values()].filter(({ value }) => value === chosen?.value).map(({ ballot }) => ballot);
    return ballots.sort(compareBallots)[0]?.nodeId;
  }

  /**
   * The leader that is in the middle of a membership change: it has proposed the change, which is not chosen yet.
   * Undefined if no change is in progress.
   */
  get changingLeader(): NodeId | undefined {
    const { proposedMembers: proposed } = this;
    return proposed !== undefined && proposed.slot > this.chosenThrough ? proposed.leader : undefined;
  }

  /**
   * True if some leader has been elected with a ballot higher than `ballot`. The leader that holds `ballot` may not
   * know that yet.
   */
  isDeposed(ballot: Ballot): boolean {
    return compareBallots(this.highestLeader, ballot) > 0;
  }

  onLeader(ballot: Ballot): void {
    if (compareBallots(ballot, this.highestLeader) > 0) this.highestLeader = ballot;
  }

  /**
   * Called when a node starts from its disk. Checks that its checkpoint and the log entries that it replays contain
   * only chosen values.
   */
  onStart(node: NodeId, log: DurableLog, checkpointSlot: Slot, replay: readonly SlotEntry[]): void {
    this.promisedInOrder.set(node, log.promised);
    this.expectTrulyChosen(node, Math.max(checkpointSlot, log.trimmedThroughSlot, log.chosenThroughSlot));
    for (const { slot, entry } of replay) this.expectChosen(node, slot, entry);
    this.members.note(node, Math.max(checkpointSlot, replay.at(-1)?.slot ?? 0));
  }

  /**
   * Called when a node requests a log write. Checks that the write obeys the Paxos rules on promises and accepted
   * values (invariants I1 to I3). The check happens at the request, so it also covers writes that never reach the disk.
   */
  onWrite(node: NodeId, write: LogWrite): void {
    const promised = this.promisedInOrder.get(node) ?? ZERO_BALLOT;
    if (write.kind === 'promised') {
      const rises = compareBallots(write.ballot, promised) > 0;
      this.expect(rises, 'I1', `${node}: promised ${formatBallot(promised)}, then ${formatBallot(write.ballot)}`);
      this.promisedInOrder.set(node, write.ballot);
    } else if (write.kind === 'accepted') {
      const { slot, ballot, entry } = write.accepted;
      const below = compareBallots(ballot, promised) <= 0;
      this.expect(below, 'I2', `${node}: accepts ${formatBallot(ballot)} above ${formatBallot(promised)}`);
      this.recordValue(node, slot, ballot, entry);
    }
  }

  /**
   * Called when a node's log write has reached its disk. If the write stores an accepted value, it now counts as the
   * node's vote for that value, and may complete a quorum.
   */
  onFlushed(node: NodeId, write: LogWrite): void {
    if (write.kind === 'chosenThrough') this.members.note(node, write.slot);
    if (write.kind !== 'accepted') return;
    const { slot, ballot } = write.accepted;
    const { values, chosen } = this.history(slot);
    const proposed = values.get(formatBallot(ballot));
    if (proposed === undefined) return;
    proposed.flushedBy.add(node);
    if (chosen !== undefined) this.expectSame(slot, chosen, proposed);
    else if (slot === this.chosenThrough + 1) while (this.chooseNext());
  }

  /**
   * Called when a node sends a message. Checks that any promise or accepted entry that the message reports is already
   * on the sender's disk (invariant I6, pitfall P1). Also checks that no ballot is used again after a restart (pitfall
   * P2).
   */
  onSend(node: NodeId, incarnation: number, log: DurableLog, { body }: Message): void {
    switch (body.type) {
      case 'prepare':
        this.expectPromised(node, log, body.ballot, 'prepare');
        this.useBallot(body.ballot, `${node}#${incarnation}`);
        return;
      case 'promised':
        this.expectPromised(node, log, body.ballot, 'promised');
        for (const accepted of body.accepted) this.expectFlushed(node, log, accepted.slot, accepted.ballot);
        return this.expectTrulyChosen(node, Math.max(body.chosenThroughSlot, body.trimmedThroughSlot));
      case 'nacked':
        return this.expectPromised(node, log, body.promised, 'nacked');
      case 'accepted':
        this.expectPromised(node, log, body.ballot, 'accepted');
        for (const slot of body.slots) this.expectFlushed(node, log, slot, body.ballot);
        return;
      case 'accept':
        this.expectPromised(node, log, body.ballot, 'accept');
        for (const { slot } of body.entries) {
          const inside = slot <= this.chosenThrough + this.maxOpenSlots;
          this.expect(inside, 'I9', `${node} proposes ${slot}, chosen through ${this.chosenThrough}`);
        }
        return this.expectTrulyChosen(node, body.chosenThroughSlot);
      case 'chosen':
      case 'pollReply':
        return this.expectTrulyChosen(node, body.chosenThroughSlot);
      case 'fetched':
        for (const { slot, entry } of body.entries) this.expectChosen(node, slot, entry);
        return this.expectTrulyChosen(node, body.chosenThroughSlot);
      default:
        return;
    }
  }

  /**
   * Called when a node applies an entry. Checks that the slot is the node's next one (invariant I5), that this entry
   * was chosen for the slot, and that the node has flushed the entry.
   */
  onApply(node: NodeId, log: DurableLog, applied: Slot, slot: Slot, entry: Entry): void {
    this.expect(slot === applied + 1, 'I5', `${node} applies ${slot} after ${applied}`);
    this.expectChosen(node, slot, entry);
    const held = log.accepted.get(slot);
    this.expect(held !== undefined, 'I6', `${node} applies ${slot} before its flush`);
    this.expect(
      digestOf(held.entry) === digestOf(entry),
      'I6',
      `${node} applies ${slot}, its disk holds another value`,
    );
  }

  /** Called when a node installs a snapshot. The snapshot must be ahead of the state that it replaces. */
  onInstalled(node: NodeId, applied: Slot, slot: Slot, digest: string): void {
    this.expect(slot > applied, 'I5', `${node} installs a snapshot at ${slot}, it has applied ${applied}`);
    this.expectTrulyChosen(node, slot);
    this.onMachineDigest(node, slot, digest);
  }

  /** Checks that nodes that have applied the same slot have the same state (invariant I11). */
  onMachineDigest(node: NodeId, slot: Slot, digest: string): void {
    const known = this.machineDigests.get(slot);
    if (known === undefined) this.machineDigests.set(slot, digest);
    else this.expect(known === digest, 'I11', `state of ${node} differs at slot ${slot}`);
  }

  onAcknowledged(slot: Slot): void {
    this.acknowledgedThrough = Math.max(this.acknowledgedThrough, slot);
  }

  /**
   * Called when the consensus core allows a read at `appliedSlot`. The read will use the node's current state, so check
   * that the node has applied at least that slot.
   */
  onReadable(node: NodeId, applied: Slot, appliedSlot: Slot): void {
    this.expect(applied >= appliedSlot, 'linearizable read', `${node} has applied ${applied}, not ${appliedSlot}`);
  }

  /**
   * Checks that a read is not stale (pitfall P7). The read was answered at `appliedSlot`, which must include every
   * write that was acknowledged before the read was sent.
   */
  onRead(node: NodeId, acknowledgedBefore: Slot, appliedSlot: Slot): void {
    const fresh = appliedSlot >= acknowledgedBefore;
    this.expect(
      fresh,
      'linearizable read',
      `${node} answers at ${appliedSlot}, acknowledged was ${acknowledgedBefore}`,
    );
  }

  expect(condition: boolean, invariant: string, detail: string): asserts condition {
    if (!condition) throw new Violation(invariant, detail);
  }

  /**
   * Checks whether a quorum has accepted a value for the first log slot that is not chosen yet. If so, marks the slot
   * as chosen and returns true.
   */
  private chooseNext(): boolean {
    const slot = this.chosenThrough + 1;
    const history = this.slots.get(slot);
    if (history === undefined) return false;
    const inOrder = [...history.values.values()].sort((left, right) => compareBallots(left.ballot, right.ballot));
    const chosen = inOrder.find((proposed) => this.hasQuorum(slot, proposed));
    if (chosen === undefined) return false;
    history.chosen = chosen;
    this.chosenThrough = slot;
    for (const other of inOrder) {
      if (compareBallots(other.ballot, chosen.ballot) > 0) this.expectCarries(slot, other.ballot, other.value);
    }
    if (chosen.entry.kind === 'members') this.members.reach(chosen.entry.set, slot);
    return true;
  }

  /**
   * True if the proposal is chosen, which requires that a majority of the slot's voters has flushed it to disk.
   *
   * A majority is not enough if the proposing leader missed the latest membership change, because that leader works
   * with an outdated set of voters. Such a leader gives itself away by proposing a different value in the slot that
   * holds the membership change.
   */
  private hasQuorum(slot: Slot, { ballot, flushedBy }: Proposed): boolean {
    const set = this.members.at(slot);
    let votes = 0;
    for (const node of flushedBy) if (set.voters.has(node)) votes += 1;
    if (votes < set.quorum) return false;
    const below = this.slots.get(set.slot);
    const proposedThere = below?.values.get(formatBallot(ballot));
    return proposedThere === undefined || proposedThere.value === below?.chosen?.value;
  }

  private expectSame(slot: Slot, chosen: Proposed, proposed: Proposed): void {
    if (proposed.value === chosen.value || !this.hasQuorum(slot, proposed)) return;
    this.expect(false, 'agreement', `slot ${slot} chosen twice, by ${formatBallot(proposed.ballot)}`);
  }

  private recordValue(node: NodeId, slot: Slot, ballot: Ballot, entry: Entry): void {
    const history = this.history(slot);
    const key = formatBallot(ballot);
    const value = digestOf(entry);
    const known = history.values.get(key);
    if (known === undefined && entry.kind === 'members') this.proposedMembers = { slot, leader: ballot.nodeId };
    if (known === undefined) history.values.set(key, { ballot, entry, value, flushedBy: new Set() });
    else this.expect(known.value === value, 'I3', `two values at slot ${slot}, ballot ${key}, the second at ${node}`);
    if (history.chosen !== undefined && compareBallots(ballot, history.chosen.ballot) > 0) {
      this.expectCarries(slot, ballot, value);
    }
  }

  private expectCarries(slot: Slot, ballot: Ballot, value: string): void {
    const chosen = this.slots.get(slot)?.chosen;
    this.expect(
      chosen?.value === value,
      'I4',
      `slot ${slot} is chosen; ballot ${formatBallot(ballot)} carries another value`,
    );
  }

  private expectPromised(node: NodeId, log: DurableLog, ballot: Ballot, what: string): void {
    const flushed = compareBallots(log.promised, ballot) >= 0;
    this.expect(flushed, 'I6', `${node} sends ${what} ${formatBallot(ballot)} before its promise is flushed`);
  }

  private expectFlushed(node: NodeId, log: DurableLog, slot: Slot, ballot: Ballot): void {
    const held = log.accepted.get(slot);
    const flushed = slot <= log.trimmedThroughSlot || (held !== undefined && compareBallots(held.ballot, ballot) >= 0);
    this.expect(flushed, 'I6', `${node} tells of slot ${slot} at ${formatBallot(ballot)} before its flush`);
  }

  private expectTrulyChosen(node: NodeId, throughSlot: Slot): void {
    this.expect(
      throughSlot <= this.chosenThrough,
      'I4',
      `${node} takes ${throughSlot} for chosen, it is ${this.chosenThrough}`,
    );
  }

  private expectChosen(node: NodeId, slot: Slot, entry: Entry): void {
    const chosen = this.slots.get(slot)?.chosen;
    this.expect(chosen !== undefined, 'agreement', `${node} takes slot ${slot} for chosen, it isn't`);
    this.expect(chosen.value === digestOf(entry), 'agreement', `${node} has another value in slot ${slot}`);
  }

  private useBallot(ballot: Ballot, user: string): void {
    const key = formatBallot(ballot);
    const known = this.ballotUsers.get(key);
    if (known === undefined) this.ballotUsers.set(key, user);
    else this.expect(known === user, 'P2 ballot used twice', `${key} by ${known} and ${user}`);
  }

  private history(slot: Slot): SlotHistory {
    let history = this.slots.get(slot);
    if (history === undefined) {
      history = { values: new Map(), chosen: undefined };
      this.highest = Math.max(this.highest, slot);
      this.slots.set(slot, history);
    }
    return history;
  }
}

const digests = new WeakMap<Entry, string>();

export function digestOf(entry: Entry): string {
  let value = digests.get(entry);
  if (value === undefined) {
    const digest = new Digest().text(entry.kind);
    if (entry.kind === 'commands') for (const command of entry.commands) digest.bytes(command);
    if (entry.kind === 'members') digest.text(JSON.stringify(entry.set));
    value = digest.value();
    digests.set(entry, value);
  }
  return value;
}
