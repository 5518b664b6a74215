import type { WireJournalAnswer, WireJournalEntry } from '@synod/wire';
import type { DurableProgress } from '../core/safeguard.js';
import { isOver, listNames, type StoredEntry } from './entry-names.js';
import { storedBytesOf } from './journal-reader.js';
import { nextTurn } from './next-turn.js';
import type { RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';

export interface Wait {
  readonly name: string;
  readonly stored: StoredEntry | undefined;
  /** Sends the write that begins the wait, or that asks whether it is over. */
  readonly start: () => Promise<WireJournalAnswer | undefined>;
  /** Set for a sleep. */
  readonly sleepMs?: number;
}

/** Runs and replays the waits of one attempt, one at a time. */
export class WaitRunner {
  heldUpWait: DurableProgress['heldUpWait'];
  /** The name of the wait that is under way. */
  private waitName: string | undefined;
  /** The last sleep that has caused a warning, because steps held it up. */
  private lateSleepName: string | undefined;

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
      return this.handOver(await run.replayOrder.turnOf(stored));
    }
    if (this.waitName !== undefined) {
      run.fail(
        `"${this.waitName}" and "${name}" wait at the same time: use callAll for several jobs, and the option timeoutMs to limit a wait for a signal or a message`,
      );
    }
    this.waitName = name;
    run.host.replayLog?.endReplay();
    try {
      await this.untilQuiet(wait);
      if (stored === undefined) this.onNewWait();
      const { entry } = run.checkAccepted(await wait.start());
      // A cancellation is left to the attempt that cleans up.
      if (entry !== null && isOver(entry) && !entry.cancelled) {
        return this.handOver(storedBytesOf(entry) > 0 ? await run.load(entry) : entry);
      }
      await this.untilQuiet(wait);
      return run.halt({ kind: 'suspended', waitName: name });
    } finally {
      this.waitName = undefined;
      this.heldUpWait = undefined;
    }
  }

  private handOver(entry: WireJournalEntry): WireJournalEntry {
    if (entry.state === 'JOURNAL_ENTRY_STATE_FAILED') this.gate.failureThrown(entry);
    return this.run.resultOf(entry.name, entry);
  }

  /** Waits until every step has ended, no branch of the handler is about to start one, and caught errors are stored. */
  private async untilQuiet(wait: Wait): Promise<void> {
    const { run, gate } = this;
    for (;;) {
      await nextTurn();
      if (!gate.isOpen()) await gate.prepare();
      else if (run.steps.size > 0 || run.backOffs.size > 0) await this.waitForSteps(wait);
      else if (run.deferredSteps > 0) await run.nextWake();
      else return;
    }
  }

  /** Waits for the next change, and warns if a sleep falls due before the steps let it begin. */
  private async waitForSteps({ name, sleepMs = Infinity }: Wait): Promise<void> {
    const { host, runningStepNames, backOffs } = this.run;
    const stepNames = [...runningStepNames, ...backOffs.keys()];
    this.heldUpWait ??= { name, sinceMs: host.monotonicMs() };
    const dueAtMs = this.heldUpWait.sinceMs + sleepMs;
    await this.run.nextWake();
    const isDue = Math.max(host.monotonicMs(), ...backOffs.values()) >= dueAtMs;
    if (!isDue || this.lateSleepName === name) return;
    this.lateSleepName = name;
    host.warn(
      `the sleep "${name}" falls due while steps hold it up (${listNames(stepNames)}). A sleep begins only when all steps have ended, so it never wins a race against one: to limit a step, give it the option timeoutMs`,
    );
  }
}
