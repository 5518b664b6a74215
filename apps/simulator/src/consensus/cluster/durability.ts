import type { NodeId, Slot } from '@synod/consensus';
import { expectThat } from '../../common/violation.js';
import type { Checker } from './checker.js';
import { digestOf } from './checker.js';
import type { DurableLog } from './durable-log.js';
import type { GoverningSet } from './governing-sets.js';

/** A member's durable state as the all-seeing checker looks at it. */
export interface DurableView {
  readonly nodeId: NodeId;
  readonly log: DurableLog;
  /** Slot of the durable image that can be read; 0 when there is none. */
  readonly goodCheckpointSlot: Slot;
  /**
   * Part of what the member acknowledged, or may have to serve, isn't on its disk, or isn't for sure: its disk is lost, or lied and
   * isn't durable yet; records are damaged; or the image is lost or damaged while the log below it is trimmed.
   */
  readonly impaired: boolean;
}

/**
 * Watches that a good copy is left of everything chosen: I7, images that are never ahead, and the fault budget.
 *
 * The budget: at any time at most a minority of the members is impaired. Every chosen slot was flushed by a quorum; what each of them
 * flushed it keeps in its log, or in an image when the log is trimmed. So while a minority is impaired at least one member of
 * each quorum holds the slot for sure. That is all that Paxos promises, and all that faults may take from it.
 *
 * While members change, this holds for those before the change, as long as they are needed, and for those after it.
 */
export class DurabilityChecker {
  private readonly checkpointHashes = new Map<Slot, string>();

  constructor(
    private readonly checker: Checker,
    private readonly views: () => readonly DurableView[],
  ) {}

  /** True when this node's durable state may be damaged now; that of one without a vote may at any time. */
  mayImpair(node: NodeId): boolean {
    return this.checker.members.inUse.every((set) => {
      return !set.voters.has(node) || this.impairedOf(set, node).length + 1 <= set.voters.size - set.quorum;
    });
  }

  /** No more than a minority of these voters is impaired: so they may be the members. */
  mayGovern(voters: readonly NodeId[]): boolean {
    const impaired = this.views().filter((view) => view.impaired && voters.includes(view.nodeId));
    return impaired.length * 2 < voters.length;
  }

  /** Whoever may have chosen something in these slots, one of these took part, and has all that it acknowledged. */
  meetEachQuorum(survivors: readonly DurableView[], fromSlot: Slot, throughSlot: Slot): boolean {
    return this.checker.members.spans(fromSlot, throughSlot).every(({ set: { voters, quorum } }) => {
      const sound = survivors.filter(({ nodeId, impaired }) => !impaired && voters.has(nodeId));
      return sound.length + quorum > voters.size;
    });
  }

  /** Who has left ends, or its disk is wiped: nobody may need it any more. */
  expectUnneeded(node: NodeId): void {
    const isNeeded = this.checker.members.needs(node);
    expectThat(!isNeeded, 'P11', `${node} goes before a majority of the present members knows that they are it`);
  }

  /** An image became durable: of chosen slots only, that this node has applied, with the content of all images of that slot. */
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

  /** The core asked for a trim: the durable image covers it (I7), and a quorum still holds each slot, but for the impaired. */
  onTrim(node: NodeId, from: Slot, throughSlot: Slot, checkpointSlot: Slot): void {
    expectThat(
      throughSlot <= checkpointSlot,
      'I7',
      `${node} trims through ${throughSlot}, its checkpoint is at ${checkpointSlot}`,
    );
    this.expectHolders(from, throughSlot, `${node} trims`);
  }

  /** After damage was done: what is chosen is still held by all of a quorum that aren't impaired, and by one at the least. */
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
 * Whether a cluster that is well again has to repair a record that `host` found damaged; not when nobody can and nobody needs it:
 * the host has the slot in its image, which is at `imageSlot` as far as the host knows, and all others trimmed it, or have it damaged
 * themselves. The next trim takes such a record along.
 */
export function mustBeRepaired(slot: Slot, checkpointSlot: Slot, others: readonly Pick<DurableView, 'log'>[]): boolean {
  return slot > checkpointSlot || others.some(({ log }) => log.trimmedThroughSlot < slot && !log.damaged.has(slot));
}
