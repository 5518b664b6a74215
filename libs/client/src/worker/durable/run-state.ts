import type { WireJournalAnswer, WireJournalEntry } from '@synod/wire';
import { textOf } from '../../values/text-of.js';
import type { RunningStep } from '../core/attempt-scope.js';
import type { AttemptStore, StoreProblem } from '../stored-values/attempt-store.js';
import type { DurablePromise } from './durable-promise.js';
import type { EntryNames } from './entry-names.js';
import { DurableStepError } from './errors.js';
import type { DurableHost, EntryWrite, Exit } from './host.js';
import { JournalReader } from './journal-reader.js';
import { JournalSize } from './journal-size.js';
import type { OpenWait } from './open-wait.js';
import { Publisher } from './publisher.js';
import { ReplayOrder } from './replay-order.js';
import { storedError } from './step-errors.js';

/** How long a job snoozes if the cluster has no room for the jobs that it calls. */
const NO_ROOM_SNOOZE_MS = 5_000;

/** Unwinds a durable call whose caller must not go on. It never reaches the handler. */
export class Halt extends Error {}

/**
 * Tracks the durable calls of one attempt that are under way, and whether the handler may go on.
 *
 * A handler that must not go on is never sent an exception, because its `catch` and `finally` blocks would take the
 * exception for a failure and compensate. Its pending calls just never settle, which this folder calls leaving the
 * handler. Once the running steps have stored their outcomes, the host is told to end the attempt without the handler.
 */
export class RunState {
  /** The steps whose functions run or are about to, or whose outcomes are being stored. */
  readonly steps = new Set<RunningStep>();
  /** The steps whose functions have not ended, including those that were abandoned. */
  readonly stepsInFunction = new Set<RunningStep>();
  /** How many steps the handler has called that can't start yet, plus its starts and patches that are being stored. */
  deferredSteps = 0;
  /** When the next try of each step that waits for one is due, by the step's name, on the monotonic clock. */
  readonly backOffs = new Map<string, number>();
  readonly waits: { readonly name: string; readonly promise: DurablePromise<unknown> }[] = [];
  readonly replayOrder = new ReplayOrder(
    (entry) => this.load(entry),
    () => this.wake(),
  );
  readonly size: JournalSize;
  readonly publisher: Publisher;
  openWait: OpenWait | undefined;
  /** How many outcomes of steps and starts are being stored, and will reach the handler before the open wait's. */
  outcomesUnderWay = 0;
  /** The steps that had not ended when the handler got the outcome of a wait. */
  readonly outrunStepNames = new Set<string>();
  /** The steps that have lost to a wait when they ended, until their outcomes are stored. */
  readonly losingSteps = new Set<RunningStep>();
  /** The step or wait whose result the handler got last. */
  lastResultName = '';
  outlivingStepName: string | undefined;
  /** The misused name of a call that a clean-up has cancelled, until the handler makes another durable call. */
  skippedName: string | undefined;
  /** Whether an earlier attempt may have run a step that comes after all that the journal shows. */
  mayHaveUnrecordedStep: boolean;
  private exit: Exit | undefined;
  private reader: JournalReader | undefined;
  private hasLeft = false;
  /** When the running steps are abandoned, on the monotonic clock. Set once the job has failed for good. */
  private abandonStepsAtMs = Infinity;
  private sleepers: (() => void)[] = [];

  constructor(
    readonly host: DurableHost,
    names: Pick<EntryNames, 'hasUnused'>,
  ) {
    this.mayHaveUnrecordedStep = host.mayHaveUnrecordedStep;
    this.size = new JournalSize(host.journal);
    this.publisher = new Publisher(host, {
      isReplaying: () => names.hasUnused || this.replayOrder.hasPending,
      onRefused: (message) => {
        if (host.hasHandlerEnded()) host.warn(message);
        else this.exitWith({ kind: 'failed', error: new DurableStepError(message) });
      },
    });
  }

  get runningStepNames(): string[] {
    return Array.from(this.steps, ({ name }) => name);
  }

  get unfinishedStepNames(): string[] {
    return [...this.runningStepNames, ...this.backOffs.keys()];
  }

  /** Wakes all pending calls, so that they check the attempt's state again. */
  wake(): void {
    for (const resume of this.sleepers.splice(0)) resume();
  }

  /**
   * Leaves the handler as soon as its running steps have ended. The first exit counts, except that a failure overrides
   * every other kind of exit. After a failure, the steps have only the grace period to end.
   */
  exitWith(exit: Exit): void {
    const isFirst = this.exit === undefined;
    const isFirstFailure = exit.kind === 'failed' && this.exit?.kind !== 'failed';
    if (isFirst || isFirstFailure) this.exit = exit;
    if (isFirstFailure) this.abandonStepsAtMs = this.host.monotonicMs() + this.host.killGraceMs;
    this.wake();
    if (isFirst) void this.settle();
  }

  /**
   * Waits until no step runs, and then passes the exit to the host, if there is one. Await this after the handler has
   * ended.
   */
  async settle(): Promise<void> {
    if (!this.host.isStopping()) this.failIfUnawaited();
    if (this.skippedName !== undefined && this.exit === undefined) {
      // The call may itself have been an undo that followed an error, so the clean-up must not count as finished.
      const message = `the clean-up has undone nothing after "${this.skippedName}", whose name is repeated or invalid: correct the name, and retry the job`;
      this.exitWith({ kind: 'failed', error: new DurableStepError(message) });
    }
    this.outlivingStepName ??= this.unfinishedStepNames.find((name) => !this.outrunStepNames.has(name));
    this.wake();
    do {
      await (this.steps.size === 0 ? undefined : this.nextWake());
      if (this.host.monotonicMs() >= this.abandonStepsAtMs) this.abandonAfterFailure();
    } while (this.steps.size > 0);
    if (this.exit === undefined || this.hasLeft) return;
    this.hasLeft = true;
    this.host.leave(this.exit);
  }

  /** If a clean-up may follow, the steps are recorded as interrupted. With an empty journal, the job wouldn't clean up. */
  private abandonAfterFailure(): void {
    const { host, exit } = this;
    if (exit?.kind === 'failed' && host.leavesCleanUpToNextAttempt()) {
      const error = storedError(exit.error, this.lastResultName);
      for (const { name } of this.stepsInFunction) host.write({ name, step: { error } }, () => undefined);
    }
    this.abandonSteps();
  }

  /** Stops waiting for the functions of the running steps. Their outcomes are not stored. */
  abandonSteps(): void {
    for (const step of this.steps) step.abandon();
    this.host.store().stopWaiting();
  }

  /** Records `name` as the last entry whose result the handler got, and returns the result. */
  resultOf<Value>(name: string, result: Value): Value {
    this.lastResultName = name;
    return result;
  }

  get unawaitedWaitName(): string | undefined {
    return this.waits.find(({ promise }) => !promise.isAwaited)?.name;
  }

  /** Without `await`, a handler would go on as if its wait were over. */
  failIfUnawaited(): void {
    const name = this.unawaitedWaitName;
    if (name === undefined) return;
    this.failUnlessLeaving(
      `"${textOf(name)}" is not awaited: put \`await\` before each wait. A signal that comes before its wait is kept`,
    );
  }

  /** Fails the job without unwinding the caller, unless the handler is being left already. */
  failUnlessLeaving(message: string): void {
    if (this.exit === undefined) this.exitWith({ kind: 'failed', error: new DurableStepError(message) });
  }

  /** Keeps a wait from suspending the job until `work` has ended. */
  async holdingUpWaits<Result>(work: () => Promise<Result>): Promise<Result> {
    this.deferredSteps += 1;
    try {
      return await work();
    } finally {
      this.deferredSteps -= 1;
      this.wake();
    }
  }

  /**
   * Sends a write. Resolves with its answer, or with undefined if the attempt was given up first. A refusal ends the run,
   * unless `canCorrect` says that the caller will send a corrected write.
   */
  async send(
    write: EntryWrite,
    canCorrect?: (answer: WireJournalAnswer) => boolean,
  ): Promise<WireJournalAnswer | undefined> {
    const received: { answer?: WireJournalAnswer } = {};
    if (write.step) this.size.addStep(write.name ?? '', write.step);
    if (write.step) this.mayHaveUnrecordedStep = false;
    if (takesJobFurther(write)) this.publisher.send();
    const { openWait } = this;
    this.host.write(openWait?.isRaced ? { openWait: openWait.name, ...write } : write, (answer) => {
      if (answer.entry) this.size.addEntry(answer.entry);
      if (answer.call) this.size.addEntry(answer.call);
      received.answer = answer;
      // The exit is set at once, so that no other branch of the handler starts a step meanwhile.
      const exit = exitAfter(answer);
      if (exit !== undefined && !canCorrect?.(answer)) this.exitWith(exit);
      this.wake();
    });
    while (received.answer === undefined && !this.host.isGivenUp()) await this.nextWake();
    return received.answer;
  }

  /** Runs a transfer. If it fails, the handler is left, because it must not take that for a failure of its own work. */
  async transfer<Result>(start: (store: AttemptStore) => Promise<Result>): Promise<Result> {
    try {
      return await this.host.transfer(start);
    } catch (error) {
      // A branch that lost a race can't change the outcome of a handler that has ended.
      if (this.host.hasHandlerEnded() && this.steps.size === 0) throw new Halt();
      return this.halt(exitOfProblem(error as StoreProblem));
    }
  }

  /** Returns a copy of an entry with its results from the value store. */
  load(entry: WireJournalEntry): Promise<WireJournalEntry> {
    return this.transfer((store) => {
      this.reader ??= new JournalReader(this.host.journal, store);
      return this.reader.read(entry);
    });
  }

  checkAccepted(answer: WireJournalAnswer | undefined): WireJournalAnswer {
    if (answer === undefined) return this.halt({ kind: 'stopped' });
    this.haltAfterExit();
    return answer;
  }

  nextWake(): Promise<void> {
    return new Promise((resume) => this.sleepers.push(resume));
  }

  /** Returns the result of `check`, or fails the job with its error. */
  checked<Value>(check: () => Value): Value {
    try {
      return check();
    } catch (error) {
      if (error instanceof DurableStepError) this.halt({ kind: 'failed', error });
      throw error;
    }
  }

  haltUnlessActive(): void {
    this.haltAfterExit();
    if (this.host.hasHandlerEnded()) throw new Halt();
    if (this.host.isStopping()) this.halt({ kind: 'stopped' });
  }

  haltAfterExit(): void {
    if (this.exit !== undefined) throw new Halt();
  }

  fail(message: string): never {
    return this.halt({ kind: 'failed', error: new DurableStepError(message) });
  }

  halt(exit: Exit): never {
    this.exitWith(exit);
    throw new Halt();
  }
}

/** Whether a write is a step's outcome, a start or a wait. */
function takesJobFurther({ caught, cancelled, patch }: EntryWrite): boolean {
  return (caught ?? cancelled ?? patch) === undefined;
}

function exitOfProblem(problem: StoreProblem): Exit {
  if (problem.kind === 'final') return { kind: 'failed', error: problem };
  return problem.kind === 'unavailable' ? { kind: 'waitsForStore', cause: problem.message } : { kind: 'stopped' };
}

function exitAfter({ outcome, message }: WireJournalAnswer): Exit | undefined {
  if (outcome === 'JOURNAL_OUTCOME_ACCEPTED') return undefined;
  if (outcome === 'JOURNAL_OUTCOME_STALE') return { kind: 'stopped' };
  if (outcome === 'JOURNAL_OUTCOME_NO_ROOM') return { kind: 'snoozed', delayMs: NO_ROOM_SNOOZE_MS, reason: message };
  return { kind: 'failed', error: new DurableStepError(message || 'the cluster has refused a write to the journal') };
}
