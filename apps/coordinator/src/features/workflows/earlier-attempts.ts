import { MAX_KEPT_ATTEMPTS } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { FindJob, FoundAttempt } from '../../kernel/state/job-lookup.js';

/**
 * Adds the attempts from before a retry to the record of a workflow step or array task. Each retry of the parent creates
 * a new child job, which continues the attempt numbers and names the job before it. The added attempts say which job
 * they belong to, because their output is stored under that job's id. Until the child has run again, they are also
 * its latest attempts, and so must not offer a result.
 */
export async function withEarlierAttempts(findJob: FindJob, job: JobRecord): Promise<JobRecord> {
  let previous = job.parts === undefined ? job.part?.previous : undefined;
  if (previous === undefined) return job;
  let attempts: readonly FoundAttempt[] = job.attempts;
  for (let found = 0; previous !== undefined && found < MAX_KEPT_ATTEMPTS; found += 1) {
    const oldest = attempts[0]?.attempt ?? Infinity;
    if (oldest === 1 || attempts.length >= MAX_KEPT_ATTEMPTS) break;
    const earlier: JobRecord | undefined = await findJob(previous.jobId);
    if (earlier === undefined) break;
    const added = earlier.attempts.filter(({ attempt }) => attempt < oldest);
    attempts = [...added.map((attempt) => ({ jobId: earlier.jobId, ...attempt })), ...attempts];
    previous = earlier.part?.previous;
  }
  const kept = attempts.slice(-MAX_KEPT_ATTEMPTS);
  return { ...job, attempts: job.attempts.length === 0 ? kept.map(withoutProducts) : kept };
}

/** Returns the attempt without its result and its outputs. */
export function withoutProducts(attempt: FoundAttempt): FoundAttempt {
  if (attempt.end === undefined) return attempt;
  const { resultRef: _resultRef, outputs: _outputs, resultMasked: _resultMasked, ...end } = attempt.end;
  return { ...attempt, end: { ...end, result: '' } };
}
