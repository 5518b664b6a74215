import { resultOf, SynodClientError, type Job } from '@synod/client';
import { EXIT } from '../errors/failure.js';
import type { CliSession } from '../session/session.js';

/**
 * Returns the exit status for a job that was printed as JSON or YAML. If its stored result is missing from that output,
 * the status is a failure, and the cause is printed.
 */
export function statusOfResult(session: CliSession, job: Job): number {
  const last = job.attempts.at(-1);
  if (!session.structured || last?.resultRef === undefined || last.result.length > 0) return EXIT.ok;
  try {
    resultOf(job);
  } catch (error) {
    if (!(error instanceof SynodClientError)) throw error;
    session.note(error.message);
  }
  return EXIT.failure;
}
