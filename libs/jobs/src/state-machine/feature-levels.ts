import type { Command } from './commands.js';
import { isNotificationCommand } from '../features/notifications/commands.js';
import type { JobSpec, Step } from '../features/jobs/job.js';
import { isParent } from '../features/workflows/children-entry.js';
import { isSimpleCondition } from '../features/workflows/conditions.js';
import { ON_REQUEST_TIMING } from '../features/schedules/schedule.js';
import { usesSecrets } from '../features/jobs/secrets.js';
import { usesSnooze } from '../features/jobs/uses-snooze.js';
import { hasUniqueKey } from '../features/unique-jobs/unique-keys.js';

/**
 * A numbered set of new state machine behaviours. A log command enables the level, so all replicas switch to the new
 * behaviour at the same log position.
 */
export interface FeatureLevel {
  readonly level: number;
  /** Describes the behaviour that this level enables. */
  readonly starts: string;
}

/**
 * All levels that this program supports, in ascending order without gaps. To change what a command does, add a level
 * here and check for it in the handler. Keep the old behaviour for logs that were written at lower levels.
 */
export const FEATURE_LEVELS: readonly FeatureLevel[] = [
  { level: 3, starts: 'all that the first release could do' },
  { level: 4, starts: 'finished jobs leave the state at once, and can be run again from history' },
  { level: 5, starts: 'coordinators join and leave, and a restored group is held' },
  {
    level: 6,
    starts: 'a job that keeps losing attempts waits between them, and one that never started may always run again',
  },
  {
    level: 7,
    starts:
      'a queue that was reset never has a revision again that it had before; it is kept when a worker was lost, and where a job comes from; tokens and the audit; secrets of jobs',
  },
  {
    level: 8,
    starts:
      'notifications; schedules keep their last result, and may be late; workflows, arrays, resources and constraints',
  },
  { level: 9, starts: 'a large submission goes through the log in slices' },
  {
    level: 10,
    starts:
      'scripts, prefetching, exact values in conditions, clean-up steps, and retrying only what failed in a workflow',
  },
  {
    level: 11,
    starts:
      'prefetching of handler jobs, fair share, rates per key, caps on queues, holding workers, unique jobs and snoozing',
  },
  { level: 12, starts: 'ten million unfinished jobs, within a budget in bytes' },
  {
    level: 13,
    starts: 'work bounded in bytes, memory limits, alerts about degraded components, and recovery before a slot',
  },
];

/** The feature level of a new cluster, before any `setFeatureLevel` command. */
export const FIRST_FEATURE_LEVEL = 3;

/**
 * The feature level from which most finished jobs are removed from the replicated state as soon as they finish. They
 * are then kept only in the on-disk job history.
 */
export const SETTLED_JOBS_LEAVE_LEVEL = 4;

/** The feature level from which coordinators can join and leave a running cluster. */
export const MEMBERS_CHANGE_LEVEL = 5;

/**
 * The feature level that adds two rules for attempts that are lost, for example when their worker dies. First, a job
 * that keeps losing attempts waits before each retry. Second, a job may always run again if its lost attempt had never
 * started.
 */
export const LOSS_BACK_OFF_LEVEL = 6;

/**
 * The feature level from which a queue's revision number comes from a cluster-wide counter. With that counter, a queue
 * never reuses a revision number, even after its settings are reset.
 */
export const REVISIONS_RISE_LEVEL = 7;

/**
 * The feature level from which the cluster records when it lost contact with a worker, and how many jobs that affected.
 */
export const WORKER_LOSS_LEVEL = 7;

/** The feature level from which a submission may name its submitter and job file. */
export const JOB_SOURCE_LEVEL = 7;

/** The feature level from which access tokens can be created, and log commands record which user or token sent them. */
export const ACCESS_LEVEL = 7;

const ACCESS_COMMANDS: ReadonlySet<Command['type']> = new Set([
  'setAccess',
  'createToken',
  'revokeToken',
  'noteRequest',
]);

/** The feature level from which a job may name secret files and mark values as secret. */
const SECRETS_LEVEL = 7;

/** The feature level from which notifications exist and schedules keep their last result. */
export const NOTIFICATIONS_LEVEL = 8;

/** The feature level from which a job may have children (steps or array tasks), resources and constraints. */
const WORKFLOWS_LEVEL = 8;

/** The feature level from which a large submission may be written to the log as several commands. */
export const STAGING_LEVEL = 9;

/** The first feature level after version 0.2. It corrects how workflows and arrays are decided, and adds scripts. */
export const WORKFLOW_CORRECTIONS_LEVEL = 10;

/** The feature level from which handler jobs may be prefetched, like commands. */
export const HANDLER_PREFETCH_LEVEL = 11;

/** The feature level from which a cluster can be frozen by a recovery that left out log entries. */
export const RECOVERY_HOLD_LEVEL = 13;

/** The feature level that lets many teams share a cluster: fair share, room for large jobs, unique jobs and snoozing. */
export const SHARING_LEVEL = 11;

/**
 * The feature level from which a cluster holds ten million unfinished jobs, within a budget in bytes, and works through
 * them in small slices.
 */
export const LARGE_BACKLOG_LEVEL = 12;

/** The feature level from which the work of one command is bounded in bytes, and not only in the number of jobs. */
export const SIZE_BOUNDS_LEVEL = 13;

/** The feature level from which a degraded component of a coordinator raises an alert. */
export const COMPONENT_ALERTS_LEVEL = 13;

/** The feature level from which the leader puts the voters' memory limits into the log. */
export const MEMORY_LIMITS_LEVEL = 13;

function needsLargeBacklogLevel(command: Command): boolean {
  if (command.type === 'reviewIncidents') return command.backlog !== undefined;
  return command.type === 'setBacklogBudget';
}

function needsSharingLevel(command: Command): boolean {
  if (usesSnooze(command)) return true;
  if (usesUniqueKeys(command)) return true;
  if (command.type === 'setWorkerHolds') return true;
  if (command.type !== 'setQueue') return false;
  const { weight, fair, ratePerKey, maxUnfinished, maxPriority } = command.settings;
  return (weight ?? fair ?? ratePerKey ?? maxUnfinished ?? maxPriority) !== undefined;
}

function needsWorkflowsLevel(spec: JobSpec): boolean {
  if (isParent(spec) || (spec.resources ?? spec.constraints ?? spec.waitForWorker) !== undefined) return true;
  return spec.onFailure !== undefined && needsWorkflowsLevel(spec.onFailure);
}

/** Whether the job, one of its steps or its `onFailure` job uses something that version 0.2 doesn't know. */
function needsCorrectionsLevel({ task, onFailure, inputs }: JobSpec): boolean {
  if (inputs !== undefined) return true;
  if (task.kind === 'exec' && task.script !== undefined) return true;
  if (task.kind === 'exec' && task.files !== undefined) return true;
  if (task.kind === 'exec' && task.fetch !== undefined) return true;
  if (task.kind === 'exec' && task.image !== undefined) return true;
  if (task.kind === 'wait') return true;
  if (task.kind === 'workflow' && task.steps.some(stepNeedsCorrectionsLevel)) return true;
  return onFailure !== undefined && needsCorrectionsLevel(onFailure);
}

function stepNeedsCorrectionsLevel({ job, needs, always, when }: Step): boolean {
  if (when && !isSimpleCondition(when)) return true;
  return always === true || Object.values(needs).includes('ran') || needsCorrectionsLevel(job);
}

/** Whether the command defines a schedule without a timing, triggers with a key, or creates a runner's token. */
function usesRunsOnRequest(command: Command): boolean {
  if (command.type === 'setSchedule') return command.spec.timing === ON_REQUEST_TIMING;
  if (command.type === 'triggerSchedule') return command.idempotencyKey !== undefined;
  return command.type === 'createToken' && command.token.role === 'runner';
}

function usesUniqueKeys(command: Command): boolean {
  if (command.type === 'retryJob') return command.corrected?.uniqueKey !== undefined;
  return 'specs' in command && command.specs.some(hasUniqueKey);
}

function usesBundles(command: Command): boolean {
  if (command.type === 'submitJobs') return command.isCopy === true;
  return command.type === 'stageBundle' || command.type === 'commitBundle';
}

function usesWebhook(command: Command): boolean {
  return command.type === 'deliverWebhook' || (command.type === 'setSchedule' && command.spec.webhook !== undefined);
}

function reportsImageDigest(command: Command): boolean {
  return command.type === 'reportAttempts' && command.reports.some(({ imageDigest }) => imageDigest !== undefined);
}

function usesSignals(command: Command): boolean {
  if (command.type === 'setNotification') return command.notification.on.includes('signal');
  return command.type === 'signalJob';
}

/** Whether the command names a chat service other than Slack, or passes on a receiver's `Retry-After`. */
function usesNewDeliveries(command: Command): boolean {
  if (command.type === 'reportMessage') return command.retryAfterMs !== undefined;
  if (command.type !== 'setNotification') return false;
  return command.notification.to.some((receiver) => /^(teams|discord|mattermost):/.test(receiver));
}

function usesWorkdays(command: Command): boolean {
  if (command.type === 'setSchedule') return command.spec.workdays !== undefined;
  if (command.type === 'backfillSchedule') return command.dayOffMs !== undefined;
  if (command.type === 'fireSchedules') return command.due.some(({ dayOffMs }) => dayOffMs !== undefined);
  return command.type === 'setWorkdays' || command.type === 'deleteWorkdays';
}

/** Whether the command has parameters, or the date of a run. */
function usesInputs(command: Command): boolean {
  if (command.type === 'setSchedule') return command.spec.params !== undefined;
  if (command.type === 'backfillSchedule') return (command.dates ?? command.params) !== undefined;
  if (command.type === 'fireSchedules') return command.due.some(({ dates }) => dates !== undefined);
  if (command.type !== 'triggerSchedule') return false;
  return (command.revision ?? command.params ?? command.date ?? command.today) !== undefined;
}

/**
 * Returns the feature level that a command needs. Below that level the command is refused, and it should not even be
 * proposed, because an older member cannot decode it.
 */
export function neededFeatureLevel(command: Command): number {
  if (command.type === 'reviewIncidents' && command.components !== undefined) return COMPONENT_ALERTS_LEVEL;
  if (command.type === 'setMemoryLimits') return MEMORY_LIMITS_LEVEL;
  if (needsLargeBacklogLevel(command)) return LARGE_BACKLOG_LEVEL;
  if (needsSharingLevel(command)) return SHARING_LEVEL;
  if ('apply' in command && command.apply !== undefined) return WORKFLOW_CORRECTIONS_LEVEL;
  if (command.type === 'retryJob' && (command.failedItemsOnly ?? command.item ?? command.corrected) !== undefined) {
    return WORKFLOW_CORRECTIONS_LEVEL;
  }
  if ('specs' in command && command.specs.some(needsCorrectionsLevel)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (command.type === 'setSchedule' && needsCorrectionsLevel(command.spec.job)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (command.type === 'changeJob' && (command.delayMs ?? command.part) !== undefined)
    return WORKFLOW_CORRECTIONS_LEVEL;
  if (command.type === 'assignJobs' && command.assignments.some(({ prefetch }) => prefetch)) {
    return WORKFLOW_CORRECTIONS_LEVEL;
  }
  if (reportsImageDigest(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesSignals(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesNewDeliveries(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesRunsOnRequest(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesBundles(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesInputs(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesWebhook(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (usesWorkdays(command)) return WORKFLOW_CORRECTIONS_LEVEL;
  if (command.type === 'stageJobs' || 'staged' in command) return STAGING_LEVEL;
  if (isNotificationCommand(command)) return NOTIFICATIONS_LEVEL;
  if (command.type === 'setSchedule' && command.spec.lateMs !== undefined) return NOTIFICATIONS_LEVEL;
  if (command.type === 'submitJobs' && command.specs.some(needsWorkflowsLevel)) return WORKFLOWS_LEVEL;
  if (command.type === 'setSchedule' && needsWorkflowsLevel(command.spec.job)) return WORKFLOWS_LEVEL;
  if ('part' in command) return WORKFLOWS_LEVEL;
  if (ACCESS_COMMANDS.has(command.type)) return ACCESS_LEVEL;
  if (command.type === 'release') return MEMBERS_CHANGE_LEVEL;
  if ('source' in command && command.source !== undefined) return JOB_SOURCE_LEVEL;
  if (command.type === 'submitJobs' && command.specs.some(usesSecrets)) return SECRETS_LEVEL;
  if (command.type === 'setSchedule' && usesSecrets(command.spec.job)) return SECRETS_LEVEL;
  return command.type === 'retryJob' && command.ended !== undefined ? SETTLED_JOBS_LEAVE_LEVEL : FIRST_FEATURE_LEVEL;
}

/** The highest feature level that this program supports. */
export const MAX_FEATURE_LEVEL = 13;
