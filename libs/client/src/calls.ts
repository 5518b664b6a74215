import type { Clock, Timers } from '@synod/base';
import { callUnary, ConcurrencyLimiter } from '@synod/rpc';
import { AnswerTimes } from './answer-times.js';
import { Backoff } from './backoff.js';
import type { Channels, Coordinator } from './channels.js';
import { abortedError, clientError, type SynodClientError } from './errors.js';
import { isRetryable, isUnreachable, mayBeDone, toClientError } from './faults.js';

/**
 * The first try of an operation gets so long, and each one after a try that timed out twice as long, up to the longest. A
 * coordinator that hangs, or is cut off from the others, must not hold its clients up much longer than the others need for an
 * election; where all are only slow, longer tries keep the repetitions few. See also {@link AnswerTimes}.
 */
const FIRST_TRY_MS = 1_000;
const LONGEST_TRY_MS = 5_000;
/** With less time left there is no other try: it would only leave open what became of it. */
const SHORTEST_TRY_MS = 10;

/**
 * So many calls that failed are tried again at a time. Hundreds at once would keep this process, or the coordinator, so busy that
 * they all time out again.
 */
const TRIED_AGAIN_AT_ONCE = 32;

/** Told while no coordinator answers, once for each failed try. */
export interface UnavailableNotice {
  readonly address: string;
  /** Coordinators that take turns. */
  readonly addresses: readonly string[];
  /** How long this operation has been without an answer. */
  readonly sinceMs: number;
  readonly message: string;
  /** Why those that could be reached don't serve, such as that there is no leader; empty when none could be. */
  readonly said: string;
}

export interface CallOptions {
  /** Whole time for the call with all its tries; default: the client's. */
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TryOptions extends CallOptions {
  /** What one try needs at least, such as one that carries thousands of jobs; default 0: as long as others. */
  readonly enoughMs?: number;
}

export interface CallsSettings {
  readonly deadlineMs: number;
  readonly connectDeadlineMs: number;
  /** Every try gets at least this long, within the call's deadline. */
  readonly minTryMs?: number | undefined;
  readonly onUnavailable: ((notice: UnavailableNotice) => void) | undefined;
}

/** One try of a call. */
type Once<Answer> = (coordinator: Coordinator, options: { deadlineMs: number }) => Promise<Answer>;

type Tried<Answer> =
  | { readonly answer: Answer }
  | { readonly fault: SynodClientError; readonly coordinator: Coordinator };

/** Calls on whichever coordinator answers. */
export class Calls {
  /** Whether any coordinator has ever answered this client: until then it gives up after `connectDeadlineMs`. */
  private everAnswered = false;
  private readonly answerTimes = new AnswerTimes();
  private readonly tryingAgain = new ConcurrencyLimiter(TRIED_AGAIN_AT_ONCE);

  constructor(
    readonly channels: Channels,
    private readonly settings: CallsSettings,
    readonly time: Clock & Timers,
  ) {}

  /**
   * Tries `once` on the current coordinator, and on the others while the fault is one that another coordinator or a later
   * moment may not have. `once` must be safe to repeat.
   * @throws SynodClientError
   */
  async withFailover<Answer>(
    once: Once<Answer>,
    { deadlineMs = this.settings.deadlineMs, signal, enoughMs = 0 }: TryOptions = {},
  ): Promise<Answer> {
    const outage = this.outage(deadlineMs);
    let leaveTurnstile: (() => void) | undefined;
    while (true) {
      const tried = await this.tryOnce(once, outage, { signal, enoughMs }).finally(leaveTurnstile);
      if ('answer' in tried) return tried.answer;
      await outage.endure(tried.fault, tried.coordinator, signal);
      leaveTurnstile = await this.tryingAgain.enter({ timers: this.time, atMostMs: outage.leftMs(), signal });
      if (leaveTurnstile === undefined) await outage.endure(tried.fault, tried.coordinator, signal);
    }
  }

  /**
   * As `withFailover`, for a change whose repetition finds it done and answers otherwise: "unchanged", "not found", another revision.
   * A coordinator that is only slow is waited for, as long as that leaves time for two more tries.
   * @throws SynodClientError
   */
  change<Answer>(once: Once<Answer>, options: CallOptions): Promise<Answer> {
    const enoughMs = Math.min(LONGEST_TRY_MS, Math.floor((options.deadlineMs ?? this.deadlineMs) / 3));
    return this.withFailover(once, { ...options, enoughMs });
  }

  /**
   * One try with the whole time, at a coordinator that has just answered a read: for what takes long, or must not be repeated unseen.
   * @throws SynodClientError
   */
  async patiently<Answer>(once: Once<Answer>, options: CallOptions): Promise<Answer> {
    const coordinator = await this.withFailover(async (asked, brief) => {
      await callUnary(asked.schedules, 'listSchedules', { pageSize: 1 }, brief);
      return asked;
    }, options);
    try {
      return await unlessAborted(
        once(coordinator, { deadlineMs: options.deadlineMs ?? this.deadlineMs }),
        options.signal,
      );
    } catch (error) {
      throw toClientError(error);
    }
  }

  private async tryOnce<Answer>(
    once: Once<Answer>,
    outage: Outage,
    { signal, enoughMs }: { readonly signal: AbortSignal | undefined; readonly enoughMs: number },
  ): Promise<Tried<Answer>> {
    if (signal?.aborted) throw abortedError(signal);
    const coordinator = this.channels.current();
    const triedAtMs = this.time.monotonicMs();
    try {
      const deadlineMs = outage.tryMs(this.answerTimes.enoughMs, enoughMs);
      const answer = await unlessAborted(once(coordinator, { deadlineMs }), signal);
      this.answerTimes.add(this.time.monotonicMs() - triedAtMs);
      this.answered();
      return { answer };
    } catch (error) {
      const fault = toClientError(error);
      if (fault.code === 'deadlineExceeded') this.answerTimes.add(this.time.monotonicMs() - triedAtMs);
      return { fault, coordinator };
    }
  }

  get deadlineMs(): number {
    return this.settings.deadlineMs;
  }

  answered(): void {
    this.everAnswered = true;
  }

  /** The tries of one operation. `deadlineMs` may be Infinity: then only refusals end it. */
  outage(deadlineMs: number): Outage {
    return new Outage(this.channels, this.settings, this.time, deadlineMs, () => this.everAnswered);
  }
}

/**
 * The answer, for as long as somebody wants it. The call itself is left to end: an HTTP/2 server closes a connection on which many
 * calls are cancelled, and all others break with it.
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

/** A time without an answer: it moves on to the next coordinator, pauses once all were tried, and knows when to give up. */
export class Outage {
  private startedAtMs: number;
  private failedTries = 0;
  private timedOutTries = 0;
  /** The last answer of a coordinator that was there: those that are gone must not hide it. */
  private said: SynodClientError | undefined;
  /** Addresses that took a request and were too late with the answer: somebody is there, and busy, until a connection to it fails. */
  private readonly busy = new Set<string>();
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

  leftMs(): number {
    return this.startedAtMs + this.deadlineMs - this.time.monotonicMs();
  }

  /** How long the next try may take: by its number, or by what calls have lately needed. What this call needs may be more than the longest. */
  tryMs(latelyMs: number, neededMs = 0): number {
    const usualMs = Math.min(Math.max(FIRST_TRY_MS * 2 ** this.timedOutTries, latelyMs), LONGEST_TRY_MS);
    return Math.max(1, Math.min(Math.max(usualMs, neededMs, this.settings.minTryMs ?? 0), this.leftMs()));
  }

  /** An answer came: the next outage begins anew. */
  over(): void {
    this.startedAtMs = this.time.monotonicMs();
    this.failedTries = 0;
    this.timedOutTries = 0;
    this.said = undefined;
    this.busy.clear();
    this.backoff.reset();
  }

  /** Resolves when it is time for another try at the then current coordinator; throws when there is no use in one. */
  async endure(error: unknown, coordinator: Coordinator, signal: AbortSignal | undefined): Promise<void> {
    if (signal?.aborted) throw abortedError(signal);
    const fault = toClientError(error);
    if (!isRetryable(fault)) throw fault;
    this.failedTries += 1;
    if (fault.code === 'deadlineExceeded') {
      this.timedOutTries += 1;
      if (mayBeDone(fault)) this.busy.add(coordinator.address);
    } else this.busy.delete(coordinator.address);
    if (!isUnreachable(fault)) this.said = fault;
    const sinceMs = this.time.monotonicMs() - this.startedAtMs;
    const { addresses } = this.channels;
    const said = this.said?.message ?? '';
    this.settings.onUnavailable?.({ address: coordinator.address, addresses, sinceMs, message: fault.message, said });
    this.channels.moveOnFrom(coordinator);
    // The first try also pays for this process's own start, which on a busy host may take all of the time.
    const isAllTried = this.failedTries > addresses.length;
    const unreachable = isAllTried && !this.everAnswered() && this.said === undefined && this.busy.size === 0;
    const giveUpMs = unreachable ? Math.min(this.deadlineMs, this.settings.connectDeadlineMs) : this.deadlineMs;
    const leftMs = giveUpMs - sinceMs;
    if (leftMs <= 0) throw this.givenUp(this.said ?? fault);
    const atLeastMs = fault.facts.retryAfterMs ?? 0;
    const triedAll = this.failedTries % this.channels.addresses.length === 0;
    if (!triedAll && atLeastMs === 0) return;
    await this.backoff.pause({ atLeastMs, atMostMs: leftMs, signal });
    if (this.leftMs() < SHORTEST_TRY_MS) throw this.givenUp(this.said ?? fault);
  }

  /** A short wait that counts as no failure. */
  pause(signal: AbortSignal | undefined): Promise<void> {
    return this.backoff.pause({ signal });
  }

  private givenUp(fault: SynodClientError): SynodClientError {
    if (fault.code === 'resourceExhausted') return fault;
    const addresses = this.channels.addresses;
    const reason = isUnreachable(fault) ? 'UNREACHABLE' : fault.facts.reason;
    const said = isUnreachable(fault) ? 'no coordinator could be reached' : fault.message;
    const message = `${said} (tried ${addresses.join(', ')}): start the cluster, or check the addresses`;
    return clientError('unavailable', message, { reason, addresses, cause: fault });
  }
}
