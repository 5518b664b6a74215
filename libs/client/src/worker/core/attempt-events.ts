import { types } from 'node:util';
import type { Clock } from '@synod/base';
import type { WireAttemptEndInput } from '@synod/wire';
import { callGuarded } from '../../callbacks.js';
import { parseResult } from '../../jobs/job-result.js';
import type { HeldAttempt } from './attempt.js';
import { invalidOption } from '../../errors.js';
import { plainValueOf } from '../handlers/plain-value.js';
import { isSnooze } from '../handlers/snooze.js';

export type AttemptOutcome = 'succeeded' | 'failed' | 'timedOut' | 'cancelled' | 'snoozed' | 'lost';

/** How an attempt has ended, as its worker saw it. The cluster may not have recorded that yet. */
export interface AttemptEvent<Outcome extends AttemptOutcome = AttemptOutcome> {
  readonly jobId: string;
  readonly attempt: number;
  /** The handler's name. */
  readonly handler: string;
  readonly queue: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The payload: parsed if it is JSON, and otherwise bytes. */
  readonly payload: unknown;
  readonly outcome: Outcome;
  /** After a success, what `client.run` resolves with. */
  readonly result: unknown;
  /** After a failure, what was thrown. Undefined if nothing was, as for a result that is too large. */
  readonly error: unknown;
  /** The error's name. Empty if there is none. */
  readonly errorType: string;
  /** Why the attempt didn't succeed. It may be empty. */
  readonly message: string;
  /** After a failure, whether the job has failed for good. Otherwise the same as in the handler's context. */
  readonly isLastTry: boolean | undefined;
  readonly durationMs: number;
}

/** The events of a worker, by name. Every attempt whose handler was called is `finished` exactly once. */
export interface WorkerEvents {
  readonly succeeded: AttemptEvent<'succeeded'>;
  readonly failed: AttemptEvent<'failed' | 'timedOut'>;
  /** The worker gave the attempt up, for example because it lost contact with the cluster. */
  readonly lost: AttemptEvent<'lost'>;
  readonly finished: AttemptEvent;
}

type Listener = (event: never) => unknown;

const EVENT_NAMES: readonly string[] = ['succeeded', 'failed', 'lost', 'finished'];

/** @internal The listeners of a worker or a test client. An error of one listener affects nothing else. */
export class AttemptEvents {
  private listeners: readonly { readonly name: string; readonly listener: Listener }[] = [];
  private readonly announced = new WeakSet<HeldAttempt>();

  constructor(private readonly clock: Clock) {}

  /** @throws SynodClientError `invalidArgument` */
  on(name: string, listener: Listener): void {
    if (!EVENT_NAMES.includes(name)) {
      throw invalidOption('event', `a worker has no event ${name}: use one of ${EVENT_NAMES.join(', ')}`);
    }
    if (typeof listener !== 'function') throw invalidOption('listener', `the listener for ${name} must be a function`);
    this.listeners = [...this.listeners, { name, listener }];
  }

  off(name: string, listener: Listener): void {
    this.listeners = this.listeners.filter((other) => other.name !== name || other.listener !== listener);
  }

  /** Announces an attempt's outcome, unless that has been done or its handler was never called. */
  emit(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    if (this.listeners.length === 0 || attempt.handlerState === 'waiting' || this.announced.has(attempt)) return;
    this.announced.add(attempt);
    const outcome = outcomeOf(attempt, end);
    const ownName = outcome === 'timedOut' ? 'failed' : outcome;
    let event: AttemptEvent | undefined;
    for (const { name, listener } of this.listeners) {
      if (name !== ownName && name !== 'finished') continue;
      event ??= eventOf(attempt, end, outcome, this.clock.monotonicMs());
      callGuarded(`a listener for ${name}`, () => listener(event as never));
    }
  }
}

function outcomeOf(attempt: HeldAttempt, end: WireAttemptEndInput): AttemptOutcome {
  const { outcome } = end;
  // The cluster fails an at-most-once job that asks to snooze.
  if (isSnooze(end)) return attempt.isAtMostOnce ? 'failed' : 'snoozed';
  if (outcome === 'ATTEMPT_STATE_SUCCEEDED')
    return attempt.cleansUp && attempt.durableRun?.cancellation.wasThrown ? 'cancelled' : 'succeeded';
  if (outcome === 'ATTEMPT_STATE_TIMED_OUT') return 'timedOut';
  if (outcome === 'ATTEMPT_STATE_CANCELLED') return 'cancelled';
  return outcome === 'ATTEMPT_STATE_LOST' ? 'lost' : 'failed';
}

function eventOf(attempt: HeldAttempt, end: WireAttemptEndInput, outcome: AttemptOutcome, nowMs: number): AttemptEvent {
  // The report of a snooze carries a failure that only an old cluster records.
  const { errorType = '', message = '' } = end.snoozeMs === undefined ? end : {};
  const isFailure = outcome === 'failed' || outcome === 'timedOut';
  const request = end.retryAdvice?.isRequested ? attempt.retryRequest : undefined;
  const error = request?.cause ?? request ?? attempt.misuse ?? attempt.error;
  return {
    jobId: attempt.jobId,
    attempt: attempt.attempt,
    handler: attempt.handlerName,
    queue: attempt.queue,
    labels: attempt.labels,
    payload: plainValueOf(attempt.payload),
    outcome,
    result: types.isUint8Array(end.result) ? parseResult(Buffer.from(end.result).toString()).value : undefined,
    error: isFailure ? error : undefined,
    errorType,
    message,
    isLastTry: isFailure && attempt.isLastTry !== undefined ? !attempt.retries.isRetriedAfter(end) : attempt.isLastTry,
    durationMs: nowMs - attempt.startedMonotonicMs,
  };
}
