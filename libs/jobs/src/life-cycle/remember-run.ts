import { withoutListedResults } from '../model/records/workflows/allowed-failures.js';
import type { JobState } from '../model/records/jobs/job.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { unitsOfTasks } from '../model/storage/children-entry.js';
import type { ChildrenEntry } from '../model/storage/children-entry.js';
import { MAX_RESULT_UNITS } from '../model/records/workflows/workflow.js';

// A child job leaves the state when it finishes, and a retry creates a new one. The parent therefore remembers what the
// new job needs of the old one. The limits below affect what log commands do, so changing one needs a new feature level.

/**
 * An array of up to this many tasks remembers the last job of each. A larger array remembers only unsuccessful tasks,
 * and at most this many.
 */
const MAX_REMEMBERED_TASKS = 1_000;

/**
 * A workflow keeps the items of a step that succeeded only while all that it keeps of items is smaller than this. They
 * serve only the retry of a single item, so they must leave room for the items of steps that fail.
 */
const MAX_SUCCEEDED_TASK_UNITS = 2 ** 17;

/** Records in a workflow or array what a retry needs to know about the child job at `index`, which is finishing. */
export function rememberRun(parts: ChildrenEntry, index: number, child: JobEntry, final: JobState): void {
  const hasRun = child.attempts.length > 0 || child.parts !== undefined;
  if (hasRun && isRemembered(parts, index, final)) {
    parts.note(index, { lastRun: { jobId: child.jobId, lastAttempt: child.lastAttemptNumber } });
  }
  if (child.parts === undefined || child.parts.states.size === 0) return;
  const tasks = withoutListedResults(child.parts.toTasks(child.spec), parts.noteOf(index));
  const hasWhollySucceeded = final === 'succeeded' && !parts.hasAllowedFailure(index);
  const maxUnits = hasWhollySucceeded ? MAX_SUCCEEDED_TASK_UNITS : MAX_RESULT_UNITS - parts.resultUnits;
  if (parts.taskUnits + unitsOfTasks(tasks) <= maxUnits) parts.note(index, { tasks });
}

function isRemembered(parts: ChildrenEntry, index: number, final: JobState): boolean {
  if (parts.steps.length > 0 || parts.states.size <= MAX_REMEMBERED_TASKS) return true;
  if (parts.noteOf(index).lastRun !== undefined) return true;
  return final !== 'succeeded' && parts.rememberedRuns < MAX_REMEMBERED_TASKS;
}
