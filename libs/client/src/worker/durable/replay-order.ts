import type { StoredEntry } from './entry-names.js';
import { nextTurn } from './next-turn.js';

/**
 * Hands out stored outcomes in the order in which the handler first got them, so that `Promise.race` has the same
 * winner. Each outcome gets its own turn of the event loop, in which the branch that receives it can reach its next
 * step.
 */
export class ReplayOrder {
  private readonly pending: { readonly stored: StoredEntry; readonly resume: () => void }[] = [];
  private isRunning = false;

  constructor(private readonly onIdle: () => void) {}

  /** Whether the handler has got, and has reacted to, all outcomes that it has asked for. */
  get isIdle(): boolean {
    return !this.isRunning;
  }

  /** Whether a branch of the handler still waits for a stored outcome. */
  get hasPending(): boolean {
    return this.pending.length > 0;
  }

  turnOf(stored: StoredEntry): Promise<void> {
    const turn = new Promise<void>((resume) => this.pending.push({ stored, resume }));
    if (!this.isRunning) void this.run();
    return turn;
  }

  private async run(): Promise<void> {
    this.isRunning = true;
    await nextTurn();
    while (this.pending.length > 0) {
      this.pending.sort((first, second) => second.stored.position - first.stored.position);
      this.pending.pop()?.resume();
      await nextTurn();
    }
    this.isRunning = false;
    this.onIdle();
  }
}
