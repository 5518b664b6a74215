import { SlidingWindow } from '@synod/base';
import type { Clock } from '@synod/base';
import type { Proposal, RefusalReason } from '@synod/consensus';
import type { SendOutcome } from './command-route.js';
import { encoded } from './outgoing-command.js';
import type { OutgoingCommand } from './outgoing-command.js';

interface Batch {
  readonly size: number;
  readonly settled: (outcome: SendOutcome) => void;
  remaining: number;
  shed: number;
  refused: boolean;
}

/** A batch of commands that the leader proposes in place of the one that it received. */
export interface AmendedBatch {
  /** The same commands in the same order, some with added fields. */
  readonly commands: readonly OutgoingCommand[];
  /** Called once, when all commands have been applied or refused. Must not throw. */
  readonly settled: () => void;
}

/** Adds to a batch what only the leader knows. Returns undefined to leave the batch as it is. Must not throw. */
export type BatchAmender = (commands: readonly OutgoingCommand[]) => AmendedBatch | undefined;

export interface LeaderProposalsModules {
  readonly clock: Clock;
  readonly propose: (proposals: readonly Proposal[]) => void;
  /**
   * Returns a copy of the encoded command with this timestamp. The original must not be modified: if the command is
   * being resent, the log may already hold those same bytes.
   */
  readonly stamp: (command: Uint8Array, stampMs: number) => Uint8Array;
}

/** On the leader: timestamps and proposes local and forwarded commands, and reports the outcome of each batch. */
export class LeaderProposals {
  private readonly outstanding = new SlidingWindow<Batch>();
  private nextProposalId = 1;
  private readonly amenders: BatchAmender[] = [];

  constructor(private readonly modules: LeaderProposalsModules) {}

  /**
   * The number of commands that were proposed but not yet applied or refused. It can't grow without bound, because the
   * replica refuses proposals when too many are pending.
   */
  get outstandingCount(): number {
    return this.outstanding.size;
  }

  /** Adds a function that sees each batch before it is proposed, as the earlier functions have left it. */
  amendWith(amend: BatchAmender): void {
    this.amenders.push(amend);
  }

  /**
   * Proposes a batch of commands. Once each has been applied or refused, calls `settled` with the outcome: `applied` if
   * all were applied, `shed` if all were refused because of overload, and `unknown` otherwise. A partly refused batch
   * must not be reported as `shed`, because the sender would assume that none of it took effect.
   */
  submit(commands: readonly OutgoingCommand[], settled: (outcome: SendOutcome) => void): void {
    if (commands.length === 0) return settled('applied');
    const amendments: AmendedBatch[] = [];
    let batch = commands;
    for (const amend of this.amenders) {
      const amended = amend(batch);
      if (amended === undefined) continue;
      amendments.push(amended);
      batch = amended.commands;
    }
    this.propose(batch, (outcome) => {
      for (const amended of amendments) amended.settled();
      settled(outcome);
    });
  }

  /** Called when the replica has applied an entry. `proposalIds` is set if this node proposed the entry. */
  applied(proposalIds: readonly number[] | undefined): void {
    for (const proposalId of proposalIds ?? []) this.settle(proposalId, undefined);
  }

  /** Called when the replica has refused these proposals. */
  refused(proposalIds: readonly number[], reason: RefusalReason): void {
    for (const proposalId of proposalIds) this.settle(proposalId, reason);
  }

  private propose(commands: readonly OutgoingCommand[], settled: (outcome: SendOutcome) => void): void {
    const stampMs = this.modules.clock.wallMs();
    const batch: Batch = { size: commands.length, remaining: commands.length, shed: 0, refused: false, settled };
    const proposals = commands.map((command) => {
      const proposalId = this.nextProposalId++;
      this.outstanding.set(proposalId, batch);
      return { proposalId, command: this.modules.stamp(encoded(command), stampMs) };
    });
    this.modules.propose(proposals);
  }

  private settle(proposalId: number, refusal: RefusalReason | undefined): void {
    const batch = this.outstanding.get(proposalId);
    if (batch === undefined) return;
    this.outstanding.delete(proposalId);
    if (refusal !== undefined) batch.refused = true;
    if (refusal === 'overloaded') batch.shed += 1;
    batch.remaining -= 1;
    if (batch.remaining > 0) return;
    if (batch.shed === batch.size) batch.settled('shed');
    else batch.settled(batch.refused ? 'unknown' : 'applied');
  }
}
