import type { CancelTimer, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import type { WireGetJobLogsResponseInput } from '@synod/wire';
import type { JobLogs } from './job-logs.js';
import { isLogIncomplete } from './recorded-output.js';
import { isFinal } from '../../kernel/state/job-lookup.js';

export type LogStreamName = 'stdout' | 'stderr';

/** How far a reader is: the attempt, and the bytes of each of its streams. */
export interface LogCursor {
  /** 0: the current one. */
  readonly attempt: number;
  readonly stdout: number;
  readonly stderr: number;
}

export interface LogFollowerModules {
  readonly jobLogs: Pick<JobLogs, 'read'>;
  readonly findJob: (jobId: string) => Promise<JobRecord | undefined>;
  readonly timers: Timers;
}

/** A part of the output that was not given before, and the place behind it. */
export interface ChunkWithCursor {
  readonly chunk: WireGetJobLogsResponseInput & { readonly data: Buffer };
  readonly stream: LogStreamName;
  readonly cursor: LogCursor;
}

/** How long the end of an output is asked for that can't be had: its worker may be on its way back. */
const COMPLETION_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 200;
/**
 * Output of a job, each byte once, from a place on and across its attempts, until the job has ended and all of it was given. It ends with
 * an error rather than early: `LOG_INCOMPLETE` when the end of an attempt's output can't be had.
 */
export class LogFollower {
  private cursor: LogCursor;
  private waitedMs = 0;

  constructor(
    private readonly jobId: string,
    from: LogCursor,
    /** `attempt`: of this one alone; undefined: go on with those that follow. */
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
      // It may be long until the job runs again: its worker isn't asked meanwhile.
      while (outcome === 'wait' && !signal.aborted) {
        await this.pause(signal);
        outcome = this.nextStep(await this.job());
      }
      if (outcome === 'done') return;
      if (outcome === 'retry') await this.pause(signal);
    }
  }

  /** False when the end isn't to be had at the moment. */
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

  /** What there is at the moment of the attempt at this place. */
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

  /** To the attempt that is to be read: a record keeps the last ones only. */
  private selectAttempt({ attempts }: JobRecord): void {
    const { attempt } = this.cursor;
    const first = attempts[0]?.attempt ?? 1;
    if (attempt === 0) this.cursor = { ...this.cursor, attempt: attempts.at(-1)?.attempt ?? first };
    else if (this.wanted.attempt === undefined && attempt < first) this.goTo(first);
  }

  /** Whether the attempt was read to its end, and what comes then. */
  private nextStep(job: JobRecord): 'done' | 'next' | 'retry' | 'wait' {
    const record = job.attempts.find(({ attempt }) => attempt === this.cursor.attempt);
    // This replica may not know yet that it has ended.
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

  private pause(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const cancel: CancelTimer = this.modules.timers.after(POLL_INTERVAL_MS, end);
      signal.addEventListener('abort', end, { once: true });
    });
  }
}

const CURSOR_ID = /^(\d{1,10})-(\d{1,16})-(\d{1,16})$/;

/** A place as the id of an event. */
export function cursorToId({ attempt, stdout, stderr }: LogCursor): string {
  return `${String(attempt)}-${String(stdout)}-${String(stderr)}`;
}

/** Undefined for what is no such id. */
export function cursorFromId(id: string): LogCursor | undefined {
  const match = CURSOR_ID.exec(id);
  if (match === null) return undefined;
  const [attempt = 0, stdout = 0, stderr = 0] = match.slice(1).map(Number);
  return [attempt, stdout, stderr].every(Number.isSafeInteger) && attempt > 0 ? { attempt, stdout, stderr } : undefined;
}
