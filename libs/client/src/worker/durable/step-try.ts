import type { WireJournalError } from '@synod/wire';
import { checkedDelayMs, isUnrecoverable, Retry, RetryRefused } from '../handlers/retries.js';
import { Snoozed } from '../handlers/snooze.js';
import { describeThrown } from '../handlers/thrown.js';
import type { DurableHost } from './host.js';
import { storedTryError } from './step-errors.js';
import { backOffMs, maxTriesOf, type StepPolicy } from './step-policy.js';

/** What a journal stores about a try that has failed. */
interface FailedTry {
  readonly tries: number;
  readonly error: WireJournalError;
  /** Undefined if the step has failed for good. */
  readonly retryInMs: number | undefined;
}

/** One try of a step with options. It applies the step's policy, however the try ends. */
export class StepTry {
  /** Set once the step's function has asked for a retry that the step can have. */
  request: Retry | undefined;
  hasSnoozed = false;

  constructor(
    private readonly host: DurableHost,
    readonly name: string,
    private readonly key: string,
    private readonly policy: StepPolicy,
    /** Counts from 1. */
    readonly number: number,
  ) {}

  /** False for a step that has only a timeout. */
  get hasRetryPolicy(): boolean {
    return this.policy.retry !== undefined;
  }

  /** Returns what `context.retry` throws inside the step's function. The first request counts. */
  ask(delayMs: number | undefined, error: unknown): unknown {
    const request = new Retry(delayMs === undefined ? undefined : checkedDelayMs(delayMs), error);
    if (this.isLast) return error ?? new RetryRefused('the step asked for a retry, but it has no try left');
    this.request ??= request;
    return this.request;
  }

  /** Whether the try doesn't count, once some part of the handler has asked for the job's snooze or retry. */
  isPostponedBy(thrown: unknown): boolean {
    return !this.hasRetryPolicy || this.hasSnoozed || thrown instanceof Snoozed;
  }

  isRetriedAfter(errorType: string): boolean {
    return !this.isLast && !this.policy.retry?.notRetriedErrors?.includes(errorType);
  }

  /** Logs that the try has failed, and returns what the journal must store. */
  fail(thrown: unknown): FailedTry {
    const { request } = this;
    const cause = request === undefined ? thrown : (request.cause ?? request);
    const error = storedTryError(cause);
    const isRetried = request !== undefined || (!isUnrecoverable(cause) && this.isRetriedAfter(error.type));
    const retryInMs = isRetried ? (request?.delayMs ?? backOffMs(this.policy, this.key, this.number)) : undefined;
    this.logFailure(cause, retryInMs);
    return { tries: this.number, error, retryInMs };
  }

  private get isLast(): boolean {
    return this.number >= maxTriesOf(this.policy);
  }

  /** `StepFailed` must be equal in every replay, so only the log has the stack and the causes of the last error. */
  private logFailure(thrown: unknown, retryInMs: number | undefined): void {
    const { host, name, number } = this;
    const { name: errorName = 'Error', message, stack } = describeThrown(thrown);
    const isLast = retryInMs === undefined;
    const sequel = isLast ? 'was its last' : `the next is in ${retryInMs / 1_000} s`;
    const details = isLast && stack !== undefined ? stack : `${errorName}: ${message}`;
    host.log(`try ${number} of step "${name}" failed, and ${sequel}: ${host.hasSecretPayload ? errorName : details}`);
  }
}
