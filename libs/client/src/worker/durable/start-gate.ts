import type { WireJournalEntry, WireStepOutcomeInput } from '@synod/wire';
import type { EntryWrite } from './host.js';
import { nextTurn } from './next-turn.js';
import type { Patches } from './patches.js';
import type { RunState } from './run-state.js';

/** How many turns of the event loop the error of a step without options gets to end the handler, before it counts as caught. */
const TURNS_FOR_AN_ERROR = 3;

/**
 * Decides when a new step, try or wait may start: once the replay is over, the attempt is certainly its job's current
 * one, and the journal shows every failure that the handler has gone on from. Otherwise a later attempt might charge a
 * card after its refund.
 *
 * The failure of a wait or of a step with options is already stored, and only gets the mark `caught`. The error of a
 * step without options is held at first, because that step must run again if its error ends the attempt.
 */
export class StartGate {
  /** Whether the handler has been thrown a failure that the journal holds. */
  hasThrownFailure = false;
  private readonly heldErrors = new Map<string, WireStepOutcomeInput>();
  /** The names of the failed entries that the handler has been thrown, and that are not yet marked as caught. */
  private readonly unmarkedFailures: string[] = [];
  /** How many caught errors and patches were sent and are not yet answered. */
  private unansweredWrites = 0;

  constructor(
    private readonly run: RunState,
    private readonly patches: Patches,
  ) {}

  /** Whether the handler has got a failure, and the journal doesn't show yet that the handler has gone on. */
  get hasUnstoredFailure(): boolean {
    return this.heldErrors.size > 0 || this.unmarkedFailures.length > 0;
  }

  holdError(name: string, outcome: WireStepOutcomeInput): void {
    this.heldErrors.set(name, outcome);
  }

  /** Call this when the handler is thrown the failure of a stored entry. */
  failureThrown({ name, caught }: Pick<WireJournalEntry, 'name' | 'caught'>): void {
    this.hasThrownFailure = true;
    if (!caught) this.unmarkedFailures.push(name);
  }

  /** Whether something new may start now. If not, await {@link prepare} and ask again. */
  isOpen(): boolean {
    this.run.haltUnlessActive();
    if (this.hasUnstoredFailure || this.patches.unstored.length > 0 || this.unansweredWrites > 0) return false;
    // A step that has lost to a wait is stored first, or a later attempt might run it again after its undo.
    if (this.run.losingSteps.size > 0) return false;
    if (!this.run.replayOrder.isIdle || this.patches.isOffPatchedPath) return false;
    const isOwner = this.run.host.confirmOwnership();
    // The host may have learned only now that the attempt must stop.
    this.run.haltUnlessActive();
    return isOwner;
  }

  async prepare(): Promise<void> {
    if (this.patches.isOffPatchedPath && this.run.replayOrder.isIdle) {
      // The handler's other branches get a turn to come to their recorded entries.
      await nextTurn();
      this.run.haltUnlessActive();
      if (this.run.replayOrder.isIdle) this.patches.leaveIfOffPatchedPath();
      return;
    }
    if (this.unmarkedFailures.length > 0 && this.run.replayOrder.isIdle) {
      // A concurrency limiter asks for its next step while the failure is still on its way to end the handler. That
      // step must not start, because a plain retry would then keep the failure.
      await nextTurn();
      this.run.haltUnlessActive();
      await Promise.all(this.unmarkedFailures.splice(0).map((name) => this.store({ name, caught: true })));
      return;
    }
    if (!this.hasUnstoredFailure && this.patches.unstored.length > 0) {
      await Promise.all(this.patches.unstored.splice(0).map((name) => this.store({ name, patch: true })));
      return;
    }
    if (this.heldErrors.size === 0) return this.run.nextWake();
    // Under `Promise.all`, one branch goes on while the error of another is on its way to end the handler.
    const names = [...this.heldErrors.keys()];
    for (let turn = 0; turn < TURNS_FOR_AN_ERROR; turn += 1) await nextTurn();
    this.run.haltUnlessActive();
    await Promise.all(names.map((name) => this.storeAsCaught(name)));
  }

  /** Sends what is still held, without waiting for answers. Call this before the attempt is reported. */
  flush(hasSucceeded: boolean): void {
    const { host } = this.run;
    for (const [name, outcome] of this.heldErrors) {
      host.write({ name, step: { isCaught: hasSucceeded, ...outcome } }, () => undefined);
    }
    this.heldErrors.clear();
    if (!hasSucceeded) return;
    for (const name of this.unmarkedFailures.splice(0)) host.write({ name, caught: true }, () => undefined);
  }

  private async storeAsCaught(name: string): Promise<void> {
    const outcome = this.heldErrors.get(name);
    if (outcome === undefined) return;
    this.heldErrors.delete(name);
    await this.store({ name, step: { isCaught: true, ...outcome } });
  }

  private async store(write: EntryWrite): Promise<void> {
    this.unansweredWrites += 1;
    try {
      this.run.checkAccepted(await this.run.send(write));
    } finally {
      this.unansweredWrites -= 1;
      this.run.wake();
    }
  }
}
