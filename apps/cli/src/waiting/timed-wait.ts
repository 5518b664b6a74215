import { SynodClientError, type Job } from '@synod/client';
import { formatDuration, option } from '@synod/config';
import { CliError, EXIT } from '../errors/failure.js';
import type { CliSession } from '../session/session.js';
import { jobEnd } from './waiting.js';

/** The value of a `--timeout` flag that limits a wait. */
export const waitTimeout = option.durationMs({ summary: '', minMs: 1, maxMs: 3_650 * 86_400_000 });

/** Waits for a job to finish. @throws CliError `waitedTooLong` if the timeout expires first */
export async function waitForJob(session: CliSession, jobId: string, timeoutMs: number | undefined): Promise<Job> {
  try {
    return await jobEnd(
      session,
      jobId,
      session.client.wait(jobId, { loadResult: session.structured, ...(timeoutMs !== undefined && { timeoutMs }) }),
    );
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code !== 'waitTimedOut') throw error;
    const message = `job ${jobId} has not ended within ${formatDuration(timeoutMs ?? 0)}; it goes on`;
    throw new CliError('waitedTooLong', message, EXIT.timedOut);
  }
}
