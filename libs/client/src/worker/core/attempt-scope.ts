import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { isObject } from '../../values/plain.js';
import { unlessThrown } from '../../values/text-of.js';
import type { GuardedAttempt } from './safeguard.js';

/** A durable step that has started, and whose outcome is not yet stored or given up. */
export interface RunningStep {
  readonly name: string;
  /** When the step's function was called, on the monotonic clock. */
  startedAtMs: number;
  /** Whether work that the step's function has started has stopped the attempt with an error that nobody caught. */
  hasUncaughtError: boolean;
  /** Stops waiting for the step's function. Does nothing once that function has ended. */
  abandon(): void;
}

/** The attempt and the step to which timers, callbacks, promises and subprocesses belong. See ADR 0051. */
interface Scope {
  readonly attempt: GuardedAttempt | undefined;
  readonly step?: RunningStep | undefined;
  /** The job whose limit key the work may inherit. It is the attempt, except in another library's processor. */
  readonly job?: RunningJob | undefined;
  /** The key of the innermost `withLimitKey` since the job's start. The empty string means no key. */
  readonly blockKey?: string | undefined;
}

/** @internal What decides whether other jobs inherit a job's limit key. */
export interface RunningJob {
  readonly limitKey: string | undefined;
  /** The option of the job's worker. */
  readonly inheritLimitKey: boolean | undefined;
  readonly state: { readonly hasHandlerEnded: boolean };
}

const MAX_CAUSES = 4;

const scopes = new AsyncLocalStorage<Scope | undefined>();
const attemptsByAbortReason = new WeakMap<object, GuardedAttempt>();

/** Calls `run`. All asynchronous work that it starts belongs to `attempt`. */
export function runInAttempt<Result>(attempt: GuardedAttempt, run: () => Result): Result {
  // Without a resource of its own, a handler's call of `enterWith` would also affect the next job's handler.
  return new AsyncResource('SynodAttempt').runInAsyncScope(() => scopes.run({ attempt, job: attempt }, run));
}

/** Calls `run`. All asynchronous work that it starts belongs to `step` of the current attempt. */
export function runInStep<Result>(step: RunningStep, run: () => Result): Result {
  const outer = scopes.getStore();
  return scopes.run({ attempt: outer?.attempt, job: outer?.job, blockKey: outer?.blockKey, step }, run);
}

/** @internal Calls another library's processor. All asynchronous work that it starts may inherit the key of `job`. */
export function runInAdaptedJob<Result>(job: RunningJob, run: () => Result): Result {
  return scopes.run({ attempt: undefined, job }, run);
}

/** Calls `run`. All asynchronous work that it starts has `blockKey`, and still belongs to the current attempt. */
export function runInBlock<Result>(blockKey: string, run: () => Result): Result {
  const outer = scopes.getStore();
  return scopes.run({ attempt: outer?.attempt, job: outer?.job, step: outer?.step, blockKey }, run);
}

/** @internal Calls `run`. The work that it starts belongs to no attempt or block, even if a handler is the caller. */
export function runOutsideAttempts<Result>(run: () => Result): Result {
  return scopes.getStore() === undefined ? run() : scopes.run(undefined, run);
}

export function currentScope(): Scope | undefined {
  return scopes.getStore();
}

export function currentAttempt(): GuardedAttempt | undefined {
  return scopes.getStore()?.attempt;
}

export function currentStep(): RunningStep | undefined {
  return scopes.getStore()?.step;
}

/** Aborts an attempt's signal, whose listeners then run as work of that attempt. */
export function abortInAttempt(
  attempt: GuardedAttempt,
  controller: AbortController,
  { message, code }: { readonly message: string; readonly code: string },
): void {
  const reason = Object.assign(new Error(message), { name: 'AbortError', code });
  attemptsByAbortReason.set(reason, attempt);
  runInAttempt(attempt, () => controller.abort(reason));
}

/** Returns the attempt whose aborted signal has this error, or one of its causes, as its reason. */
export function attemptAbortedWith(error: unknown, causes = MAX_CAUSES): GuardedAttempt | undefined {
  if (!isObject(error) || causes < 0) return undefined;
  const cause = unlessThrown(() => error['cause']);
  return attemptsByAbortReason.get(error) ?? attemptAbortedWith(cause, causes - 1);
}
