// A worker that answers recalls prefetches a job only while that job is certain to get the worker's next free slot. The
// same rule refuses an assignment, and recalls it if another job becomes ready later. See ADR 0026.
import type { JobsState } from '../../model/jobs-state.js';
import { isPauseBlock } from '../../model/records/queues/queue.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isAssignedFirst } from '../../model/storage/ordered-jobs.js';
import type { ReadyClassEntry } from '../../model/tables/queues/ready-index.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { answersRecalls, suitsPrefetching } from './prefetch.js';
import { handlersInTurn, lineOf } from './queue-turns.js';
import { workerFits } from './worker-fit.js';
import { supportsFeature } from './worker-features.js';

/** Every replica visits all classes of ready jobs for each prefetched job, so a cluster with more classes prefetches none. */
const MAX_CLASSES = 256;

/**
 * Whether a full worker may be assigned this job. The planner passes `isPlanned`, because the earlier jobs of its plan
 * are still ready, and it keeps their order itself.
 */
export function mayPrefetch(state: JobsState, job: JobEntry, worker: WorkerEntry, isPlanned = false): boolean {
  const { description } = worker;
  if (!answersRecalls(state.featureLevel, description)) {
    return supportsFeature(description.labels, 'prefetch') && suitsPrefetching(state, job, false);
  }
  // A job that arrived after the recall would pass the jobs that are given back.
  if (isBeingRecalled(state, worker) || !suitsPrefetching(state, job, true)) return false;
  if (runsMoreUrgentJob(worker, job)) return false;
  const { ready } = state.jobs;
  return ready.classCount <= MAX_CLASSES && !hasRival(state, job, worker, ready.classes(), isPlanned);
}

/** The end of such a job may make another urgent one ready, such as its workflow's next step, too late for a recall. */
function runsMoreUrgentJob({ activeJobs }: WorkerEntry, { priority }: JobEntry): boolean {
  for (const active of activeJobs) if (active.priority > priority) return true;
  return false;
}

/** Whether the worker has yet to answer for an attempt that was recalled. */
export function isBeingRecalled(state: JobsState, worker: WorkerEntry): boolean {
  const oldest = state.workers.prefetched.of(worker)[0]?.activeAttempt;
  return oldest !== undefined && oldest.fencingToken.counter <= (worker.recalledThrough ?? 0);
}

/** A worker's prefetched jobs have one priority and are in order within each line, so a rival upsets one of these. */
export function lastOfEachLine(state: JobsState, jobs: readonly JobEntry[]): readonly JobEntry[] {
  const inTurn = handlersInTurn(state);
  if (inTurn.size === 0) return jobs.slice(-1);
  return [...new Map(jobs.map((job) => [lineOf(inTurn, job.spec), job])).values()];
}

/** Whether one of the classes has a job that the worker could run, and whose order prefetching `job` might upset. */
export function hasRival(
  state: JobsState,
  job: JobEntry,
  worker: WorkerEntry,
  classes: Iterable<ReadyClassEntry>,
  isPlanned = false,
): boolean {
  const inTurn = handlersInTurn(state);
  const line = lineOf(inTurn, job.spec);
  for (const other of classes) {
    const last = other.ready.last();
    if (last === undefined) continue;
    const block = state.queues.block(other.queue, state.timeMs);
    if (isPauseBlock(block)) continue;
    // As on Redis, a queue whose turn has come waits for the tasks that a Celery worker has prefetched from other queues.
    const isAhead = lineOf(inTurn, other) === line ? isAssignedFirst(other, job) : other.priority > job.priority;
    const comesFirst = (!isPlanned || block !== undefined) && isAhead;
    // A less urgent job could start on another worker while `job` waits on this one.
    const isLessUrgent = last.priority < job.priority;
    const competes = comesFirst || isLessUrgent || areReordered(state, job.terms.queue, other.queue);
    if (competes && workerFits(worker.description, other)) return true;
  }
  return false;
}

/** Whether a weight, fair turns or a cap on priority decides which of two queues goes next. */
function areReordered({ queues }: JobsState, queue: string, otherQueue: string): boolean {
  if (queue === otherQueue || !queues.isInUse) return false;
  const usages = [queues.usage(queue), queues.usage(otherQueue)];
  return queues.isWeighted || usages.some(({ isFair, maxPriority }) => isFair || maxPriority < Infinity);
}
