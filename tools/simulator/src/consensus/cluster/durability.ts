import type { NodeId, Slot } from '@synod/consensus';
import { expectThat } from '../../common/violation.js';
import type { Checker } from './checker.js';
import { digestOf } from './checker.js';
import type { DurableLog } from './durable-log.js';
import type { GoverningSet } from './governing-sets.js';

/** A member's durable state, as the durability checker sees it. */
export interface DurableView {
  readonly nodeId: NodeId;
  readonly log: DurableLog;
  /** The slot of the member's readable checkpoint, or 0 if it has none. */
  readonly goodCheckpointSlot: Slot;
  /**
   * True if the member's disk is missing data that the member acknowledged or may have to serve. That happens if the
   * disk was lost, a write was acknowledged before it was durable, or a log record or checkpoint is damaged. It also
   * happens if the checkpoint is lost after the log was trimmed.
   */
  readonly impaired: boolean;
  /** True if the disk acknowledges writes before they are durable, so that its next write will impair the member. */
  readonly diskIsLying: boolean;
}

/**
 * Checks that the simulated cluster keeps a good copy of every chosen slot. The log may be trimmed only up to the
 * checkpoint (invariant I7), and a checkpoint may never be ahead of the applied state.
 *
 * It also limits fault injection: at any time, only a minority of the members may have lost or damaged data. Every
 * chosen slot was flushed by a quorum, so at least one intact member then still has it, in its log or checkpoint. Paxos
 * doesn't promise to survive more damage than that.
 *
 * During a membership change, the limit applies to the new members, and also to the old members while they are needed.
 */
export class DurabilityChecker {
  private readonly checkpointHashes = new Map<Slot, string>();

  constructor(
    private readonly checker: Checker,
    private readonly views: () => readonly DurableView[],
  ) {}

  /**
   * Returns true if the simulator may damage this node's disk now. It may if a quorum of voters would still have intact
   * disks. The disk of a node that doesn't vote may always be damaged.
   */
  mayImpair(node: NodeId): boolean {
    const others = this.atRisk().filter((nodeId) => nodeId !== node);
    return this.checker.members.inUse.every(({ voters, quorum }) => {
      return !voters.has(node) || others.filter((nodeId) => voters.has(nodeId)).length + 1 <= voters.size - quorum;
    });
  }

  /**
   * True if these nodes can safely become the group's voters, because only a minority of them has lost or damaged data.
   */
  mayGovern(voters: readonly NodeId[]): boolean {
    return this.atRisk().filter((nodeId) => voters.includes(nodeId)).length * 2 < voters.length;
  }

  /**
   * True if the `survivors` are sure to have a copy of every chosen slot in the range. That is so if every possible
   * quorum for these slots includes at least one survivor whose data is intact.
   */
  meetEachQuorum(survivors: readonly DurableView[], fromSlot: Slot, throughSlot: Slot): boolean {
    return this.checker.members.spans(fromSlot, throughSlot).every(({ set: { voters, quorum } }) => {
      const sound = survivors.filter(({ nodeId, impaired }) => !impaired && voters.has(nodeId));
      return sound.length + quorum > voters.size;
    });
  }

  /**
   * Fails the simulation if the group still needs the data of this removed node. Called before the node stops or its
   * disk is wiped.
   */
  expectUnneeded(node: NodeId): void {
    const isNeeded = this.checker.members.needs(node);
    expectThat(!isNeeded, 'P11', `${node} goes before a majority of the present members knows that they are it`);
  }

  /**
   * Checks a checkpoint that has just become durable. The checkpoint may include only chosen slots that the node has
   * applied. Its hash must equal that of every other checkpoint taken at the same slot.
   */
  onCheckpoint(node: NodeId, slot: Slot, applied: Slot, hash: string): void {
    expectThat(slot <= applied, 'I7', `checkpoint of ${node} at ${slot} is ahead of what it applied, ${applied}`);
    expectThat(
      slot <= this.checker.chosenThroughSlot,
      'I7',
      `checkpoint of ${node} at ${slot} holds what isn't chosen`,
    );
    const known = this.checkpointHashes.get(slot);
    if (known === undefined) this.checkpointHashes.set(slot, hash);
    else expectThat(known === hash, 'I11', `checkpoint of ${node} at slot ${slot} differs`);
  }

  /**
   * Checks a node's request to trim its log. The node's durable checkpoint must cover the trimmed slots (invariant I7).
   * Each trimmed slot must also still exist on enough members: a quorum, minus the members whose data is lost or
   * damaged.
   */
  onTrim(node: NodeId, from: Slot, throughSlot: Slot, checkpointSlot: Slot): void {
    expectThat(
      throughSlot <= checkpointSlot,
      'I7',
      `${node} trims through ${throughSlot}, its checkpoint is at ${checkpointSlot}`,
    );
    this.expectHolders(from, throughSlot, `${node} trims`);
  }

  /**
   * Checks, after a fault, that enough members still have a copy of each chosen slot. The required number is a quorum
   * minus the members whose data is lost or damaged, and never less than one.
   */
  expectGoodCopies(why: string): void {
    this.expectHolders(1, this.checker.chosenThroughSlot, why);
  }

  private expectHolders(from: Slot, throughSlot: Slot, why: string): void {
    for (const span of this.checker.members.spans(from, throughSlot)) {
      const { set } = span;
      const voters = this.views().filter(({ nodeId }) => set.voters.has(nodeId));
      const least = Math.max(1, set.quorum - this.impairedOf(set).length);
      for (let slot = span.fromSlot; slot <= span.throughSlot; slot += 1) {
        let holders = 0;
        for (const voter of voters) if (this.holds(voter, slot)) holders += 1;
        expectThat(holders >= least, 'one good copy', `${why}: ${holders} members hold slot ${slot}, not ${least}`);
      }
    }
  }

  /**
   * The nodes that count towards the limit on faults. A lying disk counts even while all of its writes are durable,
   * because it can lose its next write without any further check of the limit.
   */
  private atRisk(): NodeId[] {
    return this.views()
      .filter(({ impaired, diskIsLying }) => impaired || diskIsLying)
      .map(({ nodeId }) => nodeId);
  }

  private impairedOf({ voters }: GoverningSet): readonly DurableView[] {
    return this.views().filter(({ nodeId, impaired }) => impaired && voters.has(nodeId));
  }

  private holds({ log, goodCheckpointSlot }: DurableView, slot: Slot): boolean {
    if (slot <= goodCheckpointSlot) return true;
    const held = log.accepted.get(slot);
    const chosen = this.checker.entryAt(slot);
    if (held === undefined || chosen === undefined || log.damaged.has(slot)) return false;
    return digestOf(held.entry) === digestOf(chosen);
  }
}

/**
 * Returns true if the simulation expects a damaged log record to be repaired once faults have stopped. Repair is
 * expected in two cases: the host's checkpoint doesn't include the slot, or another host has an intact copy of the
 * record. Otherwise the record may stay damaged until it is deleted with the old part of the log.
 */
export function mustBeRepaired(slot: Slot, checkpointSlot: Slot, others: readonly Pick<DurableView, 'log'>[]): boolean {
  return slot > checkpointSlot || others.some(({ log }) => log.trimmedThroughSlot < slot && !log.damaged.has(slot));
}
