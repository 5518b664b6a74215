import type { JobsState } from '../../model/jobs-state.js';
import type { Firing } from '../../model/records/jobs/job.js';
import type { Facts, FailedRuns, IncidentRecord } from '../../model/records/cluster/notification.js';
import { ON_REQUEST_TIMING, successOwedAfterMs } from '../../model/records/schedules/schedule.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { NO_FAILED_RUNS, withFailure, withSuccess } from './failed-runs.js';
import type { Success } from './failed-runs.js';
import { isRecovering, recovered, summarizeSoon } from './incidents.js';
import { endedRunOf, factsOfRun } from './run-facts.js';

// Applies the end of a run to the incidents of its schedule, from feature level 13.

/** A finished job that is a run of `schedule`. */
export interface FinishedRun {
  readonly schedule: ScheduleEntry;
  readonly job: JobEntry;
  readonly firing: Firing;
}

export function successOf({ schedule: { rules }, job, firing }: FinishedRun): Success {
  const run = endedRunOf(job, firing, rules);
  const isRegular = run.isCurrent && job.retriedAtMs === 0;
  const isForOtherDay = firing.otherDay === true;
  return Object.assign(run, { isRegular, isForOtherDay, isOnRequest: rules.timing === ON_REQUEST_TIMING });
}

/** Returns the failed runs of an incident, which may not be open yet, after one more failure. */
export function failedRunsAfter(
  state: JobsState,
  incident: IncidentRecord | undefined,
  { schedule, job, firing }: FinishedRun,
): FailedRuns {
  const before = incident === undefined ? NO_FAILED_RUNS : failedRunsOf(state, incident, schedule);
  return withFailure(before, endedRunOf(job, firing, schedule.rules));
}

/** Settles the failed runs that a success makes up for or passes over. The problem is gone when none is left. */
export function settleFailures(state: JobsState, incident: IncidentRecord, finished: FinishedRun): void {
  const before = failedRunsOf(state, incident, finished.schedule);
  const failedRuns = withSuccess(before, successOf(finished));
  if (failedRuns === before) return;
  if (failedRuns.open.length === 0) return recover(state, incident, { failedRuns }, finished);
  const isLatestOpen = failedRuns.open.at(-1)?.jobId === incident.facts.job?.jobId;
  summarizeSoon(state, { ...incident, facts: isLatestOpen ? { ...incident.facts, failedRuns } : { failedRuns } });
}

/** Ends the alert about a late schedule, if the success covers the time that was missed. */
export function settleLateness(state: JobsState, incident: IncidentRecord, finished: FinishedRun): void {
  const { nominalMs = 0 } = incident.facts;
  if (isRecovering(incident) || successOwedAfterMs(finished.schedule) < nominalMs) return;
  recover(state, incident, { nominalMs }, finished);
}

function recover(state: JobsState, incident: IncidentRecord, facts: Facts, { job }: FinishedRun): void {
  const changed = { ...incident, facts: { ...facts, ...factsOfRun(state, job) } };
  state.incidents.set(changed);
  recovered(state, changed);
}

/** An incident that began below feature level 13 has no list. It knows only the job that failed last. */
function failedRunsOf(state: JobsState, incident: IncidentRecord, { rules }: ScheduleEntry): FailedRuns {
  const { facts, lastAtMs } = incident;
  if (facts.failedRuns !== undefined) return facts.failedRuns;
  if (facts.job === undefined || isRecovering(incident)) return NO_FAILED_RUNS;
  const { jobId } = facts.job;
  const job = state.jobs.peek(jobId);
  const unknown = { nominalMs: lastAtMs, origin: 'timer', isCurrent: true, ownValues: '', ownValuesHash: '' } as const;
  const run = job?.firing === undefined ? unknown : endedRunOf(job, job.firing, rules);
  return { ...NO_FAILED_RUNS, open: [{ ...run, jobId, endedAtMs: lastAtMs }] };
}
