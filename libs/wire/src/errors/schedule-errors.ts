import type { ErrorDeclarations } from './declaration.js';

/** Errors about schedules, working days, notifications and job files. */
export const SCHEDULE_ERRORS = {
  SCHEDULE_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'There is no schedule with this id.',
    action: '`synod schedule list` shows the schedules.',
  },
  TOO_MANY_SCHEDULES: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster has as many schedules as it can keep.',
    action: 'Delete some that are no longer needed.',
  },
  DEFINITIONS_TOO_LARGE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "Schedules and the files of jobs would take more of a coordinator's memory than they may.",
    action: 'Delete schedules, send less, or give that coordinator more memory.',
  },
  DEFINITION_CONFLICT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      '[Applying](../using/apply.md) a definition would overwrite one that was created or changed outside `apply`, or that belongs to another set.',
    action: 'Look at the difference, and then decide which version should stay.',
  },
  TOO_MANY_CHECKS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning: 'This coordinator is busy checking other job files.',
    action: 'Try again.',
  },
  NO_TIMING: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The schedule runs only on request, and this action needs its times.',
    action: 'Trigger the schedule instead, or give it a timing.',
  },
  BACKFILL_TOO_LARGE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The backfill has too many times. Nothing was fired.',
    action: 'Check the dates, and split a long period.',
  },
  BACKFILL_OVERLAPS: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The backfill's overlap policy would skip or cancel some of its own runs. Nothing was fired.",
    action: 'Leave out the overlap policy, so that the runs go one after another.',
  },
  BACKFILL_INCOMPLETE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      'A backfill has fired only some of its runs, for example because its schedule was edited at that moment. Those runs go on.',
    action: 'Repeat the backfill with the idempotency key that the message names, or else with `missing`.',
  },
  RUNS_NOT_KEPT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      "A backfill of missing runs reaches back further than the schedule's record, so it is unknown which times have succeeded. Nothing was fired.",
    action: 'Start at the time that the message names, or leave out `missing` to run all times again.',
  },
  UPSTREAM_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: "The schedule waits for a schedule that doesn't exist.",
    action: 'Correct the name, or create that schedule first.',
  },
  UPSTREAM_CYCLE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'Schedules would wait for each other in a cycle, or a run would wait for itself.',
    action: "Remove one of the waits. To wait for the schedule's own earlier run, give the step `daysBefore`.",
  },
  UPSTREAM_IN_USE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The schedule can't be deleted, because other schedules wait for its runs.",
    action: 'Change or delete those first.',
  },
  UPSTREAM_UNFIT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      'The schedule that another one waits for runs too often for that, or runs several times a day and has not run since an upgrade.',
    action: 'Run that schedule less often or backfill it, as the message says, or remove the wait.',
  },
  WAITS_CHANGED: {
    status: 'ABORTED',
    retry: 'yes',
    meaning: 'The schedules that this one waits for, or that wait for it, were changed during the request.',
    action: 'Try again.',
  },
  WORKDAYS_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'There is no set of working days with this name.',
    action: 'Correct the name, or define the set in a job file or with `synod workdays set`.',
  },
  WORKDAYS_IN_USE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The set of working days can't be deleted, because schedules use it.",
    action: 'Change or delete those schedules first.',
  },
  TOO_MANY_WORKDAYS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster has as many sets of working days as it can keep.',
    action: 'Delete some.',
  },
  NOTIFICATION_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'There is no notification with this name.',
    action: '`synod notify list` shows the notifications.',
  },
  TOO_MANY_NOTIFICATIONS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster has as many notifications as it can keep.',
    action: 'Delete some, or let one choose its jobs by a label.',
  },
} as const satisfies ErrorDeclarations;
