import { setMaxListeners } from 'node:events';
import type { Timers } from '@synod/base';
import { ConcurrencyLimiter } from '@synod/rpc';
import type { Calls } from './calls.js';
import { EndWatch } from './end-watch.js';
import { abortedError, clientError } from './errors.js';
import type { Job } from './generated/api-types.js';
import { getJob } from './jobs.js';
import { isFinal } from './types.js';

/** Most jobs that are waited for end soon: one call tells of their end. It is well within the time that a first try gets. */
const SHORT_WAIT_MS = 500;
/** So many at a time: of thousands the first call would only hold up the others. */
const SHORT_WAITS_AT_ONCE = 32;
/** Other calls at a time that ask for a job. */
const LOOKS_AT_ONCE = 64;

export interface WaitOptions {
  /** Ends the wait with `cancelled`; the job goes on. */
  readonly signal?: AbortSignal;
  /** Ends the wait with `waitTimedOut`; the job goes on. Default: none. */
  readonly timeoutMs?: number;
}

/** Waits for a job until `options` end that; `wait` is told by its signal. */
export async function unlessGivenUp(
  timers: Timers,
  jobId: string,
  { signal, timeoutMs = Infinity }: WaitOptions,
  wait: (signal: AbortSignal) => Promise<Job>,
): Promise<Job> {
  if (signal?.aborted) throw abortedError(signal);
  const ending = new AbortController();
  const onAbort = () => ending.abort();
  // Node warns of a leak when more than ten things listen to one signal: here thousands of waits may share it.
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

/** All who wait for jobs with one client. */
export class JobWaits {
  private readonly looks = new ConcurrencyLimiter(LOOKS_AT_ONCE);
  private shortWaits = 0;
  private readonly ends: EndWatch;

  constructor(private readonly calls: Calls) {
    this.ends = new EndWatch(calls);
  }

  /** Resolves with the job when it has ended; survives the loss of coordinators, for as long as it takes. */
  wait(jobId: string, options: WaitOptions): Promise<Job> {
    return unlessGivenUp(this.calls.time, jobId, options, async (signal) => {
      if (jobId.includes('.')) return this.endOfPart(jobId, signal);
      const job = (await this.shortWait(jobId, signal)) ?? (await this.end(jobId, signal));
      return isFinal(job.state) ? job : this.endOfPart(`${job.parent}.${job.part}`, signal);
    });
  }

  close(): void {
    this.ends.close();
  }

  /** No event has the name `ID.load`, and some parts end without any. */
  private async endOfPart(name: string, signal: AbortSignal): Promise<Job> {
    for (;;) {
      const job = await getJob(this.calls, name, { deadlineMs: Infinity, signal, waitMs: SHORT_WAIT_MS });
      if (isFinal(job.state)) return job;
    }
  }

  private async shortWait(jobId: string, signal: AbortSignal): Promise<Job | undefined> {
    if (this.shortWaits >= SHORT_WAITS_AT_ONCE) return undefined;
    this.shortWaits += 1;
    try {
      const job = await getJob(this.calls, jobId, { deadlineMs: Infinity, signal, waitMs: SHORT_WAIT_MS });
      return isFinal(job.state) ? job : undefined;
    } finally {
      this.shortWaits -= 1;
    }
  }

  private async look(jobId: string, signal: AbortSignal): Promise<Job> {
    const leave = await this.looks.enter({ timers: this.calls.time, atMostMs: Infinity, signal });
    if (leave === undefined) throw abortedError(signal);
    return getJob(this.calls, jobId, { deadlineMs: Infinity, signal }).finally(leave);
  }

  /** Gives a part as soon as it is seen to be one. */
  private async end(jobId: string, signal: AbortSignal): Promise<Job> {
    let leave: (() => void) | undefined;
    try {
      return await new Promise<Job>((resolve, reject) => {
        const look = () => {
          this.look(jobId, signal).then(
            (job) => (isFinal(job.state) || job.parent !== undefined) && resolve(job),
            reject,
          );
        };
        leave = this.ends.add(jobId, { look, fail: reject });
        signal.addEventListener('abort', () => reject(abortedError(signal)));
      });
    } finally {
      leave?.();
    }
  }
}
