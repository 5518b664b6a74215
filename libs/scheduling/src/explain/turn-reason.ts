import { laneOf, letsRunsOverlap, maxRunningOf } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import type { PendingReason } from './pending-reason.js';

/** Explains why a run of a schedule waits for its turn. */
export function turnReason(view: JobsView, job: JobRecord): PendingReason {
  const scheduleId = job.firing?.scheduleId ?? '';
  const { active, moreActive = 0 } = view.scheduleJobs(scheduleId);
  const [first = 'an earlier run'] = active;
  const ahead = active.length > 1 ? `${first} and ${active.length + moreActive - 1} more are` : `${first} is`;
  return {
    code: 'overlap',
    message: `it waits for its turn: ${ruleOf(view, job, scheduleId)}, and ${ahead} ahead of it${orderOf(view, job, active)}`,
    remedy: remedyOf(view, job, scheduleId, active),
    untilMs: undefined,
  };
}

/** Explains why a called job waits after it was retried with its caller. */
export function callerReason({ calledBy }: JobRecord): PendingReason {
  const callerId = calledBy?.place?.parent ?? calledBy?.jobId;
  return {
    code: 'overlap',
    message: `it was retried with ${callerId}, and starts when its caller does`,
    remedy: `wait, or see what holds that: synod job explain ${callerId}`,
    untilMs: undefined,
  };
}

function remedyOf(view: JobsView, job: JobRecord, scheduleId: string, [firstId]: readonly string[]): string {
  const remedy = ownRemedyOf(job);
  const first = firstId === undefined ? undefined : view.job(firstId);
  const isBehindRegularRun = laneOf(job) === 'makeUp' && first !== undefined && laneOf(first) === 'regular';
  const mayPause = isBehindRegularRun && view.schedule(scheduleId) !== undefined;
  return mayPause ? `${remedy}; if regular runs leave no gap: synod schedule pause ${scheduleId}` : remedy;
}

function ownRemedyOf({ jobId, journal, retriedAtMs, state }: JobRecord): string {
  if (journal?.cleanUp !== undefined) return `wait for it, or give up its clean-up: synod job cancel ${jobId} --force`;
  // A second retry doesn't start a run that has been retried already, and no retry starts a run that is under way.
  if (retriedAtMs || state === 'running') return 'wait for it';
  return `wait for it, or start this one beside it: synod job retry ${jobId}`;
}

function ruleOf(view: JobsView, job: JobRecord, scheduleId: string): string {
  const maxRunning = maxRunningOf(job);
  const allowsOverlap = letsRunsOverlap(view.schedule(scheduleId)?.spec.overlap);
  if (maxRunning > 1) return `its backfill of ${scheduleId} runs up to ${maxRunning} jobs at a time`;
  if (allowsOverlap && job.retriedAtMs) return `it was retried while ${scheduleId} ran one job at a time`;
  if (allowsOverlap && laneOf(job) === 'makeUp') return `its backfill of ${scheduleId} runs one job at a time`;
  return `its schedule ${scheduleId} runs one job at a time`;
}

function orderOf(view: JobsView, job: JobRecord, [firstId]: readonly string[]): string {
  const first = firstId === undefined ? undefined : view.job(firstId);
  if (first === undefined) return '';
  if (laneOf(job) === 'makeUp') return '; regular runs go first';
  return laneOf(first) === 'makeUp' ? '; it goes before the backfilled and retried runs that still wait' : '';
}
