import type { AppliedEntry, CommandEnvelope, JobId, JobRecord, JobsView } from '@synod/jobs';

/** An entry of the log, with its replies and events. */
export interface LogEntry {
  readonly commands: readonly CommandEnvelope[];
  /** For each command, true if the log has had it before. */
  readonly isResent: readonly boolean[];
  readonly applied: AppliedEntry;
}

/** What an entry has done to a job. */
export interface JobChange {
  /** Undefined if the entry has created the job. */
  readonly before: JobRecord | undefined;
  readonly after: JobRecord;
  /** True if the entry has retried the finished job, or has emptied the job's journal for a corrected payload. */
  readonly wasRetried: boolean;
}

/** Describes what an entry has done to the handler jobs among `jobIds`. `view` must have applied the entry. */
export function handlerJobChanges(
  jobIds: Iterable<JobId>,
  { retired, events }: AppliedEntry,
  view: JobsView,
  findBefore: (jobId: JobId) => JobRecord | undefined,
): JobChange[] {
  return [...jobIds].flatMap((jobId) => {
    const after = view.job(jobId) ?? retired.findLast((job) => job.jobId === jobId);
    if (after?.spec.task.kind !== 'handler') return [];
    const before = findBefore(jobId);
    const has = (type: 'jobReopened' | 'jobChanged') =>
      events.some((event) => event.type === type && event.jobId === jobId);
    const wasRetried = has('jobReopened') || (has('jobChanged') && before?.journal?.scope !== after.journal?.scope);
    return { before, after, wasRetried };
  });
}
