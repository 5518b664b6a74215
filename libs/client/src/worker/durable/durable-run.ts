import { createHash } from 'node:crypto';
import type { WireJournalAnswer, WireJournalEntry, WireStepOutcomeInput } from '@synod/wire';
import { submitWithMiddleware } from '../../middleware/submissions.js';
import type { HandlerJob, JobSpec } from '../../types.js';
import { isObject } from '../../values/plain.js';
import { textOf } from '../../values/text-of.js';
import { currentStep, runInStep, type RunningStep } from '../core/attempt-scope.js';
import type { DurableProgress } from '../core/safeguard.js';
import { DurablePromise } from './durable-promise.js';
import { EntryNames, type Method, type StoredEntry } from './entry-names.js';
import { DurableStepError } from './errors.js';
import type { DurableHost, EntryWrite, Exit } from './host.js';
import type { SignalWaitOptions, StepContext } from './methods.js';
import { nextTurn } from './next-turn.js';
import { ReplayOrder } from './replay-order.js';
import { replayedError, storedError } from './step-errors.js';
import { decodeValue, encodeStepValue } from './step-values.js';
import { callOf, callResults, checkCalledJobs, checkedDurationMs, signalOutcome, signalWaitOf } from './waits.js';

/** How many turns of the event loop a step's error gets to end the handler, before it counts as caught. */
const TURNS_FOR_AN_ERROR = 3;
/** How long a job snoozes if the cluster has no room for the jobs that it calls. */
const NO_ROOM_SNOOZE_MS = 5_000;
const KEY_DIGITS = 32;

/** Does the work of a durable call, given the call's entry if the journal has one. */
type Work<Value> = (stored: StoredEntry | undefined) => Promise<Value>;

/** Unwinds a method of {@link DurableRun} whose caller must not go on. It never reaches the handler. */
class Halt extends Error {}

/**
 * Runs the durable steps and waits of one attempt. See docs/using/durable-steps.md for what a handler sees.
 *
 * A handler that must not go on is never sent an exception, because its `catch` and `finally` blocks would take the
 * exception for a failure and compensate. Its pending calls just never settle, which this folder calls leaving the
 * handler. Once the running steps have stored their outcomes, the host is told to end the attempt without the handler.
 *
 * A step's error is held at first. If it ends the attempt, the step must run again. If the handler goes on, later
 * attempts must get the same error, or they might charge a card after its refund. So held errors are stored as caught
 * before anything new starts.
 */
export class DurableRun implements DurableProgress {
  heldUpWait: DurableProgress['heldUpWait'];
  outlivingStepName: string | undefined;
  private readonly names: EntryNames;
  private readonly steps = new Set<RunningStep>();
  /** How many steps give the handler a turn of the event loop to await its waits, before they start. */
  private deferredSteps = 0;
  private readonly heldErrors = new Map<string, WireStepOutcomeInput>();
  /** How many caught errors were sent and are not yet answered. */
  private unansweredErrors = 0;
  /** The name of the wait that is under way. */
  private waitName: string | undefined;
  private exit: Exit | undefined;
  private hasLeft = false;
  /** When the running steps are abandoned, on the monotonic clock. Set once the job has failed for good. */
  private abandonStepsAtMs = Infinity;
  private sleepers: (() => void)[] = [];
  private readonly replayOrder = new ReplayOrder(() => this.wake());
  private readonly waits: { readonly name: string; readonly promise: DurablePromise<unknown> }[] = [];
  /** The step or wait whose result the handler got last. */
  private lastResultName = '';

  constructor(private readonly host: DurableHost) {
    this.names = new EntryNames(host.journal);
  }

  get runningStepNames(): string[] {
    return Array.from(this.steps, ({ name }) => name);
  }

  /** `extra` holds any further arguments, which only JavaScript without types can pass. */
  step(name: string, run: (step: StepContext) => unknown, ...extra: unknown[]): Promise<unknown> {
    return this.perform('step', name, async (stored) => {
      if (typeof run !== 'function') this.fail(`the step "${name}" needs a function, as in step(name, () => work())`);
      if (extra.length > 0) {
        this.fail(
          `the step "${name}" takes no options or arguments: give retries to the job, and values to the function`,
        );
      }
      if (stored !== undefined) return this.replayStep(stored);
      this.host.replayLog?.endReplay();
      if (this.unawaitedWaitName !== undefined) {
        // `Promise.all` has not yet seen the waits that are listed before this step.
        this.deferredSteps += 1;
        await nextTurn();
        this.deferredSteps -= 1;
        this.failIfUnawaited();
      }
      while (!this.isReadyForMore()) await this.getReadyForMore();
      return this.runStep(name, run);
    });
  }

  sleep(name: string, durationMs: number): Promise<void> {
    return this.performWait('sleep', name, async (stored) => {
      await this.wait(name, stored, () => {
        const sleepMs = this.checked(() => checkedDurationMs(`the sleep "${name}"`, durationMs));
        return this.send({ name, sleepMs });
      });
    });
  }

  waitForSignal(name: string, options: SignalWaitOptions | undefined): Promise<unknown> {
    return this.performWait('waitForSignal', name, async (stored) => {
      const signal = this.checked(() => signalWaitOf(name, options));
      return signalOutcome(await this.wait(name, stored, () => this.send({ name, signal })));
    });
  }

  call(name: string, job: HandlerJob): Promise<unknown> {
    return this.performWait('call', name, async (stored) => (await this.callJobs(name, stored, [job], false))[0]);
  }

  callAll(name: string, jobs: readonly HandlerJob[]): Promise<unknown[]> {
    return this.performWait('callAll', name, (stored) => this.callJobs(name, stored, jobs, true));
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
    this.outlivingStepName ??= this.runningStepNames[0];
    this.wake();
    do {
      await (this.steps.size === 0 ? undefined : this.nextWake());
      if (this.host.monotonicMs() >= this.abandonStepsAtMs) this.abandonSteps();
    } while (this.steps.size > 0);
    if (this.exit === undefined || this.hasLeft) return;
    this.hasLeft = true;
    this.host.leave(this.exit);
  }

  /** Sends the errors that are still held, without waiting for answers. Call this before the attempt is reported. */
  flushErrors(hasSucceeded: boolean): void {
    for (const [name, outcome] of this.heldErrors) {
      this.host.write({ name, step: { isCaught: hasSucceeded, ...outcome } }, () => undefined);
    }
    this.heldErrors.clear();
  }

  /** Stops waiting for the functions of the running steps. Their outcomes are not stored. */
  abandonSteps(): void {
    for (const step of this.steps) step.abandon();
  }

  /** Runs a durable call. The promise never settles if the handler must not go on. */
  private perform<Value>(method: Method, name: string, work: Work<Value>): DurablePromise<Value> {
    const promise = new DurablePromise<Value>((resolve, reject) => {
      this.checkAndRun(method, name, work).then(resolve, (error: Error) => {
        if (error instanceof Halt) promise.halt();
        else reject(error);
      });
    });
    return promise;
  }

  private performWait<Value>(method: Method, name: string, work: Work<Value>): Promise<Value> {
    const promise = this.perform(method, name, work);
    this.waits.push({ name, promise });
    return promise;
  }

  private async checkAndRun<Value>(method: Method, name: string, work: Work<Value>): Promise<Value> {
    this.checkNotNested(method, name);
    this.haltUnlessActive();
    this.checkUsable(method);
    const stored = this.checked(() => this.names.claim(method, name));
    if (stored !== undefined) this.host.replayLog?.entryReplayed();
    return await work(stored);
  }

  private checkUsable(method: Method): void {
    if (this.host.isAtMostOnce) {
      this.fail(`${method} needs a job that may run again, which the mode atMostOnce forbids: choose another mode`);
    }
    if (this.host.journalScope === '') this.fail(`${method} needs feature level 13: upgrade all coordinators`);
  }

  private checkNotNested(method: Method, name: string): void {
    const outer = currentStep();
    if (outer === undefined || !this.steps.has(outer)) return;
    // The outer step would wait for ever for this call.
    outer.abandon();
    this.fail(
      `${method}("${textOf(name)}") is called inside the step "${outer.name}", which a replay skips: move it out of the step`,
    );
  }

  private async replayStep(stored: StoredEntry): Promise<unknown> {
    const { name, state, value, error } = stored.entry;
    await this.replayOrder.turnOf(stored);
    if (state === 'JOURNAL_ENTRY_STATE_SUCCEEDED') return this.resultOf(name, decodeValue(value));
    const onMissingField = (field: string): void => this.refuseMissingField(name, field);
    throw this.checked(() => replayedError(name, error, { onMissingField, safeguards: this.host.safeguards }));
  }

  /** Records `name` as the last entry whose result the handler got, and returns the result. */
  private resultOf<Value>(name: string, result: Value): Value {
    this.lastResultName = name;
    return result;
  }

  /**
   * Fails the job when the handler reads a field that a replayed error lacks. Without the field, the handler might take
   * another branch than in its first run.
   */
  private refuseMissingField(name: string, field: string): void {
    if (this.host.hasHandlerEnded()) return;
    const error = new DurableStepError(
      `the handler reads \`${field}\` of the replayed error of the step "${name}", but a journal keeps only small JSON fields without credentials: read it inside the step, and return or throw what the handler needs`,
    );
    this.exitWith({ kind: 'failed', error });
    throw error;
  }

  private get unawaitedWaitName(): string | undefined {
    return this.waits.find(({ promise }) => !promise.isAwaited)?.name;
  }

  /** Without `await`, a handler would go on as if its wait were over. */
  private failIfUnawaited(): void {
    const name = this.unawaitedWaitName;
    if (name === undefined || this.exit !== undefined) return;
    const message = `"${textOf(name)}" is not awaited: put \`await\` before each wait. A signal that comes before its wait is kept`;
    this.exitWith({ kind: 'failed', error: new DurableStepError(message) });
  }

  private async runStep(name: string, run: (step: StepContext) => unknown): Promise<unknown> {
    const { host } = this;
    const step: RunningStep = { name, abandon: () => undefined };
    const key = createHash('sha256').update(`${host.journalScope}\n${name}`).digest('hex').slice(0, KEY_DIGITS);
    const startedAtMs = host.monotonicMs();
    const durationMs = (): number => Math.round(host.monotonicMs() - startedAtMs);
    this.steps.add(step);
    try {
      let result: unknown;
      try {
        result = await new Promise((resolve, reject) => {
          step.abandon = () => reject(new Halt());
          runInStep(step, async () => run({ key, signal: host.signal() })).then(resolve, reject);
        });
      } catch (error) {
        if (error instanceof Halt) throw error;
        if (!host.isStopping()) {
          if (isObject(error)) for (const safeguard of host.safeguards) safeguard.stepFailed?.(error);
          this.heldErrors.set(name, { durationMs: durationMs(), error: storedError(error, this.lastResultName) });
        }
        this.haltAfterExit();
        throw error;
      }
      const value = this.checked(() => encodeStepValue(name, result, host));
      this.checkAccepted(await this.send({ name, step: { durationMs: durationMs(), value } }));
      return this.resultOf(name, decodeValue(value));
    } finally {
      this.steps.delete(step);
      this.wake();
    }
  }

  private async callJobs(
    name: string,
    stored: StoredEntry | undefined,
    jobs: readonly HandlerJob[],
    isList: boolean,
  ): Promise<unknown[]> {
    this.checked(() => checkCalledJobs(name, jobs, stored?.entry));
    if (jobs.length === 0) return [];
    const { submitMiddleware } = this.host;
    const specs = [...jobs];
    const send = (given: readonly JobSpec[]) =>
      this.send({ name, call: this.checked(() => callOf(name, given, isList)) });
    const submit = (): Promise<WireJournalAnswer | undefined> => {
      if (submitMiddleware === undefined) return send(specs);
      // The jobs are checked first, so that the middleware never sees a misuse.
      this.checked(() => callOf(name, specs, isList));
      return submitWithMiddleware(submitMiddleware, { specs, send, jobIdsOf });
    };
    return callResults(await this.wait(name, stored, submit));
  }

  /** Returns the entry of a wait that is over. Otherwise it suspends the attempt. */
  private async wait(
    name: string,
    stored: StoredEntry | undefined,
    start: () => Promise<WireJournalAnswer | undefined>,
  ): Promise<WireJournalEntry> {
    if (stored !== undefined && isOver(stored.entry)) {
      await this.replayOrder.turnOf(stored);
      return this.resultOf(name, stored.entry);
    }
    if (this.waitName !== undefined) {
      this.fail(
        `"${this.waitName}" and "${name}" wait at the same time: use callAll for several jobs, and the option timeoutMs to limit a wait for a signal`,
      );
    }
    this.waitName = name;
    this.host.replayLog?.endReplay();
    try {
      await this.untilQuiet(name);
      const { entry } = this.checkAccepted(await start());
      if (entry !== null && isOver(entry)) return this.resultOf(name, entry);
      await this.untilQuiet(name);
      return this.halt({ kind: 'suspended', waitName: name });
    } finally {
      this.waitName = undefined;
      this.heldUpWait = undefined;
    }
  }

  /** Waits until no step runs, no other branch of the handler is about to start one, and caught errors are stored. */
  private async untilQuiet(name: string): Promise<void> {
    for (;;) {
      await nextTurn();
      if (!this.isReadyForMore()) {
        await this.getReadyForMore();
      } else if (this.steps.size > 0) {
        this.heldUpWait ??= { name, sinceMs: this.host.monotonicMs() };
        await this.nextWake();
      } else if (this.deferredSteps === 0) {
        return;
      }
    }
  }

  /** Whether a new step or wait may start now. */
  private isReadyForMore(): boolean {
    this.haltUnlessActive();
    if (this.heldErrors.size > 0 || this.unansweredErrors > 0) return false;
    if (!this.replayOrder.isIdle) return false;
    const isOwner = this.host.confirmOwnership();
    // The host may have learned only now that the attempt must stop.
    this.haltUnlessActive();
    return isOwner;
  }

  private async getReadyForMore(): Promise<void> {
    if (this.heldErrors.size === 0) return this.nextWake();
    // Under `Promise.all`, one branch goes on while the error of another is on its way to end the handler.
    const names = [...this.heldErrors.keys()];
    for (let turn = 0; turn < TURNS_FOR_AN_ERROR; turn += 1) await nextTurn();
    this.haltUnlessActive();
    await Promise.all(names.map((name) => this.storeAsCaught(name)));
  }

  private async storeAsCaught(name: string): Promise<void> {
    const outcome = this.heldErrors.get(name);
    if (outcome === undefined) return;
    this.heldErrors.delete(name);
    this.unansweredErrors += 1;
    try {
      this.checkAccepted(await this.send({ name, step: { isCaught: true, ...outcome } }));
    } finally {
      this.unansweredErrors -= 1;
      this.wake();
    }
  }

  /** Sends a write. Resolves with its answer, or with undefined if the attempt was given up first. */
  private async send(write: EntryWrite): Promise<WireJournalAnswer | undefined> {
    const received: { answer?: WireJournalAnswer } = {};
    this.host.write(write, (answer) => {
      received.answer = answer;
      // The exit is set at once, so that no other branch of the handler starts a step meanwhile.
      const exit = exitAfter(answer);
      if (exit !== undefined) this.exitWith(exit);
      this.wake();
    });
    while (received.answer === undefined && !this.host.isGivenUp()) await this.nextWake();
    return received.answer;
  }

  private checkAccepted(answer: WireJournalAnswer | undefined): WireJournalAnswer {
    if (answer === undefined) return this.halt({ kind: 'stopped' });
    this.haltAfterExit();
    return answer;
  }

  private nextWake(): Promise<void> {
    return new Promise((resume) => this.sleepers.push(resume));
  }

  /** Returns the result of `check`, or fails the job with its error. */
  private checked<Value>(check: () => Value): Value {
    try {
      return check();
    } catch (error) {
      if (error instanceof DurableStepError) this.halt({ kind: 'failed', error });
      throw error;
    }
  }

  private haltUnlessActive(): void {
    this.haltAfterExit();
    if (this.host.hasHandlerEnded()) throw new Halt();
    if (this.host.isStopping()) this.halt({ kind: 'stopped' });
  }

  private haltAfterExit(): void {
    if (this.exit !== undefined) throw new Halt();
  }

  private fail(message: string): never {
    return this.halt({ kind: 'failed', error: new DurableStepError(message) });
  }

  private halt(exit: Exit): never {
    this.exitWith(exit);
    throw new Halt();
  }
}

function exitAfter({ outcome, message }: WireJournalAnswer): Exit | undefined {
  if (outcome === 'JOURNAL_OUTCOME_ACCEPTED') return undefined;
  if (outcome === 'JOURNAL_OUTCOME_STALE') return { kind: 'stopped' };
  if (outcome === 'JOURNAL_OUTCOME_NO_ROOM') return { kind: 'snoozed', delayMs: NO_ROOM_SNOOZE_MS, reason: message };
  return { kind: 'failed', error: new DurableStepError(message || 'the cluster has refused a write to the journal') };
}

function isOver({ state }: WireJournalEntry): boolean {
  return state === 'JOURNAL_ENTRY_STATE_SUCCEEDED' || state === 'JOURNAL_ENTRY_STATE_FAILED';
}

function jobIdsOf(answer: WireJournalAnswer | undefined): string[] {
  return answer?.entry?.children.map(({ jobId }) => jobId) ?? [];
}
