import { RequestRefusedError } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { isFinal, lastAttempt } from '../../kernel/state/job-lookup.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { invalidField } from './request-errors.js';

/**
 * Looks up the job whose output is requested, and checks that the requested attempt exists. First await `reads.pass()`,
 * which waits until this replica is up to date.
 *
 * Throws `jobUnknown` for an unknown job. Throws `invalidRequest` for an unknown attempt, which would otherwise look
 * like an attempt without output. That error is not NOT_FOUND, because clients retry after NOT_FOUND.
 *
 * A request with `follow` may also name a future attempt, or an old one that the job record no longer lists.
 */
export async function checkAttempt(
  { findJob }: Pick<RpcContext, 'findJob'>,
  { jobId, attempt, follow, cursor }: Pick<JobLogsQuery, 'jobId' | 'attempt' | 'follow' | 'cursor'>,
): Promise<JobRecord> {
  const job = await findJob(jobId);
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  if (cursor && job.parts === undefined)
    throw invalidField('cursor', `is only for a workflow or an array, and ${jobId} is neither: give byte positions`);
  if (attempt === undefined || job.attempts.some((known) => known.attempt === attempt)) return job;
  const last = lastAttempt(job)?.attempt ?? 0;
  if (follow && job.parts === undefined && (attempt < last || !isFinal(job))) return job;
  throw invalidField('attempt', `is not an attempt of job ${jobId}, which ${attemptsText(job)}`);
}

function attemptsText(job: JobRecord): string {
  const { jobId, parts, attempts } = job;
  if (parts !== undefined) return `has child jobs instead of attempts: name one of them as ${jobId}.NAME`;
  if (attempts.length > 0) return `has ${attempts.map(({ attempt }) => attempt).join(', ')}`;
  return isFinal(job) ? 'ended without one, or whose attempts are no longer kept' : 'has not run yet';
}
