import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { cancelUnfinished } from '../../life-cycle/cancel.js';
import { createJob, beginJob } from '../../life-cycle/create-job.js';
import type { Firing, JobId, JobSpec } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobOrigin } from '../../model/storage/job-origins.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';
import type { DuplicateJobs } from '../../model/records/jobs/unique-job.js';
import { exclusiveKey, hasUniqueKey, replacesPending, scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { resumeAfterReplacedRun } from '../../life-cycle/replaced-runs.js';
import { originalOf, replacesOriginal, reserveKey } from '../../life-cycle/reserved-keys.js';
import type { KeyReservation } from '../../model/records/jobs/key-reservation.js';
import { freeAliases, reserveAliases } from '../../life-cycle/aliases.js';
import { aliasedSpecsOf } from '../../model/records/workflows/step-graph.js';
import { replaceJob, rescheduleReplaced } from '../../life-cycle/replace-job.js';

/** Returns the specs for which {@link createOrMergeJobs} would create a job. Only these count against limits. */
export function withoutDuplicates(state: JobsState, specs: readonly JobSpec[]): readonly JobSpec[] {
  if (!specs.some(hasUniqueKey)) return specs;
  const addedKeys = new Set<string>();
  return specs.filter((spec) => {
    const uniqueKey = exclusiveKey(spec);
    if (uniqueKey === undefined) return true;
    const key = scopedKey(spec.queue, uniqueKey);
    if (addedKeys.has(key) || originalOf(state, spec) !== undefined) return false;
    addedKeys.add(key);
    return true;
  });
}

/**
 * Creates the jobs of a submission, in order. A spec whose unique key has a job to merge into is a duplicate: it is
 * dropped, or replaces that job. A spec with the policy `cancel` also cancels its key's started job. Returns the
 * duplicates, or undefined if there were none.
 */
export function createOrMergeJobs(
  state: JobsState,
  entry: EntryContext,
  specs: readonly SharedSpec[],
  origin: JobOrigin,
): DuplicateJobs | undefined {
  if (specs.some(({ spec }) => hasUniqueKey(spec) || aliasedSpecsOf(spec).length > 0))
    return mergeJobs(state, entry, specs, origin);
  for (const shared of specs) beginJob(state, entry, createJob(state, entry, shared, origin));
  return undefined;
}

function mergeJobs(
  state: JobsState,
  entry: EntryContext,
  specs: readonly SharedSpec[],
  origin: JobOrigin,
): DuplicateJobs | undefined {
  let duplicates: Record<number, JobId> | undefined;
  const created = new Set<JobEntry>();
  const replaced = new Set<JobEntry>();
  const replacedRuns: Firing[] = [];
  const superseded = new Set<JobEntry>();
  for (const [position, shared] of specs.entries()) {
    const { spec } = shared;
    const started = state.jobs.unique.cancelTarget(spec);
    if (started !== undefined) superseded.add(started);
    const original = originalOf(state, spec);
    if (original === undefined) {
      const job = createJob(state, entry, shared, origin);
      reserveKey(state, job, spec.uniqueForMs);
      reserveAliases(state, job);
      created.add(job);
      continue;
    }
    duplicates ??= {};
    duplicates[position] = original.jobId;
    const { job: target, reservation } = original;
    if (target === undefined) continue;
    if (reservation === undefined) reserveKey(state, target, spec.uniqueForMs);
    if (!replacesOriginal(spec, original)) continue;
    if (target.firing !== undefined) replacedRuns.push(target.firing);
    replaceJob(state, entry, target, reservation ? keepingReservation(spec, reservation) : spec, origin);
    reserveKey(state, target, target.terms.uniqueForMs);
    freeAliases(state, target);
    reserveAliases(state, target);
    if (!created.has(target)) replaced.add(target);
  }
  // Jobs begin only now. Otherwise a workflow would start before its duplicates in the same submission were merged.
  for (const job of created) beginJob(state, entry, job);
  for (const job of replaced) rescheduleReplaced(state, entry, job);
  for (const firing of replacedRuns) resumeAfterReplacedRun(state, entry, firing);
  // A cancelled job may end at once and pass its key on, so its successor must be waiting by now.
  for (const job of superseded) cancelSuperseded(state, entry, job);
  return duplicates;
}

function cancelSuperseded(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const successor = state.jobs.unique.pending(job.terms) as JobEntry;
  cancelUnfinished(state, entry, job, `the newer job ${successor.jobId} with its unique key takes its place`, false);
}

/** A replacement may change how long its key is reserved, but can't end the reservation. */
function keepingReservation({ consumer: _, ...spec }: JobSpec, { uniqueForMs }: KeyReservation): JobSpec {
  return Object.assign(spec, { uniqueForMs: spec.uniqueForMs ?? uniqueForMs });
}

/**
 * Whether an assignment that was planned for an earlier revision of this job still counts. If every replacement voided
 * the assignment in flight, a job that is replaced often enough would never start. The worker is checked against the
 * job's current spec, and receives that spec. The same holds for a job that gets many messages.
 */
export function acceptsEarlierPlan(job: JobEntry): boolean {
  if (job.journal?.mailbox !== undefined) return true;
  return replacesPending(job.terms) && job.attempts.length === 0;
}
