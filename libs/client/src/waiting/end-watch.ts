import { sleep } from '@synod/base';
import type { Calls } from '../connection/calls.js';
import { clientError } from '../errors.js';
import { watch, type WatchStep } from './watch.js';

/**
 * The most job ids that one event stream can be filtered by. If callers wait for more jobs than this, the client
 * subscribes to the events of all jobs.
 */
const MAX_WATCHED_IDS = 1_000;
/**
 * How long to wait before opening an event stream. Callers that start waiting for jobs during this time share the
 * stream.
 */
const GATHER_MS = 10;
/**
 * How long an event stream stays open at least, before it is replaced by another. Replacing a stream cancels it, and an
 * HTTP/2 server closes a connection whose streams are cancelled too often (more than 33 per second in Node).
 */
const SHORTEST_STREAM_MS = 250;
/**
 * How long an event stream is used before it is replaced by a new one. Without this limit, a coordinator that is cut
 * off from the cluster could keep the stream open forever without sending events.
 */
const LONGEST_STREAM_MS = 15_000;

/** The callbacks of a caller that waits for a job to finish. */
export interface EndWaiter {
  /** Called when the job may have finished, so the waiter should fetch it. */
  check(): void;
  /** Called when the watch has failed or was closed. No further calls follow. */
  fail(error: unknown): void;
}

/** Lets a client wait for many jobs to finish, using a single shared stream of `jobFinished` events. */
export class EndWatch {
  private readonly waiters = new Map<string, Set<EndWaiter>>();
  /**
   * The ids of the jobs that a caller has just started to wait for. Such a job may already have finished, in which case
   * no event will come. So each is fetched once, as soon as the event stream's filter includes it.
   */
  private readonly joined = new Set<string>();
  private running = false;
  private stream = new AbortController();
  private openedAtMs = -Infinity;
  private endPlanned = false;
  /** True once the coordinator has sent the first message on the event stream, which shows that the stream works. */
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
      await sleep(this.calls.time, GATHER_MS);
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
   * Handles the jobs that callers have just started to wait for. The event stream is filtered by job id, so there are
   * two cases for each job:
   * - The filter includes the job. Its callers are told to fetch the job once, because it may have finished already.
   * - The filter lacks the job. The stream is ended, and is then reopened with a new filter.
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
