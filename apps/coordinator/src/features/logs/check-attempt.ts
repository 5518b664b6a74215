import { ContractError, RequestRefusedError } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { isFinal, lastAttempt } from '../../kernel/state/job-lookup.js';
import type { RpcContext } from '../../api/rpc-context.js';

/**
 * Returns the job, after checking that the attempt whose output is requested exists. Call this only after
 * `reads.pass()`, which waits until this replica is up to date.
 *
 * Throws `jobUnknown` for an unknown job. Throws `invalidRequest` for an unknown attempt, because its output would
 * otherwise just look empty. (NOT_FOUND would be wrong here: clients take that to mean a lagging replica, and retry.)
 *
 * With `follow`, the request may also name a future attempt, or an old one that the job record no longer lists.
 */
export async function checkAttempt(
  { findJob }: Pick<RpcContext, 'findJob'>,
  { jobId, attempt, follow }: Pick<JobLogsQuery, 'jobId' | 'attempt' | 'follow'>,
): Promise<JobRecord> {
  const job = await findJob(jobId);
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  if (attempt === undefined || job.attempts.some((known) => known.attempt === attempt)) return job;
  const last = lastAttempt(job)?.attempt ?? 0;
  if (follow && (attempt < last || !isFinal(job))) return job;
  const known = last === 0 ? 'has not run yet' : `has ${job.attempts.map((it) => it.attempt).join(', ')}`;
  const description = `is not an attempt of job ${jobId}, which ${known}`;
  throw new ContractError(
    { code: 'invalidRequest', violations: [{ field: 'attempt', description }] },
    `attempt: ${description}.`,
  );
}
