import type { WireJournalAnswer, WireJournalEntry } from '@synod/wire';
import type { RunningStep } from '../core/attempt-scope.js';
import type { DurableProgress } from '../core/safeguard.js';
import { isOver, type StoredEntry } from './entry-names.js';
import { storedBytesOf } from './journal-reader.js';
import { nextTurn } from './next-turn.js';
import { OpenWait } from './open-wait.js';
import type { RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';

export interface Wait {
  readonly name: string;
  readonly stored: StoredEntry | undefined;
  /** Sends the write that begins the wait, or that asks whether it is over. */
  readonly start: () => Promise<WireJournalAnswer | undefined>;
}

/** Runs and replays the waits of one attempt, one at a time. */
export class WaitRunner {
  heldUpWait: DurableProgress['heldUpWait'];
  /** The wait that the cluster has last shown as not over. It outlasts `run.openWait` if the handler is left. */
  private unfinishedWait: Wait | undefined;

  constructor(
    private readonly run: RunState,
    private readonly gate: StartGate,
    private readonly onNewWait: () => void,
  ) {}

  /** Returns the entry of a wait that is over. Otherwise it suspends the attempt. */
  async perform(wait: Wait): Promise<WireJournalEntry> {
    const { run } = this;
    const { name, stored } = wait;
    if (stored !== undefined && isOver(stored.entry)) {
      const entry = await run.replayOrder.turnOf(stored);
      // If the wait has ended after a worker was lost, the interrupted step runs again, and ends first as it would have.
      const isLatest = name === run.host.journal.at(-1)?.name && run.openWait === undefined;
      if (!isLatest || !this.canRace || !this.hasStepAtWork) return this.handOver(entry);
      const ended = new OpenWait(name, true);
      ended.hasBegun = true;
      return this.whileOpen(ended, async () => entry);
    }
    if (run.openWait !== undefined) {
      run.fail(
        `"${run.openWait.name}" and "${name}" wait at the same time, and a wait that has lost a race stays open: use select for the first of several things, callAll for several jobs, and the option timeoutMs to limit a wait for a signal or a message`,
      );
    }
    run.host.replayLog?.endReplay();
    const open = new OpenWait(name, false);
    return this.whileOpen(open, () => this.untilOver(wait, open));
  }

  /**
   * Call this when a step's function has ended. Runs `finish`, which stores the step's outcome, once the open wait has
   * had its chance to win.
   */
  async afterOpenWait<Result>(step: RunningStep, finish: () => Promise<Result>): Promise<Result> {
    const { run } = this;
    while (!run.replayOrder.isIdle) await run.nextWake();
    if (run.openWait !== undefined && this.canRace) {
      const released = run.openWait.hold(step);
      run.wake();
      await released;
    }
    this.repeatLeftWait();
    run.outcomesUnderWay += 1;
    try {
      return await finish();
    } finally {
      run.outcomesUnderWay -= 1;
      run.losingSteps.delete(step);
    }
  }

  /** Call this before a return or a restart, which would use up a signal or a message that the handler has not got. */
  withdrawOpenWait(): void {
    const { openWait, host } = this.run;
    if (openWait?.isRaced) host.write({ name: openWait.name, withdrawn: true }, () => undefined);
  }

  /** Below this version, the journal can't record who has won, so a wait begins only after the running steps. */
  get canRace(): boolean {
    return this.run.host.journalVersion >= 4;
  }

  /** Holds the steps that end, until the handler gets the entry with which `untilOver` resolves. */
  private async whileOpen(open: OpenWait, untilOver: () => Promise<WireJournalEntry>): Promise<WireJournalEntry> {
    const { run } = this;
    run.openWait = open;
    try {
      const entry = await untilOver();
      if (open.isRaced) await this.untilTurn(open);
      for (const step of open.heldSteps) run.losingSteps.add(step);
      for (const name of run.unfinishedStepNames) run.outrunStepNames.add(name);
      return this.handOver(entry);
    } finally {
      run.openWait = undefined;
      this.heldUpWait = undefined;
      if (!open.hasBegun) run.wake();
      // The handler gets a turn to react to the wait.
      if (open.heldSteps.length > 0) void nextTurn().then(() => open.release(open.heldSteps));
    }
  }

  /** Sends the wait's write, and repeats it whenever steps have ended. Suspends the attempt once nothing else is left. */
  private async untilOver(wait: Wait, open: OpenWait): Promise<WireJournalEntry> {
    const { run } = this;
    const { name, stored, start } = wait;
    for (;;) {
      await this.untilDue(open);
      const endedSteps = open.heldSteps;
      if (open.hasBegun && endedSteps.length === 0) return run.halt({ kind: 'suspended', waitName: name });
      if (!open.hasBegun && stored === undefined) this.onNewWait();
      open.isRaced ||= !this.isQuiet;
      const { entry } = run.checkAccepted(await start());
      open.hasBegun = true;
      // A parallel step calls its function only once the cluster has stored this wait.
      run.wake();
      this.unfinishedWait = undefined;
      // A cancellation is left to the attempt that cleans up.
      if (entry !== null && isOver(entry) && !entry.cancelled) {
        return storedBytesOf(entry) > 0 ? await run.load(entry) : entry;
      }
      this.unfinishedWait = wait;
      open.release(endedSteps);
    }
  }

  /** Waits until the wait's write must be sent, or the attempt is quiet. Caught errors are stored first. */
  private async untilDue(open: OpenWait): Promise<void> {
    const { run, gate } = this;
    for (;;) {
      await nextTurn();
      run.haltUnlessActive();
      // An outcome that is under way may end the handler, which must then leave its messages in the mailbox.
      if (run.outcomesUnderWay > 0) await run.nextWake();
      else if (open.hasBegun && open.heldSteps.length > 0) return;
      else if (!gate.isOpen()) await gate.prepare();
      else if (this.isQuiet || (this.canRace && !open.hasBegun)) return;
      else if (run.unfinishedStepNames.length > 0) await this.waitForSteps(open.name);
      else await run.nextWake();
    }
  }

  /** Whether every step has ended, and no branch of the handler is about to start one. */
  private get isQuiet(): boolean {
    return !this.hasStepAtWork && this.run.backOffs.size === 0;
  }

  private get hasStepAtWork(): boolean {
    const { steps, deferredSteps } = this.run;
    return steps.size + deferredSteps > 0;
  }

  /**
   * Waits until the handler has reacted to the outcomes that the journal lists before the wait, and a step has ended or
   * none runs. Otherwise the handler might undo a step that is still at work.
   */
  private async untilTurn(open: OpenWait): Promise<void> {
    const { run } = this;
    for (;;) {
      await nextTurn();
      run.haltUnlessActive();
      if (run.outcomesUnderWay > 0) await run.nextWake();
      else if (open.heldSteps.length === 0 && this.hasStepAtWork) await this.waitForSteps(open.name);
      else return;
    }
  }

  /**
   * An attempt that has to stop still stores the outcomes of its steps. The wait's write goes first, so that a message
   * that has arrived wins in the next attempt.
   */
  private repeatLeftWait(): void {
    const { host, openWait } = this.run;
    if (this.unfinishedWait === undefined || openWait !== undefined || !this.canRace) return;
    if (host.isStopping() && !host.hasHandlerEnded()) void this.unfinishedWait.start();
  }

  private handOver(entry: WireJournalEntry): WireJournalEntry {
    if (entry.state === 'JOURNAL_ENTRY_STATE_FAILED') this.gate.failureThrown(entry);
    return this.run.resultOf(entry.name, entry);
  }

  private waitForSteps(name: string): Promise<void> {
    this.heldUpWait ??= { name, sinceMs: this.run.host.monotonicMs() };
    return this.run.nextWake();
  }
}
