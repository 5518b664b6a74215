// A name such as `ID.load` stands first for a step without a job, then for its job, and after a retry for another job. A
// revision that was read under that name must never fit a later one of these. So a child job starts from its parent's
// revision, and a parent catches up with each child job that ends.
import type { StoredReply } from '../../model/commands/replies.js';
import { hasEnded } from '../../model/records/workflows/child-states.js';
import type { PartState } from '../../model/records/workflows/child-states.js';
import type { ChildNote } from '../../model/records/workflows/workflow.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';

/** A request with the revision 0 has no condition, so a child that waits for its turn starts above that. */
const FIRST_REVISION = 1;

/** Returns the revision of a child that has no job. While the child waits, the progress of the others doesn't change it. */
export function revisionWithoutJob(parentRevision: number, state: PartState, note: ChildNote | undefined): number {
  return hasEnded(state) ? parentRevision : (note?.revision ?? FIRST_REVISION);
}

/** Returns a refusal if `expected` is given, unless the child at `index` still waits for its turn with that revision. */
export function refuseOtherRevision(
  parent: ParentEntry,
  index: number,
  expected: number | undefined,
): StoredReply | undefined {
  if (expected === undefined) return undefined;
  const { parts } = parent;
  const state = parts.states.get(index);
  const revision = parts.live.get(index)?.revision ?? revisionWithoutJob(parent.revision, state, parts.noteOf(index));
  if (state === 'waiting' && revision === expected) return undefined;
  return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
}
