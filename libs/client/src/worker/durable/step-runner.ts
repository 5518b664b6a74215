import { createHash } from 'node:crypto';
import type { ValueName } from '@synod/rpc';
import type { WireJournalEntry, WireStepOutcomeInput } from '@synod/wire';
import { isObject } from '../../values/plain.js';
import { runInStep, type RunningStep } from '../core/attempt-scope.js';
import { backOff } from './back-off.js';
import type { Cancellation } from './cancellation.js';
import { isOver, type StoredEntry } from './entry-names.js';
import { DurableStepError } from './errors.js';
import { nextTurn } from './next-turn.js';
import type { OpenTries } from './open-tries.js';
import { Halt, type RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';
import { replayedError, stepFailure, storedError } from './step-errors.js';
import { SINGLE_TRY, type StepPolicy } from './step-policy.js';
import { withTimeout, type StepFunction } from './step-timeout.js';
import { StepTry } from './step-try.js';
import { decodeValue, encodeStepValue } from './step-values.js';
import type { WaitRunner } from './wait-runner.js';

const KEY_DIGITS = 32;

/** How one call of a step's function has ended. */
type Ending = { readonly result: unknown } | { readonly thrown: unknown };

/** What follows from a try that has not failed its step. */
type TryOutcome = { readonly result: unknown } | { readonly retryInMs: number };

/** Runs and replays the steps of one attempt. */
export class StepRunner {
  constructor(
    private readonly run: RunState,
    private readonly gate: StartGate,
    private readonly cancellation: Cancellation,
    private readonly openTries: OpenTries,
    private readonly waits: WaitRunner,
  ) {}

  perform(
    name: string,
    stored: StoredEntry | undefined,
    work: StepFunction,
    policy: StepPolicy | undefined,
  ): Promise<unknown> {
    if (stored !== undefined && isOver(stored.entry)) return this.replay(stored);
    this.run.host.replayLog?.endReplay();
    if (stored === undefined && policy === undefined) return this.runOnce(name, work);
    return this.runTries(name, stored?.entry, work, policy ?? SINGLE_TRY);
  }

  private async replay(stored: StoredEntry): Promise<unknown> {
    const { run } = this;
    const { name, state, value, error, tries } = await run.replayOrder.turnOf(stored);
    if (state === 'JOURNAL_ENTRY_STATE_SUCCEEDED') return run.resultOf(name, decodeValue(value));
    if (tries) {
      this.gate.failureThrown(stored.entry);
      throw stepFailure(name, error, tries);
    }
    this.gate.failureThrown({ name, caught: true });
    const onMissingField = (field: string): void => this.refuseMissingField(name, field);
    throw run.checked(() => replayedError(name, error, { onMissingField, safeguards: run.host.safeguards }));
  }

  /**
   * Fails the job when the handler reads a field that a replayed error lacks. Without the field, the handler might take
   * another branch than in its first run.
   */
  private refuseMissingField(name: string, field: string): void {
    if (this.run.host.hasHandlerEnded()) return;
    const error = new DurableStepError(
      `the handler reads \`${field}\` of the replayed error of the step "${name}", but a journal keeps only small JSON fields without credentials: read it inside the step, and return or throw what the handler needs`,
    );
    this.run.exitWith({ kind: 'failed', error });
    throw error;
  }

  /** Runs a step without options, whose error reaches the handler unchanged. */
  private runOnce(name: string, work: StepFunction): Promise<unknown> {
    const { run } = this;
    return this.execute(name, work, undefined, (ending, durationMs) => {
      if ('result' in ending) return this.storeResult(name, ending.result, { durationMs });
      const { thrown } = ending;
      if (!run.host.isStopping()) {
        if (isObject(thrown)) {
          for (const safeguard of run.host.safeguards) safeguard.stepFailed?.(thrown, () => run.host.hasHandlerEnded());
        }
      }
      this.holdError(name, thrown, durationMs);
      run.haltAfterExit();
      throw thrown;
    });
  }

  /**
   * Keeps a step's error for the journal, also after a snooze or a retry: only the step's entry tells `patched` that
   * the step has run. An error after a request to stop is probably due to that request, so it is not kept.
   */
  private holdError(name: string, thrown: unknown, durationMs: number): void {
    const { run } = this;
    if (run.host.signal().aborted) return;
    this.gate.holdError(name, { durationMs, error: storedError(thrown, run.lastResultName) });
  }

  /** Runs the remaining tries of a step. `waiting` is the step's entry if an earlier attempt has made tries. */
  private async runTries(
    name: string,
    waiting: WireJournalEntry | undefined,
    work: StepFunction,
    policy: StepPolicy,
  ): Promise<unknown> {
    const { run, gate } = this;
    const limited = policy.timeoutMs === undefined ? work : withTimeout(name, work, policy.timeoutMs, run.host);
    if (waiting?.untilMs !== undefined)
      await backOff(run, gate, name, Number(waiting.untilMs) - run.host.clusterTimeMs());
    for (let tries = (waiting?.tries ?? 0) + 1; ; tries += 1) {
      const stepTry = new StepTry(run.host, name, this.keyOf(name), policy, tries);
      const outcome = await this.execute(name, limited, stepTry, (ending, durationMs, step) =>
        this.storeTry(step, stepTry, ending, durationMs),
      );
      if ('result' in outcome) return outcome.result;
      await backOff(run, gate, name, outcome.retryInMs);
    }
  }

  /** @throws StepFailed after the last try */
  private async storeTry(step: RunningStep, stepTry: StepTry, ending: Ending, durationMs: number): Promise<TryOutcome> {
    const { run } = this;
    const { name, number: tries, request } = stepTry;
    const hasCrashed = step.hasUncaughtError && stepTry.hasRetryPolicy;
    const hasSucceeded = 'result' in ending && request === undefined && !hasCrashed;
    // A try that was interrupted stays open, because the attempt's outcome decides whether it counts.
    if (!hasSucceeded && run.host.signal().aborted) run.halt({ kind: 'stopped' });
    this.openTries.close(step);
    if (hasSucceeded) return { result: await this.storeResult(name, ending.result, { durationMs, tries }) };
    const thrown = 'thrown' in ending ? ending.thrown : request;
    if (run.host.isStopping() && stepTry.isPostponedBy(thrown)) {
      // A later try has an entry already, which counts the earlier tries.
      if (tries === 1) this.holdError(name, thrown, durationMs);
      run.halt({ kind: 'stopped' });
    }
    const { error, retryInMs } = stepTry.fail(thrown);
    const { entry } = run.checkAccepted(await run.send({ name, step: { durationMs, tries, error, retryInMs } }));
    if (entry?.cancelled) run.halt({ kind: 'suspended', waitName: name });
    if (retryInMs !== undefined) return { retryInMs };
    this.gate.failureThrown({ name });
    throw stepFailure(name, entry?.error ?? error, tries);
  }

  private async storeResult(name: string, result: unknown, facts: WireStepOutcomeInput): Promise<unknown> {
    const { run } = this;
    const value = run.checked(() => encodeStepValue(name, result, run.host));
    const isInline = !run.host.hasStore || run.size.keepsInline(Buffer.byteLength(value));
    const step = isInline ? { ...facts, value } : { ...facts, valueRef: await this.upload(name, value) };
    run.checkAccepted(await run.send({ name, step }));
    return run.resultOf(name, decodeValue(value));
  }

  private async upload(name: string, value: string): Promise<ValueName> {
    const what = `the result of the step "${name}"`;
    const ref = await this.run.transfer((store) => store.writeUntilStored(what, Buffer.from(value)));
    if (this.cancellation.hasHitSteps) throw new Halt();
    return ref;
  }

  /** Calls a step's function as soon as it may start. The step counts as running until `record` has finished. */
  private async execute<Value>(
    name: string,
    work: StepFunction,
    stepTry: StepTry | undefined,
    record: (ending: Ending, durationMs: number, step: RunningStep) => Promise<Value>,
  ): Promise<Value> {
    const { run } = this;
    run.deferredSteps += 1;
    try {
      if (run.unawaitedWaitName !== undefined) {
        // `Promise.all` has not yet seen the waits that are listed before this step.
        await nextTurn();
        run.failIfUnawaited();
      }
      while (!this.gate.isOpen()) await this.gate.prepare();
    } catch (error) {
      this.cancellation.warnIfRefused(name);
      throw error;
    } finally {
      run.deferredSteps -= 1;
    }

    const step: RunningStep = {
      name,
      startedAtMs: run.host.monotonicMs(),
      hasUncaughtError: false,
      abandon: () => undefined,
    };
    run.steps.add(step);
    try {
      if (this.waits.canRace) {
        // The step already counts as running, so it still runs if the handler returns or restarts in this turn.
        await nextTurn();
        while (!this.mayCall(name)) await run.nextWake();
        step.startedAtMs = run.host.monotonicMs();
      }
      if (stepTry?.hasRetryPolicy) this.openTries.open(step, stepTry);
      const ending = await this.call(step, work);
      const durationMs = Math.round(run.host.monotonicMs() - step.startedAtMs);
      return await this.waits.afterOpenWait(step, () => {
        if (this.cancellation.hasHitSteps) throw new Halt();
        return record(ending, durationMs, step);
      });
    } finally {
      run.steps.delete(step);
      run.wake();
    }
  }

  /**
   * A step's function may block the event loop, so the cluster must first have stored the wait beside it. Otherwise the
   * wait's time and its called jobs would start only after the step. Halts if the attempt was told to stop meanwhile.
   */
  private mayCall(name: string): boolean {
    const { host, openWait, replayOrder } = this.run;
    // A branch that is still being replayed may be about to come to its wait.
    const isWaitBeginning = !replayOrder.isIdle || openWait?.hasBegun === false;
    const isReady = !isWaitBeginning && host.confirmOwnership();
    if (host.signal().aborted || host.isGivenUp()) {
      this.cancellation.warnIfRefused(name);
      this.run.halt({ kind: 'stopped' });
    }
    return isReady;
  }

  private keyOf(name: string): string {
    return createHash('sha256').update(`${this.run.host.journalScope}\n${name}`).digest('hex').slice(0, KEY_DIGITS);
  }

  private call(step: RunningStep, work: StepFunction): Promise<Ending> {
    const { host, stepsInFunction } = this.run;
    stepsInFunction.add(step);
    const key = this.keyOf(step.name);
    return new Promise((resolve, reject) => {
      step.abandon = () => reject(new Halt());
      runInStep(step, async () => work({ key, signal: host.signal() })).then(
        (result) => {
          stepsInFunction.delete(step);
          resolve({ result });
        },
        (thrown: unknown) => {
          stepsInFunction.delete(step);
          resolve({ thrown });
        },
      );
    });
  }
}
