import { callUnary } from '@synod/rpc';
import { readGetJobLinesResponse, writeGetJobLinesRequest } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import type { LogStreamName } from './types.js';

export interface LinesQuery {
  /** Default: the last. */
  readonly attempt?: number | undefined;
  /** Default: both, by the time of arrival. */
  readonly stream?: LogStreamName | undefined;
  /** The place, in bytes of each stream; it may lie within a line. Default: the start, or with `tail` the end. */
  readonly stdoutPosition?: number | undefined;
  readonly stderrPosition?: number | undefined;
  /** This many lines from the place on: up to 10,000; default 200. */
  readonly limit?: number | undefined;
  /** Instead: the last lines before the place. */
  readonly tail?: number | undefined;
  /** Only lines with this text, in upper or lower case. One call looks through about 16 MiB. */
  readonly search?: string | undefined;
}

export interface LogLine {
  readonly stream: LogStreamName;
  readonly position: number;
  /** Without its end of line. A line of more than 16 KiB may come in several parts. */
  readonly text: string;
  readonly timeMs: number | undefined;
  /** It has no end of line, or none yet. */
  readonly partial: boolean;
}

/** The part of a stream that was looked at. */
export interface LogSpan {
  /** The place to go on from with `tail`. */
  readonly from: number;
  /** The place to go on from with `limit`. It lies before a last line that may still grow, which then comes again. */
  readonly to: number;
  /** Of all that the attempt wrote. */
  readonly sizeBytes: number;
  /** Older output was looked for, and is no longer kept. */
  readonly truncated: boolean;
}

export interface JobLines {
  /** 0: the job has had none yet. */
  readonly attempt: number;
  /** Oldest first; about 1 MiB at the most. */
  readonly lines: readonly LogLine[];
  readonly stdout: LogSpan;
  readonly stderr: LogSpan;
  /** The attempt has ended: the sizes are final. */
  readonly ended: boolean;
  /** There is more to look at in the direction that was read. */
  readonly more: boolean;
}

const EMPTY: LogSpan = { from: 0, to: 0, sizeBytes: 0, truncated: false };
/** The worker has to be asked, for a search several times. */
const ENOUGH_MS = 5_000;

export async function getLines(
  calls: Calls,
  jobId: string,
  query: LinesQuery,
  options: CallOptions,
): Promise<JobLines> {
  const request = writeGetJobLinesRequest(checked('GetJobLinesRequest', { ...query, jobId }));
  const response = await calls.withFailover(({ jobs }, once) => callUnary(jobs, 'getJobLines', request, once), {
    ...options,
    enoughMs: ENOUGH_MS,
  });
  const { stdout = EMPTY, stderr = EMPTY, ...rest } = readGetJobLinesResponse(response);
  return { ...rest, stdout, stderr };
}
