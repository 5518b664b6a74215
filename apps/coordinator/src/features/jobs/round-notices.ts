// A job that has restarted has two payloads. A retry runs with that of the current round, and a copy with the submitted
// one. Users may expect either, so both say which they use.
import { hasLaterPayload } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';

/** Returns the notice for a retry in which `count` jobs keep the payload of a restart, including `job` if it has one. */
export function retryPayloadNotice(job: JobRecord, count: number): string {
  const others = count === 1 ? 'A child job or called job keeps' : `${count} child jobs or called jobs keep`;
  const subject = hasLaterPayload(job) ? `The job is in round ${(job.journal?.restarts ?? 0) + 1}, and keeps` : others;
  const remedy = lacksSubmittedPayload(job) ? 'submit the job again.' : `run: synod job resubmit ${job.jobId}`;
  return `${subject} the payload of the last restart, so earlier rounds don't run again. To start from the submitted payload, ${remedy}`;
}

export function copyPayloadWarnings(job: JobRecord): string[] {
  if (!hasLaterPayload(job)) return [];
  return lacksSubmittedPayload(job)
    ? ['the copy has the payload of the last restart, because version 0.4 did not keep the submitted one']
    : [`job ${job.jobId} has restarted, and its copy repeats all rounds from the submitted payload`];
}

function lacksSubmittedPayload({ journal }: JobRecord): boolean {
  return journal?.restarts !== undefined && journal.submitted === undefined;
}
