import type { ProposedAssignment } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobHandle } from '../../model/storage/job-handles.js';
import { isAssignedFirst } from '../../model/storage/ordered-jobs.js';
import type { QueueEntry } from '../../model/tables/queues/queue-entry.js';
import { hashPlace } from '../../model/tables/queues/ready-list.js';
import type { ReadyList, ReadyRef } from '../../model/tables/queues/ready-list.js';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import { workerFits } from './worker-fit.js';

/**
 * Hashes what the planner weighs against some assignments: the first job that is not `reserved` of each class that
 * competes for their queues, named limits or workers, and what ranks those queues. In a fair queue, each key's first job counts.
 *
 * The result decides what a log command does. It must not depend on turns, which differ between replicas, and changing
 * it needs a new feature level.
 */
export function hashRivals(
  state: JobsState,
  assignments: readonly ProposedAssignment[],
  reserved: readonly JobId[],
): number {
  const { queues } = state;
  const taken = reserved
    .map((jobId) => state.jobs.peek(jobId))
    .filter((job): job is JobEntry => job?.state === 'ready');
  const takenHandles = new Set(taken.map(({ handle }) => handle));
  const takenFrom = (queue: string) => taken.filter(({ terms }) => terms.queue === queue);
  const plannedIds = new Set(assignments.map(({ jobId }) => jobId));
  const planned = taken.filter(({ jobId }) => plannedIds.has(jobId));
  const claims = { takenHandles, planned, inFlight: taken.filter(({ jobId }) => !plannedIds.has(jobId)) };
  const plannedQueues = new Set(planned.map(({ terms }) => terms.queue));
  const workers = [...new Set(assignments.map(({ workerId }) => state.workers.get(workerId)))];

  const limitedQueues = new Set(
    [...plannedQueues].flatMap((queue) => queues.ensure(queue).limits.flatMap((it) => it.queues)),
  );

  const rivalQueues = new Set(plannedQueues);
  let firstJobsHash = 0;
  for (const readyClass of state.jobs.ready.classes()) {
    const { queue } = readyClass;
    if (queues.block(queue, state.timeMs) !== undefined) continue;
    if (!plannedQueues.has(queue) && !limitedQueues.has(queue)) {
      const fits = workers.some((worker) => worker !== undefined && workerFits(worker.description, readyClass));
      if (!fits || queues.room(queue, state.timeMs) <= takenFrom(queue).length) continue;
    }
    // Where only priority and age count, a steady flow of younger jobs must not keep changing the hash.
    const isByAge = !queues.isInUse || (plannedQueues.size === 1 && plannedQueues.has(queue));
    for (const first of firstJobsLeft(readyClass.ready, queues.ensure(queue), claims)) {
      if (isByAge && planned.every((job) => isAssignedFirst(job, first))) continue;
      rivalQueues.add(queue);
      firstJobsHash ^= hashPlace(first);
    }
  }

  const hash = new HashLanes().begin(firstJobsHash);
  hash.flag(queues.isWeighted).flag(state.valueStore.record?.available === true);
  for (const worker of workers) hash.text(worker?.hold?.jobId ?? '');
  for (const name of [...rivalQueues].sort()) {
    const { setup, limits, turns, running, unindexed } = queues.ensure(name);
    if (unindexed !== undefined) continue;
    const own = takenFrom(name);
    hash.integer(setup?.revision).integer(turns?.hashFirstJobs(own));
    for (const limit of limits) hash.integer(limit.setup.revision);
    if (rivalQueues.size === 1) continue;
    hash.flag(queues.room(name, state.timeMs) > own.length);
    if (queues.isWeighted) hash.integer(running + own.length);
  }
  return hash.finish().a;
}

/** The ready jobs that a refill assigns, and those of the assignments that are ahead of it in the log. */
interface Claims {
  readonly planned: readonly JobEntry[];
  readonly inFlight: readonly JobEntry[];
  /** The handles of both. */
  readonly takenHandles: ReadonlySet<JobHandle>;
}

/**
 * Returns the first job of a class that the plan leaves waiting. The planner passes over a job if other queues have taken
 * its key's last places in a named limit, so the search then goes on behind that job. It is a rival only if the refill
 * itself took such a place: otherwise it is no longer offered when the refill is applied.
 */
function firstJobsLeft(ready: ReadyList, queue: QueueEntry, { planned, inFlight, takenHandles }: Claims): ReadyRef[] {
  const taken = [...inFlight, ...planned];
  if (!taken.some(({ terms }) => terms.limitKey !== undefined && queue.sharesLimitWith(terms.queue))) {
    const first = ready.firstExcept(takenHandles);
    return first === undefined ? [] : [first];
  }
  const passedOver = new Map<string, JobEntry>();
  for (const job of ready.ascending()) {
    if (takenHandles.has(job.handle)) continue;
    const { limitKey } = job.terms;
    if (limitKey === undefined || hasRoomBeside(taken, queue, limitKey)) return [...passedOver.values(), job];
    if (!passedOver.has(limitKey) && hasRoomBeside(inFlight, queue, limitKey)) passedOver.set(limitKey, job);
  }
  return [...passedOver.values()];
}

/** Whether the queue's named limits allow one more job with this key once the other jobs have started. */
function hasRoomBeside(others: readonly JobEntry[], { limits }: QueueEntry, limitKey: string): boolean {
  const withKey = others.filter(({ terms }) => terms.limitKey === limitKey);
  return limits.every(
    (limit) => limit.roomOfKey(limitKey) > withKey.filter(({ terms }) => limit.queues.includes(terms.queue)).length,
  );
}
