import type { Attempt, Job } from '@synod/client';
import { formatDuration } from '@synod/config';
import { localTime } from './times.js';

/** Whether an unfinished job has been told "not yet" by a check. */
export function isPolling({ pollChecks, finishedAtMs }: Job): boolean {
  return pollChecks !== undefined && finishedAtMs === undefined;
}

/** Returns the lines of `job show` that say how a job polls, and how far it has got. */
export function pollLines(job: Job): [string, string][] {
  const { spec, pollChecks, pollDeadlineMs } = job;
  if (spec.poll === undefined) return [];
  const { everyMs = 0, timeoutMs = 0, notYet } = spec.poll;
  const statuses = notYet === undefined ? '' : `, while the status is ${notYet.join(' or ')}`;
  const rule = `every ${formatDuration(everyMs)}, for up to ${formatDuration(timeoutMs)}${statuses}`;
  if (pollChecks === undefined) return [['polls', rule]];
  const deadline = isPolling(job) ? `; the final one is due at ${localTime(pollDeadlineMs)}` : '';
  return [
    ['polls', rule],
    ['checks', `${pollChecks} said not yet${deadline}`],
  ];
}

/** Returns a job's attempts without the checks that only repeat "not yet" before a later one does. */
export function withoutRepeatedChecks({ spec, attempts }: Job): readonly Attempt[] {
  if (spec.poll === undefined) return attempts;
  return attempts.filter(({ state }, index) => state !== 'snoozed' || attempts[index + 1]?.state !== 'snoozed');
}
