import type { WireAttemptEndInput } from '@synod/wire';
import type { AttemptStart, AttemptState } from './attempt-state.js';
import type { SecretMask } from '../handlers/secret-mask.js';

/**
 * All that the core knows of a safeguard: the events that it announces. Every method is optional, and the safeguards
 * get each event in the order of their list. docs/reference/safeguards.md has their rules.
 */
export interface Safeguard {
  workerStarted?(): void;
  /** The program has called `stop`, and the worker waits for its attempts. */
  workerStopping?(): void;
  workerStopped?(): void;
  /** A handler is about to be called. If this returns a reason, the attempt is given back to the cluster instead. */
  attemptStarting?(attempt: GuardedAttempt, start: AttemptStart): string | undefined;
  /**
   * A handler has ended, and its slot is free. If this returns a promise, the report waits for that promise, which
   * resolves with the outcome to report.
   */
  attemptEnded?(
    attempt: GuardedAttempt,
    end: WireAttemptEndInput,
    start: AttemptStart,
  ): Promise<WireAttemptEndInput> | undefined;
  /** The `timeoutMs` of a running attempt has changed, because a wait for the value store has begun or ended. */
  timeoutChanged?(attempt: GuardedAttempt): void;
  /** Called ten times a second, with the attempts that the worker holds, by fencing token. */
  sweep?(attempts: ReadonlyMap<string, GuardedAttempt>): void;
  /** The worker is about to act on its lease or its session. A safeguard that has news of either passes it on now. */
  catchUp?(): void;
  /** A handler uses its signal for the first time. */
  signalCreated?(attempt: GuardedAttempt, signal: AbortSignal): void;
  /** The function of a durable step has thrown an error, which the journal will store. */
  stepFailed?(error: object, hasHandlerEnded: () => boolean): void;
  /** An error was created again from the journal. Reading one of its `missingFields` fails the job. */
  errorReplayed?(error: Error, missingFields: readonly string[]): void;
}

/** What a safeguard knows of an attempt. */
export interface GuardedAttempt {
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  readonly handlerName: string;
  readonly limitKey: string | undefined;
  /** The worker's option. */
  readonly inheritLimitKey: boolean | undefined;
  readonly isAtMostOnce: boolean;
  readonly leaseMs: number;
  readonly timeoutMs: number;
  readonly killGraceMs: number;
  readonly state: AttemptState;
  /** What has made the attempt fail. */
  readonly error: unknown;
  /** Set once the handler has used a durable step or wait. */
  readonly durableRun: DurableProgress | undefined;
  /** The safeguards of the attempt's worker. A process may have several workers with different safeguards. */
  readonly safeguards: readonly Safeguard[];
  /** Set if the payload is secret. */
  readonly secretMask: SecretMask | undefined;
  /** Writes a line to the attempt's log. */
  readonly log: (text: string) => void;
  /** Writes a warning to the attempt's log and to the worker's output, even during a replay. */
  warn(message: string): void;
  /**
   * Fails the attempt with an error that its handler can't catch, and aborts its signal. The handler may be waiting for
   * the very callback that has thrown, so the worker waits for it only for the grace period. Returns false if the
   * attempt's outcome was already decided.
   */
  failWithUncaught(error: unknown): boolean;
}

/** The state of an attempt's durable steps and waits. */
export interface DurableProgress {
  readonly runningStepNames: readonly string[];
  /** The wait that can't begin before the running steps have ended. */
  readonly heldUpWait: { readonly name: string; readonly sinceMs: number } | undefined;
  /** The name of a step that still ran when the handler ended. */
  readonly outlivingStepName: string | undefined;
}
