import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import {
  NO_REFUSED_DELIVERIES,
  trimRefusedDeliveries,
  withRefusedDeliveries,
} from '../../model/records/schedules/refused-deliveries.js';
import type { RecordRefusedDeliveries } from '../../model/records/schedules/refused-deliveries.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';

/**
 * The most refused deliveries that all schedules list together. All replicas must use the same limit, so changing it
 * needs a new feature level.
 */
export const MAX_REFUSED_DELIVERIES_IN_ALL = 10_000;

/** Adds a batch of refused deliveries to its schedule, unless the schedule or its webhook was removed meanwhile. */
export function recordRefusedDeliveries(state: JobsState, { scheduleId, batch }: RecordRefusedDeliveries): StoredReply {
  const schedule = state.schedules.get(scheduleId);
  if (schedule?.rules.webhook !== undefined) {
    schedule.refusedDeliveries = withRefusedDeliveries(schedule.refusedDeliveries ?? NO_REFUSED_DELIVERIES, batch);
    state.schedules.touch(schedule);
    trimLongestList(state, schedule);
  }
  return { type: 'requestNoted' };
}

/** Restores the cluster's limit after the list of `grown` has grown. The longest list has at least the excess. */
function trimLongestList({ schedules }: JobsState, grown: ScheduleEntry): void {
  let total = 0;
  let longest = grown;
  for (const schedule of schedules.entries()) {
    if (schedule.refusedDeliveries === undefined) continue;
    total += lengthOf(schedule);
    if (losesBefore(schedule, longest)) longest = schedule;
  }
  const excess = total - MAX_REFUSED_DELIVERIES_IN_ALL;
  if (excess <= 0 || longest.refusedDeliveries === undefined) return;
  longest.refusedDeliveries = trimRefusedDeliveries(longest.refusedDeliveries, lengthOf(longest) - excess);
  schedules.touch(longest);
}

/** The longer list loses first, and of equally long lists the one with the oldest entry. */
function losesBefore(left: ScheduleEntry, right: ScheduleEntry): boolean {
  const lead = lengthOf(left) - lengthOf(right) || oldestMsOf(right) - oldestMsOf(left);
  return lead === 0 ? left.scheduleId < right.scheduleId : lead > 0;
}

function lengthOf({ refusedDeliveries }: ScheduleEntry): number {
  return refusedDeliveries?.deliveries.length ?? 0;
}

function oldestMsOf({ refusedDeliveries }: ScheduleEntry): number {
  return refusedDeliveries?.deliveries[0]?.atMs ?? 0;
}
