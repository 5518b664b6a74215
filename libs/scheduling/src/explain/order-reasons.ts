import type { JobRecord, JobsView, ReadyBefore, ReadyPlace } from '@synod/jobs';
import { workerFits } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';
import type { Taker, WorkerAvailability } from './worker-reasons.js';

/** The highest priority that a job can have. */
const MAX_PRIORITY = 1_000;

/** A group of jobs that are ahead of the explained job and would use up the available capacity. */
interface Ahead {
  readonly message: string;
  readonly highestPriority: number;
}

/**
 * Explains that this job is waiting because other jobs are ahead of it, and will use up the capacity of its queue, its
 * per-key limit or its workers. `isAlone` means that no other reason for the wait was found. The jobs ahead of it in
 * its queue are then reported even if there is capacity for all of them.
 */
export function orderReasons(
  view: JobsView,
  job: JobRecord,
  place: ReadyPlace,
  availability: Pick<WorkerAvailability, 'takers' | 'room'>,
  isAlone: boolean,
): PendingReason[] {
  const opened = openedByRemedy(place);
  const before = place.jobsBefore + opened;
  const isScarce = isAlone || before >= queueRoom(view, job.spec.queue, true);
  const inQueue = before > 0 && isScarce ? [aheadInQueue(job, place, before)] : [];
  const found = [
    ...inQueue,
    ...aheadInKey(place),
    ...aheadAtWorkers(view, job, place, opened, availability, inQueue.length > 0),
  ];
  if (found.length === 0) return [];
  const priority = Math.max(...found.map(({ highestPriority }) => highestPriority)) + 1;
  const remedy =
    priority <= MAX_PRIORITY
      ? `wait, or put it first: synod job change ${job.jobId} --priority ${priority}`
      : `wait, or lower the priority of those before it: synod job change OTHER --priority ${MAX_PRIORITY - 1}`;
  return [{ code: 'ahead', message: found.map(({ message }) => message).join('; '), remedy, untilMs: undefined }];
}

/**
 * If this job is held back by its queue's per-key limit, the suggested remedy is to raise that limit. That also
 * releases jobs with other keys, which then compete with this job. Returns how many such jobs are ahead of it.
 */
function openedByRemedy({ key }: ReadyPlace): number {
  return key !== undefined && key.active >= key.limit ? key.otherKeys : 0;
}

function aheadInQueue({ spec }: JobRecord, { classesBefore, key }: ReadyPlace, before: number): Ahead {
  const sameQueue = classesBefore.filter(({ queue }) => queue === spec.queue);
  const highestPriority = Math.max(highest(sameQueue), key?.othersHighestPriority ?? -MAX_PRIORITY);
  return { message: comeBefore(before, `in queue ${spec.queue}`), highestPriority };
}

function aheadInKey({ key }: ReadyPlace): Ahead[] {
  if (key?.highestPriority === undefined) return [];
  const { before, limitKey, highestPriority } = key;
  return [{ message: comeBefore(before, `with the limit key ${limitKey}`), highestPriority }];
}

/**
 * Finds the jobs that are ahead of this job and compete for the same workers. `isQueueNamed` means that the jobs ahead
 * in this job's own queue were already reported. If those are the only competitors, returns nothing, so that they
 * aren't reported twice.
 */
function aheadAtWorkers(
  view: JobsView,
  { spec }: JobRecord,
  { classesBefore, key }: ReadyPlace,
  opened: number,
  { takers, room }: Pick<WorkerAvailability, 'takers' | 'room'>,
  isQueueNamed: boolean,
): Ahead[] {
  const fits = fitsAny(takers);
  const roomOf = (queue: string): number => queueRoom(view, queue, queue === spec.queue);
  const rivals = classesBefore.filter((readyClass) => roomOf(readyClass.queue) > 0 && fits(readyClass));
  const count = rivals.reduce((sum, { count: most, queue }) => sum + Math.min(most, roomOf(queue)), 0);
  if (count + opened === 0 || count + opened < room) return [];
  if (isQueueNamed && rivals.every(({ queue }) => queue === spec.queue)) return [];
  const highestPriority = Math.max(highest(rivals), key?.othersHighestPriority ?? -MAX_PRIORITY);
  return [{ message: comeBefore(count + opened, 'on the same workers'), highestPriority }];
}

/**
 * Returns a function that tests whether any of these workers meets a set of job requirements. Results are cached,
 * because the same requirements often occur in many queues.
 */
function fitsAny(takers: readonly Taker[]): (needs: ReadyBefore) => boolean {
  const known = new Map<string, boolean>();
  return ({ task, workerLabels, resources, constraints }) => {
    const needs = { task, workerLabels, resources, constraints };
    const key = JSON.stringify(needs);
    const answer = known.get(key) ?? takers.some((taker) => workerFits(taker, needs));
    known.set(key, answer);
    return answer;
  };
}

/** How many more jobs of the queue may start. A paused queue has no room, unless `evenIfPaused` is set. */
function queueRoom(view: JobsView, queue: string, evenIfPaused: boolean): number {
  const record = view.queue(queue);
  if (record === undefined) return Infinity;
  const { settings, counts, tokens = Infinity, paused } = record;
  if (paused && !evenIfPaused) return 0;
  const { maxRunning } = settings;
  const free = maxRunning === 0 ? Infinity : Math.max(0, maxRunning - counts.assigned - counts.running);
  return Math.min(free, tokens);
}

function highest(classes: readonly ReadyBefore[]): number {
  return classes.reduce((most, { highestPriority }) => Math.max(most, highestPriority), -MAX_PRIORITY);
}

function comeBefore(count: number, which: string): string {
  return count === 1 ? `1 job comes before it ${which}` : `${count} jobs come before it ${which}`;
}
