import { resumeCleanUp } from '../../life-cycle/cancel.js';
import { replaceJournal } from '../../life-cycle/replace-journal.js';
import { replacePayload } from '../../life-cycle/restart.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { ROUNDS_LEVEL } from '../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { EMPTY_JOURNAL, isOpenCall } from '../../model/records/journals/journal.js';
import { onlyPayload } from '../../model/records/jobs/rounds.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';

/**
 * Hands the journal and the key scope that a workflow or array has kept for its child `index` to the child's new job.
 */
export function inheritJournal(
  state: JobsState,
  entry: EntryContext,
  parent: ParentEntry,
  index: number,
  job: JobEntry,
): void {
  // Only a retry or an early signal gives a note a journal or a scope before the child's job exists.
  if (parent.retriedAtMs === 0 && parent.part === undefined && parent.parts.journalBytes === 0) return;
  const { parts } = parent;
  const { journal, ...note } = parts.noteOf(index);
  if (job.parts !== undefined) {
    job.parts.journalScope = note.journalScope;
    return;
  }
  const scope = note.journalScope;
  if (journal === undefined && scope === undefined) return;
  if (journal !== undefined) parts.replaceNote(index, note);
  const { task } = job.spec;
  const keepsSubmitted = journal?.restarts !== undefined && state.featureLevel >= ROUNDS_LEVEL;
  replaceJournal(state, job, {
    ...(journal ?? EMPTY_JOURNAL),
    ...(scope !== undefined && { scope }),
    ...(keepsSubmitted && task.kind === 'handler' && { submitted: onlyPayload(task) }),
  });
  adoptCalledJobs(state, job);
  if (journal?.payload !== undefined) replacePayload(state, job, journal.payload, journal.payloadRef);
  resumeCleanUp(state, entry, job);
}

/** The jobs that the child's earlier job has called must report to the new one. */
function adoptCalledJobs({ jobs }: JobsState, caller: JobEntry): void {
  const children = caller.journal?.entries.filter(isOpenCall).flatMap((call) => call.children ?? []) ?? [];
  for (const { jobId, state } of children) {
    const job = jobId === undefined || state !== undefined ? undefined : jobs.find(jobId);
    if (job === undefined || FINAL_JOB_STATES.has(job.state)) continue;
    job.setCaller(caller.jobId);
    jobs.touch(job);
  }
}
