// The run of a schedule can be corrected even if it has no steps. Its day needs a success, and a new job would be no
// run of that schedule.
import { changeOfShape, ChildStates, keepsHandlerInput } from '@synod/jobs';
import type { JobRecord, RetryJob } from '@synod/jobs';
import { changedParameters } from './changed-parameters.js';
import { invalid } from './corrected-retry.js';
import { listed } from './step-names.js';

const SHAPE_CHANGES = {
  workflow: 'is a workflow, and the run is not',
  handler: 'must run a handler if, and only if, the run did',
  tasks: 'must have the same array size or broadcast as the run',
} as const;

/**
 * Checks the corrected spec of a run that is not a workflow, and returns the command to propose. A handler whose input
 * changes starts with an empty journal, as it does in a corrected workflow.
 */
export function retryOfCorrectedRun(
  run: JobRecord,
  command: RetryJob,
  { keepResults }: { readonly keepResults: boolean },
): RetryJob {
  const { spec, firing } = run;
  const { corrected } = command;
  if (corrected === undefined || firing === undefined || spec.task.kind === 'workflow') return command;
  const change = changeOfShape(spec, corrected);
  if (change !== undefined) {
    const advice = `apply the new definition, and start another run with synod schedule backfill ${firing.scheduleId}`;
    throw invalid('spec', `${SHAPE_CHANGES[change]}: ${advice}`);
  }
  const changedParams = changedParameters(spec, corrected);
  if (changedParams.length > 0 && !keepResults && keepsSucceededTasks(run, command)) {
    throw invalid(
      'spec',
      `changes ${listed(changedParams)}, but some tasks have succeeded with the earlier values. To keep them, use synod workflow retry with --keep-results`,
    );
  }
  if (spec.task.kind !== 'handler' || keepsHandlerInput(run, corrected)) return command;
  if (command.fromEntry !== undefined) {
    throw invalid('from_entry', "can't keep earlier durable steps, because the handler or its input has changed");
  }
  return { ...command, fresh: true };
}

function keepsSucceededTasks({ parts }: JobRecord, { part }: RetryJob): boolean {
  if (parts === undefined) return false;
  const { succeeded } = new ChildStates(parts.size, parts.states).counts;
  return succeeded > 0 && (part !== undefined || succeeded < parts.size);
}
