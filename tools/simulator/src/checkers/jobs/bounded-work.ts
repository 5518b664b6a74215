import { assert } from '@synod/base';
import { BUDGET_SHARES, DEFAULT_JOBS_OPTIONS, parseJobId } from '@synod/jobs';
import type { Command, JobId, JobRecord } from '@synod/jobs';
import type { CheckedEntry } from '../../fuzzer/checks/entry-checks.js';

/** A job may bring along its parents, its caller, its `onFailure` job, or the next job of its schedule or key. */
const JOBS_PER_NAMED_JOB = 4;

/**
 * Checks that an entry has read and changed no more jobs than its budget and its commands allow (ADR 0086). The check
 * knows none of the state machine's loops.
 */
export function checkBoundedWork(entry: CheckedEntry): void {
  const { commands, options, usedJobIds } = entry;
  const budget = BUDGET_SHARES * (options.maxJobsPerSlice ?? DEFAULT_JOBS_OPTIONS.maxJobsPerSlice);
  if (usedJobIds.size <= budget) return;
  const named = commands.reduce((sum, { body }) => sum + Math.max(1, countNamedJobs(body)), 0);
  const work = [...usedJobIds].filter((jobId) => !isNamedIndirectly(entry, jobId)).length;
  assert(
    work <= budget + JOBS_PER_NAMED_JOB * named,
    'the work of an entry is at most its budget plus the jobs that its commands name',
    () => `${work} jobs, a budget of ${budget}, and ${named} named by ${commands.map(({ body }) => body.type).join()}`,
  );
}

/** Counts the job ids, the definitions of new jobs and the scheduled times anywhere in a command. */
function countNamedJobs(command: Command): number {
  let count = 0;
  JSON.stringify(command, (key, value: unknown) => {
    if (key === 'jobId') count += 1;
    if ((key === 'specs' || key === 'nominalMs') && Array.isArray(value)) count += value.length;
    return value;
  });
  return count;
}

function isNamedIndirectly({ commands, applied, machine }: CheckedEntry, jobId: JobId): boolean {
  // An earlier command has named the jobs of a large submission, and has reserved their ids.
  const isCreated = applied.events.some((event) => event.type === 'jobSubmitted' && event.jobId === jobId);
  if (isCreated && parseJobId(jobId)?.slot !== applied.slot) return true;
  const job = applied.retired.find((retired) => retired.jobId === jobId) ?? machine.job(jobId);
  return commands.some(({ body }) => isInFamily(body, job));
}

/** A retry and a deletion take effect for a whole family of jobs or not at all. A deleted job has no record. */
function isInFamily({ type }: Command, job: JobRecord | undefined): boolean {
  if (type === 'retryJob' || type === 'redriveQueue') return job?.calledBy !== undefined;
  return type === 'deleteJob' && job === undefined;
}
