import type { WireAttemptEndInput } from '@synod/wire';
import type { HandlerJob } from '../../types.js';
import { textOf } from '../../values/text-of.js';
import { currentStep } from '../core/attempt-scope.js';
import type { DurableProgress } from '../core/safeguard.js';
import { callJobs } from './call-jobs.js';
import { Cancellation } from './cancellation.js';
import { DurablePromise } from './durable-promise.js';
import { EntryNames, isOver, listNames, type Method, type StoredEntry } from './entry-names.js';
import { JobCancelled } from './errors.js';
import type { DurableHost } from './host.js';
import type { Message, ReceiveOptions, SignalWaitOptions, DurableStepOptions } from './methods.js';
import { OpenCalls } from './open-calls.js';
import { OpenTries } from './open-tries.js';
import { Patches } from './patches.js';
import type { CancelledCall, Selected, SelectOptions, StartedCall } from './race-methods.js';
import { Halt, RunState } from './run-state.js';
import { Selects } from './selects.js';
import { StartGate } from './start-gate.js';
import { hasStartedJob, StartedCalls } from './started-calls.js';
import { stepPolicyOf } from './step-policy.js';
import { StepRunner } from './step-runner.js';
import type { StepFunction } from './step-timeout.js';
import { encodeRestartPayload } from './step-values.js';
import { UnusedMessages } from './unused-messages.js';
import { WaitRunner } from './wait-runner.js';
import { checkedDurationMs, messageOf, receiveOf, signalOutcome, signalWaitOf } from './waits.js';

/** Does the work of a durable call, given the call's entry if the journal has one. */
type Work<Value> = (stored: StoredEntry | undefined) => Promise<Value>;

/**
 * The durable methods of one attempt. Each checks its call, looks its name up in the journal, and passes it to the
 * {@link StepRunner} or the {@link WaitRunner}. See docs/using/durable-steps.md for what a handler sees.
 */
export class DurableRun implements DurableProgress {
  readonly state: RunState;
  readonly cancellation: Cancellation;
  readonly openTries: OpenTries;
  private readonly names: EntryNames;
  private readonly gate: StartGate;
  private readonly steps: StepRunner;
  private readonly waits: WaitRunner;
  private readonly calls: StartedCalls;
  private readonly selects: Selects;
  private readonly openCalls: OpenCalls;
  private readonly patches: Patches;
  private readonly unusedMessages = new UnusedMessages();
  private hasWarnedOfUnused = false;

  constructor(private readonly host: DurableHost) {
    this.names = new EntryNames(host.journal, host.cleansUp);
    this.state = new RunState(host, this.names);
    this.patches = new Patches(this.state, this.names);
    this.gate = new StartGate(this.state, this.patches);
    this.cancellation = new Cancellation(this.state, this.gate);
    this.openTries = new OpenTries(host);
    this.waits = new WaitRunner(this.state, this.gate, () => this.warnOfUnusedEntries());
    this.steps = new StepRunner(this.state, this.gate, this.cancellation, this.openTries, this.waits);
    this.calls = new StartedCalls(this.state, this.gate);
    this.selects = new Selects(this.state, this.waits, this.calls);
    this.openCalls = new OpenCalls(this.state);
  }

  get runningStepNames(): string[] {
    return this.state.runningStepNames;
  }

  get outlivingStepName(): string | undefined {
    return this.state.outlivingStepName;
  }

  get heldUpWait(): DurableProgress['heldUpWait'] {
    return this.waits.heldUpWait;
  }

  /** `extra` holds any further arguments, which only JavaScript without types can pass. */
  step(given: string, work: StepFunction, options?: DurableStepOptions, ...extra: unknown[]): Promise<unknown> {
    const name = this.entryName('step', given);
    const { state } = this;
    this.cancellation.warnIfRefused(name);
    return this.perform('step', name, (stored) => {
      if (typeof work !== 'function') state.fail(`the step "${name}" needs a function, as in step(name, () => work())`);
      if (extra.length > 0)
        state.fail(`the step "${name}" passes no arguments on: write step(name, () => work(value))`);
      const policy = state.checked(() => stepPolicyOf(name, options));
      return this.steps.perform(name, stored, work, policy);
    });
  }

  sleep(given: string, durationMs: number): Promise<void> {
    const name = this.entryName('sleep', given);
    const start = () => {
      const sleepMs = this.state.checked(() => checkedDurationMs(`the sleep "${name}"`, durationMs));
      return this.state.send({ name, sleepMs });
    };
    return this.perform('sleep', name, async (stored) => {
      await this.waits.perform({ name, stored, start });
    });
  }

  waitForSignal(given: string, options: SignalWaitOptions | undefined): Promise<unknown> {
    const name = this.entryName('waitForSignal', given);
    return this.perform('waitForSignal', name, async (stored) => {
      const signal = this.state.checked(() => signalWaitOf(name, options));
      return signalOutcome(await this.waits.perform({ name, stored, start: () => this.state.send({ name, signal }) }));
    });
  }

  receive(given: string, options: ReceiveOptions | undefined): Promise<Message[]> {
    const name = this.entryName('receive', given);
    return this.perform('receive', name, async (stored) => {
      const receive = this.state.checked(() => receiveOf(name, options));
      const { outcomeCount } = this.unusedMessages;
      const entry = await this.waits.perform({ name, stored, start: () => this.state.send({ name, receive }) });
      const messages = entry.messages.map(messageOf);
      const isBeaten = messages.length > 0 && this.unusedMessages.outcomeCount > outcomeCount;
      return isBeaten ? this.unusedMessages.watch(name, messages) : messages;
    });
  }

  call(given: string, job: HandlerJob): Promise<unknown> {
    const name = this.entryName('call', given);
    return this.perform('call', name, async (stored) => {
      const [result] = await callJobs(this.state, this.waits, { method: 'call', name, stored, jobs: [job] });
      return result;
    });
  }

  callAll(given: string, jobs: readonly HandlerJob[]): Promise<unknown[]> {
    const name = this.entryName('callAll', given);
    // An empty list leaves no entry, so a replay can't tell whether the handler had passed it before a cancellation.
    const isCancellable = !Array.isArray(jobs) || jobs.length > 0;
    const work: Work<unknown[]> = (stored) =>
      callJobs(this.state, this.waits, { method: 'callAll', name, stored, jobs });
    return this.perform('callAll', name, work, isCancellable);
  }

  start(given: string, job: HandlerJob): Promise<StartedCall> {
    const name = this.entryName('start', given);
    return this.perform('start', name, (stored) => this.calls.start(name, stored, job));
  }

  select(given: string, options: SelectOptions): Promise<Selected> {
    const name = this.entryName('select', given);
    return this.perform('select', name, (stored) => this.selects.select(name, stored, options));
  }

  cancelCall(given: string, call: StartedCall): Promise<CancelledCall> {
    const name = this.entryName('cancelCall', given);
    return this.perform('cancelCall', name, (stored) => this.selects.cancelCall(name, stored, call));
  }

  patched(name: string): Promise<boolean> {
    const promise = durablePromiseOf(async () => {
      this.checkCall('patched', `patched("${textOf(name)}")`);
      return this.patches.answer(name, this.gate.hasUnstoredFailure);
    });
    // Without `await`, the promise would count as true.
    this.state.waits.push({ name, promise });
    return promise;
  }

  publish(value: unknown): void {
    this.state.publisher.publish(value);
  }

  /** Takes effect before it returns, so it needs no `await`. */
  restart(given: unknown): Promise<never> {
    const { state, host } = this;
    try {
      this.checkCall('restart', 'restart');
      this.unusedMessages.handlerWentOn();
      if (host.cleansUp) throw this.cancellation.hitRestart();
      const payload = given === undefined ? host.payload : state.checked(() => encodeRestartPayload(given, host));
      state.failIfUnawaited();
      this.patches.leaveIfOffPatchedPath();
      state.haltAfterExit();
      this.calls.failIfOpen();
      this.warnOfUnusedEntries();
      state.publisher.send();
      this.waits.withdrawOpenWait();
      state.exitWith({ kind: 'restarted', payload });
    } catch (error) {
      if (!(error instanceof Halt)) throw error;
    }
    const never = new DurablePromise<never>(() => undefined);
    never.halt();
    return never;
  }

  /** Await this when the handler has returned or thrown. It waits for the running steps, which can change the outcome. */
  settle(thrown?: { readonly error: unknown }): Promise<void> {
    this.unusedMessages.handlerWentOn();
    // Throwing the cancellation again finishes a clean-up, as a return does.
    const hasReturned = thrown === undefined || (this.cancellation.wasThrown && thrown.error instanceof JobCancelled);
    if (hasReturned && !this.host.isStopping()) {
      this.state.failIfUnawaited();
      this.patches.leaveIfOffPatchedPath();
      this.calls.failIfUnnamed();
      this.waits.withdrawOpenWait();
      return this.openCalls.settleAfterReturn();
    }
    return this.state.settle();
  }

  /** Call this before the attempt is reported. */
  finish(end: WireAttemptEndInput, hasThrown: boolean): void {
    const { publisher } = this.state;
    const isSuccess = end.outcome === 'ATTEMPT_STATE_SUCCEEDED';
    const isInterrupted = end.outcome === 'ATTEMPT_STATE_LOST' || end.errorType === 'givenBack';
    if (isSuccess || (hasThrown && this.host.endsLastRetry(end))) publisher.send();
    else if (isInterrupted) publisher.sendIfNew();
    else publisher.sendUnlessReplaying();
    publisher.drop();
    // A handler that ends its clean-up by throwing `JobCancelled` is reported as a success, but has caught nothing.
    const hasReturned = isSuccess && !hasThrown;
    if (hasReturned) this.warnOfUnusedEntries();
    this.gate.flush(hasReturned);
    if (!(isSuccess || end.restart) || this.host.journalVersion < 4) return;
    for (const name of this.unusedMessages.receiveNames) this.host.write({ name, withdrawn: true }, () => undefined);
  }

  private entryName(method: Method, given: string): string {
    if (!this.host.cleansUp) return given;
    const { isPending } = this.cancellation;
    const name = this.names.nameInCleanUp(method, given, isPending);
    if (!isPending) this.state.skippedName = undefined;
    else if (name !== given) this.state.skippedName = textOf(given);
    return name;
  }

  /** Runs a durable call. The promise never settles if the handler must not go on. */
  private perform<Value>(method: Method, name: string, work: Work<Value>, isCancellable = true): Promise<Value> {
    this.unusedMessages.handlerWentOn();
    const outcome = this.checkAndRun(method, name, work, isCancellable);
    const noteEnd = () => this.unusedMessages.callEnded(name);
    outcome.then(noteEnd, noteEnd);
    this.openCalls.watch(name, outcome);
    const promise = durablePromiseOf(() => outcome);
    if (method !== 'step' && method !== 'start') this.state.waits.push({ name, promise });
    return promise;
  }

  private async checkAndRun<Value>(
    method: Method,
    name: string,
    work: Work<Value>,
    isCancellable: boolean,
  ): Promise<Value> {
    const { state, cancellation } = this;
    this.checkCall(method, `${method}("${textOf(name)}")`);
    let stored = state.checked(() => this.names.claim(method, name));
    state.publisher.countDurableCall();
    if (stored !== undefined) {
      this.host.replayLog?.entryReplayed();
      state.publisher.drop();
      if (hasStartedJob(stored.entry)) return await work(stored);
    }
    const hasOutcome = stored !== undefined && isOver(stored.entry);
    if (cancellation.isPending && isCancellable && !hasOutcome) stored = await cancellation.hit(method, name);
    if (stored === undefined && method !== 'start') state.checked(() => this.names.countNewEntry(name));
    if (!stored?.entry.cancelled) return await work(stored);
    await state.replayOrder.turnOf(stored);
    throw cancellation.errorAt(stored.entry);
  }

  /** Halts unless the handler may make a durable call now. `call` describes the call for messages. */
  private checkCall(method: Method | 'restart' | 'patched', call: string): void {
    const { state, host } = this;
    const outer = currentStep();
    if (outer !== undefined && state.steps.has(outer)) {
      // The outer step would wait for ever for this call.
      outer.abandon();
      state.stepsInFunction.delete(outer);
      state.fail(`${call} is called inside the step "${outer.name}", which a replay skips: move it out of the step`);
    }
    state.haltUnlessActive();
    if (host.isAtMostOnce) {
      state.fail(`${method} needs a job that may run again, which the mode atMostOnce forbids: choose another mode`);
    }
  }

  /** Warns once if the handler has not asked for all entries that earlier attempts have recorded. */
  private warnOfUnusedEntries(): void {
    // After a failure, the handler may end before its other branches have been replayed.
    const hasCutOffBranches = this.gate.hasThrownFailure && this.state.replayOrder.hasPending;
    if (this.hasWarnedOfUnused || hasCutOffBranches || this.host.cleansUp || this.host.isCancelled()) return;
    const { unused } = this.names;
    if (unused.length === 0) return;
    this.hasWarnedOfUnused = true;
    this.host.warn(
      `this attempt has left entries of the journal unused: ${listNames(unused)}. Either a step was removed from the handler, which does no harm, or a race has had another winner in the replay, and both branches have run: decide a race inside one step, or give the step the option timeoutMs`,
    );
  }
}

/** Returns the handler's promise for a durable call. It never settles if the handler must not go on. */
function durablePromiseOf<Value>(run: () => Promise<Value>): DurablePromise<Value> {
  const promise = new DurablePromise<Value>((resolve, reject) => {
    run().then(resolve, (error: Error) => {
      if (error instanceof Halt) return promise.halt();
      // A cancellation hits all parallel steps, and a handler that awaits them in turn sees only the first.
      if (error instanceof JobCancelled) promise.allowUnhandled();
      reject(error);
    });
  });
  return promise;
}
