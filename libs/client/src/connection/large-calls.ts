import type { CancelTimer, Clock, Timers } from '@synod/base';
import { abortedError } from '../errors.js';

/** A smaller request needs no turn. */
const LARGE_CALL_BYTES = 4 * 1024;
/** Large calls start only while the requests of those in progress are smaller than this together. */
const MAX_BYTES_IN_FLIGHT = 1024 * 1024;
/** A try gets a second, and one more for each such amount in flight. Even a very busy cluster takes in that much. */
const BYTES_PER_SECOND = 100_000;
/** A call stops waiting when only this much of its deadline is left, or a quarter of a short deadline. */
const USEFUL_TRY_MS = 2_000;

/** The options of a call that its turn depends on or changes. */
export interface TurnOptions {
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The minimum timeout of each try. */
  readonly enoughMs?: number;
}

interface Client {
  readonly time: Clock & Timers;
  /** The deadline of a call that has none of its own. */
  readonly deadlineMs: number;
  busyError(): Error;
}

/**
 * Lets calls with large requests take turns, in order of arrival. If a burst of them were sent at once, their tries
 * would time out behind each other, and every retry would add to the cluster's work. A call keeps its turn through all
 * of its tries.
 */
export class LargeCalls {
  private bytesInFlight = 0;
  private lastSuccessAtMs = -Infinity;
  /** The functions that start the waiting calls. */
  private readonly waiting = new Set<() => void>();

  /** With `keepsOrder`, a small request doesn't overtake the calls that wait. */
  constructor(
    private readonly client: Client,
    private readonly settings = { keepsOrder: false },
  ) {}

  /**
   * Calls `send` at once if the request is small, and otherwise at its turn, with options that allow for its size.
   *
   * The wait counts against a deadline in `options`. The client's default deadline doesn't count the time behind calls
   * that succeed, so a burst of any size gets through to a healthy cluster.
   */
  inTurn<Options extends TurnOptions, Answer>(
    sizeBytes: number,
    options: Options,
    send: (options: Options) => Promise<Answer>,
  ): Promise<Answer> {
    const followsWaiters = this.settings.keepsOrder && this.waiting.size > 0;
    if (sizeBytes < LARGE_CALL_BYTES && !followsWaiters) return send(options);
    if (this.bytesInFlight < MAX_BYTES_IN_FLIGHT) return this.run(sizeBytes, options, send);
    return this.wait(options, (deadlineMs) => this.run(sizeBytes, { ...options, deadlineMs }, send));
  }

  private wait<Answer>(
    { deadlineMs: ownDeadlineMs, signal }: TurnOptions,
    run: (leftMs: number) => Promise<Answer>,
  ): Promise<Answer> {
    if (signal?.aborted) return Promise.reject(abortedError(signal));
    const { time } = this.client;
    const deadlineMs = ownDeadlineMs ?? this.client.deadlineMs;
    const sinceMs = time.monotonicMs();
    const leftMs = () => {
      const countsFromMs = ownDeadlineMs === undefined ? Math.max(sinceMs, this.lastSuccessAtMs) : sinceMs;
      return countsFromMs + deadlineMs - time.monotonicMs();
    };
    return new Promise((resolve, reject) => {
      let cancelTimer: CancelTimer | undefined;
      const leave = (): void => {
        cancelTimer?.();
        signal?.removeEventListener('abort', giveUp);
        this.waiting.delete(start);
      };
      const giveUp = (): void => {
        leave();
        reject(signal?.aborted ? abortedError(signal) : this.client.busyError());
      };
      const checkDeadline = (): void => {
        // A try that began just before the deadline would time out, and leave its outcome unknown.
        const spareMs = leftMs() - Math.min(USEFUL_TRY_MS, deadlineMs / 4);
        if (spareMs > 0) cancelTimer = time.after(spareMs, checkDeadline);
        else giveUp();
      };
      const start = (): void => {
        leave();
        resolve(run(Math.ceil(leftMs())));
      };
      this.waiting.add(start);
      signal?.addEventListener('abort', giveUp);
      checkDeadline();
    });
  }

  private async run<Options extends TurnOptions, Answer>(
    sizeBytes: number,
    options: Options,
    send: (options: Options) => Promise<Answer>,
  ): Promise<Answer> {
    const { deadlineMs = this.client.deadlineMs, enoughMs = 0 } = options;
    this.bytesInFlight += sizeBytes;
    // Whole seconds let submissions share a message, which has one timeout. The rest of the deadline is for failover.
    const tryMs = Math.min(1_000 * (1 + Math.floor(this.bytesInFlight / BYTES_PER_SECOND)), Math.floor(deadlineMs / 3));
    try {
      const answer = await send({ ...options, enoughMs: Math.max(enoughMs, tryMs) });
      this.lastSuccessAtMs = this.client.time.monotonicMs();
      return answer;
    } finally {
      this.bytesInFlight -= sizeBytes;
      for (const start of this.waiting) {
        if (this.bytesInFlight >= MAX_BYTES_IN_FLIGHT) break;
        start();
      }
    }
  }
}
