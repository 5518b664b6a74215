import { resultOfWait, stepsOf, upstreamsOf } from '@synod/jobs';
import type { AwaitedRun, JobSpec } from '@synod/jobs';
import type { WireAwaitedRunInput } from '@synod/wire';
import type { Violations } from '../validation/violations.js';

/** Rejects the steps of a submitted workflow that wait for a schedule. Only the run of a schedule has a date. */
export function refuseRunWaits(spec: JobSpec, prefix: string, violations: Violations): void {
  if (upstreamsOf(spec).length === 0) return;
  const index = stepsOf(spec).findIndex(({ job: { task } }) => task.kind === 'wait' && task.schedule !== undefined);
  violations.add(
    prefix,
    `workflow.steps[${index}].job.wait.schedule`,
    'needs the date of a run, which only a schedule gives: put the workflow into a schedule, and trigger that',
  );
}

/**
 * Converts the day that a step waits for. A step that still waits gets no status here, because that depends on the
 * state of the cluster.
 */
export function awaitedRunToWire(awaited: AwaitedRun, hasEnded: boolean, signalData = ''): WireAwaitedRunInput {
  const { scheduleId: schedule, date, firstDate, lastDate, outcome } = awaited;
  const days = firstDate === undefined ? { schedule, date } : { schedule, date, firstDate, lastDate };
  if (!hasEnded) return days;
  if (outcome === undefined) return { ...days, status: 'unmet' };
  return { ...days, status: outcome, result: resultOfWait(awaited, signalData) };
}

/** Warns of a step that waits for the same day of `upstreamId`, if both schedules run several times a day. */
export function wholeDayNotice(upstreamId: string): string {
  return (
    `waits for the whole day of ${upstreamId}, not for its run of the same hour, so all of a day's runs wait until ` +
    `${upstreamId} has had its last: run this schedule once a day, write daysBefore: 1, or put both jobs into one workflow`
  );
}
