// A retry leaves a job that has restarted in its current round, unless a corrected spec changes the handler's input.
import { replaceJournal } from '../../../life-cycle/replace-journal.js';
import { replacePayload } from '../../../life-cycle/restart.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { ChildStates } from '../../../model/records/workflows/child-states.js';
import { ROUNDS_LEVEL } from '../../../model/records/feature-levels.js';
import type { JobRecord, JobSpec } from '../../../model/records/jobs/job.js';
import { hasLaterPayload, isSamePayload, keepsHandlerInput, onlyPayload } from '../../../model/records/jobs/rounds.js';
import type { ChildNote } from '../../../model/records/workflows/workflow.js';
import type { ChildrenEntry } from '../../../model/storage/children-entry.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';

/** Gives the right payloads to a job that was just reopened with a corrected spec. `before` is its former record. */
export function correctRound(state: JobsState, job: JobEntry, before: JobRecord): void {
  const { spec, journal, parts } = job;
  const { task } = before.spec;
  if (state.featureLevel < ROUNDS_LEVEL || task.kind !== 'handler' || spec.task.kind !== 'handler') return;
  if (keepsHandlerInput(before, spec)) replacePayload(state, job, task.payload, task.payloadRef);
  else if (parts !== undefined) dropLaterPayloads(parts);
  else if (journal?.restarts !== undefined)
    replaceJournal(state, job, { ...journal, submitted: onlyPayload(spec.task) });
}

function dropLaterPayloads(parts: ChildrenEntry): void {
  for (const index of parts.notedIndexes()) {
    const kept = parts.noteOf(index).journal;
    if (kept?.payload === undefined || parts.states.get(index) !== 'waiting') continue;
    const { payload: _payload, payloadRef: _payloadRef, ...journal } = kept;
    parts.note(index, { journal });
  }
}

/**
 * Counts the jobs that a retry runs with the payload of a restart: the job itself, or its child jobs. `parts` has the
 * child jobs as the retry leaves them.
 */
export function countLaterPayloads(job: JobRecord, corrected: JobSpec | undefined, parts?: ChildrenEntry): number {
  if (corrected?.task.kind === 'handler' && !keepsHandlerInput(job, corrected)) return 0;
  if (parts === undefined) return hasLaterPayload(job) ? 1 : 0;
  let count = 0;
  for (const index of parts.notedIndexes()) {
    const { task } = parts.steps[index]?.job ?? job.spec;
    if (task.kind !== 'handler' || parts.states.get(index) !== 'waiting') continue;
    for (const { journal } of notesOfRetriedJobs(parts.noteOf(index))) {
      if (journal?.payload !== undefined && !isSamePayload(task, { ...journal, payload: journal.payload })) count += 1;
    }
  }
  return count;
}

function notesOfRetriedJobs(note: ChildNote): readonly ChildNote[] {
  if (note.tasks === undefined) return [note];
  const states = new ChildStates(note.tasks.size, note.tasks.states);
  return note.tasks.notes.filter(({ index }) => states.get(index) === 'waiting');
}
