import { readProgressLine, SynodClientError } from '@synod/client';
import type { Job, ProgressMark, SynodClient } from '@synod/client';

/** How long to wait for a worker's output. `job show` must answer even if the worker is gone. */
const OUTPUT_DEADLINE_MS = 2_000;
/** How many matching lines to fetch. The search also finds lines that only mention a progress line. */
const CANDIDATE_LINES = 10;

/**
 * Returns the latest progress that the job's last attempt reported. For a finished attempt, only the end of its output
 * is searched, which the job's record holds. Returns undefined if there is none, or if the output can't be read.
 */
export async function latestProgress(client: SynodClient, { jobId, attempts }: Job): Promise<ProgressMark | undefined> {
  const last = attempts.at(-1);
  if (last === undefined) return undefined;
  if (last.state !== 'running') return lastMark(Buffer.from(last.stdoutTail).toString().split('\n'));
  try {
    const query = { attempt: last.attempt, stream: 'stdout', search: '[progress ', tail: CANDIDATE_LINES } as const;
    const { lines } = await client.lines(jobId, query, { deadlineMs: OUTPUT_DEADLINE_MS });
    return lastMark(lines.map(({ text }) => text));
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}

function lastMark(lines: readonly string[]): ProgressMark | undefined {
  return lines.map(readProgressLine).findLast((mark) => mark !== undefined);
}
