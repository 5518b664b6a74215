/** Fields that no valid request can have, mostly because several places share a declaration. */
const UNREACHABLE_FIELDS: ReadonlySet<string> = new Set([
  // A worker reports a snooze as a failure, and the state machine decides.
  'reportAttempts.reports.end.outcome.snoozed',
  // Only a job that is submitted directly can have an alias.
  'submitJobs.specs.onFailure.alias',
  // Only the steps of a workflow can wait.
  'submitJobs.specs.task.wait',
  // Only the logs of 0.7 have this field.
  'submitJobs.skipsRecall',
]);

/** What lies below this field is not drawn, but copied from the state. The commands that write journals have their own fields. */
const COPIED_FROM_STATE = 'retryJob.childJournal.';

export function isUnreachable(path: string): boolean {
  return UNREACHABLE_FIELDS.has(path) || path.startsWith(COPIED_FROM_STATE);
}

/** Fields that are drawn, but need so many coincidences that a short campaign can't be expected to reach them. */
const RARE_FIELDS: ReadonlySet<string> = new Set([
  'backfillSchedule.originalDates',
  'backfillSchedule.params',
  'fireSchedules.due.dayOffMs',
  'fireSchedules.due.originalDates',
  'retryJob.missingCalledJobs',
  'submitJobs.specs.placementOptions',
  'submitJobs.specs.task.wait.daysBefore',
  'submitJobs.specs.task.workflow.steps.job.placementOptions',
  'submitJobs.specs.onFailure.placementOptions',
]);

/** Whether a field is rare, or lies within a rare field. */
export function isRare(path: string): boolean {
  return [...RARE_FIELDS].some((rare) => path === rare || path.startsWith(`${rare}.`));
}
