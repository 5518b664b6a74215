import { setMaxListeners } from 'node:events';
import type { Timers } from '@synod/base';
import { ConcurrencyLimiter } from '@synod/rpc';
import { unlessAborted, type Calls } from '../connection/calls.js';
import { jobFromWire } from '../convert/job.js';
import { EndWatch } from './end-watch.js';
import { abortedError, clientError } from '../errors.js';
import type { Job } from '../generated/api-types.js';
import { getJob } from '../jobs/jobs.js';
import { observeWait } from './observed-waits.js';
import { loadStoredResult, type LoadResultOptions } from '../stored-values/stored-results.js';
import { STREAMED_END, type WithStreamedEnd } from '../submit/streamed-end.js';
import { isFinal } from '../types.js';

/**
 * A wait for a job begins with one request that the coordinator holds open for up to this long. Most awaited jobs
 * finish quickly, so that one request is usually enough. The value must stay well below the client's timeout for a
 * request.
 */
export const SHORT_WAIT_MS = 500;
/**
 * The maximum number of long-poll requests that may wait for jobs at the same time. Any additional job is awaited
 * through the event stream instead, because thousands of open requests would delay the client's other calls.
 */
const MAX_CONCURRENT_SHORT_WAITS = 32;
/**
 * The maximum number of concurrent requests that fetch a job. Long-poll requests have their own limit and don't count
 * here.
 */
const MAX_CONCURRENT_FETCHES = 64;

export interface WaitOptions {
  /** Aborting the signal rejects the wait with `cancelled`. The job keeps running. */
  readonly signal?: AbortSignal;
  /** Rejects the wait with `waitTimedOut` after this long. The job keeps running. By default, there is no timeout. */
  readonly timeoutMs?: number;
}

/**
 * Runs `wait` with a signal that aborts when the caller's signal aborts or `timeoutMs` elapses. A wait without either
 * limit gets no signal.
 */
export function withWaitLimits(
  timers: Timers,
  jobId: string,
  options: WaitOptions,
  wait: (signal: AbortSignal | undefined) => Promise<Job>,
): Promise<Job> {
  const isLimited = options.signal !== undefined || options.timeoutMs !== undefined;
  return isLimited ? waitWithinLimits(timers, jobId, options, wait) : wait(undefined);
}

async function waitWithinLimits(
  timers: Timers,
  jobId: string,
  { signal, timeoutMs = Infinity }: WaitOptions,
  wait: (signal: AbortSignal) => Promise<Job>,
): Promise<Job> {
  if (signal?.aborted) throw abortedError(signal);
  const ending = new AbortController();
  const onAbort = () => ending.abort();
  // Node warns of a leak when a signal has more than ten listeners, but thousands of waits may share this signal.
  if (signal !== undefined) setMaxListeners(0, signal);
  signal?.addEventListener('abort', onAbort);
  const cancelTimeout = timers.after(timeoutMs, onAbort);
  try {
    return await wait(ending.signal);
  } catch (error) {
    if (signal?.aborted) throw abortedError(signal);
    if (!ending.signal.aborted) throw error;
    throw clientError('waitTimedOut', `job ${jobId} has not ended within ${timeoutMs} ms; it goes on`);
  } finally {
    cancelTimeout();
    signal?.removeEventListener('abort', onAbort);
  }
}

/** Manages all of a client's waits for jobs to finish. */
export class JobWaits {
  private readonly fetches = new ConcurrencyLimiter(MAX_CONCURRENT_FETCHES);
  private shortWaits = 0;
  private readonly ends: EndWatch;

  constructor(private readonly calls: Calls) {
    this.ends = new EndWatch(calls);
  }

  /** Resolves with the job when it has finished. Retries indefinitely if coordinators fail. */
  wait(jobId: string, options: WaitOptions & LoadResultOptions & WithStreamedEnd): Promise<Job> {
    const expected = options[STREAMED_END]?.expected;
    const endObservation = observeWait(this.calls, jobId);
    const finished = withWaitLimits(this.calls.time, jobId, options, async (signal) => {
      const streamed = expected?.jobId === jobId ? await unlessAborted(expected.job, signal) : null;
      const job = streamed === null ? await this.finishedJob(jobId, signal) : jobFromWire(streamed);
      if (job.attempts.at(-1)?.resultRef === undefined || options.loadResult === false) return job;
      await loadStoredResult(this.calls, job, { signal, retryForMs: Infinity });
      if (options.signal?.aborted) throw abortedError(options.signal);
      return job;
    });
    return endObservation === undefined ? finished : finished.finally(endObservation);
  }

  close(): void {
    this.ends.close();
  }

  private async finishedJob(jobId: string, signal: AbortSignal | undefined): Promise<Job> {
    if (jobId.includes('.')) return this.pollChildJob(jobId, signal);
    const job = (await this.shortWait(jobId, signal)) ?? (await this.end(jobId, signal));
    return isFinal(job.state) ? job : this.pollChildJob(`${job.parent}.${job.part}`, signal);
  }

  /**
   * Waits for a child job, such as a workflow step, by polling. The event stream can't be used, for two reasons. Events
   * don't carry a child's name (`PARENT_ID.STEP`), and some child jobs finish without an event.
   */
  private async pollChildJob(name: string, signal: AbortSignal | undefined): Promise<Job> {
    for (;;) {
      const job = await getJob(this.calls, name, { deadlineMs: Infinity, signal, waitMs: SHORT_WAIT_MS });
      if (isFinal(job.state)) return job;
    }
  }

  private async shortWait(jobId: string, signal: AbortSignal | undefined): Promise<Job | undefined> {
    if (this.shortWaits >= MAX_CONCURRENT_SHORT_WAITS) return undefined;
    this.shortWaits += 1;
    try {
      const job = await getJob(this.calls, jobId, { deadlineMs: Infinity, signal, waitMs: SHORT_WAIT_MS });
      return isFinal(job.state) ? job : undefined;
    } finally {
      this.shortWaits -= 1;
    }
  }

  private async fetchJob(jobId: string, signal: AbortSignal | undefined): Promise<Job> {
    const leave = await this.fetches.enter({ timers: this.calls.time, atMostMs: Infinity, signal });
    if (leave === undefined) throw abortedError(signal);
    return getJob(this.calls, jobId, { deadlineMs: Infinity, signal }).finally(leave);
  }

  /**
   * Waits on the event stream until the job finishes, and returns the job. The stream can't be used for a child job,
   * such as a workflow step. A child job is therefore returned at once, even if unfinished, and the caller must poll
   * it.
   */
  private async end(jobId: string, signal: AbortSignal | undefined): Promise<Job> {
    let leave: (() => void) | undefined;
    try {
      return await new Promise<Job>((resolve, reject) => {
        const check = () => {
          this.fetchJob(jobId, signal).then(
            (job) => (isFinal(job.state) || job.parent !== undefined) && resolve(job),
            reject,
          );
        };
        leave = this.ends.add(jobId, { check, fail: reject });
        signal?.addEventListener('abort', () => reject(abortedError(signal)));
      });
    } finally {
      leave?.();
    }
  }
}
