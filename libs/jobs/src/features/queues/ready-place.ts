import type { JobsState } from '../../model/jobs-state.js';
import type { ReadyBefore, ReadyPlace } from '../../model/tables/queues/ready-view.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { endOfPriority } from '../../model/storage/ordered-jobs.js';
import type { ReadyClassEntry } from '../../model/tables/queues/ready-index.js';

/** Finds the ready jobs that are ahead of `job`, which itself need not be ready. */
export function readyPlace({ ready, queues }: JobsState, job: JobEntry): ReadyPlace {
  const own = queues.of(job);
  const inRotation = own.turns?.placeOf(job);
  const priority = Math.min(job.priority, own.maxPriority);
  // Between queues with weights, age doesn't count: only a higher priority is certain to go first.
  const place = queues.isWeighted ? endOfPriority(priority + 1) : { priority, slot: job.slot, index: job.index };
  const inQueue: ReadyBefore[] = [];
  const inOtherQueues: ReadyBefore[] = [];
  const classesSharing: ReadyBefore[] = [];
  for (const readyClass of ready.classes()) {
    const jobs = readyClass.ready;
    if (readyClass.queue === own.queue) {
      const count = inRotation ? (inRotation.jobsBeforeByClass.get(readyClass.classKey) ?? 0) : jobs.countBefore(job);
      if (count > 0) inQueue.push(summarize(readyClass, count));
      continue;
    }
    const { maxPriority } = queues.usage(readyClass.queue);
    if (maxPriority < priority) continue;
    const before = maxPriority < place.priority ? 0 : jobs.countBefore(place);
    if (before > 0) inOtherQueues.push(summarize(readyClass, before, maxPriority));
    const sharing = queues.isWeighted ? jobs.countBefore(endOfPriority(priority)) - before : 0;
    if (sharing > 0) classesSharing.push(summarize(readyClass, sharing, priority));
  }
  const { limitKey } = job.terms;
  return {
    jobsBefore: inQueue.reduce((sum, { count }) => sum + count, 0),
    classesBefore: [...inQueue, ...inOtherQueues],
    classesSharing,
    key: limitKey === undefined ? undefined : own.keys?.placeOf(limitKey, job, own.isFair),
    turn: inRotation?.turn,
  };
}

function summarize(readyClass: ReadyClassEntry, count: number, maxPriority = Infinity): ReadyBefore {
  const { queue, task, workerLabels, resources, constraints, priority } = readyClass;
  return { queue, task, workerLabels, resources, constraints, count, highestPriority: Math.min(priority, maxPriority) };
}
