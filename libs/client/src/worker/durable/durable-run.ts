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
import { OpenTries } from './open-tries.js';
import { Halt, RunState } from './run-state.js';
import { StartGate } from './start-gate.js';
import { stepPolicyOf } from './step-policy.js';
import { StepRunner } from './step-runner.js';
import type { StepFunction } from './step-timeout.js';
import { decodeValue, encodeRestartPayload } from './step-values.js';
import { WaitRunner } from './wait-runner.js';
import { checkedDurationMs, receiveOf, signalOutcome, signalWaitOf } from './waits.js';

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
  private hasWarnedOfUnused = false;

  constructor(private readonly host: DurableHost) {
    this.names = new EntryNames(host.journal, host.cleansUp);
    this.state = new RunState(host);
    this.gate = new StartGate(this.state);
    this.cancellation = new Cancellation(this.state, this.gate);
    this.openTries = new OpenTries(host);
    this.steps = new StepRunner(this.state, this.gate, this.cancellation, this.openTries);
    this.waits = new WaitRunner(this.state, this.gate, () => this.warnOfUnusedEntries());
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
      if (policy !== undefined) state.requireVersion2('a step with retry or timeoutMs');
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
      await this.waits.perform({ name, stored, start, sleepMs: durationMs });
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
      this.state.requireVersion2('receive');
      const receive = this.state.checked(() => receiveOf(name, options));
      const { messages } = await this.waits.perform({ name, stored, start: () => this.state.send({ name, receive }) });
      return messages.map(({ topic, data }) => ({ topic, data: decodeValue(data) }));
    });
  }

  call(given: string, job: HandlerJob): Promise<unknown> {
    const name = this.entryName('call', given);
    return this.perform('call', name, async (stored) => {
      const [result] = await callJobs(this.state, this.waits, { name, stored, jobs: [job], isList: false });
      return result;
    });
  }

  callAll(given: string, jobs: readonly HandlerJob[]): Promise<unknown[]> {
    const name = this.entryName('callAll', given);
    // An empty list leaves no entry, so a replay can't tell whether the handler had passed it before a cancellation.
    const isCancellable = !Array.isArray(jobs) || jobs.length > 0;
    const work: Work<unknown[]> = (stored) => callJobs(this.state, this.waits, { name, stored, jobs, isList: true });
    return this.perform('callAll', name, work, isCancellable);
  }

  /** Takes effect before it returns, so it needs no `await`. */
  restart(given: unknown): Promise<never> {
    const { state, host } = this;
    try {
      this.checkCall('restart', 'restart');
      state.requireVersion2('restart');
      if (host.cleansUp) throw this.cancellation.hitRestart();
      const payload = given === undefined ? host.payload : state.checked(() => encodeRestartPayload(given, host));
      state.failIfUnawaited();
      this.warnOfUnusedEntries();
      state.exitWith({ kind: 'restarted', payload });
    } catch (error) {
      if (!(error instanceof Halt)) throw error;
    }
    const never = new DurablePromise<never>(() => undefined);
    never.halt();
    return never;
  }

  /** Call this before the attempt is reported. */
  finish(hasSucceeded: boolean): void {
    if (hasSucceeded) this.warnOfUnusedEntries();
    this.gate.flush(hasSucceeded);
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
    const promise = new DurablePromise<Value>((resolve, reject) => {
      this.checkAndRun(method, name, work, isCancellable).then(resolve, (error: Error) => {
        if (error instanceof Halt) return promise.halt();
        // A cancellation hits all parallel steps, and a handler that awaits them in turn sees only the first.
        if (error instanceof JobCancelled) promise.allowUnhandled();
        reject(error);
      });
    });
    if (method !== 'step') this.state.waits.push({ name, promise });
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
    if (stored !== undefined) this.host.replayLog?.entryReplayed();
    const hasOutcome = stored !== undefined && isOver(stored.entry);
    if (cancellation.isPending && isCancellable && !hasOutcome) stored = await cancellation.hit(method, name);
    if (stored === undefined) state.checked(() => this.names.countNewEntry(name));
    if (!stored?.entry.cancelled) return await work(stored);
    await state.replayOrder.turnOf(stored);
    throw cancellation.errorAt(stored.entry);
  }

  /** Halts unless the handler may make a durable call now. `call` describes the call for messages. */
  private checkCall(method: Method | 'restart', call: string): void {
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
    if (host.journalScope === '') state.fail(`${method} needs feature level 13: upgrade all coordinators`);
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
