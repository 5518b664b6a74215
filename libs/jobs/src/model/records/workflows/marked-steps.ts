import type { PartState } from './child-states.js';
import type { Step } from '../jobs/job.js';
import type { ChildNote } from './workflow.js';

/** Whether a step waits for the run of a schedule. A mark overrides that wait as a signal does, which gives a result. */
export function waitsForRun({ job: { task } }: Step): boolean {
  return task.kind === 'wait' && task.schedule !== undefined;
}

/** Whether a step's mark stands. A marked wait succeeds only at its turn, and its workflow can be cancelled before that. */
export function isMarkedSucceeded(note: ChildNote | undefined, state: PartState): boolean {
  return note?.markedSucceeded === true && (state === 'succeeded' || state === 'waiting');
}
