import type { AttemptRecord } from '@synod/jobs';
import { failedPrecondition, RpcError, unavailable } from '@synod/rpc';
import type { WireGetJobLogsResponseInput } from '@synod/wire';

/** A job record keeps at most this many bytes from the end of each stream. A shorter tail is the whole output. */
const MAX_TAIL_BYTES = 4_096;

/**
 * A fallback for when the worker is gone. The attempt's record keeps the last few KiB (the tail) of stdout and stderr,
 * and this yields what they hold after the given offsets.
 *
 * Returns false if output may be missing. That happens when a stream was partly read and is longer than its tail: the
 * tail's offset is then unknown, so it can't be joined to what was already read.
 */
export function* recordedTail(
  { attempt, end }: AttemptRecord,
  { stdout, stderr }: { readonly stdout: number; readonly stderr: number },
): Generator<WireGetJobLogsResponseInput, boolean> {
  const streams = [
    { stream: 'LOG_STREAM_STDOUT', tail: end?.stdoutTail ?? '', from: stdout },
    { stream: 'LOG_STREAM_STDERR', tail: end?.stderrTail ?? '', from: stderr },
  ] as const;
  let isComplete = true;
  for (const { stream, tail, from } of streams) {
    const data = Buffer.from(tail, 'base64');
    const truncated = data.length >= MAX_TAIL_BYTES;
    if (truncated && from > 0) isComplete = false;
    else if (data.length > from) yield { attempt, stream, position: from, data: data.subarray(from), truncated };
  }
  return isComplete;
}

const REASON = 'LOG_INCOMPLETE';

export function isLogIncomplete(error: unknown): boolean {
  return error instanceof RpcError && error.facts.reason === REASON;
}

export function logIncomplete(jobId: string): Error {
  return unavailable(
    REASON,
    `The end of the output of job ${jobId} is unavailable: its worker does not answer. Try again.`,
  );
}

export function logHasGap(jobId: string): Error {
  return failedPrecondition(REASON, `A part of the output of job ${jobId} is gone. Without lossless you get the rest.`);
}
