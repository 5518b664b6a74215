// How version 0.2 decided the feature level that a command needs. Logs must replay alike, so the levels that commands
// declare today have to give the same answers. Don't change this file.
import type { Command } from '../model/commands/commands.js';
import { isNotificationCommand } from '../model/commands/notification-commands.js';
import type { JobSpec, Step } from '../model/records/jobs/job.js';
import { isParent } from '../model/records/jobs/is-parent.js';
import { isSimpleCondition } from '../model/records/workflows/conditions.js';
import { ON_REQUEST_TIMING } from '../model/records/schedules/schedule.js';
import { usesSecrets } from '../model/records/secrets/secrets.js';
import { hasUniqueKey } from '../model/tables/jobs/unique-keys.js';

const ACCESS_COMMANDS: ReadonlySet<Command['type']> = new Set([
  'setAccess',
  'createToken',
  'revokeToken',
  'noteRequest',
]);

function usesSnooze(command: Command): boolean {
  if (command.type === 'reportAttempts') return command.reports.some(({ end }) => end?.snoozeMs !== undefined);
  if (command.type === 'setSchedule') return hasSnoozingRequest(command.spec.job);
  if (command.type === 'retryJob') return command.corrected !== undefined && hasSnoozingRequest(command.corrected);
  return 'specs' in command && command.specs.some(hasSnoozingRequest);
}

function hasSnoozingRequest({ task, onFailure }: JobSpec): boolean {
  if (task.kind === 'http' && task.maxSnoozes !== undefined) return true;
  if (task.kind === 'workflow' && task.steps.some(({ job }) => hasSnoozingRequest(job))) return true;
  return onFailure !== undefined && hasSnoozingRequest(onFailure);
}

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

export function releasedFeatureLevel(command: Command): number {
  if (needsLargeBacklogLevel(command)) return 12;
  if (needsSharingLevel(command)) return 11;
  if ('apply' in command && command.apply !== undefined) return 10;
  if (command.type === 'retryJob' && (command.failedItemsOnly ?? command.item ?? command.corrected) !== undefined) {
    return 10;
  }
  if ('specs' in command && command.specs.some(needsCorrectionsLevel)) return 10;
  if (command.type === 'setSchedule' && needsCorrectionsLevel(command.spec.job)) return 10;
  if (command.type === 'changeJob' && (command.delayMs ?? command.part) !== undefined) return 10;
  if (command.type === 'assignJobs' && command.assignments.some(({ prefetch }) => prefetch)) {
    return 10;
  }
  if (reportsImageDigest(command)) return 10;
  if (usesSignals(command)) return 10;
  if (usesNewDeliveries(command)) return 10;
  if (usesRunsOnRequest(command)) return 10;
  if (usesBundles(command)) return 10;
  if (usesInputs(command)) return 10;
  if (usesWebhook(command)) return 10;
  if (usesWorkdays(command)) return 10;
  if (command.type === 'stageJobs' || 'staged' in command) return 9;
  if (isNotificationCommand(command)) return 8;
  if (command.type === 'setSchedule' && command.spec.lateMs !== undefined) return 8;
  if (command.type === 'submitJobs' && command.specs.some(needsWorkflowsLevel)) return 8;
  if (command.type === 'setSchedule' && needsWorkflowsLevel(command.spec.job)) return 8;
  if ('part' in command) return 8;
  if (ACCESS_COMMANDS.has(command.type)) return 7;
  if (command.type === 'release') return 5;
  if ('source' in command && command.source !== undefined) return 7;
  if (command.type === 'submitJobs' && command.specs.some(usesSecrets)) return 7;
  if (command.type === 'setSchedule' && usesSecrets(command.spec.job)) return 7;
  return command.type === 'retryJob' && command.ended !== undefined ? 4 : 3;
}
