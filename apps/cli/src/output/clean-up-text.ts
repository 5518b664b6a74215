import type { CleanUp, Job } from '@synod/client';
import { formatDuration } from '@synod/config';
import {
  cleanUpPhaseOf,
  overlapText,
  phaseText,
  stoppingPhaseOf,
  UNFINISHED_CLEAN_UP_REASONS,
} from '@synod/wire/display';
import { localTime } from './times.js';

/** Returns the line of `job show` about cleaning up after a cancellation or a failure. */
export function cleanUpLines(job: Job): [string, string][] {
  const { spec, cleanUp, finishedAtMs } = job;
  if (cleanUp !== undefined) return [['clean-up', cleanUpText(job, cleanUp) + adviceText(job.jobId, cleanUp)]];
  if (!spec.cleanUpTimeoutMs || finishedAtMs !== undefined) return [];
  return [['clean-up', `for up to ${formatDuration(spec.cleanUpTimeoutMs)}, if the job is cancelled or times out`]];
}

function cleanUpText(job: Job, { state, heldSinceMs, deadlineMs }: CleanUp): string {
  const phase = cleanUpPhaseOf(job);
  switch (phase) {
    case 'awaitsCalledJobs':
      return 'starts when the called jobs have ended';
    case 'awaitsUniqueKey':
      return 'waits for the unique key';
    case 'awaitsAttempt':
      return `has waited to run since ${localTime(heldSinceMs)}: synod job explain ${job.jobId}`;
    case 'running':
      return `running, until ${localTime(deadlineMs)} at the latest`;
    case 'failed':
    case 'timedOut':
    case 'aborted':
    case 'overlapped':
      return `not finished: ${UNFINISHED_CLEAN_UP_REASONS[phase]}`;
    case 'finished':
    case 'unknown':
    case undefined:
      return state;
  }
}

function adviceText(jobId: string, { state, overtook }: CleanUp): string {
  if (state === 'running') return `\nto stop it: synod job cancel ${jobId} --force`;
  if (overtook === undefined) return '';
  return `\n${overlapText(overtook)}\nto undo again: synod job retry ${jobId} --from FIRST_UNDO_STEP`;
}

/** Returns the line of `job show` about a job that has stopped waiting for this job's handler. */
export function overtakenLines({ overtakenBy }: Job): [string, string][] {
  if (overtakenBy === undefined) return [];
  return [['overtaken', `its handler was still running when ${overtakenBy} stopped waiting: check what it has done`]];
}

/** Continues the state of an unfinished job that is being stopped. */
export function stoppingText(job: Job): string {
  const phase = stoppingPhaseOf(job);
  if (phase === undefined) return '';
  return `, ${phaseText(phase)}${job.cleanUp?.failure ? ' after a failure' : ''}`;
}
