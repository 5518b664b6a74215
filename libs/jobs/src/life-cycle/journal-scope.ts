// The keys of a job's steps derive from its scope. A job that another job gives rise to gets a new id when it is created
// again, after a retry of its parent or a restore. Its scope therefore names the submitted job and the path from there.
import type { JobsState } from '../model/jobs-state.js';
import { DURABLE_STEPS_LEVEL } from '../model/records/feature-levels.js';
import type { JobId } from '../model/records/job.js';
import { EMPTY_JOURNAL } from '../model/records/journal.js';
import type { Journal } from '../model/records/journal.js';
import type { ChildPlace } from '../model/records/workflow.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { Parents } from '../model/tables/jobs/parents.js';
import { formatLanes, HashLanes } from '../record-declarations/hash-lanes.js';
import { replaceJournal } from './replace-journal.js';

/** The fields of a job, or of its active attempt, that determine its scope. */
export interface ScopedJob {
  readonly jobId: JobId;
  readonly journal?: Journal | undefined;
  readonly part?: ChildPlace | undefined;
}

/**
 * Returns the scope of an unfinished handler job. After a restore, a list may have other items and a broadcast other
 * workers. So the item or worker is part of the scope, and never gets the keys of the one that had its index before.
 */
export function journalScopeOf(parents: Parents, { jobId, journal, part }: ScopedJob): string {
  if (part === undefined) return journal?.scope ?? jobId;
  const scope = journal?.scope ?? scopeOfPlace(parents, part);
  const item = parents.of(part).parts.items[part.index];
  if (item === undefined) return scope;
  const { a, b } = new HashLanes().begin(0).text(item).finish();
  return `${scope}#${formatLanes(a, b)}`;
}

/** Returns the prefix of the default scopes of a workflow's steps, an array's tasks or a step's items. */
export function scopeOfChildren(parents: Parents, { jobId, parts, part }: JobEntry): string {
  return parts?.journalScope ?? (part === undefined ? jobId : scopeOfPlace(parents, part));
}

function scopeOfPlace(parents: Parents, place: ChildPlace): string {
  return `${scopeOfChildren(parents, parents.of(place))}.${place.index}`;
}

/**
 * Gives a new `onFailure` job a scope that names the failure. A job can fail again after each manual retry, so the
 * scope includes the time of the last one.
 */
export function setOnFailureScope(state: JobsState, job: JobEntry, failed: JobEntry): void {
  if (state.featureLevel < DURABLE_STEPS_LEVEL) return;
  const scope = `${failed.jobId}!${failed.retriedAtMs}`;
  if (job.parts !== undefined) job.parts.journalScope = scope;
  else if (job.spec.task.kind === 'handler') replaceJournal(state, job, { ...EMPTY_JOURNAL, scope });
}
