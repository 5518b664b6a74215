import { sleep } from '@synod/base';
import type { Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type { WireGetJobLogsResponseInput } from '@synod/wire';
import type { JobLogs } from './job-logs.js';
import { isLogIncomplete } from './recorded-output.js';
import { isFinal } from '../../kernel/state/job-lookup.js';

export type LogStreamName = 'stdout' | 'stderr';

/** A reader's position in a job's output: the attempt, and the byte offset in each of its streams. */
export interface LogCursor {
  /** The number of the attempt whose output is read. 0 means the job's current attempt. */
  readonly attempt: number;
  readonly stdout: number;
  readonly stderr: number;
}

export interface LogFollowerModules {
  readonly jobLogs: Pick<JobLogs, 'read'>;
  readonly findJob: (jobId: string) => Promise<JobRecord | undefined>;
  readonly timers: Timers;
}

/** A new chunk of a job's output, and the position from which to resume reading after that chunk. */
export interface ChunkWithCursor {
  readonly chunk: WireGetJobLogsResponseInput & { readonly data: Buffer };
  readonly stream: LogStreamName;
  readonly cursor: LogCursor;
}

/** How long to keep retrying when the end of the output is unavailable. The worker may be reconnecting. */
const COMPLETION_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 200;
/**
 * Streams a job's output from a given position until the job has finished. It continues from one attempt to the next,
 * and delivers each byte exactly once. If the end of an attempt's output is unavailable, it throws `LOG_INCOMPLETE`
 * rather than end silently.
 */
export class LogFollower {
  private cursor: LogCursor;
  private waitedMs = 0;

  constructor(
    private readonly jobId: string,
    from: LogCursor,
    /** If `attempt` is set, only that attempt's output is read. Otherwise the job's later attempts are read too. */
    private readonly wanted: Pick<JobLogsQuery, 'attempt' | 'lossless'>,
    private readonly modules: LogFollowerModules,
  ) {
    this.cursor = from;
  }

  async *follow(signal: AbortSignal): AsyncGenerator<ChunkWithCursor> {
    while (!signal.aborted) {
      this.selectAttempt(await this.job());
      const isComplete = yield* this.readToEnd(signal);
      if (signal.aborted) return;
      let outcome = isComplete ? this.nextStep(await this.job()) : 'retry';
      // Wait for the job's next attempt. That can take a long time, so poll only the job record, not the worker.
      while (outcome === 'wait' && !signal.aborted) {
        await pause(this.modules.timers, signal);
        outcome = this.nextStep(await this.job());
      }
      if (outcome === 'done') return;
      if (outcome === 'retry') await pause(this.modules.timers, signal);
    }
  }

  /**
   * Reads the current attempt's output to its end. Returns false if the last part of the output is unavailable for now,
   * so that the caller should retry.
   */
  private async *readToEnd(signal: AbortSignal): AsyncGenerator<ChunkWithCursor, boolean> {
    try {
      yield* this.readOnce(true, signal);
      return true;
    } catch (error) {
      if (!isLogIncomplete(error) || this.waitedMs >= COMPLETION_TIMEOUT_MS) throw error;
      this.waitedMs += POLL_INTERVAL_MS;
      return false;
    }
  }

  /** Reads the output that the cursor's attempt has produced so far, without waiting for more. */
  readNow(signal: AbortSignal): AsyncGenerator<ChunkWithCursor> {
    return this.readOnce(false, signal);
  }

  private async *readOnce(follow: boolean, signal: AbortSignal): AsyncGenerator<ChunkWithCursor> {
    const { attempt, stdout: stdoutPosition, stderr: stderrPosition } = this.cursor;
    const wanted = attempt === 0 ? undefined : attempt;
    const how = { follow, whole: true, lossless: this.wanted.lossless, relayed: false };
    const request = { jobId: this.jobId, attempt: wanted, stdoutPosition, stderrPosition, ...how };
    for await (const response of this.modules.jobLogs.read(request, signal)) {
      const taken = this.take(response);
      if (taken === undefined) continue;
      this.waitedMs = 0;
      yield taken;
    }
  }

  /**
   * Points the cursor at the attempt whose output is read next. A job record keeps only its most recent attempts, so
   * older attempts are skipped.
   */
  private selectAttempt({ attempts }: JobRecord): void {
    const { attempt } = this.cursor;
    const first = attempts[0]?.attempt ?? 1;
    if (attempt === 0) this.cursor = { ...this.cursor, attempt: attempts.at(-1)?.attempt ?? first };
    else if (this.wanted.attempt === undefined && attempt < first) this.goTo(first);
  }

  /**
   * Decides what to do after one attempt's output has been read. If the job has a later attempt to read, also moves the
   * cursor to that attempt.
   */
  private nextStep(job: JobRecord): 'done' | 'next' | 'retry' | 'wait' {
    const record = job.attempts.find(({ attempt }) => attempt === this.cursor.attempt);
    // The attempt's output has ended, but this coordinator's job record may lag and still show the attempt as running.
    // In that case, retry until the record has caught up.
    if (record !== undefined && record.finishedAtMs === undefined) return isFinal(job) ? 'done' : 'retry';
    if (this.wanted.attempt !== undefined) return 'done';
    const later = job.attempts.find(({ attempt }) => attempt > this.cursor.attempt);
    if (later === undefined) return isFinal(job) ? 'done' : 'wait';
    this.goTo(later.attempt);
    return 'next';
  }

  private take(response: WireGetJobLogsResponseInput): ChunkWithCursor | undefined {
    const { attempt = this.cursor.attempt } = response;
    if (attempt < this.cursor.attempt) return undefined;
    if (attempt > this.cursor.attempt && this.cursor.attempt > 0) this.goTo(attempt);
    this.cursor = { ...this.cursor, attempt };
    const stream: LogStreamName = response.stream === 'LOG_STREAM_STDERR' ? 'stderr' : 'stdout';
    const data = Buffer.from((response.data ?? '') as Uint8Array);
    const position = Number(response.position ?? 0);
    const reached = this.cursor[stream];
    const seen = Math.max(0, reached - position);
    const isGap = response.truncated === true && data.length === 0 && position > reached;
    if (data.length <= seen && !isGap) return undefined;
    const truncated = position > reached || (response.truncated === true && seen === 0);
    const rest = { data: data.subarray(seen), position: String(position + seen), truncated };
    this.cursor = { ...this.cursor, [stream]: position + data.length };
    return { chunk: { ...response, ...rest }, stream, cursor: this.cursor };
  }

  private goTo(attempt: number): void {
    this.cursor = { attempt, stdout: 0, stderr: 0 };
    this.waitedMs = 0;
  }

  private async job(): Promise<JobRecord> {
    const job = await this.modules.findJob(this.jobId);
    if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId: this.jobId });
    return job;
  }
}

/** Waits for one polling interval, or until `signal` aborts. */
export function pause(timers: Timers, signal: AbortSignal): Promise<void> {
  return sleep(timers, POLL_INTERVAL_MS, signal);
}

const CURSOR_ID = /^(\d{1,10})-(\d{1,16})-(\d{1,16})$/;

/** Formats a cursor as the id of a server-sent event. */
export function cursorToId({ attempt, stdout, stderr }: LogCursor): string {
  return `${String(attempt)}-${String(stdout)}-${String(stderr)}`;
}

/** Parses the id of a server-sent event back into a position in a job's output. Undefined if the id is invalid. */
export function cursorFromId(id: string): LogCursor | undefined {
  const match = CURSOR_ID.exec(id);
  if (match === null) return undefined;
  const [attempt = 0, stdout = 0, stderr = 0] = match.slice(1).map(Number);
  return [attempt, stdout, stderr].every(Number.isSafeInteger) && attempt > 0 ? { attempt, stdout, stderr } : undefined;
}
