import { ContractError, RequestRefusedError } from '@synod/contracts';
import type { JobLogsQuery } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';
import { isFinal, lastAttempt } from '../../kernel/state/job-lookup.js';
import type { RpcContext } from '../../api/rpc-context.js';

/**
 * Throws `jobUnknown`, or `invalidRequest` for an attempt that the job doesn't have, whose output would be empty. Who follows may wait for the
 * next one, or be so far behind that the record has dropped the one it reads. (It isn't NOT_FOUND: clients take that for a replica that lags, and
 * ask again.) Of use behind the read gate only.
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
