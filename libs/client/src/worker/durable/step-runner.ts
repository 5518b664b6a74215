import { createHash } from 'node:crypto';
import type { ValueName } from '@synod/rpc';
import type { WireJournalEntry, WireStepOutcomeInput } from '@synod/wire';
import { isObject } from '../../values/plain.js';
import { runInStep, type RunningStep } from '../core/attempt-scope.js';
import { isUnrecoverable } from '../handlers/retries.js';
import { describeThrown } from '../handlers/thrown.js';
import { backOff } from './back-off.js';
import type { Cancellation } from './cancellation.js';
import { isOver, type StoredEntry } from './entry-names.js';
import { DurableStepError } from './errors.js';
import { nextTurn } from './next-turn.js';
import { Halt, type RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';
import { replayedError, stepFailure, storedError, storedTryError } from './step-errors.js';
import { retryDelayMs, SINGLE_TRY, type StepPolicy } from './step-policy.js';
import { withTimeout, type StepFunction } from './step-timeout.js';
import { decodeValue, encodeStepValue } from './step-values.js';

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
    return this.execute(name, work, (ending, durationMs) => {
      if ('result' in ending) return this.storeResult(name, ending.result, { durationMs });
      const { thrown } = ending;
      if (!run.host.isStopping()) {
        if (isObject(thrown)) for (const safeguard of run.host.safeguards) safeguard.stepFailed?.(thrown);
        this.gate.holdError(name, { durationMs, error: storedError(thrown, run.lastResultName) });
      }
      run.haltAfterExit();
      throw thrown;
    });
  }

  /** Runs the remaining tries of a step. `waiting` is the step's entry if an earlier attempt has made tries. */
  private async runTries(
    name: string,
    waiting: WireJournalEntry | undefined,
    work: StepFunction,
    policy: StepPolicy,
  ): Promise<unknown> {
    const { run, gate } = this;
    const limited = policy.timeoutMs === undefined ? work : withTimeout(work, policy.timeoutMs, run.host.timers);
    if (waiting?.untilMs !== undefined)
      await backOff(run, gate, name, Number(waiting.untilMs) - run.host.clusterTimeMs());
    for (let tries = (waiting?.tries ?? 0) + 1; ; tries += 1) {
      const outcome = await this.execute(name, limited, (ending, durationMs) =>
        this.storeTry(name, ending, policy, { durationMs, tries }),
      );
      if ('result' in outcome) return outcome.result;
      await backOff(run, gate, name, outcome.retryInMs);
    }
  }

  /** @throws StepFailed after the last try */
  private async storeTry(
    name: string,
    ending: Ending,
    policy: StepPolicy,
    facts: { readonly durationMs: number; readonly tries: number },
  ): Promise<TryOutcome> {
    const { run } = this;
    if ('result' in ending) return { result: await this.storeResult(name, ending.result, facts) };
    // A try that was interrupted doesn't count.
    if (run.host.isStopping()) run.halt({ kind: 'stopped' });
    const error = storedTryError(ending.thrown);
    const retryInMs = isUnrecoverable(ending.thrown)
      ? undefined
      : retryDelayMs(policy, this.keyOf(name), facts.tries, error.type);
    this.logFailedTry(name, facts.tries, ending.thrown, retryInMs);
    const { entry } = run.checkAccepted(await run.send({ name, step: { ...facts, error, retryInMs } }));
    if (entry?.cancelled) run.halt({ kind: 'suspended', waitName: name });
    if (retryInMs !== undefined) return { retryInMs };
    this.gate.failureThrown({ name });
    throw stepFailure(name, entry?.error ?? error, facts.tries);
  }

  /** `StepFailed` must be equal in every replay, so only the log has the stack and the causes of the last error. */
  private logFailedTry(name: string, tries: number, thrown: unknown, retryInMs: number | undefined): void {
    const { host } = this.run;
    const { name: errorName = 'Error', message, stack } = describeThrown(thrown);
    const isLast = retryInMs === undefined;
    const sequel = isLast ? 'was its last' : `the next is in ${retryInMs / 1_000} s`;
    const details = isLast && stack !== undefined ? stack : `${errorName}: ${message}`;
    host.log(`try ${tries} of step "${name}" failed, and ${sequel}: ${host.hasSecretPayload ? errorName : details}`);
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
    record: (ending: Ending, durationMs: number) => Promise<Value>,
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

    const step: RunningStep = { name, abandon: () => undefined };
    const startedAtMs = run.host.monotonicMs();
    run.steps.add(step);
    try {
      const ending = await this.call(step, work);
      if (this.cancellation.hasHitSteps) throw new Halt();
      return await record(ending, Math.round(run.host.monotonicMs() - startedAtMs));
    } finally {
      run.steps.delete(step);
      run.wake();
    }
  }

  private keyOf(name: string): string {
    return createHash('sha256').update(`${this.run.host.journalScope}\n${name}`).digest('hex').slice(0, KEY_DIGITS);
  }

  private call(step: RunningStep, work: StepFunction): Promise<Ending> {
    const { host } = this.run;
    const key = this.keyOf(step.name);
    return new Promise((resolve, reject) => {
      step.abandon = () => reject(new Halt());
      runInStep(step, async () => work({ key, signal: host.signal() })).then(
        (result) => resolve({ result }),
        (thrown: unknown) => resolve({ thrown }),
      );
    });
  }
}
