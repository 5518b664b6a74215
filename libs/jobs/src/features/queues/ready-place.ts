import type { JobsState } from '../../model/jobs-state.js';
import type { ReadyBefore, ReadyPlace } from '../../model/tables/queues/ready-view.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { endOfPriority } from '../../model/storage/ordered-jobs.js';
import type { ReadyClassEntry } from '../../model/tables/queues/ready-index.js';
import type { QueueUsage } from '../../model/tables/queues/sharing.js';
import { handlersInTurn, waitsForTurn } from '../../services/placement/queue-turns.js';

/** Finds the ready jobs that are ahead of `job`, which itself need not be ready. */
export function readyPlace(state: JobsState, job: JobEntry): ReadyPlace {
  const { ready, queues } = state;
  const own = queues.of(job);
  const inRotation = own.turns?.placeOf(job);
  const priority = Math.min(job.priority, own.maxPriority);
  // Between queues with weights, age doesn't count: only a higher priority is certain to go first.
  const place = queues.isWeighted ? endOfPriority(priority + 1) : { priority, slot: job.slot, index: job.index };
  const inQueue: ReadyBefore[] = [];
  const inOtherQueues: ReadyBefore[] = [];
  const classesSharing: ReadyBefore[] = [];
  const inTurn = handlersInTurn(state);
  const classesInTurn: ReadyClassEntry[] = [];
  let ownTurns = 0;
  for (const readyClass of ready.classes()) {
    const sharesTurns = waitsForTurn(inTurn, job.spec) && waitsForTurn(inTurn, readyClass);
    const jobs = readyClass.ready;
    if (readyClass.queue === own.queue) {
      const count = inRotation ? (inRotation.jobsBeforeByClass.get(readyClass.classKey) ?? 0) : jobs.countBefore(job);
      if (count > 0) inQueue.push(summarize(readyClass, count));
      if (sharesTurns) ownTurns += count - countMoreUrgent(state, readyClass, priority);
      continue;
    }
    const { maxPriority } = queues.usage(readyClass.queue);
    if (maxPriority < priority) continue;
    if (sharesTurns) {
      classesInTurn.push(readyClass);
      continue;
    }
    const before = maxPriority < place.priority ? 0 : jobs.countBefore(place);
    if (before > 0) inOtherQueues.push(summarize(readyClass, before, maxPriority));
    const sharing = queues.isWeighted ? jobs.countBefore(endOfPriority(priority)) - before : 0;
    if (sharing > 0) classesSharing.push(summarize(readyClass, sharing, priority));
  }
  const { limitKey } = job.terms;
  return {
    jobsBefore: inQueue.reduce((sum, { count }) => sum + count, 0),
    classesBefore: [...inQueue, ...inOtherQueues, ...aheadByTurns(state, own, priority, ownTurns, classesInTurn)],
    classesSharing,
    key: limitKey === undefined ? undefined : own.keys?.placeOf(limitKey, job, own.isFair),
    turn: inRotation?.turn,
  };
}

/**
 * Finds the jobs of other queues that Celery workers take before a job of the queue `own`: all that are more urgent, and
 * one of the same priority for each turn of their queue. `ownTurns` turns of `own` go to earlier jobs.
 */
function aheadByTurns(
  state: JobsState,
  own: QueueUsage,
  priority: number,
  ownTurns: number,
  classes: readonly ReadyClassEntry[],
): ReadyBefore[] {
  const turnsLeft = new Map<string, number>();
  return classes.flatMap((readyClass) => {
    const { lastTurn, maxPriority } = state.queues.usage(readyClass.queue);
    const turns = turnsLeft.get(readyClass.queue) ?? ownTurns + Number(lastTurn < own.lastTurn);
    const moreUrgent = countMoreUrgent(state, readyClass, priority);
    const byTurn = Math.min(turns, readyClass.ready.countBefore(endOfPriority(priority)) - moreUrgent);
    turnsLeft.set(readyClass.queue, turns - byTurn);
    const count = moreUrgent + byTurn;
    return count > 0 ? [summarize(readyClass, count, maxPriority)] : [];
  });
}

/** Counts the class's jobs whose priority is above `priority`, after their queue's cap. */
function countMoreUrgent({ queues }: JobsState, { queue, ready }: ReadyClassEntry, priority: number): number {
  return queues.usage(queue).maxPriority > priority ? ready.countBefore(endOfPriority(priority + 1)) : 0;
}

function summarize(readyClass: ReadyClassEntry, count: number, maxPriority = Infinity): ReadyBefore {
  const { queue, task, workerLabels, resources, constraints, priority } = readyClass;
  return { queue, task, workerLabels, resources, constraints, count, highestPriority: Math.min(priority, maxPriority) };
}
