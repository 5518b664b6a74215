import { types } from 'node:util';
import type { Clock } from '@synod/base';
import { readRecordedOutcome } from '@synod/wire';
import type { WireAttemptEndInput, WireRecordedOutcome } from '@synod/wire';
import type { Job } from '../../generated/api-types.js';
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

/** How the cluster has recorded an attempt. For example, a success that came too late is `lost`. */
export interface RecordedEvent {
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
  /** `unknown` if the worker has stopped first, or the attempt is no longer kept. */
  readonly outcome: AttemptOutcome | 'unknown';
  /** The job's state, if the job has ended together with this attempt. */
  readonly finalState: Job['state'] | undefined;
  /** When the end was recorded, in Unix milliseconds. Undefined if that is not known. */
  readonly finishedAtMs: number | undefined;
}

/** The events of a worker, by name. Every attempt whose handler was called is `finished` once, and then `recorded` once. */
export interface WorkerEvents {
  readonly succeeded: AttemptEvent<'succeeded'>;
  readonly failed: AttemptEvent<'failed' | 'timedOut'>;
  /** The worker gave the attempt up, for example because it lost contact with the cluster. */
  readonly lost: AttemptEvent<'lost'>;
  readonly finished: AttemptEvent;
  readonly recorded: RecordedEvent;
}

type Listener = (event: never) => unknown;

const EVENT_NAMES: readonly string[] = ['succeeded', 'failed', 'lost', 'finished', 'recorded'];

/** @internal The listeners of a worker or a test client. An error of one listener affects nothing else. */
export class AttemptEvents {
  /** The finished attempts whose event `recorded` is still due, by fencing token. Empty unless that has a listener. */
  readonly unrecorded = new Map<string, Pick<RecordedEvent, 'jobId' | 'attempt'>>();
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
    const { start } = attempt.state;
    if (this.listeners.length === 0 || start === undefined || this.announced.has(attempt)) return;
    this.announced.add(attempt);
    const outcome = outcomeOf(attempt, end);
    const ownName = outcome === 'timedOut' ? 'failed' : outcome;
    let event: AttemptEvent | undefined;
    for (const { name, listener } of this.listeners) {
      if (name === 'recorded') this.unrecorded.set(attempt.fencingToken, attempt);
      if (name !== ownName && name !== 'finished') continue;
      event ??= eventOf(attempt, end, outcome, this.clock.monotonicMs() - start.monotonicMs);
      callGuarded(`a listener for ${name}`, () => listener(event as never));
    }
  }

  /** Announces how the cluster has recorded an attempt, if that is still due. Without `wire`, the outcome is unknown. */
  emitRecorded(fencingToken: string, wire?: WireRecordedOutcome): void {
    const due = this.unrecorded.get(fencingToken);
    if (due === undefined) return;
    this.unrecorded.delete(fencingToken);
    const recorded = wire && readRecordedOutcome(wire);
    const event: RecordedEvent = {
      jobId: due.jobId,
      attempt: due.attempt,
      fencingToken,
      outcome: (recorded?.outcome ?? 'unknown') as RecordedEvent['outcome'],
      finalState: recorded?.finalState,
      finishedAtMs: recorded?.finishedAtMs,
    };
    for (const { name, listener } of this.listeners) {
      if (name === 'recorded') callGuarded('a listener for recorded', () => listener(event as never));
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

function eventOf(
  attempt: HeldAttempt,
  end: WireAttemptEndInput,
  outcome: AttemptOutcome,
  durationMs: number,
): AttemptEvent {
  // A snooze is no error, even if its report has an error type, as that of a patched job does.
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
    result: types.isUint8Array(end.result) ? parseResult(Buffer.from(end.result).toString()) : undefined,
    error: isFailure ? error : undefined,
    errorType,
    message,
    isLastTry: isFailure && attempt.isLastTry !== undefined ? !attempt.retries.isRetriedAfter(end) : attempt.isLastTry,
    durationMs,
  };
}
