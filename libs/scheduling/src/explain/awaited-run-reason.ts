import { utcDateAt } from '@synod/jobs';
import type { AwaitedRun, JobRecord, JobsView, JobState } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** A date has ended in every time zone this long after it has ended in UTC. */
const LATEST_ZONE_MS = 12 * 3_600_000;

const STATE_TEXTS: Partial<Record<JobState, string>> = {
  failed: 'has failed',
  expired: 'has expired',
  cancelled: 'was cancelled',
};

/**
 * Explains a step that waits for the run of a schedule. The code is `scheduleRunStalled` if that run won't succeed
 * unless somebody acts.
 */
export function awaitedRunReason(
  view: JobsView,
  { part, waitsUntilMs }: JobRecord,
  { scheduleId, date }: AwaitedRun,
  nowMs: number,
): PendingReason {
  const { status, run } = view.scheduleDay(scheduleId, date);
  const trigger = `synod schedule trigger ${scheduleId} --date ${date}`;
  const signal = `synod job signal ${part?.parent}.${part?.step}`;
  const because = (code: PendingReason['code'], detail: string, remedy: string): PendingReason => ({
    code,
    message: `it waits for the run of ${scheduleId} for ${date}${detail}`,
    remedy: `${remedy}; to go on without it: ${signal}`,
    untilMs: waitsUntilMs || undefined,
    ...(run && { awaitedJobId: run.jobId }),
  });
  const subject = run === undefined ? ', which' : `, ${run.jobId}, which`;
  switch (status) {
    case 'succeeded':
      return {
        code: 'overlap',
        message: `the run of ${scheduleId} for ${date} has succeeded, and its own run waits for its turn`,
        remedy: `wait, or see what is ahead: synod job explain ${part?.parent}`,
        untilMs: undefined,
      };
    case 'unfinished': {
      const remedy = run === undefined ? 'wait for it' : `wait, or see what holds that: synod job explain ${run.jobId}`;
      return because('scheduleRun', `${subject} is ${run?.state ?? 'unfinished'}`, remedy);
    }
    case 'unsuccessful': {
      const outcome = (run && STATE_TEXTS[run.state]) ?? "didn't succeed";
      const remedy = `run that day again: ${run === undefined ? trigger : `synod job retry ${run.jobId}`}`;
      return because('scheduleRunStalled', `${subject} ${outcome}`, remedy);
    }
    case 'unknown': {
      const detail = ", but that day is unknown: it is from before the upgrade, or older than the schedule's record";
      return because('scheduleRunStalled', detail, `run that day again: ${trigger}`);
    }
    case 'missing':
    case 'scheduleDeleted': {
      const upstream = view.schedule(scheduleId);
      const caveat = upstream?.spec.params?.length ? ' (only a run with the default parameters counts)' : '';
      if (date < utcDateAt(Math.max(0, nowMs - LATEST_ZONE_MS))) {
        const detail = `, but that day has passed without a successful run${caveat}`;
        return because('scheduleRunStalled', detail, `start it: ${trigger}`);
      }
      const detail = upstream?.paused ? `, but ${scheduleId} is paused` : ", which hasn't started";
      return because('scheduleRun', detail + caveat, `wait for it, or start it: ${trigger}`);
    }
  }
}
