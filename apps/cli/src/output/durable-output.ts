import { SynodClientError, type Attempt, type Job, type LogChunk, type LogOptions } from '@synod/client';
import { counted } from '../text/counted.js';
import type { CliSession } from '../session/session.js';

/** How long to wait for the job's record. Output can be read without a quorum, and the record can't. */
const LOOKUP_DEADLINE_MS = 2_000;

/** Returns the job if it has a journal, and otherwise undefined. A failure is left to the call that reads the output. */
export async function findDurableJob({ client }: CliSession, jobId: string): Promise<Job | undefined> {
  try {
    const job = await client.get(jobId, { deadlineMs: LOOKUP_DEADLINE_MS });
    return job.journal === undefined ? undefined : job;
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}

/**
 * Yields the output of all attempts of a job, oldest first. A handler with durable steps continues in a new attempt
 * after each wait, so its latest attempt has only the last part of its output.
 */
export async function* outputOfAllAttempts(
  session: CliSession,
  { jobId, attempts }: Job,
  options: LogOptions,
): AsyncGenerator<LogChunk, void, undefined> {
  const { client } = session;
  const lastAttempt = attempts.at(-1)?.attempt ?? 0;
  const dropped = lastAttempt - attempts.length;
  if (dropped > 0) session.note(`the output of ${counted(dropped, 'earlier attempt', 'earlier attempts')} is not kept`);
  for (const { attempt } of attempts.slice(0, -1).filter(mayHaveOutput)) {
    try {
      yield* client.logs(jobId, { attempt });
    } catch (error) {
      // The worker of an attempt that ran before a long sleep is often gone.
      if (!(error instanceof SynodClientError) || error.facts.reason !== 'LOG_INCOMPLETE') throw error;
      session.note(`some output of attempt ${attempt} is missing: ${error.message}`);
    }
  }
  yield* client.logs(jobId, { ...options, fromAttempt: lastAttempt });
}

/** The record of a finished attempt holds the end of its output, unless the attempt was lost. */
function mayHaveOutput({ state, stdoutTail, stderrTail }: Attempt): boolean {
  return state === 'lost' || stdoutTail.length > 0 || stderrTail.length > 0;
}
