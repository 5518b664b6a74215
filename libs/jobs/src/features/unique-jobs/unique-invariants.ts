import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { hasStarted, hasUniqueKey } from '../../model/tables/jobs/unique-keys.js';
import { waitProperties } from '../../model/records/jobs/wait-reasons.js';
import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { mintJobId } from '../../model/records/jobs/job-id.js';
import { keyStepOf } from '../../model/records/workflows/step-graph.js';

/**
 * Checks the invariants of unique jobs.
 *
 * - U1: A key has at most one started and one pending job, and the index holds exactly these.
 * - U2: A pending job waits while its key has a started job, and waits for its key no longer than that.
 * - U3: As an exception to U1, several started jobs may share a key. At most one of them is ready or has an attempt.
 * - U4: An unfinished job with `uniqueForMs` has its key reserved, and the reservations of finished jobs expire.
 *   Only a step with `keep.freesKey` can free the key of an unfinished workflow.
 */
export function checkUniqueJobs(state: JobsState): void {
  const { jobs } = state;
  const { unique } = jobs;
  let count = 0;
  for (const job of jobs.values()) {
    const jobId = () => job.jobId;
    const { waitsOnlyForKey } = waitProperties(job.waitReason);
    assert(!waitsOnlyForKey || unique.isBlocked(job), 'U2 no job waits for a free key', jobId);
    if (!hasUniqueKey(job.terms) || FINAL_JOB_STATES.has(job.state)) continue;
    const indexed = hasStarted(job) ? unique.started(job.terms) : unique.pending(job.terms);
    const isShared = job.journal?.sharesKey === true && indexed?.journal?.sharesKey === true;
    assert(!isShared || job.state === 'waiting' || !unique.isBlocked(job), 'U3 the jobs of a key take turns', jobId);
    assert(isShared || indexed?.handle === job.handle, 'U1 a key has at most one started and one pending job', jobId);
    assert(job.state === 'waiting' || !unique.isBlocked(job), 'U2 a pending job waits for the started job', jobId);
    const hasReservation = reservedFor(state, job.terms)?.job?.handle === job.handle;
    const mayBeFree = job.terms.uniqueForMs === undefined || keyStepOf(job.parts?.steps ?? []) !== undefined;
    assert(hasReservation || mayBeFree, 'U4 uniqueForMs reserves the key', jobId);
    count += 1;
  }
  assert(count === unique.jobCount, 'U1 only unfinished jobs hold a key', () => `${count}`);
  for (const { slot, index, expiresAtMs } of state.keyReservations.all()) {
    const jobId = mintJobId(state.options.groupId, slot, index);
    const job = jobs.peek(jobId);
    const isUnfinished = job !== undefined && !FINAL_JOB_STATES.has(job.state);
    assert(isUnfinished || expiresAtMs !== undefined, 'U4 the reservation of a finished job expires', () => jobId);
  }
}
