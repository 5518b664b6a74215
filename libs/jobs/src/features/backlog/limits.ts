// The backlog's limits are checked when work enters the cluster: by a submission, a run of a schedule or a manual
// retry. What follows from an accepted job (a new limit key, child jobs, results and failed attempts) counts, but is
// never refused. Otherwise a full cluster could not finish the jobs that fill it. The jobs that a handler calls have
// limits of their own, in `calls/room-for-calls.ts`.
import type { SetSchedule } from '../../model/commands/commands.js';
import { FAN_OUT_SHARE_LEVEL, LARGE_BACKLOG_LEVEL } from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { chargedBytes } from '../../model/records/values/bundle.js';
import type { StageBundle } from '../../model/records/values/bundle.js';
import type { JobRecord, JobSpec } from '../../model/records/jobs/job.js';
import { journalBytesOfNote } from '../../model/records/journals/kept-journals.js';
import { outerIdsBelow } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { exclusiveKey, replacesPending, scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { attemptsCharge, resultsCharge, specCharge } from '../../model/storage/charges.js';
import { bundlesCharge, scheduleCharge } from '../../model/tables/backlog/memory-charges.js';
import { attemptReserve, memoryBudget, refuseOverMemory } from './memory-limits.js';
import type { BacklogUsage } from '../../model/records/queues/backlog.js';
import { originalOf, replacesOriginal } from '../../life-cycle/reserved-keys.js';

/** The limit of unfinished jobs below feature level 12. */
const EARLIER_MAX_JOBS = 2_000_000;

/**
 * A fan-out starts further items only while the backlog has this many times its size free. Changing this
 * figure needs a new feature level.
 */
const FREE_ROOM_PER_FAN_OUT_BYTE = 4;

export function maxUnfinishedJobs({ featureLevel, options }: JobsState): number {
  const limit = options.maxUnfinishedJobs;
  return featureLevel >= LARGE_BACKLOG_LEVEL ? limit : Math.min(limit, EARLIER_MAX_JOBS);
}

export function backlogUsage(state: JobsState, limits = state.backlog.memoryLimits): BacklogUsage {
  const usage = {
    jobs: state.unfinishedCount,
    maxJobs: maxUnfinishedJobs(state),
    usedBytes: state.backlog.usedBytes,
    budgetBytes: state.featureLevel >= LARGE_BACKLOG_LEVEL ? state.backlog.budgetBytes : undefined,
    reserve: attemptReserve(state, limits),
  };
  const byMemory = memoryBudget(state, limits);
  if (byMemory === undefined || byMemory.budgetBytes >= (usage.budgetBytes ?? Infinity)) return usage;
  const { budgetBytes, ...limitedBy } = byMemory;
  return { ...usage, budgetBytes, limitedBy };
}

/** Returns a refusal if `adding` more jobs would exceed the limit of unfinished jobs. */
export function refuseOverJobLimit(state: JobsState, adding: number): StoredReply | undefined {
  const limit = maxUnfinishedJobs(state);
  const unfinished = state.unfinishedCount;
  if (adding === 0 || unfinished + adding <= limit) return undefined;
  if (state.featureLevel < LARGE_BACKLOG_LEVEL) return { type: 'refused', refusal: { code: 'tooManyJobs', limit } };
  return { type: 'refused', refusal: { code: 'backlogFull', limit, unfinished, adding } };
}

/** Returns a refusal if `addingBytes` more would exceed the budget. A change that adds nothing always passes. */
export function refuseOverBudget(state: JobsState, addingBytes: number): StoredReply | undefined {
  if (state.featureLevel < LARGE_BACKLOG_LEVEL || addingBytes <= 0) return undefined;
  const { usedBytes, budgetBytes } = state.backlog;
  if (usedBytes + addingBytes <= budgetBytes) return undefined;
  return { type: 'refused', refusal: { code: 'backlogOverBudget', budgetBytes, usedBytes, addingBytes } };
}

/** Returns a refusal if there is no room for one new job. */
export function refuseNewJob(state: JobsState, spec: JobSpec): StoredReply | undefined {
  return refuseOneJob(state, specCharge(spec));
}

/** Returns a refusal if there is no room to run a finished job again, with its own spec or a corrected one. */
export function refuseReopening(state: JobsState, job: JobRecord, spec = job.spec): StoredReply | undefined {
  return refuseOneJob(state, reopeningGrowth(job, spec));
}

function refuseOneJob(state: JobsState, bytes: number): StoredReply | undefined {
  return refuseOverJobLimit(state, 1) ?? refuseOverBudget(state, bytes) ?? refuseOverMemory(state, bytes);
}

export function reopeningGrowth(job: JobRecord, spec = job.spec): number {
  const resultUnits = job.parts?.notes.reduce((sum, { result }) => sum + result.length, 0) ?? 0;
  const journalBytes = job.parts?.notes.reduce((sum, note) => sum + journalBytesOfNote(note), 0) ?? 0;
  return specCharge(spec) + attemptsCharge(job) + resultsCharge(resultUnits + journalBytes);
}

/** Returns how many bytes a new or changed schedule adds to the state's memory. */
export function scheduleGrowth({ schedules }: JobsState, { scheduleId, spec }: SetSchedule): number {
  const known = schedules.get(scheduleId);
  return scheduleCharge(spec.job, spec) - (known === undefined ? 0 : scheduleCharge(known.job, known.rules));
}

/** Returns how many bytes a chunk of a bundle adds to the state's memory. The first chunk pays for the whole upload. */
export function bundleGrowth({ bundles }: JobsState, { sha256, archiveId, sizeBytes }: StageBundle): number {
  const isKnown = (bundles.bundle(sha256) ?? bundles.archive(archiveId)) !== undefined;
  return isKnown ? 0 : bundlesCharge(chargedBytes(sizeBytes));
}

/** Whether an array or a step with items must go on with one task at a time, because the backlog is short of room. */
export function throttlesArrays(state: JobsState, array: ParentEntry): boolean {
  if (state.featureLevel < LARGE_BACKLOG_LEVEL) return false;
  return refuseOneJob(state, Math.max(1, roomLeftToOthers(state, array))) !== undefined;
}

/**
 * Returns how many bytes of the backlog an array must leave free. A fan-out multiplies a small definition, so it stops at
 * a fifth of the room that other work leaves, and all fan-outs together stop at half of it.
 */
function roomLeftToOthers({ featureLevel, backlog: { fanOuts } }: JobsState, array: ParentEntry): number {
  if (featureLevel < FAN_OUT_SHARE_LEVEL) return 0;
  const ownerId = outerIdsBelow(array)?.at(-1) ?? array.jobId;
  return Math.max(FREE_ROOM_PER_FAN_OUT_BYTE * fanOuts.bytesOf(ownerId), fanOuts.bytes);
}

/**
 * Returns how many bytes the specs of a submission add to the backlog. A duplicate of a unique job adds nothing if it
 * is dropped, and the difference if it replaces that job.
 */
export function submissionGrowth(state: JobsState, specs: readonly JobSpec[]): number {
  let growth = 0;
  let pendingByKey: Map<string, JobSpec> | undefined;
  for (const spec of specs) {
    const uniqueKey = exclusiveKey(spec);
    if (uniqueKey !== undefined) {
      const key = scopedKey(spec.queue, uniqueKey);
      pendingByKey ??= new Map();
      const original = pendingByKey.has(key) ? undefined : originalOf(state, spec);
      if (original !== undefined && !replacesOriginal(spec, original)) continue;
      const pending = pendingByKey.get(key) ?? original?.job?.spec;
      if (pending !== undefined && !replacesPending(spec)) continue;
      if (pending !== undefined) growth -= specCharge(pending);
      pendingByKey.set(key, spec);
    }
    growth += specCharge(spec);
  }
  return growth;
}
