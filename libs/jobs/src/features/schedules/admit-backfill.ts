// A backfill fires all of its runs or none. A long one takes several commands, so the first is checked for all of them.
import type { BackfillSchedule, BackfillSize } from '../../model/commands/commands.js';
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { queuesOfSpec } from '../../model/records/workflows/step-graph.js';
import { specCharge } from '../../model/storage/charges.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { refuseOverBudget, refuseOverJobLimit } from '../backlog/limits.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { refuseOverCap } from '../queues/unfinished-cap.js';
import { reasonToSkip, scheduledInputs, specOfRun } from './firing.js';

/** What decides whether a backfill can fire whole. */
export interface BackfillDemand extends Pick<BackfillSchedule, 'overlap' | 'params'> {
  readonly sizes: readonly BackfillSize[];
  /** The day of the first run. */
  readonly date: string | undefined;
}

/** Returns a refusal if the command's runs, or the backfill that it begins, can't all fire. */
export function refuseBackfillCommand(
  state: JobsState,
  schedule: ScheduleEntry,
  { admits, isAdmitted, overlap, params, dates, nominalMs, dayOffMs = [] }: BackfillSchedule,
): StoredReply | undefined {
  if (admits !== undefined) {
    const date = dates?.[nominalMs.findIndex((time) => !dayOffMs.includes(time))];
    return refuseBackfill(state, { sizes: admits, overlap, ...(params && { params }), date });
  }
  if (!isAdmitted) return undefined;
  // Accepted work may exceed a limit that other jobs have filled meanwhile, but must not exhaust a coordinator's memory.
  return refuseOverMemory(state, (nominalMs.length - dayOffMs.length) * chargeOfRun(schedule, params));
}

/** Returns a refusal if the overlap policy or a limit would skip any of the backfill's runs. Changes nothing. */
export function refuseBackfill(state: JobsState, demand: BackfillDemand): StoredReply | undefined {
  const runsByQueue = new Map<string, number>();
  let allRuns = 0;
  let bytes = 0;
  for (const { scheduleId, runs } of demand.sizes) {
    const schedule = state.schedules.get(scheduleId);
    if (schedule === undefined) return refused({ code: 'scheduleUnknown', scheduleId });
    if (losesRuns(state, schedule, runs, demand)) {
      return refused({ code: 'backfillOverlaps', scheduleId, overlap: demand.overlap, runs });
    }
    allRuns += runs;
    bytes += runs * chargeOfRun(schedule, demand.params);
    // The runs take turns, so the other queues of their steps need room for only one of them.
    for (const queue of new Set(queuesOfSpec(schedule.job))) {
      runsByQueue.set(queue, (runsByQueue.get(queue) ?? 0) + (queue === schedule.job.queue ? runs : 1));
    }
  }
  let refusal = refuseOverJobLimit(state, allRuns) ?? refuseOverBudget(state, bytes) ?? refuseOverMemory(state, bytes);
  for (const [queue, runs] of runsByQueue) refusal ??= refuseOverCap(state, queue, runs);
  return refusal;
}

/** All runs of a backfill are due at once, so a policy that skips or cancels runs would apply it among them. */
function losesRuns(state: JobsState, schedule: ScheduleEntry, runs: number, demand: BackfillDemand): boolean {
  if (demand.overlap === 'bufferAll' || demand.overlap === 'allowAll') return false;
  return runs > 1 || reasonToSkip(state, schedule, 'makeUp', demand) !== undefined;
}

function chargeOfRun(schedule: ScheduleEntry, params: BackfillSchedule['params']): number {
  return specCharge(specOfRun(schedule, scheduledInputs(schedule, params)));
}
