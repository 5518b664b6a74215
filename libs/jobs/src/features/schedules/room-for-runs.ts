// Decides whether the cluster and the queues have room for a new run of a schedule. Make-up runs, such as a backfill, can
// fill any limit, and that must not cost a regular run (ADR 0055).
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { WHOLE_BACKFILLS_LEVEL } from '../../model/records/feature-levels.js';
import { MAX_WAITING_FIRINGS } from '../../model/records/schedules/schedule.js';
import type { FiringDecision, OverlapPolicy } from '../../model/records/schedules/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import type { RunLane } from '../../model/records/schedules/run-lanes.js';
import { refuseNewJob } from '../backlog/limits.js';
import { refuseOverCaps } from '../queues/unfinished-cap.js';

export interface NewRun {
  readonly scheduleId: string;
  /** Undefined below feature level 13. */
  readonly lane: RunLane | undefined;
  readonly spec: JobSpec;
}

export function hasRoomInCluster(state: JobsState, run: NewRun): boolean {
  if (refuseNewJob(state, run.spec) === undefined) return true;
  return mayExceedLimits(state, run) && state.schedules.idsWithMakeUpRuns.size > 0;
}

export function hasRoomInQueues(state: JobsState, run: NewRun): boolean {
  const { scheduleId, lane, spec } = run;
  const uncounted = lane === 'regular' ? state.schedules.unfinishedCount(scheduleId, 'makeUp') : 0;
  if (refuseOverCaps(state, [spec], uncounted) === undefined) return true;
  return mayExceedLimits(state, run) && hasMakeUpRunsIn(state, spec.queue);
}

/** Returns a refusal if a trigger's run was skipped for lack of room, and not because its overlap policy says so. */
export function refuseSkippedTrigger(
  state: JobsState,
  scheduleId: string,
  spec: JobSpec,
  overlap: OverlapPolicy,
  { reason }: FiringDecision,
): StoredReply | undefined {
  if (state.featureLevel < WHOLE_BACKFILLS_LEVEL) return undefined;
  if (reason === 'tooManyJobs') return refuseNewJob(state, spec) ?? refuseOverCaps(state, [spec]);
  if (reason !== 'bufferFull' || overlap === 'bufferOne') return undefined;
  return refused({ code: 'tooManyWaitingRuns', scheduleId, limit: MAX_WAITING_FIRINGS });
}

/** Whether the run may exceed a limit that make-up runs help to fill. Each schedule has at most one such run. */
function mayExceedLimits({ schedules }: JobsState, { scheduleId, lane }: NewRun): boolean {
  return lane === 'regular' && schedules.unfinishedCount(scheduleId, lane) === 0;
}

function hasMakeUpRunsIn({ schedules }: JobsState, queue: string): boolean {
  for (const scheduleId of schedules.idsWithMakeUpRuns) {
    if (schedules.get(scheduleId)?.job.queue === queue) return true;
  }
  return false;
}
