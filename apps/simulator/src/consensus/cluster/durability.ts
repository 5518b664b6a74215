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
   * True if some data that the member acknowledged, or may have to serve, is not safely on its disk. The causes are: a
   * lost disk, writes acknowledged before they were durable, damaged log records, a damaged checkpoint, or a lost
   * checkpoint with the log below it trimmed.
   */
  readonly impaired: boolean;
}

/**
 * Checks that a good copy of every chosen slot remains. The log may be trimmed only up to the checkpoint (I7), a
 * checkpoint may never be ahead of the applied state, and faults must stay within the fault budget.
 *
 * The fault budget says that at most a minority of the members is impaired at any time. Every chosen slot was flushed
 * by a quorum, and each member keeps what it flushed in its log or, after a trim, in a checkpoint. So while only a
 * minority is impaired, at least one member of each quorum still holds the slot. Paxos promises no more than that, so
 * faults must not do more damage.
 *
 * During a membership change, the budget applies to the new members, and to the old members while they are needed.
 */
export class DurabilityChecker {
  private readonly checkpointHashes = new Map<Slot, string>();

  constructor(
    private readonly checker: Checker,
    private readonly views: () => readonly DurableView[],
  ) {}

  /** True if the fault budget allows damaging this node's durable state now. A non-voter can always be damaged. */
  mayImpair(node: NodeId): boolean {
    return this.checker.members.inUse.every((set) => {
      return !set.voters.has(node) || this.impairedOf(set, node).length + 1 <= set.voters.size - set.quorum;
    });
  }

  /** True if only a minority of these voters has lost or damaged data, so that they can safely become the members. */
  mayGovern(voters: readonly NodeId[]): boolean {
    const impaired = this.views().filter((view) => view.impaired && voters.includes(view.nodeId));
    return impaired.length * 2 < voters.length;
  }

  /** True if every quorum that could have chosen one of these slots includes a survivor whose data is intact. */
  meetEachQuorum(survivors: readonly DurableView[], fromSlot: Slot, throughSlot: Slot): boolean {
    return this.checker.members.spans(fromSlot, throughSlot).every(({ set: { voters, quorum } }) => {
      const sound = survivors.filter(({ nodeId, impaired }) => !impaired && voters.has(nodeId));
      return sound.length + quorum > voters.size;
    });
  }

  /** Checks that a removed node is no longer needed. Called before the node stops or its disk is wiped. */
  expectUnneeded(node: NodeId): void {
    const isNeeded = this.checker.members.needs(node);
    expectThat(!isNeeded, 'P11', `${node} goes before a majority of the present members knows that they are it`);
  }

  /**
   * Called when a checkpoint becomes durable. It may cover only chosen slots that the node has applied, and must equal
   * every other checkpoint of the same slot.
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
   * Called when the core requests a trim. The durable checkpoint must cover the trimmed slots (I7). Each of them must
   * also still have enough copies: the quorum size, less the number of members with lost or damaged data.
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
   * Checks after a fault that each chosen slot still has enough copies. That is the quorum size less the number of
   * members with lost or damaged data, and at least one.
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

  private impairedOf({ voters }: GoverningSet, besides?: NodeId): readonly DurableView[] {
    return this.views().filter(({ nodeId, impaired }) => impaired && voters.has(nodeId) && nodeId !== besides);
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
 * Whether a healed cluster must repair a log record that a host found damaged. No repair is required if it is both
 * unnecessary and impossible: the host's checkpoint (at `checkpointSlot`) covers the slot, and every other host has
 * trimmed the record or has it damaged too. The next trim removes such a record.
 */
export function mustBeRepaired(slot: Slot, checkpointSlot: Slot, others: readonly Pick<DurableView, 'log'>[]): boolean {
  return slot > checkpointSlot || others.some(({ log }) => log.trimmedThroughSlot < slot && !log.damaged.has(slot));
}
