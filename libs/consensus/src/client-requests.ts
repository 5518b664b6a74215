import type { Environment } from './environment.js';
import type { RefusalReason } from './io.js';
import { ProposalQueue } from './leader/proposal-queue.js';
import type { NodeId } from './types.js';

/** Holds the queue of client proposals, and emits refusals of proposals and reads. */
export class ClientRequests {
  readonly proposals: ProposalQueue;

  constructor(private readonly env: Environment) {
    this.proposals = new ProposalQueue(env.options);
  }

  /** Refuses proposals. `leader` is the node that the client should try instead, if this replica knows one. */
  refuse(proposalIds: readonly number[], reason: RefusalReason, leader: NodeId | undefined): void {
    if (proposalIds.length === 0) return;
    this.env.counters.proposalsRefused += proposalIds.length;
    this.env.outbox.emit({ type: 'proposalsRefused', proposalIds, reason, leader });
  }

  refuseReads(readIds: readonly number[], leader: NodeId | undefined): void {
    if (readIds.length === 0) return;
    this.env.counters.readsRefused += readIds.length;
    this.env.outbox.emit({ type: 'readsRefused', readIds, leader });
  }
}
