import { equalBallots } from '@synod/consensus';
import type { Ballot, Message, Slot } from '@synod/consensus';

/**
 * The log entries in the `accept` messages that have yet to leave for one peer. The consensus core sends an entry again
 * when its answer is late, and can't know that the first copy is still waiting behind other large entries. A second copy
 * would delay those entries further, and the leader's polls with them.
 */
export class QueuedEntries {
  /** A slot has only one value for each ballot (invariant I3), so the two identify an entry. */
  private readonly ballots = new Map<Slot, Ballot>();

  /** Returns the message without the entries that are queued. What remains still says which slots are chosen. */
  withoutQueued(message: Message): Message {
    const { header, body } = message;
    if (body.type !== 'accept' || this.ballots.size === 0) return message;
    const entries = body.entries.filter(({ slot }) => !this.has(slot, body.ballot));
    return entries.length === body.entries.length ? message : { header, body: { ...body, entries } };
  }

  add({ body }: Message): void {
    if (body.type !== 'accept') return;
    for (const { slot } of body.entries) this.ballots.set(slot, body.ballot);
  }

  /** Forgets a message that has left. The peer may still drop it, so its entries can be sent again from now on. */
  remove({ body }: Message): void {
    if (body.type !== 'accept') return;
    for (const { slot } of body.entries) if (this.has(slot, body.ballot)) this.ballots.delete(slot);
  }

  clear(): void {
    this.ballots.clear();
  }

  private has(slot: Slot, ballot: Ballot): boolean {
    const queued = this.ballots.get(slot);
    return queued !== undefined && equalBallots(queued, ballot);
  }
}
