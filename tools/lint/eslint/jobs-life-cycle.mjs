// Entries for `no-restricted-syntax` that keep a job's life cycle in one place. See docs/internals/life-cycle.md.

const ASK_FOR_PHASE = 'Ask for the phase of the job, or for a predicate in model/records/jobs/phase.ts.';
const MOVE_IN_LIFE_CYCLE = 'Only the folder life-cycle moves a job. Call a function there, which names the cause.';

/** Bans decisions by the stored fields that a stopping job's phase is derived from. */
export const NO_READING_OF_STOP_FLAGS = [
  'MemberExpression[property.name="cancelRequested"]:not(AssignmentExpression > .left)',
  'ObjectPattern > Property[key.name="cancelRequested"]',
  'BinaryExpression[right.value="running"] MemberExpression[property.name="state"]:matches([object.name="cleanUp"], [object.property.name="cleanUp"])',
].map((selector) => ({ selector, message: ASK_FOR_PHASE }));

/** Bans the calls and assignments that change a job's phase. */
export const NO_MOVES = [
  'CallExpression > MemberExpression[property.name=/^(move|wait.*|suspend|finish|reopen)$/]:matches([object.name="jobs"], [object.property.name="jobs"])',
  'AssignmentExpression > MemberExpression.left[property.name="cancelRequested"]',
  'AssignmentExpression > MemberExpression.left[property.name="failure"]:matches([object.name="parts"], [object.property.name="parts"])',
].map((selector) => ({ selector, message: MOVE_IN_LIFE_CYCLE }));

/** The files that derive the phase from the stored fields, or that store, write or check those fields. */
export const OWNERS_OF_STOP_FLAGS = [
  'model/records/jobs/phase.ts',
  'model/records/jobs/needs-attention.ts',
  'model/storage/job-entry.ts',
  'model/tables/jobs/job-table.ts',
  'life-cycle/clean-up-journal.ts',
  'features/durable-steps/journal-invariants.ts',
].map((file) => `libs/jobs/src/${file}`);
