import { SlidingWindow } from '@synod/base';
import type { CancelTimer, Clock, Timers } from '@synod/base';
import { decodeStatus, openStrictStream, type EncodedStream } from '@synod/rpc';
import { services } from '@synod/wire';
import type {
  WireJob,
  WireLeaderHint,
  WireSubmissionAnswer,
  WireSubmitJobResponse,
  WireSubmitStreamResponse,
} from '@synod/wire';
import type { Coordinator } from '../connection/channels.js';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../connection/faults.js';
import type { Stamps } from '../connection/stamps.js';
import { realTimers } from '../real-time/timers.js';
import { packSubmissions, type EncodedSubmission, type TimedSubmission } from './encoded-submission.js';

/** A stream ends when it was not used between two checks, so that a client that is never closed leaves nothing open. */
const IDLE_CHECK_MS = 30_000;

export interface StreamedAnswer {
  readonly response: WireSubmitJobResponse;
  /**
   * Set if the submission has a `waitMs`. Resolves with the finished job, or with null if the job must be fetched.
   * Rejects if the coordinator fails.
   */
  readonly end: Promise<WireJob | null> | undefined;
}

interface Waiter<Reply> {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: SynodClientError) => void;
  readonly cancelTimeout: CancelTimer;
}

interface Caller extends Waiter<StreamedAnswer>, TimedSubmission {
  readonly timeoutMs: number;
}

/**
 * One SubmitStream call that carries the jobs of a client's `submit` and `run` calls (ADR 0070). Submissions that are
 * made together share a message. Nothing is sent before the coordinator has accepted the stream, so a stream
 * that is refused leaves no doubt about any job. The stream keeps the process alive only while a caller waits.
 */
export class SharedStream {
  readonly address: string;
  private readonly stream: EncodedStream;
  /** The callers that wait for an answer, and those that wait for their job's end, by request id. */
  private readonly callers = new SlidingWindow<Caller>();
  private readonly endWaiters = new Map<number, Waiter<WireJob | null>>();
  private unsent = new Set<Caller>();
  /** The stream's connection doesn't keep the process alive. This timer does, while it is referenced. */
  private readonly idleCheck = realTimers.setInterval(() => this.checkIdle(), IDLE_CHECK_MS);
  private wasUsed = false;
  private isAccepted = false;
  private isFlushPlanned = false;
  private isRetired = false;
  private isClosed = false;
  private hasTimedOut = false;

  constructor(
    coordinator: Coordinator,
    private readonly time: Clock & Timers,
    private readonly stamps: Pick<Stamps, 'received'>,
    private readonly onHint: (hint: WireLeaderHint) => void,
  ) {
    this.address = coordinator.address;
    this.idleCheck.unref();
    this.stream = openStrictStream(coordinator.backgroundJobs, services.JobService.service.SubmitStream, {
      onAccepted: () => {
        this.isAccepted = true;
        this.flush();
      },
      onResponse: (response) => this.received(response),
      onClose: (error) => this.closed(error),
    });
  }

  /** Whether the stream takes more submissions. */
  get isOpen(): boolean {
    return !this.isRetired && !this.isClosed;
  }

  /** Rejects with a `SynodClientError` if this submission is refused or times out, or if the stream fails first. */
  submit(submission: EncodedSubmission, timeoutMs: number, stamp?: string): Promise<StreamedAnswer> {
    this.wasUsed = true;
    this.idleCheck.ref();
    this.planFlush();
    return new Promise((resolve, reject) => {
      const timeoutAtMs = this.time.monotonicMs() + timeoutMs;
      const cancelTimeout = this.time.after(timeoutMs, () => this.timedOut(submission.requestId));
      const caller = { submission, stamp, timeoutMs, timeoutAtMs, resolve, reject, cancelTimeout };
      this.callers.set(submission.requestId, caller);
      this.unsent.add(caller);
    });
  }

  /** Takes no more submissions. The stream ends when no caller waits any more. */
  retire(): void {
    this.isRetired = true;
    this.releaseIfIdle();
  }

  private checkIdle(): void {
    if (!this.wasUsed) this.retire();
    this.wasUsed = false;
  }

  private releaseIfIdle(): void {
    if (this.isClosed || this.callers.size > 0 || this.endWaiters.size > 0) return;
    this.idleCheck.unref();
    if (!this.isRetired) return;
    this.isClosed = true;
    realTimers.clearTimeout(this.idleCheck);
    // A coordinator that hangs would never end its side of the stream.
    if (this.hasTimedOut) this.stream.cancel();
    else this.stream.end();
  }

  /**
   * If no other caller waits, the submission is sent in the next tick, so that a lone job doesn't wait for the
   * process's other I/O. Otherwise the submissions of this turn of the event loop share a message at its end.
   */
  private planFlush(): void {
    if (this.isFlushPlanned || !this.isAccepted) return;
    this.isFlushPlanned = true;
    if (this.callers.size === 0) process.nextTick(this.flush);
    else setImmediate(this.flush);
  }

  private readonly flush = (): void => {
    this.isFlushPlanned = false;
    for (const message of packSubmissions(this.unsent, this.time.monotonicMs())) this.stream.write(message);
    this.unsent = new Set();
  };

  private received({ answers, ends, leaderHint, stamp }: WireSubmitStreamResponse): void {
    this.stamps.received(stamp);
    for (const answer of answers) this.answered(answer);
    for (const { requestId, job } of ends) take(this.endWaiters, Number(requestId))?.resolve(job);
    this.releaseIfIdle();
    if (leaderHint !== 'LEADER_HINT_UNSPECIFIED') this.onHint(leaderHint);
  }

  private answered({ requestId, jobIds, replayed, duplicates, handlerConflict, error }: WireSubmissionAnswer): void {
    const caller = take(this.callers, Number(requestId));
    if (caller === undefined) return;
    if (error) return caller.reject(refusalOf(error));
    const response = { jobId: jobIds[0] ?? '', replayed, duplicate: duplicates.length > 0, handlerConflict };
    caller.resolve({ response, end: caller.submission.waitMs > 0 ? this.awaitEnd(caller) : undefined });
  }

  private awaitEnd({ submission: { requestId, waitMs }, timeoutMs }: Caller): Promise<WireJob | null> {
    return new Promise((resolve, reject) => {
      const cancelTimeout = this.time.after(Math.max(timeoutMs, 2 * waitMs), () => this.timedOut(requestId));
      this.endWaiters.set(requestId, { resolve, reject, cancelTimeout });
    });
  }

  private timedOut(requestId: number): void {
    const caller = take(this.callers, requestId);
    const wasUnsent = caller !== undefined && this.unsent.delete(caller);
    (caller ?? take(this.endWaiters, requestId))?.reject(wasUnsent ? notConnected(this.address) : notAnswered());
    this.hasTimedOut = true;
    this.retire();
  }

  /**
   * Fails all callers. The error of a job that was sent carries its idempotency key, which marks the outcome as unknown:
   * a coordinator cuts off a stream whose token expires, for example, even if it has just accepted some of the jobs.
   */
  private closed(error: unknown): void {
    this.isClosed = true;
    realTimers.clearTimeout(this.idleCheck);
    const failure = toClientError(error ?? clientError('unavailable', 'the coordinator ended the stream'));
    for (const caller of this.callers.values()) {
      const { requestId, idempotencyKey } = caller.submission;
      const facts = { ...failure.facts, idempotencyKey, cause: failure };
      const reason = this.unsent.delete(caller) ? failure : clientError(failure.code, failure.message, facts);
      take(this.callers, requestId)?.reject(reason);
    }
    for (const requestId of this.endWaiters.keys()) take(this.endWaiters, requestId)?.reject(failure);
  }
}

/** Removes a waiter, and cancels its timeout. */
function take<Taken extends { readonly cancelTimeout: CancelTimer }>(
  waiters: Pick<SlidingWindow<Taken>, 'get' | 'delete'>,
  requestId: number,
): Taken | undefined {
  const waiter = waiters.get(requestId);
  waiters.delete(requestId);
  waiter?.cancelTimeout();
  return waiter;
}

function notConnected(address: string): SynodClientError {
  const message = `No connection to ${address} in time: is the host up, and does a firewall let the port through?`;
  return clientError('deadlineExceeded', message, { reason: 'CONNECT_TIMEOUT' });
}

function notAnswered(): SynodClientError {
  const message = 'No answer came in time: the outcome is unknown.';
  return clientError('deadlineExceeded', message, { reason: 'DEADLINE_EXCEEDED' });
}

/**
 * Converts the refusal of a submission to the error of a SubmitJob call, which names its job `spec`, not `specs[0]`.
 */
function refusalOf(status: NonNullable<WireSubmissionAnswer['error']>): SynodClientError {
  const { code, facts, message, cause } = toClientError(decodeStatus(status));
  const renamed = (text: string) => text.replaceAll('specs[0]', 'spec');
  const violations = facts.violations.map(({ field, ...rest }) => ({ field: renamed(field), ...rest }));
  return clientError(code, renamed(message), { ...facts, violations, cause });
}
