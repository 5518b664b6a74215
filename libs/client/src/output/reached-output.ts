import { readGetJobLogsResponse, type WireGetJobLogsResponse } from '@synod/wire';
import { clientError } from '../errors.js';
import type { Job, LogChunk, LogStreamName, LogTime } from '../generated/api-types.js';
import type { LogOptions } from '../types.js';

/**
 * How many of the most recently read bytes to remember for each stream. A job's record stores the end of the job's
 * output. If the remembered bytes match that end, all output has been read.
 */
const KEPT_BYTES = 4_096;
/**
 * The most bytes that a job's record stores from the end of stdout, and likewise of stderr. A stored tail that is
 * shorter than this is therefore the stream's entire output.
 */
const CUT_TAIL_BYTES = 4_096;

const STREAMS: readonly LogStreamName[] = ['stdout', 'stderr'];

/** Tracks how much of a job's output was read: the attempt, and each stream's position and trailing bytes. */
export class ReachedOutput {
  private positions: { stdout: number; stderr: number };
  private lastBytes = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };

  /**
   * `attempt` is the attempt to read, or 0 for the job's current one. `positions` holds the byte offset at which to
   * start in stdout and in stderr.
   */
  constructor(
    private attempt: number,
    positions: NonNullable<LogOptions['positions']> = {},
  ) {
    const { stdout = 0, stderr = 0 } = positions;
    this.positions = { stdout, stderr };
  }

  request(): { attempt: number; stdoutPosition: number; stderrPosition: number } {
    return { attempt: this.attempt, stdoutPosition: this.positions.stdout, stderrPosition: this.positions.stderr };
  }

  goTo(attempt: number): void {
    this.attempt = attempt;
    this.positions = { stdout: 0, stderr: 0 };
    this.lastBytes = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
  }

  /** Returns the unread part of a response, or undefined if all of it was already read. */
  take(wire: WireGetJobLogsResponse): LogChunk | undefined {
    const response = readGetJobLogsResponse(wire);
    const { stream, position } = response;
    if (response.attempt < this.attempt) return undefined;
    // Attempt 0 means that the caller asked for whichever attempt is current. The response says which attempt that is.
    // Record its number without resetting the byte offsets that the caller asked for.
    if (this.attempt === 0) this.attempt = response.attempt;
    if (response.attempt > this.attempt) this.goTo(response.attempt);
    const reached = this.positions[stream];
    const seen = Math.max(0, reached - position);
    if (response.data.length <= seen && !(response.truncated && response.data.length === 0)) return undefined;
    const truncated = position > reached || (response.truncated && seen === 0);
    const chunk = this.advance(stream, position + seen, response.data.subarray(seen), truncated, response.times);
    const { truncatedReason } = response;
    return truncated && truncatedReason !== undefined ? { ...chunk, truncatedReason } : chunk;
  }

  private advance(
    stream: LogStreamName,
    position: number,
    data: Uint8Array,
    truncated: boolean,
    times: readonly LogTime[] = [],
  ): LogChunk {
    this.positions[stream] = position + data.length;
    const last = truncated || data.length >= KEPT_BYTES ? data : Buffer.concat([this.lastBytes[stream], data]);
    // Copy the bytes, because a view would keep the whole message in memory.
    this.lastBytes[stream] = Buffer.from(last.subarray(-KEPT_BYTES));
    return { attempt: this.attempt, stream, position, data, truncated, times };
  }

  /**
   * Returns the number of the job's next attempt, after the attempt whose output is being read. Returns undefined if
   * there is no later attempt.
   */
  attemptAfter(job: Job): number | undefined {
    return job.attempts.find(({ attempt }) => this.attempt > 0 && attempt > this.attempt)?.attempt;
  }

  /**
   * Returns true if the job's output was read to its end. To decide, it compares the last bytes read with the end of
   * the output that the job's record stores. The record stores no output for a lost attempt, so a lost attempt always
   * counts as fully read.
   */
  isComplete(job: Job): boolean {
    return STREAMS.every((stream) => {
      const tail = this.tailOf(job, stream);
      if (tail === undefined) return true;
      if (tail.length > this.positions[stream]) return false;
      const last = this.lastBytes[stream];
      const compared = Math.min(tail.length, last.length);
      return last.subarray(last.length - compared).equals(tail.subarray(tail.length - compared));
    });
  }

  /**
   * Yields the rest of the output, taken from the last bytes of output that the job's record stores.
   * @throws SynodClientError `unavailable` if more output is unread than the record stores
   */
  *remainder(job: Job): Generator<LogChunk, void, undefined> {
    for (const stream of STREAMS) {
      const tail = this.tailOf(job, stream);
      const position = this.positions[stream];
      if (tail !== undefined && tail.length < CUT_TAIL_BYTES && tail.length > position)
        yield this.advance(stream, position, tail.subarray(position), false);
    }
    if (!this.isComplete(job))
      throw clientError(
        'unavailable',
        `the end of the output of job ${job.jobId} is unavailable: its worker does not respond`,
      );
  }

  private tailOf(job: Job, stream: LogStreamName): Buffer | undefined {
    const attempt = this.attempt === 0 ? job.attempts.at(-1) : job.attempts.find((it) => it.attempt === this.attempt);
    if (attempt === undefined || attempt.finishedAtMs === undefined || attempt.state === 'lost') return undefined;
    // What is left of cleared output needn't match what was read before.
    if (attempt.outputCleared) return undefined;
    return Buffer.from(stream === 'stdout' ? attempt.stdoutTail : attempt.stderrTail);
  }
}
