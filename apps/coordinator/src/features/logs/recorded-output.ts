import type { AttemptRecord } from '@synod/jobs';
import { apiError, RpcError, rpcError } from '@synod/rpc';
import type { WireGetJobLogsResponseInput } from '@synod/wire';

/**
 * The most bytes that a job record keeps from the end of stdout, and likewise from stderr. A shorter stored output was
 * therefore not truncated.
 */
export const MAX_TAIL_BYTES = 4_096;

/**
 * Yields an attempt's output from its job record, for when the worker that ran it is gone. The record keeps only the
 * last few KiB of stdout and of stderr. Output before the given offsets, which the caller has already read, is skipped.
 * `truncatedReason` goes with a stream of which only the end is left.
 *
 * Returns false if output may be missing. That happens if the caller has read part of a stream and the record holds
 * only that stream's end. The record doesn't say at which offset that end begins, so the two parts can't be joined.
 */
export function* recordedTail(
  { attempt, end, outputCleared }: AttemptRecord,
  { stdout, stderr }: { readonly stdout: number; readonly stderr: number },
  truncatedReason: string | undefined,
): Generator<WireGetJobLogsResponseInput, boolean> {
  const streams = [
    { stream: 'LOG_STREAM_STDOUT', tail: end?.stdoutTail ?? '', from: stdout },
    { stream: 'LOG_STREAM_STDERR', tail: end?.stderrTail ?? '', from: stderr },
  ] as const;
  let isComplete = true;
  for (const { stream, tail, from } of streams) {
    const data = Buffer.from(tail, 'base64');
    const truncated = !outputCleared && data.length >= MAX_TAIL_BYTES;
    if (truncated && from > 0) isComplete = false;
    else if (truncated) yield { attempt, stream, position: 0, data, truncated, truncatedReason };
    else if (data.length > from) yield { attempt, stream, position: from, data: data.subarray(from), truncated };
  }
  return isComplete;
}

const REASON = 'LOG_INCOMPLETE';

export function isLogIncomplete(error: unknown): boolean {
  return error instanceof RpcError && error.facts.reason === REASON;
}

export function logIncomplete(jobId: string): Error {
  return apiError(
    REASON,
    `The end of the output of job ${jobId} is unavailable: its worker does not answer. Try again.`,
  );
}

export function logHasGap(jobId: string): Error {
  return rpcError(
    'FAILED_PRECONDITION',
    REASON,
    `A part of the output of job ${jobId} is gone. With lossless=false you get the rest.`,
  );
}

export function logJoinsAttempts(jobId: string): Error {
  return rpcError('FAILED_PRECONDITION', REASON, `The output of job ${jobId} is from several attempts.`);
}
