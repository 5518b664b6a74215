import type { Command } from '../../state-machine/commands.js';
import type { JobSpec } from './job.js';

/** Whether the command reports a snooze, or has an `http` task that may snooze. */
export function usesSnooze(command: Command): boolean {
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
