import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { CLEAN_RETRIES_LEVEL } from '../model/records/feature-levels.js';
import { notBeforeMs } from '../model/records/jobs/job-times.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { hasChildren } from '../model/tables/jobs/parents.js';
import { renewAliases } from './aliases.js';
import { waitForCaller, waitForTurn } from './begin-wait.js';
import { makeReady } from './make-ready.js';
import { redefineJob } from './redefine-job.js';
import { renewReservations } from './reserved-keys.js';
import { resetChildren } from './retry-children.js';
import type { ChildSelection } from './retry-selection.js';
import { noteOvertaking } from './stopped-handlers.js';
import { mustAwaitTurn } from './turns.js';

export interface Reopening extends ChildSelection {
  /** True for a called job whose retried caller has to wait. */
  readonly awaitsCaller?: boolean;
}

/**
 * Makes a finished job ready again, or wait for its turn or its caller. Attempt numbers continue, and the failure counts
 * are reset.
 */
export function reopenJob(state: JobsState, entry: EntryContext, job: JobEntry, reopening: Reopening = {}): void {
  entry.transitions?.note(job, 'retry');
  const awaitsTurn = mustAwaitTurn(state, job);
  job.renewRepairSlot(entry.slot);
  state.keptJobs.delete(job);
  state.jobs.reopen(job, entry.timeMs);
  state.backlog.add(job);
  if (job.terms.uniqueKey !== undefined) renewReservations(state, job);
  renewAliases(state, job);
  if (state.featureLevel >= CLEAN_RETRIES_LEVEL) job.terminated = false;
  if (job.part === undefined) state.bundles.retain(job.spec);
  if (hasChildren(job)) resetChildren(job.spec, job.parts, reopening);
  emitJobEvent(entry, job, { type: 'jobReopened', jobId: job.jobId });
  if (awaitsTurn) {
    if (hasChildren(job)) job.parts.startedAtMs = 0;
    waitForTurn(state, entry, job);
    dropDelay(state, entry, job);
  } else if (reopening.awaitsCaller) {
    waitForCaller(state, entry, job);
    dropDelay(state, entry, job);
  } else {
    makeReady(state, entry, job, 'retry');
    // A retried workflow or array counts as started, so it can't wait as a pending job of its unique key does.
    if (hasChildren(job)) noteOvertaking(state, job);
  }
}

/** Removes what is left of the job's original delay, so that a retried job starts as soon as its turn or caller allows. */
function dropDelay(state: JobsState, { timeMs }: EntryContext, job: JobEntry): void {
  if (notBeforeMs(job.terms, job.submittedAtMs) <= timeMs) return;
  const { delayMs: _, ...spec } = job.spec;
  redefineJob(state, job, { shared: state.specs.share({ ...spec, runAtMs: timeMs }) });
}
