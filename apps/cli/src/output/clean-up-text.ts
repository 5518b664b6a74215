import type { CleanUp, Job } from '@synod/client';
import { formatDuration } from '@synod/config';
import { localTime } from './times.js';

const OUTCOMES: Readonly<Record<string, string>> = {
  finished: 'finished',
  failed: 'not finished: the handler failed',
  timedOut: 'not finished: it timed out',
  aborted: 'not finished: the job was cancelled with --force',
  overlapped: 'not finished: some work may not have been undone',
};

/** Returns the line of `job show` about cleaning up after a cancellation or a failure. */
export function cleanUpLines({ jobId, spec, cleanUp, waitReason, finishedAtMs }: Job): [string, string][] {
  if (cleanUp === undefined) {
    if (!spec.cleanUpTimeoutMs || finishedAtMs !== undefined) return [];
    return [['clean-up', `for up to ${formatDuration(spec.cleanUpTimeoutMs)}, if the job is cancelled or times out`]];
  }
  if (cleanUp.state !== 'running')
    return [['clean-up', (OUTCOMES[cleanUp.state] ?? cleanUp.state) + overlapText(jobId, cleanUp)]];
  const advice = `to stop it: synod job cancel ${jobId} --force`;
  if (cleanUp.awaitsCalledJobs) return [['clean-up', `starts when the called jobs have ended\n${advice}`]];
  if (waitReason === 'uniqueKey') return [['clean-up', `waits for the unique key\n${advice}`]];
  if (cleanUp.heldSinceMs !== undefined) {
    return [
      ['clean-up', `has waited to run since ${localTime(cleanUp.heldSinceMs)}: synod job explain ${jobId}\n${advice}`],
    ];
  }
  return [['clean-up', `running, until ${localTime(cleanUp.deadlineMs)} at the latest\n${advice}`]];
}

function overlapText(jobId: string, { overtook }: CleanUp): string {
  if (overtook === undefined) return '';
  const steps = overtook.steps.map((name) => ` "${name}"`).join(',');
  const advice = `to undo again: synod job retry ${jobId} --from FIRST_UNDO_STEP`;
  return `\nit began while attempt ${overtook.attempt} of ${overtook.jobId} was still running${steps}\n${advice}`;
}

/** Returns the line of `job show` about a job that has stopped waiting for this job's handler. */
export function overtakenLines({ overtakenBy }: Job): [string, string][] {
  if (overtakenBy === undefined) return [];
  return [['overtaken', `its handler was still running when ${overtakenBy} stopped waiting: check what it has done`]];
}

/** Continues the state of an unfinished job that is being stopped. */
export function stoppingText({ cancelRequested, cleanUp, finishedAtMs }: Job): string {
  if (!cancelRequested || finishedAtMs !== undefined) return '';
  return cleanUp?.failure ? ', cleaning up after a failure' : ', being cancelled';
}
