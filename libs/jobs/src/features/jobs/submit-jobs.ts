import type { CommandEnvelope, SubmitJobs } from '../../model/commands/commands.js';
import { specsCharge } from '../../model/storage/charges.js';
import { refuseOverBudget, refuseOverJobLimit, submissionGrowth } from '../backlog/limits.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { refuseSubmittedBundles } from '../bundles/check-bundles.js';
import { rememberKey } from '../idempotency-keys/remember-key.js';
import { hashSubmission, matchesSubmission } from '../idempotency-keys/submission-hashes.js';
import type { SubmissionHashes } from '../idempotency-keys/submission-hashes.js';
import { poolKindOf } from '../idempotency-keys/pool-kinds.js';
import { makeRoomForKeys } from '../idempotency-keys/room-for-keys.js';
import { keyWeight } from '../../model/records/jobs/idempotency-key.js';
import { refuseOverCaps } from '../queues/unfinished-cap.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';
import type { StagedSlice } from '../../model/tables/jobs/staged-jobs.js';
import type { DuplicateJobs } from '../../model/records/jobs/unique-job.js';
import type { JobOrigin } from '../../model/storage/job-origins.js';
import { createRunCopy, firingOfCopy } from '../schedules/copy-run.js';
import { refuseUngrantedSecrets } from '../../services/secrets/grants.js';
import { createOrMergeJobs, withoutDuplicates } from '../unique-jobs/duplicates.js';
import { findHandlerConflict } from '../unique-jobs/handler-conflict.js';
import { refuseCancelPolicy } from '../unique-jobs/refuse-cancel-policy.js';
import { refuseOtherHandler } from '../unique-jobs/refuse-other-handler.js';
import { refuseLossOfMessages, refuseTakenAliases } from '../unique-jobs/refuse-taken-key.js';
import { noteProposedWorker } from './assign-on-submission.js';
import { refuseSubmittedValues } from '../../services/values/check-specs.js';
import { aliasesAsKeys, makeRoomForReservations } from '../unique-jobs/room-for-reservations.js';

const STAGED_JOBS_LOST: StoredReply = { type: 'refused', refusal: { code: 'stagedJobsLost' } };

/**
 * Accepts all jobs of a submission or none, including those uploaded earlier by `stageJobs` commands. If the
 * idempotency key is already known, returns the original jobs.
 */
export function submitJobs(
  state: JobsState,
  entry: EntryContext,
  command: SubmitJobs,
  { principal, caller }: CommandEnvelope,
): StoredReply {
  const { idempotencyKey, idempotencyKeyLifetimeMs: lifetimeMs, source, staged, proposedWorker } = command;
  if (command.specs.length > state.options.maxJobsPerCommand) return tooManyJobs(state.options.maxJobsPerCommand);
  const slices = staged === undefined ? [] : state.staged.unclaimed(staged.stagingId);
  const own = command.specs.map((spec) => state.specs.share(spec));
  const hashes = hashSubmission(state.featureLevel, command, own);
  const count = own.length + (staged?.jobCount ?? 0);
  const isWhole = slices.reduce((sum, { specs }) => sum + specs.length, own.length) === count;
  const newSpecs = withoutDuplicates(state, command.specs);
  const newCount = newSpecs.length + (staged?.jobCount ?? 0);
  const queue = command.specs[0]?.queue ?? '';
  const kind = poolKindOf(state, idempotencyKey, lifetimeMs, queue);
  const weight = idempotencyKey === '' ? 0 : keyWeight(count - newCount);
  const answer =
    answerOfKey(state, entry, idempotencyKey, hashes, count) ??
    refuseSubmittedBundles(state, command, { caller }) ??
    refuseSubmittedValues(state, command, { caller }) ??
    refuseUngrantedSecrets(state, command.specs) ??
    refuseCancelPolicy(state, command.specs) ??
    refuseTakenAliases(state, command.specs) ??
    refuseOtherHandler(state, command.specs) ??
    (newSpecs.length < own.length ? refuseLossOfMessages(state, command.specs) : undefined) ??
    (isWhole ? refusalByLimits(state, entry, newCount) : STAGED_JOBS_LOST) ??
    refusalByBudget(state, command.specs, slices) ??
    refusalByCaps(state, newSpecs, slices) ??
    makeRoomForKeys(state, { kind, queue, weight }) ??
    makeRoomForReservations(state, [...command.specs, ...command.specs.flatMap(aliasesAsKeys)]);
  if (answer !== undefined) {
    for (const slice of slices) state.staged.delete(slice);
    return answer;
  }

  const { slot, timeMs: atMs } = entry;
  const firstIndex = entry.nextJobIndex;
  const origin = state.jobs.origins.of(principal, source);
  const handlerConflict = newSpecs.length < own.length ? findHandlerConflict(state, command.specs) : undefined;
  const duplicates = createJobs(state, entry, command, own, origin);
  if (proposedWorker !== undefined && count === 1 && duplicates === undefined) {
    noteProposedWorker(state, entry, firstIndex, proposedWorker);
  }
  for (const slice of slices) {
    const accepted = { slot, firstIndex: entry.nextJobIndex, principal, ...(source && { source }) };
    state.staged.set({ ...slice, atMs, accepted });
    entry.nextJobIndex += slice.specs.length;
  }
  if (idempotencyKey !== '') {
    const { specsHashA, specsHashB } = hashes.stored;
    const submission = { specsHashA, specsHashB, slot, firstIndex, count };
    rememberKey(state, {
      key: idempotencyKey,
      kind,
      queue,
      lifetimeMs,
      submission: duplicates === undefined ? submission : Object.assign(submission, { duplicates }),
    });
  }
  const reply = { type: 'submittedRange', slot, firstIndex, count, replayed: false } as const;
  if (duplicates !== undefined) Object.assign(reply, { duplicates });
  if (handlerConflict !== undefined) Object.assign(reply, { handlerConflict });
  return reply;
}

/** Creates the jobs that the command itself holds, and returns those that were duplicates. */
function createJobs(
  state: JobsState,
  entry: EntryContext,
  { isRun }: SubmitJobs,
  specs: readonly SharedSpec[],
  origin: JobOrigin,
): DuplicateJobs | undefined {
  const copy = isRun && specs.length === 1 ? specs[0] : undefined;
  const firing = copy && firingOfCopy(copy.spec);
  if (copy === undefined || firing === undefined) return createOrMergeJobs(state, entry, specs, origin);
  createRunCopy(state, entry, copy, origin, firing);
  return undefined;
}

/** Returns why a unique key, the backlog or a queue can't take these jobs, or undefined if they fit. Changes nothing. */
export function submissionRefusal(state: JobsState, specs: SubmitJobs['specs']): CommandRefusal | undefined {
  const newSpecs = withoutDuplicates(state, specs);
  const reply =
    refuseCancelPolicy(state, specs) ??
    refuseTakenAliases(state, specs) ??
    refuseOtherHandler(state, specs) ??
    refuseOverJobLimit(state, newSpecs.length) ??
    refusalByBudget(state, specs, []) ??
    refusalByCaps(state, newSpecs, []);
  return reply?.type === 'refused' ? reply.refusal : undefined;
}

/**
 * Looks up a submission's idempotency key. If the key was used for the same jobs, returns the original reply. If it was
 * used for different jobs, returns a refusal. If it is new, returns undefined.
 */
function answerOfKey(
  state: JobsState,
  entry: EntryContext,
  idempotencyKey: string,
  hashes: SubmissionHashes,
  count: number,
): StoredReply | undefined {
  const known = idempotencyKey === '' ? undefined : state.keys.find(idempotencyKey, entry.timeMs);
  if (known === undefined) return undefined;
  if (!matchesSubmission(known, hashes) || known.count !== count) {
    return { type: 'refused', refusal: { code: 'idempotencyKeyReused', idempotencyKey } };
  }
  const { slot, firstIndex, duplicates } = known;
  return { type: 'submittedRange', slot, firstIndex, count, replayed: true, ...(duplicates && { duplicates }) };
}

function refusalByLimits(state: JobsState, entry: EntryContext, count: number): StoredReply | undefined {
  const { options } = state;
  if (count > options.maxJobsPerCommand) return tooManyJobs(options.maxJobsPerCommand);
  const refusal = refuseOverJobLimit(state, count);
  if (refusal !== undefined) return refusal;
  if (entry.nextJobIndex + count > options.maxJobsPerEntry) return tooManyJobs(options.maxJobsPerEntry);
  return undefined;
}

function refusalByBudget(
  state: JobsState,
  ownSpecs: SubmitJobs['specs'],
  slices: readonly StagedSlice[],
): StoredReply | undefined {
  const stagedBytes = slices.reduce((sum, { specs }) => sum + specsCharge(specs), 0);
  const ownBytes = submissionGrowth(state, ownSpecs);
  // The slices have counted against the memory limits since they were staged.
  return refuseOverBudget(state, ownBytes + stagedBytes) ?? refuseOverMemory(state, ownBytes);
}

function refusalByCaps(
  state: JobsState,
  newSpecs: SubmitJobs['specs'],
  slices: readonly StagedSlice[],
): StoredReply | undefined {
  if (!state.queues.hasCaps) return undefined;
  return refuseOverCaps(state, [...newSpecs, ...slices.flatMap(({ specs }) => specs)]);
}

function tooManyJobs(limit: number): StoredReply {
  return { type: 'refused', refusal: { code: 'tooManyJobs', limit } };
}
