// The retry of a workflow or array restarts called jobs at once, but may create their callers' new jobs later, for
// example because of `maxRunning`. Until then, the outcomes of those called jobs go into the journals that the workflow
// or array keeps for the callers.
import type { JobsState } from '../../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../../model/records/jobs/job.js';
import type { CallerPlace, Journal } from '../../../model/records/journals/journal.js';
import { MAX_KEPT_JOURNAL_BYTES } from '../../../model/records/journals/kept-journals.js';
import type { JobEntry } from '../../../model/storage/job-entry.js';
import { hasChildren } from '../../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../../model/tables/jobs/parents.js';

/** The journal of a retried step or task, which its workflow or array keeps until it creates the new job. */
export interface KeptJournal {
  readonly journal: Journal;
  /** The bytes that are left of the budget that the workflow or array has for all the journals that it keeps. */
  readonly freeBytes: number;
  replace(journal: Journal): void;
}

/** Returns the place of an unfinished caller in its workflow or array, if it has one. */
export function placeOfCaller({ parents }: JobsState, { part }: JobEntry): CallerPlace | undefined {
  if (part === undefined) return undefined;
  const outer = parents.of(part).part;
  if (outer === undefined) return { parent: part.parent, index: part.index };
  return { parent: outer.parent, index: outer.index, item: part.index };
}

/** Returns the unfinished job that is now at a caller's place. After a retry, it is not the job that made the call. */
export function findJobAt(state: JobsState, place: CallerPlace): JobEntry | undefined {
  const child = findParent(state, place)?.parts.live.get(place.index);
  return place.item === undefined ? child : child?.parts?.live.get(place.item);
}

/** Returns the journal that is kept for a retried caller whose new job doesn't exist yet. */
export function findKeptJournal(state: JobsState, place: CallerPlace): KeptJournal | undefined {
  const parent = findParent(state, place);
  if (parent === undefined) return undefined;
  if (place.item === undefined) return journalOfChild(state, parent, place.index);
  const step = parent.parts.live.get(place.index);
  if (step !== undefined && hasChildren(step)) return journalOfChild(state, step, place.item);
  return journalOfItem(state, parent, place.index, place.item);
}

function findParent({ jobs }: JobsState, place: CallerPlace): ParentEntry | undefined {
  const parent = jobs.find(place.parent);
  return parent !== undefined && hasChildren(parent) && !FINAL_JOB_STATES.has(parent.state) ? parent : undefined;
}

function journalOfChild({ jobs }: JobsState, parent: ParentEntry, index: number): KeptJournal | undefined {
  const { parts } = parent;
  const { journal } = parts.noteOf(index);
  if (journal === undefined || parts.states.get(index) !== 'waiting') return undefined;
  return {
    journal,
    freeBytes: MAX_KEPT_JOURNAL_BYTES - parts.journalBytes,
    replace(changed) {
      parts.note(index, { journal: changed });
      jobs.touch(parent);
    },
  };
}

/** While a step has no job, its workflow keeps the journals of the step's items. */
function journalOfItem(
  { jobs }: JobsState,
  workflow: ParentEntry,
  index: number,
  item: number,
): KeptJournal | undefined {
  const { parts } = workflow;
  const { tasks } = parts.noteOf(index);
  const journal = tasks?.notes.find((note) => note.index === item)?.journal;
  if (tasks === undefined || journal === undefined || parts.states.get(index) !== 'waiting') return undefined;
  return {
    journal,
    freeBytes: MAX_KEPT_JOURNAL_BYTES - parts.journalBytes,
    replace(changed) {
      const notes = tasks.notes.map((note) => (note.index === item ? { ...note, journal: changed } : note));
      parts.note(index, { tasks: { ...tasks, notes } });
      jobs.touch(workflow);
    },
  };
}
