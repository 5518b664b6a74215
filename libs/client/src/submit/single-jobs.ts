import { callUnary } from '@synod/rpc';
import { addedFieldsIn, services } from '@synod/wire';
import type { WireJobSpecInput, WireSubmitJobResponse } from '@synod/wire';
import type { CallOptions, Calls } from '../calls.js';
import type { Coordinator } from '../channels.js';
import { clientError, SynodClientError } from '../errors.js';
import { submitUnderKey } from '../own-keys.js';
import { warnOfHandlerConflict } from './handler-conflict.js';
import { SharedStream, type EncodedSubmission } from './shared-stream.js';
import { submitResultOf, type SubmitResult } from './submit-results.js';

/** A larger job gains little from sharing a message, and would delay the other jobs. */
const MAX_SHARED_BYTES = 64 * 1024;
/** After this many calls in a row, the caller is probably in a loop, and its further calls use a stream. */
const LOOP_CALLS = 8;
/** A try joins a stream only if the stream's deadline leaves it at least this fraction of its own timeout. */
const MIN_TIMEOUT_FRACTION = 0.8;
/** Deadlines that differ by less than this count as equal, because timers are no more precise. */
const CLOCK_SLACK_MS = 1;

export interface SingleJobRequest {
  readonly spec: WireJobSpecInput;
  readonly idempotencyKey: string;
  readonly idempotencyKeyLifetimeMs: number;
  readonly submitter: string;
  readonly file: string;
}

interface CurrentStream {
  readonly stream: SharedStream;
  readonly coordinator: Coordinator;
  /** The stream's deadline, on the monotonic clock. */
  readonly endsAtMs: number;
}

/**
 * Sends the jobs of `client.submit`. A lone call is a SubmitJob call. Calls that overlap, or that come from a loop,
 * make their first try on a shared stream, which costs both sides much less. Only that try is shared: each call keeps
 * its own deadline, signal and retries.
 *
 * A stream has a gRPC deadline, which is never later than the timeout of any try on it. So a coordinator stops waiting
 * for a leader when the caller does, and a coordinator that hangs is noticed as quickly as by a lone call. Under steady
 * load, a new stream takes over several times a second.
 */
export class SingleJobs {
  private current: CurrentStream | undefined;
  private callsInProgress = 0;
  /** The calls since the last turn of the event loop that ended with no call in progress. */
  private callsInARow = 0;
  private lastRequestId = 0;
  /** Whether the cluster accepted this client's credentials for the latest submission that ended. */
  private isAuthorized = false;

  constructor(private readonly calls: Calls) {}

  /** @throws SynodClientError */
  async submit(request: SingleJobRequest, options: CallOptions): Promise<SubmitResult> {
    let mayShare = this.isBusy;
    this.callsInProgress += 1;
    this.callsInARow += 1;
    try {
      const response = await submitUnderKey(this.calls, request.idempotencyKey, options, (coordinator, once) => {
        const submission = mayShare ? this.encode(request) : undefined;
        mayShare = false;
        if (submission === undefined) return callUnary(coordinator.jobs, 'submitJob', request, once);
        return this.submitOn(this.streamFor(coordinator, once.deadlineMs), submission, request.idempotencyKey);
      });
      this.isAuthorized = true;
      return submitResultOf(warnOfHandlerConflict(response));
    } catch (error) {
      if (isUnauthenticated(error)) this.isAuthorized = false;
      throw error;
    } finally {
      this.callEnded();
    }
  }

  /** Whether calls overlap or follow each other without a pause, so that a stream pays off. */
  private get isBusy(): boolean {
    return this.callsInProgress > 0 || this.callsInARow >= LOOP_CALLS || this.current?.stream.isOpen === true;
  }

  private callEnded(): void {
    this.callsInProgress -= 1;
    if (this.callsInProgress > 0) return;
    setImmediate(() => {
      if (this.callsInProgress === 0) this.callsInARow = 0;
    });
  }

  /**
   * Encodes a job for a stream. This happens at once, because the caller may change its spec after the call. Returns
   * undefined if the job needs a call of its own.
   */
  private encode(request: SingleJobRequest): EncodedSubmission | undefined {
    const { spec, idempotencyKey, idempotencyKeyLifetimeMs, submitter, file } = request;
    // On a stream, an older coordinator would ignore the fields that it doesn't know (ADR 0025).
    if (addedFieldsIn('SubmitJobRequest', request).length > 0) return undefined;
    this.lastRequestId += 1;
    const requestId = this.lastRequestId;
    const submissions = [{ requestId, specs: [spec], idempotencyKey, idempotencyKeyLifetimeMs, submitter, file }];
    try {
      const bytes = services.JobService.service.SubmitStream.requestSerialize({ submissions });
      return bytes.length > MAX_SHARED_BYTES ? undefined : { requestId: String(requestId), bytes };
    } catch {
      // The job's own call fails in the same way, and reports the error.
      return undefined;
    }
  }

  /** Returns a stream to `coordinator` whose deadline suits a try with this timeout. */
  private streamFor(coordinator: Coordinator, timeoutMs: number): SharedStream {
    const nowMs = this.calls.time.monotonicMs();
    const { current } = this;
    const endsAtMs = nowMs + timeoutMs;
    if (current?.coordinator === coordinator && current.stream.isOpen) {
      const isEarlyEnough = current.endsAtMs <= endsAtMs + CLOCK_SLACK_MS;
      if (isEarlyEnough && current.endsAtMs - nowMs >= timeoutMs * MIN_TIMEOUT_FRACTION) return current.stream;
    }
    current?.stream.end();
    this.current = { stream: new SharedStream(coordinator.jobs, timeoutMs), coordinator, endsAtMs };
    return this.current.stream;
  }

  /**
   * A coordinator cuts off a stream when the stream's token expires or is revoked, even if it has just accepted some of
   * the jobs. The error then carries the idempotency key, which marks the outcome as unknown.
   */
  private submitOn(
    stream: SharedStream,
    submission: EncodedSubmission,
    idempotencyKey: string,
  ): Promise<WireSubmitJobResponse> {
    const wasAuthorized = this.isAuthorized;
    return stream.submit(submission).catch((error: unknown) => {
      if (error !== stream.failure || !isUnauthenticated(error) || !(wasAuthorized || this.isAuthorized)) throw error;
      throw clientError(error.code, error.message, { ...error.facts, idempotencyKey, cause: error });
    });
  }
}

function isUnauthenticated(error: unknown): error is SynodClientError {
  return error instanceof SynodClientError && error.code === 'unauthenticated';
}
