import type { Calls } from './calls.js';
import { pause } from './backoff.js';
import { clientError } from './errors.js';
import { watch, type WatchStep } from './watch.js';

/** The most job ids that a coordinator accepts for one stream. Above this limit, the stream covers all jobs. */
const MAX_WATCHED_IDS = 1_000;
/** How long to collect newly awaited jobs before opening a stream for all of them. */
const GATHER_MS = 10;
/**
 * The minimum lifetime of a stream. HTTP/2 servers close a connection on which streams are cancelled too often (33 per
 * second in Node).
 */
const SHORTEST_STREAM_MS = 250;
/** A stream is replaced after this long, because a partitioned coordinator would keep it open but never send events. */
const LONGEST_STREAM_MS = 15_000;

/** The callbacks of a caller that waits for a job to finish. */
export interface EndWaiter {
  /** Called when the job may have finished, so the waiter should fetch it. */
  check(): void;
  /** Called when the watch has failed or was closed. No further calls follow. */
  fail(error: unknown): void;
}

/** Shares one stream of `jobFinished` events among all of a client's waits. */
export class EndWatch {
  private readonly waiters = new Map<string, Set<EndWaiter>>();
  /**
   * Jobs that a caller has just started to wait for. Each must be fetched once after the event stream includes it, in
   * case it finished earlier.
   */
  private readonly joined = new Set<string>();
  private running = false;
  private stream = new AbortController();
  private openedAtMs = -Infinity;
  private endPlanned = false;
  /** Whether the stream is established. `watched` holds the jobs that it covers, or undefined if it covers all jobs. */
  private standing = false;
  private watched: ReadonlySet<string> | undefined;

  constructor(private readonly calls: Calls) {}

  /** Registers a waiter, and returns a function that removes it. */
  add(jobId: string, waiter: EndWaiter): () => void {
    const waiters = this.waiters.get(jobId) ?? new Set();
    this.waiters.set(jobId, waiters.add(waiter));
    this.joined.add(jobId);
    if (!this.running) void this.run();
    else if (this.standing) this.checkJoined();
    return () => {
      waiters.delete(waiter);
      if (waiters.size > 0 || this.waiters.get(jobId) !== waiters) return;
      this.waiters.delete(jobId);
      this.joined.delete(jobId);
      if (this.waiters.size === 0) this.endStream();
    };
  }

  close(): void {
    this.failAll(clientError('closed', 'this client was closed: the job goes on'));
    this.stream.abort();
  }

  private async run(): Promise<void> {
    this.running = true;
    let cursor = '';
    while (true) {
      await pause(this.calls.time, GATHER_MS, undefined);
      if (this.waiters.size === 0) break;
      this.stream = new AbortController();
      const { signal } = this.stream;
      const jobIds = [...this.waiters.keys()];
      this.watched = jobIds.length > MAX_WATCHED_IDS ? undefined : new Set(jobIds);
      this.openedAtMs = this.calls.time.monotonicMs();
      const cancelEnd = this.calls.time.after(LONGEST_STREAM_MS, () => this.endStream());
      const wanted = { jobIds: [...(this.watched ?? [])], types: ['jobFinished'] };
      try {
        for await (const step of watch(this.calls, { ...wanted, cursor, signal, whenTooOld: 'fromNow' })) {
          cursor = step.cursor;
          this.take(step);
        }
      } catch (error) {
        if (!signal.aborted) this.failAll(error);
      }
      cancelEnd();
      this.standing = false;
    }
    this.running = false;
  }

  private take({ fromNow, events }: WatchStep): void {
    this.standing = true;
    if (fromNow) for (const jobId of this.waiters.keys()) this.joined.add(jobId);
    this.checkJoined();
    for (const { jobId } of events) this.check(jobId);
  }

  /**
   * Tells the waiters of each newly awaited job to fetch it, in case it finished before the event stream included it.
   * If the stream doesn't include the job yet, the stream is replaced first.
   */
  private checkJoined(): void {
    for (const jobId of this.joined) {
      if (this.watched?.has(jobId) === false) {
        this.endStream();
        continue;
      }
      this.joined.delete(jobId);
      this.check(jobId);
    }
  }

  private check(jobId: string): void {
    for (const waiter of this.waiters.get(jobId) ?? []) waiter.check();
  }

  private endStream(): void {
    if (this.endPlanned) return;
    this.endPlanned = true;
    const { time } = this.calls;
    time.after(Math.max(0, this.openedAtMs + SHORTEST_STREAM_MS - time.monotonicMs()), () => {
      this.endPlanned = false;
      this.stream.abort();
    });
  }

  private failAll(error: unknown): void {
    const failed = [...this.waiters.values()];
    this.waiters.clear();
    this.joined.clear();
    for (const waiters of failed) for (const waiter of waiters) waiter.fail(error);
  }
}
