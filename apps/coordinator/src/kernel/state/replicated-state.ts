import { assert } from '@synod/base';
import { commandsOf } from '@synod/consensus';
import type { Entry, Slot } from '@synod/consensus';
import type { AppliedEntry, CommandEnvelope, CommandReply, JobsStateMachine, JobsView } from '@synod/jobs';
import { entryFailure, needsNewerVersion } from './entry-failure.js';

/** Called synchronously after each entry is applied, so the listener sees the state as of exactly that entry. */
export type AppliedListener = (applied: AppliedEntry, envelopes: readonly CommandEnvelope[]) => void;

/**
 * Called synchronously after the state was replaced by a checkpoint or snapshot of `slot`. The log entries up to `slot`
 * are then skipped, so no `AppliedListener` is called for them.
 */
export type ReplacedListener = (slot: Slot) => void;

/**
 * This replica's state machine and its listeners. Only this class applies entries. Every component that reacts to
 * changes of the state subscribes here.
 */
export class ReplicatedState<Machine extends JobsStateMachine = JobsStateMachine> {
  /** A read-only view of the state. The reference stays valid when the state is replaced. */
  readonly view: JobsView;
  private readonly listeners: AppliedListener[] = [];
  private readonly replacedListeners: ReplacedListener[] = [];
  private waiters: { slot: Slot; resolve: () => void }[] = [];
  private failed = false;

  constructor(
    readonly machine: Machine,
    private readonly decode: (item: Uint8Array) => readonly CommandEnvelope[],
  ) {
    this.view = machine;
  }

  get appliedSlot(): Slot {
    return this.machine.appliedSlot;
  }

  /** True once an entry has thrown. The state may then be half changed, so it must never be stored. */
  get hasFailed(): boolean {
    return this.failed;
  }

  stateHash(): string {
    return this.machine.stateHash();
  }

  onApplied(listener: AppliedListener): void {
    this.listeners.push(listener);
  }

  onReplaced(listener: ReplacedListener): void {
    this.replacedListeners.push(listener);
  }

  /** Replaces the state with a newer one, from a checkpoint or a snapshot. */
  replace(machine: Machine): void {
    this.machine.become(machine);
    for (const listener of this.replacedListeners) listener(machine.appliedSlot);
    this.wake(machine.appliedSlot);
  }

  /** Applies the next entry. Throws `EntryFailure` if the entry can't be decoded or the state machine throws. */
  apply(slot: Slot, entry: Entry): void {
    assert(slot === this.machine.appliedSlot + 1, 'I5 each slot applied once, in order');
    const { applied, envelopes } = this.applyToMachine(slot, entry);
    for (const listener of this.listeners) listener(applied, envelopes);
    this.wake(slot);
  }

  /** Resolves when this replica has applied `slot`. */
  appliedThrough(slot: Slot): Promise<void> {
    if (this.machine.appliedSlot >= slot) return Promise.resolve();
    return new Promise((resolve) => {
      this.waiters.push({ slot, resolve });
    });
  }

  private applyToMachine(slot: Slot, entry: Entry): { applied: AppliedEntry; envelopes: readonly CommandEnvelope[] } {
    const { machine } = this;
    const items = commandsOf(entry);
    let undecodedCount = items.length;
    const envelopes: CommandEnvelope[] = [];
    try {
      for (const item of items) {
        envelopes.push(...this.decode(item));
        undecodedCount -= 1;
      }
      const applied = entry.kind === 'members' ? machine.applyMembers(slot, entry.set) : machine.apply(slot, envelopes);
      return { applied, envelopes };
    } catch (error) {
      if (needsNewerVersion(error)) throw error;
      this.failed = true;
      const isDecoded = undecodedCount === 0;
      const place = isDecoded ? machine.interruption : { commandIndex: envelopes.length, subject: undefined };
      throw entryFailure({ slot, commandCount: envelopes.length + undecodedCount, envelopes, ...place }, error);
    }
  }

  private wake(slot: Slot): void {
    if (this.waiters.length === 0) return;
    const due = this.waiters.filter((waiter) => waiter.slot <= slot);
    if (due.length === 0) return;
    this.waiters = this.waiters.filter((waiter) => waiter.slot > slot);
    for (const waiter of due) waiter.resolve();
  }
}

/** Returns the sequence numbers and replies of the entry's commands that came from the given client session. */
export function repliesTo(
  nodeId: string,
  incarnation: number,
  applied: AppliedEntry,
  envelopes: readonly CommandEnvelope[],
): { sequence: number; reply: CommandReply }[] {
  const mine: { sequence: number; reply: CommandReply }[] = [];
  envelopes.forEach((envelope, index) => {
    const { origin } = envelope;
    const reply = applied.replies[index];
    if (origin.nodeId === nodeId && origin.incarnation === incarnation && reply !== undefined) {
      mine.push({ sequence: origin.sequence, reply });
    }
  });
  return mine;
}
