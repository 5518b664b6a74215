// A slot is refilled by the report that frees it (ADR 0069). The leader plans as if the reported attempts had ended. It
// can't foresee what else the report, or the commands ahead of it, will make ready. So it adds a hash of the jobs that
// its plan left waiting, and the state machine follows the plan only if it computes the same hash.
import { refersTo } from '../../life-cycle/attempt-ref.js';
import type { AttemptReport, ProposedAssignment, Refill } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { REFILL_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { hashRivals } from '../../services/placement/hash-rivals.js';
import { assign } from './assign-jobs.js';

/** Every replica visits all classes of ready jobs for each refill, so a cluster with more classes gets no refills. */
const MAX_CLASSES = 256;

/** What the leader needs to plan a refill. */
export interface RefillsView {
  arePossible(): boolean;
  /**
   * Calls `read` while the reported attempts don't count against their workers, queues and limit keys. Only derived
   * indexes change, and they are restored afterwards.
   */
  asIfEnded<Result>(ends: readonly AttemptReport[], read: () => Result): Result;
  /** `reserved` has the jobs of `assignments`, and those of all assignments that are ahead of them in the log. */
  hashRivals(assignments: readonly ProposedAssignment[], reserved: readonly JobId[]): number;
}

export function refillsView(state: () => JobsState): RefillsView {
  return {
    arePossible: () => mayRefill(state()),
    asIfEnded: (ends, read) => asIfEnded(state(), ends, read),
    hashRivals: (assignments, reserved) => hashRivals(state(), assignments, reserved),
  };
}

/** Call it once the reports have had all their effects. Jobs that are not assigned here are left to the planner. */
export function applyRefill(state: JobsState, entry: EntryContext, { assignments, rivalsHash }: Refill): void {
  const jobIds = assignments.map(({ jobId }) => jobId);
  if (!mayRefill(state) || hashRivals(state, assignments, jobIds) !== rivalsHash) return;
  for (const proposed of assignments) {
    // The later jobs must not pass a job that was refused.
    if (assign(state, entry, proposed) !== undefined) return;
  }
}

function mayRefill({ featureLevel, hold, jobs }: JobsState): boolean {
  return featureLevel >= REFILL_LEVEL && hold === undefined && jobs.ready.classCount <= MAX_CLASSES;
}

function asIfEnded<Result>(state: JobsState, ends: readonly AttemptReport[], read: () => Result): Result {
  const ending = new Map<JobEntry, string>();
  for (const report of ends) {
    const job = state.jobs.peek(report.jobId);
    if (job?.activeAttempt === undefined || !refersTo(report, job.activeAttempt)) continue;
    if (state.queues.of(job).unindexed === undefined) ending.set(job, job.activeAttempt.workerId);
  }
  for (const [job, workerId] of ending) {
    state.queues.of(job).moved(job, job.state, undefined);
    state.activeByQueue.remove(job.terms.queue, workerId);
    state.workers.get(workerId)?.countAttempt(job, -1);
    if (job.lostAttempts > 0) state.workers.suspects.remove(workerId, job);
  }
  try {
    return read();
  } finally {
    for (const [job, workerId] of ending) {
      state.queues.of(job).moved(job, undefined, job.state);
      state.activeByQueue.add(job.terms.queue, workerId);
      state.workers.get(workerId)?.countAttempt(job, 1);
      if (job.lostAttempts > 0) state.workers.suspects.add(workerId, job);
    }
  }
}
