import { assert } from '@synod/base';
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { RECALLS_LEVEL } from '../model/records/feature-levels.js';
import type { WorkerChoice } from '../model/records/workers/placement.js';
import { AttemptEntry } from '../model/storage/attempt-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { WorkerEntry } from '../model/tables/workers/worker-entry.js';
import { isRecallable, prefetchLimit } from '../services/placement/prefetch.js';
import { waitsForTurn } from '../services/placement/queue-turns.js';
import { nextPod } from './attempt-pods.js';
import { startCleanUpClock } from './clean-up-clock.js';
import { noteOvertaking, waitForStoppedHandlers } from './stopped-handlers.js';
import { isCleaningUp } from '../model/records/jobs/phase.js';

/** Makes a ready job wait if it follows a stopped handler. Returns whether it waits. */
export function blockOnStoppedHandlers(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  entry.transitions?.note(job, 'blocked');
  return waitForStoppedHandlers(state, entry, job);
}

/** Gives a ready job a new attempt on the worker. */
export function assignJob(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  worker: WorkerEntry,
  choice?: WorkerChoice,
): void {
  assert(job.state === 'ready' && job.activeAttempt === undefined, 'J2 one active attempt at a time', () => job.jobId);
  entry.transitions?.note(job, 'assign');
  if (isCleaningUp(job)) {
    startCleanUpClock(state, entry, job);
    noteOvertaking(state, job);
  }
  const fencingToken = state.mintFencingToken();
  const attempt = job.lastAttemptNumber + 1;
  const { workerId, incarnation } = worker;
  const given = new AttemptEntry(attempt, fencingToken, workerId, incarnation, entry.timeMs);
  const { launcher } = worker.description;
  if (launcher === undefined) given.gpus = worker.freeGpus(job.spec.resources?.['gpu']);
  else given.pod = nextPod(job, launcher, entry.timeMs);
  given.choice = choice;
  given.prefetched = worker.activeJobs.size >= worker.description.capacity;
  // The new attempt may push the oldest one out of the job's record.
  state.backlog.countAttempts(job, -1);
  state.jobs.give(job, given);
  state.backlog.countAttempts(job, 1);
  state.parents.childMoved(job, 'running');
  // A recallable attempt starts its parent only when it can no longer be given back.
  if (!isRecallable(state, job)) state.parents.childAssigned(job, entry.timeMs);
  worker.addActive(job);
  state.workers.prefetched.add(worker, job);
  if (job.lostAttempts > 0) state.workers.suspects.add(workerId, job);
  state.activeByQueue.add(job.spec.queue, workerId);
  const surplus = worker.activeJobs.size - worker.description.capacity;
  assert(surplus <= 0 || surplus <= prefetchLimit(worker.description), 'J3 capacity is never exceeded', () => workerId);
  state.queues.charge(job, entry.timeMs);
  if (waitsForTurn(state.workers.celeryHandlers, job.spec)) state.queues.endTurn(job);
  const { revision } = job;
  state.jobs.move(job, 'assigned');
  // To its users, a prefetched job is still waiting. A change that names this revision recalls it.
  if (isRecallable(state, job)) job.revision = revision;
  emitJobEvent(entry, job, {
    type: 'attemptAssigned',
    jobId: job.jobId,
    attempt,
    fencingToken,
    workerId,
    workerIncarnation: incarnation,
    ...(isRecallable(state, job) && { prefetched: true }),
  });
}

/** Records that the job's worker has started its attempt. */
export function startAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  attempt: AttemptEntry,
  startedAtMs: number,
): void {
  assert(job.state === 'assigned' && attempt.isActive, 'an attempt starts once', () => job.jobId);
  entry.transitions?.note(job, 'start');
  startParentOfPrefetched(state, job, attempt);
  const wasRecallable = isRecallable(state, job);
  attempt.state = 'running';
  attempt.startedAtMs = startedAtMs;
  if (attempt.prefetched) state.workers.prefetched.remove(state.workers.get(attempt.workerId) as WorkerEntry, job);
  state.jobs.move(job, 'running');
  if (job.part?.quiet) return;
  emitJobEvent(entry, job, {
    type: 'attemptStarted',
    jobId: job.jobId,
    attempt: attempt.attempt,
    workerId: attempt.workerId,
    ...(wasRecallable && { prefetched: true }),
  });
}

/** A prefetched attempt starts its parent only when it starts or ends, because until then it may be given back. */
export function startParentOfPrefetched(state: JobsState, job: JobEntry, attempt: AttemptEntry): void {
  if (attempt.prefetched && state.featureLevel >= RECALLS_LEVEL) state.parents.childAssigned(job, attempt.assignedAtMs);
}

/**
 * Asks a worker that is being drained (taken out of service) to stop this attempt. The attempt stays active until the
 * worker has stopped it.
 */
export function evictAttempt(state: JobsState, entry: EntryContext, job: JobEntry, attempt: AttemptEntry): void {
  assert(attempt.isActive && !attempt.evicting, 'an active attempt is evicted once', () => job.jobId);
  attempt.evicting = true;
  state.jobs.touch(job);
  const { attempt: number, workerId, fencingToken } = attempt;
  emitJobEvent(entry, job, { type: 'evictionRequested', jobId: job.jobId, attempt: number, workerId, fencingToken });
}
