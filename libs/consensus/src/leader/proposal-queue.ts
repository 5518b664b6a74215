import { COMMAND_OVERHEAD_BYTES, ENTRY_OVERHEAD_BYTES } from '../entry.js';
import type { Proposal } from '../io.js';
import type { ReplicaOptions } from '../options.js';
import { Queue } from '../queue.js';
import type { Entry } from '../types.js';

export interface Batch {
  readonly entry: Entry;
  readonly proposalIds: readonly number[];
  /** The size of the log entry in bytes, as computed by `entrySizeBytes`. */
  readonly sizeBytes: number;
}

/** Proposals that wait because the disk is busy or too many entries are in flight. Bounded in number and bytes. */
export class ProposalQueue {
  private readonly waiting = new Queue<Proposal>();
  private waitingBytes = 0;

  constructor(private readonly options: ReplicaOptions) {}

  get length(): number {
    return this.waiting.length;
  }

  /** Total payload bytes of the queued proposals. */
  get sizeBytes(): number {
    return this.waitingBytes;
  }

  /** Queues proposals in order until the queue is full. Returns the ids of the proposals that were not queued. */
  push(proposals: readonly Proposal[]): number[] {
    const { maxQueuedProposals, maxQueuedBytes } = this.options;
    for (const [index, proposal] of proposals.entries()) {
      const full = this.waiting.length >= maxQueuedProposals;
      const tooLarge = this.waiting.length > 0 && this.waitingBytes + proposal.command.length > maxQueuedBytes;
      if (full || tooLarge) return proposals.slice(index).map(({ proposalId }) => proposalId);
      this.waiting.push(proposal);
      this.waitingBytes += proposal.command.length;
    }
    return [];
  }

  /** An upper bound on the size of the next batch, including the overhead that `entrySizeBytes` adds. */
  nextBatchSizeBytes(): number {
    const payload = Math.min(this.waitingBytes, this.options.maxEntryBytes);
    return payload + ENTRY_OVERHEAD_BYTES + this.nextBatchLimit() * COMMAND_OVERHEAD_BYTES;
  }

  /**
   * Takes proposals from the front of the queue and combines them into one log entry. Takes as many as fit, but always
   * at least one. Returns undefined if the queue is empty.
   */
  takeBatch(): Batch | undefined {
    const commands: Uint8Array[] = [];
    const proposalIds: number[] = [];
    let bytes = 0;
    const limit = this.nextBatchLimit();
    while (commands.length < limit) {
      const next = this.waiting.peek();
      if (next === undefined) break;
      if (commands.length > 0 && bytes + next.command.length > this.options.maxEntryBytes) break;
      this.waiting.shift();
      bytes += next.command.length;
      commands.push(next.command);
      proposalIds.push(next.proposalId);
    }
    this.waitingBytes -= bytes;
    if (commands.length === 0) return undefined;
    const sizeBytes = bytes + ENTRY_OVERHEAD_BYTES + commands.length * COMMAND_OVERHEAD_BYTES;
    return { entry: { kind: 'commands', commands }, proposalIds, sizeBytes };
  }

  /** Empties the queue, and returns the ids of the removed proposals. None of them has been written to the log. */
  drain(): number[] {
    this.waitingBytes = 0;
    return this.waiting.drain().map(({ proposalId }) => proposalId);
  }

  private nextBatchLimit(): number {
    return Math.min(this.waiting.length, this.options.maxEntryCommands);
  }
}
