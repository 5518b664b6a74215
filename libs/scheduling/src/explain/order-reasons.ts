import type { JobRecord, JobsView, ReadyBefore, ReadyPlace } from '@synod/jobs';
import { isPauseBlock, isPaused, specToPlace, workerFits } from '@synod/jobs';
import { isKeyLimited, limitersOf, roomOfLimiter } from './limiters.js';
import type { PendingReason } from './pending-reason.js';
import { shareText, turnText } from './sharing-texts.js';
import type { Taker, WorkerAvailability } from './worker-reasons.js';

/** The highest priority that a job can have. */
const MAX_PRIORITY = 2_097_152;

/**
 * A group of jobs that are ahead of the job whose wait is being explained, and that would use up the capacity it needs.
 */
interface Ahead {
  readonly message: string;
  readonly highestPriority: number;
}

/**
 * Explains a job's wait by the jobs that are ahead of it. Those jobs may use up the limit of its queue, the limit for
 * its `limitKey`, or the capacity of the workers. Set `isAlone` if no other reason for the wait was found. Earlier jobs
 * in the same queue are then reported even if the queue has room for all of them.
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
  const isScarce = isAlone || before >= queueRoom(view, job.spec.queue);
  const inQueue = before > 0 && isScarce ? [aheadInQueue(job, place, before)] : [];
  const found = [
    ...inQueue,
    ...aheadInKey(view, job, place),
    ...aheadInLimits(view, job, place),
    ...aheadAtWorkers(view, job, place, opened, availability, inQueue.length > 0),
    ...aheadByShare(view, job, place, availability),
  ];
  if (found.length === 0) return [];
  const { queue, priority = 0 } = job.spec;
  const { maxPriority } = view.sharing.usage(queue);
  const messages = found.map(({ message }) => message);
  if (place.turn !== undefined && place.turn.keys > 1) messages.push(turnText(job, place.turn));
  if (priority > maxPriority) messages.push(`queue ${queue} caps its priority of ${priority} at ${maxPriority}`);
  const neededPriority = Math.max(...found.map(({ highestPriority }) => highestPriority)) + 1;
  const remedy = remedyOf(job, neededPriority, maxPriority);
  return [{ code: 'ahead', message: messages.join('; '), remedy, untilMs: undefined }];
}

function remedyOf({ jobId, spec }: JobRecord, neededPriority: number, maxPriority: number): string {
  if (neededPriority > MAX_PRIORITY) {
    return `wait, or lower the priority of those before it: synod job change OTHER --priority ${MAX_PRIORITY - 1}`;
  }
  const raiseCap =
    neededPriority > maxPriority ? `synod queue set ${spec.queue} --max-priority ${neededPriority} && ` : '';
  return `wait, or put it first: ${raiseCap}synod job change ${jobId} --priority ${neededPriority}`;
}

/** Finds the queues that compete by weight for the workers that could run the job. */
function aheadByShare(
  view: JobsView,
  { spec }: JobRecord,
  { classesBefore, classesSharing }: ReadyPlace,
  { takers, room }: Pick<WorkerAvailability, 'takers' | 'room'>,
): Ahead[] {
  const fits = fitsAny(takers);
  const rivals = classesSharing.filter((readyClass) => view.queueRoom(readyClass.queue) > 0 && fits(readyClass));
  const competing = [...rivals, ...classesBefore.filter(fits)].reduce((sum, { count }) => sum + count, 0);
  if (rivals.length === 0 || competing < room) return [];
  const message = shareText(view, spec.queue, new Set(rivals.map(({ queue }) => queue)));
  return [{ message, highestPriority: highest(rivals) }];
}

/**
 * Returns how many more jobs would be ahead of the explained job if its queue's limit per `limitKey` were raised.
 * Raising that limit is the advice for a job that the limit blocks. But it also unblocks jobs with other `limitKey`
 * values. Returns 0 if the limit doesn't block the explained job.
 */
function openedByRemedy({ key }: ReadyPlace): number {
  return key !== undefined && (key.active >= key.limit || key.nextTokenMs !== undefined) ? key.otherKeys : 0;
}

function aheadInQueue({ spec }: JobRecord, { classesBefore, key }: ReadyPlace, before: number): Ahead {
  const sameQueue = classesBefore.filter(({ queue }) => queue === spec.queue);
  const highestPriority = Math.max(highest(sameQueue), key?.othersHighestPriority ?? -MAX_PRIORITY);
  return { message: comeBefore(before, `in queue ${spec.queue}`), highestPriority };
}

function aheadInKey(view: JobsView, { spec }: JobRecord, { key }: ReadyPlace): Ahead[] {
  if (key?.highestPriority === undefined) return [];
  const { before, limitKey, highestPriority } = key;
  const first = view.queueKeys.load(spec.queue, limitKey).next;
  const isStuck = first && !view.workers().some((it) => it.state === 'online' && workerFits(it, specToPlace(first)));
  const stuck = isStuck ? `, and no worker matches the first, ${first.jobId}` : '';
  return [{ message: comeBefore(before, `with the limit key ${limitKey}`) + stuck, highestPriority }];
}

/** Finds the jobs of other queues that come first, and would use up a named limit, overall or for the job's key. */
function aheadInLimits(view: JobsView, job: JobRecord, place: ReadyPlace): Ahead[] {
  const { queue, limitKey, priority = 0 } = job.spec;
  const [, ...limits] = limitersOf(view, queue, limitKey);
  return limits.flatMap((limit): Ahead[] => {
    const others = limit.settings.queues.filter((other) => other !== queue && !isPauseBlock(view.queueBlock(other)));
    const classes = [...place.classesBefore, ...place.classesSharing].filter((it) => others.includes(it.queue));
    const count = classes.reduce((sum, readyClass) => sum + readyClass.count, 0);
    const isUsedUp = count > 0 && count + place.jobsBefore >= roomOfLimiter(limit);
    const ofKey = (isKeyLimited(limit) ? others : [])
      .flatMap((other) => view.queueKeys.load(other, limitKey ?? '').next ?? [])
      .map(({ spec }) => spec.priority ?? 0)
      .filter((otherPriority) => otherPriority >= priority);
    const found: Ahead[] = [];
    const where = `in other queues of limit ${limit.name}`;
    if (isUsedUp) found.push({ message: comeBefore(count, where), highestPriority: highest(classes) });
    if (ofKey.length > 0) {
      found.push({ message: `jobs with its limit key also wait ${where}`, highestPriority: Math.max(...ofKey) });
    }
    return found;
  });
}

/**
 * Finds the jobs that are ahead of `job` and compete with it for the same workers. `isQueueNamed` is true if the
 * earlier jobs of `job`'s own queue were already reported. If it is true and no other queue competes, this returns
 * nothing, to avoid reporting the same jobs twice.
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
  const roomOf = (queue: string): number => queueRoom(view, queue);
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

/** Returns how many more of the queue's jobs may start now, or as soon as the queue has been re-indexed. */
function queueRoom(view: JobsView, queue: string): number {
  const limiters = limitersOf(view, queue, undefined);
  if (limiters.some(({ status }) => isPaused(status))) return 0;
  return Math.min(...limiters.map(roomOfLimiter));
}

function highest(classes: readonly ReadyBefore[]): number {
  return classes.reduce((most, { highestPriority }) => Math.max(most, highestPriority), -MAX_PRIORITY);
}

function comeBefore(count: number, which: string): string {
  return count === 1 ? `1 job comes before it ${which}` : `${count} jobs come before it ${which}`;
}
