// A worker abandons its attempts when it goes offline, or restarts without them. They are then lost in slices, and a
// sweep continues what doesn't fit into one log entry. An abandoned attempt stays active until its turn, so its job goes
// to no other worker before that, and it is never sent to its own worker again.
import { budgetFor } from '../../model/entry-budget.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { NO_JOBS, sweepKey } from '../../model/records/jobs/sweep.js';
import type { LossCause } from '../../model/records/jobs/sweep.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { failBroadcastsTo } from '../workflows/create-children.js';
import { recordLoss } from './record-loss.js';
import { loseAttempt, lostEnd } from '../../life-cycle/lose-attempt.js';

const MESSAGES: Readonly<Record<LossCause, (workerId: string) => string>> = {
  restarted: (workerId) => `worker ${workerId} restarted and no longer holds the attempt`,
  left: (workerId) => `worker ${workerId} left before the attempt had ended`,
  drained: (workerId) => `worker ${workerId} left before the attempt had ended`,
  lost: (workerId) => `worker ${workerId} was not heard from for too long`,
  guardEnded: (workerId) => `the agent of worker ${workerId} died, and its guard ended the attempt`,
};

/** Returns why the worker has abandoned attempts that a sweep has yet to lose, or undefined if it has none. */
export function pendingLossOf({ sweeps }: JobsState, workerId: string): LossCause | undefined {
  return sweeps.size === 0 ? undefined : sweeps.get(sweepKey({ action: 'loseAttempts', name: workerId }))?.lossCause;
}

/** Loses as many of the worker's abandoned attempts as the log entry's budget allows, and leaves the rest to a sweep. */
export function loseAbandonedAttempts(state: JobsState, entry: EntryContext, workerId: string, cause: LossCause): void {
  const isDone = loseSlice(state, entry, workerId, cause);
  const task = { action: 'loseAttempts', name: workerId } as const;
  const known = state.sweeps.get(sweepKey(task));
  if (known !== undefined) state.sweeps.delete(known);
  if (!isDone) state.sweeps.set({ order: state.nextOrder(), ...task, remaining: NO_JOBS, lossCause: cause });
  else if (known !== undefined) state.workers.forgetSurplusOffline(true);
}

/** Advances the oldest sweeps that lose attempts. They share one slice, because many workers may be lost together. */
export function sweepAbandonedAttempts(state: JobsState, entry: EntryContext): void {
  const budget = budgetFor(state, entry, 'workers');
  while (!budget.isSpent) {
    const sweep = state.sweeps.oldest;
    if (sweep?.lossCause === undefined) return;
    loseAbandonedAttempts(state, entry, sweep.name, sweep.lossCause);
  }
}

/** Returns true if nothing is left to do. Attempts are lost in the order in which they were assigned. */
function loseSlice(state: JobsState, entry: EntryContext, workerId: string, cause: LossCause): boolean {
  const budget = budgetFor(state, entry, 'workers');
  // An offline worker may be forgotten as soon as it has no attempts, while its broadcast tasks still have to fail.
  const worker = state.workers.get(workerId);
  const abandoned = worker === undefined ? [] : abandonedJobs(worker, cause);
  const lost: JobEntry[] = [];
  for (const { job, ownCause } of abandoned) {
    if (budget.isSpent) break;
    entry.subject = job;
    budget.spend(job, () => lose(state, entry, job, ownCause));
    lost.push(job);
  }
  const isDone =
    lost.length === abandoned.length && (cause === 'restarted' || failBroadcastsTo(state, entry, workerId, budget));
  if (cause === 'lost' || cause === 'guardEnded') recordLoss(state, entry, worker, lost);
  return isDone;
}

/** The attempts that an earlier restart has abandoned keep that cause, even if the worker has gone offline since. */
function abandonedJobs(worker: WorkerEntry, cause: LossCause): { job: JobEntry; ownCause: LossCause }[] {
  return [...worker.activeJobs].flatMap((job) => {
    if (worker.hasRestartedWithout(job)) return { job, ownCause: 'restarted' as LossCause };
    return cause === 'restarted' ? [] : { job, ownCause: cause };
  });
}

function lose(state: JobsState, entry: EntryContext, job: JobEntry, cause: LossCause): void {
  const { workerId, startedAtMs } = job.activeAttempt as AttemptEntry;
  // A worker that shuts down cleanly has reported every start, so an attempt without a start time never ran.
  const hasNeverStarted = (cause === 'left' || cause === 'drained') && startedAtMs === undefined;
  const end = lostEnd(MESSAGES[cause](workerId));
  loseAttempt(state, entry, job, { end, isExcused: cause === 'drained', hasNeverStarted });
}
