import type { JobsState } from '../model/jobs-state.js';
import type { CalledBy } from '../model/records/journals/journal.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import { shareOfJournal } from '../features/durable-steps/calls/inline-results.js';
import { shareOfWorkflow } from '../features/workflows/result-shares.js';

/**
 * Returns how many bytes of an unfinished job's result its workflow or its caller can keep inline. The job's worker
 * uploads a larger result. Returns undefined if only the limit of a single result applies.
 */
export function inlineResultShare(state: JobsState, place: ChildPlace | CalledBy): number | undefined {
  return 'parent' in place ? shareOfWorkflow(state, place) : shareOfJournal(state, place);
}
