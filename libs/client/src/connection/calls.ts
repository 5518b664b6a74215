import type { Clock, Timers } from '@synod/base';
import { callUnary, ConcurrencyLimiter, type WriteIdentity } from '@synod/rpc';
import { AnswerTimes } from './answer-times.js';
import { Backoff } from './backoff.js';
import { warnIfRejected } from '../callbacks.js';
import type { Channels, Coordinator } from './channels.js';
import { abortedError, clientError, type SynodClientError } from '../errors.js';
import { isRetryable, isTimeout, isUnreachable, mayHaveTakenEffect, toClientError } from './faults.js';
import { LargeCalls } from './large-calls.js';
import { diagnose } from './no-answer.js';
import { Stamps } from './stamps.js';
import { Write } from './write.js';

/**
 * The timeout of a call's first try. It is short, so that the client quickly moves on from a coordinator that hangs.
 * The timeout doubles after each try that times out, up to `LONGEST_TRY_MS`, so that a slow cluster isn't flooded with
 * retries. See also {@link AnswerTimes}.
 */
const FIRST_TRY_MS = 1_000;
const LONGEST_TRY_MS = 5_000;
/** A retry starts only if at least this much time remains until the deadline. With less, it would surely time out. */
const SHORTEST_TRY_MS = 10;

/**
 * The maximum number of concurrent retries. Hundreds at once would overload this process or the coordinator, and all of
 * them would time out again.
 */
const MAX_CONCURRENT_RETRIES = 32;
/**
 * The most writes in their first try. The other writes of a burst wait for their turn. They would otherwise time out in
 * the coordinator's queue, and their stamps would expire before their retries.
 */
const MAX_FIRST_WRITES = 512;

/** Passed to `onUnavailable` after each failed try, while no coordinator is serving the call. */
export interface UnavailableNotice {
  readonly address: string;
  /** All of the coordinator addresses that the client tries in turn. */
  readonly addresses: readonly string[];
  /** How long the operation has gone without a successful response. */
  readonly sinceMs: number;
  readonly message: string;
  /** The last error from a reachable coordinator, such as that there is no leader. Empty if none was reachable. */
  readonly said: string;
}

export interface CallOptions {
  /** The total time allowed for the call, including retries. Defaults to the client's `deadlineMs`. */
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TryOptions extends CallOptions {
  /** The minimum timeout per try, for slow calls such as a submission of thousands of jobs. Defaults to 0. */
  readonly enoughMs?: number;
  /** If set, the first try waits for a permit. The wait counts against the call's deadline, not the try's timeout. */
  readonly firstTries?: ConcurrencyLimiter | undefined;
  /**
   * If true, a write first fetches a new stamp, which finds a coordinator that responds. A write with a long timeout
   * would otherwise spend that time on a coordinator that hangs.
   */
  readonly probesFirst?: boolean;
}

export interface CallsSettings {
  readonly deadlineMs: number;
  readonly connectDeadlineMs: number;
  /** The minimum timeout of every try. The call's deadline still applies. */
  readonly minTryMs?: number | undefined;
  readonly onUnavailable: ((notice: UnavailableNotice) => unknown) | undefined;
}

/** Performs a single try of a call against one coordinator. */
export type Once<Answer> = (coordinator: Coordinator, options: OnceOptions) => Promise<Answer>;

export interface OnceOptions {
  readonly deadlineMs: number;
  readonly identity?: WriteIdentity | undefined;
}

/** Runs calls against the coordinators, with retries and failover. */
export class Calls {
  /** Whether any coordinator has ever responded. Until one has, calls give up after `connectDeadlineMs`. */
  private everAnswered = false;
  private readonly answerTimes = new AnswerTimes();
  readonly stamps: Stamps;
  private readonly firstWrites = new ConcurrencyLimiter(MAX_FIRST_WRITES);
  private readonly retries = new ConcurrencyLimiter(MAX_CONCURRENT_RETRIES);
  readonly large = new LargeCalls(this);

  constructor(
    readonly channels: Channels,
    private readonly settings: CallsSettings,
    readonly time: Clock & Timers,
  ) {
    this.stamps = new Stamps(time);
  }

  /**
   * Runs `once` against the current coordinator, and retries on the other coordinators while the error is retryable.
   * `once` must be safe to repeat.
   * @throws SynodClientError
   */
  async withFailover<Answer>(
    once: Once<Answer>,
    { deadlineMs = this.settings.deadlineMs, signal, enoughMs = 0, firstTries, probesFirst }: TryOptions = {},
    write?: Write,
  ): Promise<Answer> {
    const outage = this.outage(deadlineMs);
    let releasePermit: (() => void) | undefined;
    if (firstTries !== undefined) {
      // A try that began just before the deadline would time out, and leave its outcome unknown.
      const atMostMs = deadlineMs - usefulTryMs(deadlineMs);
      if (!signal?.aborted) releasePermit = await firstTries.enter({ timers: this.time, atMostMs, signal });
      if (releasePermit === undefined) throw signal?.aborted ? abortedError(signal) : this.busyError();
    }
    const releaseFirstPermit = releasePermit;
    while (true) {
      let coordinator: Coordinator | undefined;
      let fault: SynodClientError;
      const endTry = releasePermit;
      let isSent = false;
      let triedAtMs = this.time.monotonicMs();
      try {
        if (signal?.aborted) throw abortedError(signal);
        coordinator = this.channels.current();
        if (write?.isInDoubt === false) {
          let stamp = probesFirst ? undefined : this.stamps.take(triedAtMs);
          if (stamp === undefined) {
            const fetchMs = outage.startTry(triedAtMs, this.answerTimes.enoughMs, 0);
            stamp = await unlessAborted(this.stamps.fetch(coordinator, fetchMs), signal);
            this.answered();
            coordinator = this.channels.current();
            triedAtMs = this.time.monotonicMs();
          }
          write.stamp = stamp;
        }
        const tryMs = outage.startTry(triedAtMs, this.answerTimes.enoughMs, enoughMs);
        isSent = true;
        const answer = await unlessAborted(once(coordinator, { deadlineMs: tryMs, identity: write?.identity }), signal);
        this.answerTimes.add(this.time.monotonicMs() - triedAtMs);
        this.answered();
        return answer;
      } catch (error) {
        // The call was aborted or the client was closed, before anything was sent.
        if (coordinator === undefined) throw error;
        fault = toClientError(error);
        if (fault.code === 'deadlineExceeded') this.answerTimes.add(this.time.monotonicMs() - triedAtMs);
        if (isSent && write?.tryFailed(fault) === false) throw fault;
      } finally {
        // A write in doubt keeps its turn. New writes could otherwise push it out of the cluster's memory.
        if (write?.isInDoubt && endTry === releaseFirstPermit) write.releaseTurn ??= endTry;
        else endTry?.();
      }
      if (fault.facts.reason === 'RECALL_UNANSWERED' && this.time.monotonicMs() - triedAtMs >= FIRST_TRY_MS / 2) {
        // The coordinator is healthy, and has spent the try waiting for a worker. Ask it again at once: during a pause,
        // the job could come back from that worker and start unchanged.
        if (outage.leftMs() < FIRST_TRY_MS) throw fault;
        enoughMs = Math.max(enoughMs, LONGEST_TRY_MS);
        releasePermit = undefined;
        continue;
      }
      await outage.handleFailure(fault, coordinator, signal);
      releasePermit = await this.retries.enter({ timers: this.time, atMostMs: outage.leftMs(), signal });
      if (releasePermit === undefined) await outage.handleFailure(fault, coordinator, signal);
    }
  }

  /**
   * Like `withFailover`, but gives each try a longer timeout: a third of the deadline, up to `LONGEST_TRY_MS`.
   * @throws SynodClientError
   */
  patiently<Answer>(once: Once<Answer>, options: CallOptions): Promise<Answer> {
    return this.withFailover(once, this.withPatience(options));
  }

  /**
   * Like `withFailover`, for a write. `once` must send the identity that it is given. The write then takes effect at
   * most once, and never after this call has ended, unless its error says that it may.
   * @throws SynodClientError
   */
  async write<Answer>(once: Once<Answer>, options: TryOptions, idempotencyKey?: string): Promise<Answer> {
    const write = new Write(this.stamps, idempotencyKey);
    const inTurn = options.firstTries === undefined ? { ...options, firstTries: this.firstWrites } : options;
    try {
      return await this.withFailover(once, inTurn, write);
    } catch (error) {
      throw write.isInDoubt ? write.errorOf(toClientError(error)) : error;
    } finally {
      write.releaseTurn?.();
    }
  }

  /**
   * Like `write`, with the timeouts of `patiently`. Use it for a write that may be slow.
   * @throws SynodClientError
   */
  change<Answer>(once: Once<Answer>, options: TryOptions): Promise<Answer> {
    return this.write(once, this.withPatience(options));
  }

  /**
   * Runs the function `once` without retrying it. Use this for calls that are slow, or that must not be repeated
   * automatically. A cheap read request is sent first, to find a coordinator that responds. `once` then runs against
   * that coordinator, with the full deadline as its timeout.
   * @throws SynodClientError
   */
  async withoutRetry<Answer>(once: Once<Answer>, options: CallOptions): Promise<Answer> {
    const coordinator = await this.findCoordinator(options);
    try {
      return await unlessAborted(
        once(coordinator, { deadlineMs: options.deadlineMs ?? this.deadlineMs }),
        options.signal,
      );
    } catch (error) {
      throw toClientError(error);
    }
  }

  /**
   * Fetches a stamp from a coordinator that responds, for writes that are sent on a stream.
   * @throws SynodClientError
   */
  async fetchStamp(): Promise<void> {
    await this.withFailover((coordinator, { deadlineMs }) => this.stamps.fetch(coordinator, deadlineMs));
  }

  private withPatience(options: TryOptions): TryOptions {
    const patientMs = Math.min(LONGEST_TRY_MS, Math.floor((options.deadlineMs ?? this.deadlineMs) / 3));
    return { ...options, enoughMs: Math.max(patientMs, options.enoughMs ?? 0) };
  }

  private findCoordinator(options: CallOptions): Promise<Coordinator> {
    return this.withFailover(async (asked, brief) => {
      await callUnary(asked.schedules, 'listSchedules', { pageSize: 1 }, brief);
      return asked;
    }, options);
  }

  busyError(): SynodClientError {
    const message = "the call was not sent, because this client's earlier calls took until its deadline";
    return clientError('unavailable', `${message}: check the cluster, or raise deadlineMs`, {
      reason: 'CLIENT_BUSY',
      addresses: this.channels.addresses,
    });
  }

  get deadlineMs(): number {
    return this.settings.deadlineMs;
  }

  answered(): void {
    this.everAnswered = true;
  }

  /** Creates the retry state for one operation. With a `deadlineMs` of Infinity, retries have no time limit. */
  outage(deadlineMs: number): Outage {
    return new Outage(this.channels, this.settings, this.time, deadlineMs, () => this.everAnswered);
  }
}

/** The time that a try needs to have a fair chance of an answer, in a call with this deadline. */
function usefulTryMs(deadlineMs: number): number {
  return Math.min(FIRST_TRY_MS, deadlineMs / 4);
}

/**
 * Returns the result of `answer`, or rejects as soon as `signal` aborts. The underlying gRPC call is deliberately left
 * running. An HTTP/2 server closes a connection on which many calls are cancelled, and that would break all other calls
 * on the connection.
 */
export function unlessAborted<Answer>(answer: Promise<Answer>, signal: AbortSignal | undefined): Promise<Answer> {
  if (signal === undefined) return answer;
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(abortedError(signal));
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort);
    answer.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/**
 * Tracks the failed tries of one operation. After each failure it moves on to the next coordinator. It pauses once all
 * coordinators have been tried, and it decides when to give up.
 */
export class Outage {
  private startedAtMs: number;
  private failedTries = 0;
  private timedOutTries = 0;
  /**
   * The last error that a coordinator answered with. It is stored separately, so that a later failure to connect to
   * another coordinator doesn't hide this more informative error.
   */
  private lastServerError: SynodClientError | undefined;
  /**
   * The addresses of coordinators that were reached but didn't answer in time. Such a coordinator is considered busy
   * rather than unreachable. An address is removed when a try there fails with an error other than a timeout.
   */
  private readonly busy = new Set<string>();
  /** When the running try should time out. Undefined for a stream, which has no timeout. */
  private tryEndsAtMs: number | undefined;
  /** The longest delay with which this process has noticed a timeout. */
  private stallMs = 0;
  private readonly backoff: Backoff;

  constructor(
    private readonly channels: Channels,
    private readonly settings: CallsSettings,
    private readonly time: Clock & Timers,
    private readonly deadlineMs: number,
    private readonly everAnswered: () => boolean,
  ) {
    this.startedAtMs = time.monotonicMs();
    this.backoff = new Backoff(time);
  }

  leftMs(nowMs = this.time.monotonicMs()): number {
    return this.startedAtMs + this.deadlineMs - nowMs;
  }

  /**
   * Starts a try and returns its timeout. The timeout starts at `FIRST_TRY_MS` and doubles after each try that timed
   * out. It is raised to `recentMs`, the time that recent calls took, and then capped at `LONGEST_TRY_MS`. The caller
   * can demand a longer timeout with `neededMs`. The timeout never extends past the call's deadline.
   */
  startTry(nowMs: number, recentMs: number, neededMs: number): number {
    const usualMs = Math.min(Math.max(FIRST_TRY_MS * 2 ** this.timedOutTries, recentMs), LONGEST_TRY_MS);
    const tryMs = Math.max(1, Math.min(Math.max(usualMs, neededMs, this.settings.minTryMs ?? 0), this.leftMs(nowMs)));
    this.tryEndsAtMs = nowMs + tryMs;
    return tryMs;
  }

  /** Resets the retry state after a successful response. */
  reset(): void {
    this.startedAtMs = this.time.monotonicMs();
    this.failedTries = 0;
    this.timedOutTries = 0;
    this.lastServerError = undefined;
    this.busy.clear();
    this.stallMs = 0;
    this.backoff.reset();
  }

  /** Handles a failed try. Resolves when it is time to retry, and throws if the error is final or time is up. */
  async handleFailure(error: unknown, coordinator: Coordinator, signal: AbortSignal | undefined): Promise<void> {
    if (signal?.aborted) throw abortedError(signal);
    const fault = toClientError(error);
    if (!isRetryable(fault)) throw fault;
    this.failedTries += 1;
    this.measureStall(fault);
    if (fault.code === 'deadlineExceeded') {
      this.timedOutTries += 1;
      if (mayHaveTakenEffect(fault)) this.busy.add(coordinator.address);
    } else this.busy.delete(coordinator.address);
    if (!isUnreachable(fault)) this.lastServerError = fault;
    const sinceMs = this.time.monotonicMs() - this.startedAtMs;
    const { addresses } = this.channels;
    const said = this.lastServerError?.message ?? '';
    const notice = { address: coordinator.address, addresses, sinceMs, message: fault.message, said };
    // An error that the callback throws ends the call, and reaches its caller.
    warnIfRejected('onUnavailable', this.settings.onUnavailable?.(notice));
    this.channels.moveOnFrom(coordinator);
    // Require one more failure than there are coordinators, so that the first coordinator is tried twice. On a busy
    // host, the very first try can time out just because this process is still starting.
    const isAllTried = this.failedTries > addresses.length;
    const unreachable =
      isAllTried && !this.everAnswered() && this.lastServerError === undefined && this.busy.size === 0;
    const giveUpMs = unreachable ? Math.min(this.deadlineMs, this.settings.connectDeadlineMs) : this.deadlineMs;
    const leftMs = giveUpMs - sinceMs;
    if (leftMs <= 0) throw this.unavailableError(this.lastServerError ?? fault);
    const atLeastMs = fault.facts.retryAfterMs ?? 0;
    const triedAll = this.failedTries % this.channels.addresses.length === 0;
    if (!triedAll && atLeastMs === 0) return;
    await this.backoff.pause({ atLeastMs, atMostMs: leftMs, signal });
    // RESOURCE_EXHAUSTED tells the caller that the request had no effect. Don't retry it close to the deadline, because
    // a timeout would replace that answer with an unknown outcome.
    const neededMs = fault.code === 'resourceExhausted' ? usefulTryMs(this.deadlineMs) : SHORTEST_TRY_MS;
    if (this.leftMs() < neededMs) throw this.unavailableError(this.lastServerError ?? fault);
  }

  /** Waits for the next retry delay. Unlike `handleFailure`, it doesn't record a failed try. */
  pause(signal: AbortSignal | undefined): Promise<void> {
    return this.backoff.pause({ signal });
  }

  private measureStall(fault: SynodClientError): void {
    const lateMs = this.time.monotonicMs() - (this.tryEndsAtMs ?? Infinity);
    if (isTimeout(fault)) this.stallMs = Math.max(this.stallMs, lateMs);
    this.tryEndsAtMs = undefined;
  }

  private unavailableError(fault: SynodClientError): SynodClientError {
    if (fault.code === 'resourceExhausted') return fault;
    const addresses = this.channels.addresses;
    const { reason, problem, advice } = isUnreachable(fault)
      ? diagnose({ fault, stallMs: this.stallMs, wasConnected: this.busy.size > 0 })
      : { reason: fault.facts.reason, problem: fault.message, advice: 'see `synod cluster status`' };
    const message = `${problem} (tried ${addresses.join(', ')}): ${advice}`;
    return clientError('unavailable', message, { reason, addresses, cause: fault });
  }
}
