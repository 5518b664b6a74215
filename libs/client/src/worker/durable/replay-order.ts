import type { WireJournalEntry } from '@synod/wire';
import type { StoredEntry } from './entry-names.js';
import { storedBytesOf } from './journal-reader.js';
import { nextTurn } from './next-turn.js';

/** A branch of the handler that waits for a stored outcome. */
interface Turn {
  readonly position: number;
  entry: WireJournalEntry;
  resume(entry: WireJournalEntry): void;
  halt(error: unknown): void;
}

/**
 * Hands out stored outcomes in the order in which the handler first got them, so that `Promise.race` has the same
 * winner. Each outcome gets its own turn of the event loop, in which the branch that receives it can reach its next
 * step. An outcome that must first be downloaded holds up all later ones.
 */
export class ReplayOrder {
  private readonly pending: Turn[] = [];
  private isRunning = false;

  constructor(
    private readonly load: (entry: WireJournalEntry) => Promise<WireJournalEntry>,
    private readonly onIdle: () => void,
  ) {}

  /** Whether the handler has got, and has reacted to, all outcomes that it has asked for. */
  get isIdle(): boolean {
    return !this.isRunning;
  }

  /** Whether a branch of the handler still waits for a stored outcome. */
  get hasPending(): boolean {
    return this.pending.length > 0;
  }

  /** Resolves with the entry, including its results from the value store. Rejects if an earlier `load` has rejected. */
  turnOf({ entry, position }: StoredEntry): Promise<WireJournalEntry> {
    const turn = new Promise<WireJournalEntry>((resume, halt) => this.pending.push({ position, entry, resume, halt }));
    if (!this.isRunning) void this.run();
    return turn;
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    await nextTurn();
    while (this.pending.length > 0) {
      this.pending.sort((first, second) => second.position - first.position);
      const turn = this.pending.at(-1) as Turn;
      if (storedBytesOf(turn.entry) > 0) {
        // Another branch may ask for an earlier outcome meanwhile, so the turns are sorted again.
        await this.loadFor(turn);
        continue;
      }
      this.pending.pop();
      turn.resume(turn.entry);
      await nextTurn();
    }
    this.isRunning = false;
    this.onIdle();
  }

  private async loadFor(turn: Turn): Promise<void> {
    try {
      turn.entry = await this.load(turn.entry);
    } catch (error) {
      for (const waiting of this.pending.splice(0)) waiting.halt(error);
    }
  }
}
