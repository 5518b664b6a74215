// Every queue of a named limit offers as many jobs as the whole limit has room for. So the planner subtracts what its
// plans in flight have taken in all of those queues, or the state machine would refuse the surplus.
import type { LimitsView } from '@synod/jobs';
import type { Reservations } from './reservations.js';

/** Whether all named limits of the queue allow one more job to start. */
export function hasRoomInLimits(limits: LimitsView, reservations: Reservations, queue: string): boolean {
  return limits.ofQueue(queue).every(({ name, queues }) => limits.room(name) > reservations.ofQueues(queues));
}

/** Whether all named limits of the queue allow one more job with this key to start. */
export function hasRoomForKey(
  limits: LimitsView,
  reservations: Reservations,
  queue: string,
  limitKey: string | undefined,
): boolean {
  if (limitKey === undefined) return true;
  return limits.ofQueue(queue).every((limit) => limit.roomOfKey(limitKey) > reservations.ofKey(limitKey, limit.queues));
}

/** Whether the jobs of two queues can compete for a place in a named limit. */
export function shareLimit(limits: LimitsView, queue: string, otherQueue: string): boolean {
  return limits.ofQueue(queue).some(({ queues }) => queues.includes(otherQueue));
}
