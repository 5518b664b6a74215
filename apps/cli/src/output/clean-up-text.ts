import type { Job } from '@synod/client';
import { formatDuration } from '@synod/config';
import { localTime } from './times.js';

const OUTCOMES: Readonly<Record<string, string>> = {
  finished: 'finished',
  failed: 'not finished: the handler failed',
  timedOut: 'not finished: it timed out',
  aborted: 'not finished: the job was cancelled with --force',
};

/** Returns the line of `job show` about cleaning up after a cancellation or a failure. */
export function cleanUpLines({ jobId, spec, cleanUp, waitReason, finishedAtMs }: Job): [string, string][] {
  if (cleanUp === undefined) {
    if (!spec.cleanUpTimeoutMs || finishedAtMs !== undefined) return [];
    return [['clean-up', `for up to ${formatDuration(spec.cleanUpTimeoutMs)}, if the job is cancelled or times out`]];
  }
  if (cleanUp.state !== 'running') return [['clean-up', OUTCOMES[cleanUp.state] ?? cleanUp.state]];
  const advice = `to stop it: synod job cancel ${jobId} --force`;
  if (cleanUp.awaitsCalledJobs) return [['clean-up', `starts when the called jobs have ended\n${advice}`]];
  if (waitReason === 'uniqueKey') return [['clean-up', `waits for the unique key\n${advice}`]];
  return [['clean-up', `running, until ${localTime(cleanUp.deadlineMs)} at the latest\n${advice}`]];
}

/** Continues the state of an unfinished job that is being stopped. */
export function stoppingText({ cancelRequested, cleanUp, finishedAtMs }: Job): string {
  if (!cancelRequested || finishedAtMs !== undefined) return '';
  return cleanUp?.failure ? ', cleaning up after a failure' : ', being cancelled';
}
