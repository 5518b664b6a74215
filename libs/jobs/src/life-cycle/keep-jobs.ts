// A job that ends under a keep policy, or under its queue's limit on jobs, is kept while `state.keptJobs` has it (ADR 0099).
import { budgetFor } from '../model/entry-budget.js';
import type { EntryContext } from '../model/entry-context.js';
import { DEFAULT_KEPT_FOR_MS } from '../model/records/queues/retention.js';
import type { JobsState } from '../model/jobs-state.js';
import { keptJobsCapacity } from '../model/key-capacity.js';
import { mintJobId, parseJobId } from '../model/records/jobs/job-id.js';
import type { JobId } from '../model/records/jobs/job.js';
import { keptOutcomeOf } from '../model/records/jobs/keep.js';
import type { KeepRule, KeptJob, KeptOutcome } from '../model/records/jobs/keep.js';
import { isAlias } from '../model/records/jobs/key-reservation.js';
import { retentionMs } from '../model/records/queues/retention.js';
import { keyStepOf } from '../model/records/workflows/step-graph.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { JobOrder } from '../model/storage/ordered-jobs.js';
import { expireAliases, freeAliases } from './aliases.js';

/** Applies the keep policy and the queue's limit to a job that has just ended. */
export function keepFinishedJob(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { queue, keep } = job.terms;
  const settings = job.part === undefined ? state.queues.find(queue)?.setup?.settings : undefined;
  const queueLimit = job.state === 'succeeded' ? settings?.keepSucceededJobs : settings?.keepFailedJobs;
  if (keep === undefined && queueLimit === undefined) return;

  const { keptJobs, timeMs } = state;
  const outcome = keptOutcomeOf(job.state);
  const rule = ruleOf(state, job, outcome);
  const queueMs = retentionMs(settings, job.parts?.allowedFailures ? 'failed' : job.state);
  const maxJobs = Math.min(rule.maxJobs ?? Infinity, queueLimit ?? Infinity);
  const maxAgeMs = rule.maxAgeMs ?? Infinity;
  const forMs = Math.min(rule.forMs ?? queueMs ?? DEFAULT_KEPT_FOR_MS, queueMs ?? Infinity);
  const keptForMs = maxJobs === 0 || maxAgeMs === 0 ? 0 : forMs;
  state.jobs.setKeptFor(job, keptForMs);
  const parent = job.part && parseJobId(job.part.parent);
  const kept: KeptJob = {
    slot: job.slot,
    index: job.index,
    queue,
    outcome,
    finishedAtMs: timeMs,
    expiresAtMs: timeMs + keptForMs,
    ...(parent && { parent }),
    ...(keep?.freesKey && { freesKey: true }),
  };
  if (keptForMs === 0) remove(state, entry, kept);
  else keptJobs.add(kept);
  if (job.terms.alias !== undefined) expireAliases(state, job, keptForMs);

  const nextSurplus = (): KeptJob | undefined => {
    const oldest = keptJobs.oldest(queue, outcome);
    if (oldest && (keptJobs.count(queue, outcome) > maxJobs || timeMs - oldest.finishedAtMs >= maxAgeMs)) return oldest;
    return keptJobs.size > keptJobsCapacity(state) ? keptJobs.oldestOfLargestGroup() : undefined;
  };
  // The first removal needs no budget, so that a limit holds however many jobs end in one entry.
  const displaced = nextSurplus();
  if (displaced === undefined) return;
  remove(state, entry, displaced);
  removeWithinBudget(state, entry, nextSurplus);
}

/**
 * Limits the reservations of a workflow that has just ended, where a step has no job whose removal would free its alias
 * or the workflow's key. A cancelled workflow frees them at once, and any other keeps them for its queue's retention.
 */
export function limitKeyOfWorkflow(state: JobsState, job: JobEntry): void {
  const { keyReservations, queues, timeMs } = state;
  const keptForMs = retentionMs(queues.find(job.terms.queue)?.setup?.settings, job.state) ?? DEFAULT_KEPT_FOR_MS;
  if (job.state === 'cancelled') freeAliases(state, job);
  else expireAliases(state, job, keptForMs);
  const step = job.parts && keyStepOf(job.parts.steps);
  if (step === undefined || job.parts?.noteOf(step).jobId !== '') return;
  if (job.state === 'cancelled') return freeKeys(state, job);
  for (const reservation of keyReservations.ofJob(job, timeMs)) {
    if (isAlias(reservation)) continue;
    keyReservations.set({ ...reservation, expiresAtMs: timeMs + Math.min(reservation.uniqueForMs, keptForMs) });
  }
}

/** Removes one slice of the kept jobs whose time is over. */
export function expireKeptJobs(state: JobsState, entry: EntryContext): void {
  removeWithinBudget(state, entry, () => state.keptJobs.firstDue(entry.timeMs));
}

/** Stops counting a job that is deleted, or a step's job that a retry replaces. */
export function forgetKeptJob(state: JobsState, entry: EntryContext, jobId: JobId): void {
  const id = parseJobId(jobId);
  if (id === undefined) return;
  const kept = state.keptJobs.find(id);
  if (kept === undefined) removeSteps(state, entry, id);
  else remove(state, entry, kept);
}

/** Whether a finished job is no longer kept. False for the old record of a job whose retry is unfinished. */
export function isRemoved(state: JobsState, { jobId, keptForMs }: RemovableJob): boolean {
  const id = keptForMs === undefined ? undefined : parseJobId(jobId);
  if (id === undefined || state.keptJobs.find(id) !== undefined) return false;
  const current = state.jobs.peek(jobId);
  return current === undefined || current.keptForMs !== undefined;
}

export interface RemovableJob {
  readonly jobId: JobId;
  readonly keptForMs?: number | undefined;
}

function ruleOf({ workers }: JobsState, { terms, attempts }: JobEntry, outcome: KeptOutcome): KeepRule {
  if (terms.keep === undefined) return {};
  const attempt = attempts.at(-1);
  return terms.keep[outcome] ?? (attempt && workers.get(attempt.workerId)?.description.keep?.[outcome]) ?? {};
}

function removeWithinBudget(state: JobsState, entry: EntryContext, next: () => KeptJob | undefined): void {
  for (let kept = next(); kept !== undefined; kept = next()) {
    const { removedJobs = 0 } = entry;
    if (removedJobs >= state.options.maxJobsPerSlice || budgetFor(state, entry, 'retention').isSpent) return;
    entry.removedJobs = removedJobs + 1;
    remove(state, entry, kept);
  }
}

/** The job's record still goes to the history, where waiting callers find it until it is pruned. */
function remove(state: JobsState, entry: EntryContext, kept: KeptJob): void {
  const { jobs, keptJobs, options } = state;
  keptJobs.delete(kept);
  if (kept.freesKey && !isReplacedStep(state, kept)) freeKeys(state, kept.parent ?? kept);
  freeAliases(state, kept);
  removeSteps(state, entry, kept);
  const job = jobs.find(mintJobId(options.groupId, kept.slot, kept.index));
  if (job === undefined || !jobs.retentionEnds.has(job)) return;
  budgetFor(state, entry, 'retention').spendOn(job);
  jobs.letLeave(job);
}

function freeKeys({ keyReservations, timeMs }: JobsState, job: JobOrder): void {
  for (const reservation of keyReservations.ofJob(job, timeMs)) {
    if (!isAlias(reservation)) keyReservations.delete(reservation);
  }
}

/** Whether a retry of its workflow has left this job behind, so that the step's next job stands for the key. */
function isReplacedStep({ jobs, options: { groupId } }: JobsState, { parent, slot, index }: KeptJob): boolean {
  const parts = parent && jobs.peek(mintJobId(groupId, parent.slot, parent.index))?.parts;
  if (parts === undefined) return false;
  const step = keyStepOf(parts.steps);
  return step === undefined || parts.noteOf(step).jobId !== mintJobId(groupId, slot, index);
}

function removeSteps(state: JobsState, entry: EntryContext, parent: JobOrder): void {
  for (const step of state.keptJobs.stepsOf(parent)) {
    entry.removedJobs = (entry.removedJobs ?? 0) + 1;
    remove(state, entry, step);
  }
}
