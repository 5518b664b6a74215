import { BUDGET_SHARES, parseJobId } from '@synod/jobs';
import type { Command, JobId, JobRecord, JobsOptions } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

/** A job may bring along its parents, its caller, its `onFailure` job, or the next job of its schedule or key. */
const JOBS_PER_NAMED_JOB = 4;

/**
 * Checks that an entry has read and changed no more jobs than its budget and its commands allow (ADR 0086). The check
 * knows none of the state machine's loops.
 */
export function checkBoundedWork(entry: ObservedEntry, { maxJobsPerSlice }: JobsOptions): void {
  const { commands, usedJobIds } = entry;
  const budget = BUDGET_SHARES * maxJobsPerSlice;
  if (usedJobIds.size <= budget) return;
  const named = commands.reduce((sum, { body }) => sum + Math.max(1, countNamedJobs(body)), 0);
  const work = [...usedJobIds].filter((jobId) => !isNamedIndirectly(entry, jobId)).length;
  expectThat(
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

function isNamedIndirectly(entry: ObservedEntry, jobId: JobId): boolean {
  // An earlier command has named the jobs of a large submission, and has reserved their ids.
  const isCreated = entry.events.some((event) => event.type === 'jobSubmitted' && event.jobId === jobId);
  if (isCreated && parseJobId(jobId)?.slot !== entry.slot) return true;
  const job = entry.retired.find((retired) => retired.jobId === jobId) ?? entry.view.job(jobId);
  return entry.commands.some(({ body }) => isInFamily(body, job));
}

/** A retry and a deletion take effect for a whole family of jobs or not at all. A deleted job has no record. */
function isInFamily({ type }: Command, job: JobRecord | undefined): boolean {
  if (type === 'retryJob' || type === 'redriveQueue') return job?.calledBy !== undefined;
  return type === 'deleteJob' && job === undefined;
}
