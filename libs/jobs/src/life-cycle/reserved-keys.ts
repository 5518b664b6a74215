// A submission with `uniqueForMs` reserves its unique key for one job, until that long after the job's end (ADR 0096).
import type { JobsState } from '../model/jobs-state.js';
import { RESERVATION_SHARES_LEVEL } from '../model/records/feature-levels.js';
import { fingerprintOf } from '../model/records/jobs/idempotency-key.js';
import { mintJobId, parseJobId } from '../model/records/jobs/job-id.js';
import type { JobId, JobSpec } from '../model/records/jobs/job.js';
import { isAlias } from '../model/records/jobs/key-reservation.js';
import type { KeyReservation } from '../model/records/jobs/key-reservation.js';
import { keyStepOf } from '../model/records/workflows/step-graph.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { exclusiveKey, hasStarted, replacesPending, scopedKey } from '../model/tables/jobs/unique-keys.js';
import type { KeyInQueue } from '../model/tables/jobs/unique-keys.js';

/** Each new reservation removes this many expired ones, so that they go faster than new ones come. */
const EXPIRED_PER_RESERVATION = 4;

/** The job that a submission is a duplicate of. */
export interface Original {
  readonly jobId: JobId;
  /** Undefined if the job has ended. */
  readonly job: JobEntry | undefined;
  readonly reservation?: KeyReservation;
}

/** Returns the job for which this key is reserved, if any. */
export function reservedFor(state: JobsState, key: KeyInQueue): Required<Original> | undefined {
  const uniqueKey = exclusiveKey(key);
  if (uniqueKey === undefined || state.keyReservations.size === 0) return undefined;
  const reservation = state.keyReservations.find(fingerprintOf(scopedKey(key.queue, uniqueKey)), state.timeMs);
  if (reservation === undefined) return undefined;
  const jobId = mintJobId(state.options.groupId, reservation.slot, reservation.index);
  return { jobId, job: reservation.expiresAtMs === undefined ? state.jobs.find(jobId) : undefined, reservation };
}

export function reservationsOfJob(state: JobsState, jobId: JobId, nowMs = state.timeMs): readonly KeyReservation[] {
  const id = parseJobId(jobId);
  return id?.groupId === state.options.groupId ? state.keyReservations.ofJob(id, nowMs) : [];
}

/** Returns the job that a submission would be merged into, or undefined if it would add a job. */
export function originalOf(state: JobsState, spec: JobSpec): Original | undefined {
  const original = originalByKey(state, spec);
  const holderId = holderOfAlias(state, spec);
  // A job that has only the alias in common with a submission is never replaced by it.
  return holderId === undefined || holderId === original?.jobId ? original : { jobId: holderId, job: undefined };
}

/** Returns the job that has this spec's alias, as its own alias or as its unique key. */
export function holderOfAlias(state: JobsState, spec: JobSpec): JobId | undefined {
  if (spec.alias === undefined) return undefined;
  return originalByKey(state, { ...spec, uniqueKey: spec.alias, onDuplicate: 'drop' })?.jobId;
}

/** Like {@link originalOf}, but ignores the spec's alias. */
export function originalByKey(state: JobsState, spec: JobSpec): Original | undefined {
  const reserved = reservedFor(state, spec);
  if (reserved !== undefined) return reserved;
  const job = state.jobs.unique.mergeTarget(spec);
  return job === undefined || hasFreedKey(job) ? undefined : { jobId: job.jobId, job };
}

/** Whether an unfinished job without a reservation is a workflow whose step has freed the key. */
function hasFreedKey(job: JobEntry): boolean {
  return job.parts !== undefined && hasStarted(job) && keyStepOf(job.parts.steps) !== undefined;
}

/** Whether a duplicate replaces its original. A job that has moved to another queue or key stays as it is. */
export function replacesOriginal(spec: JobSpec, { job }: Original): boolean {
  if (!replacesPending(spec) || job === undefined || hasStarted(job)) return false;
  return job.terms.queue === spec.queue && job.terms.uniqueKey === spec.uniqueKey;
}

/** Reserves an unfinished job's key, if `uniqueForMs` is given. The key must not be reserved for another job. */
export function reserveKey(state: JobsState, job: JobEntry, uniqueForMs: number | undefined): void {
  const { uniqueKey } = job.terms;
  if (uniqueKey === undefined || uniqueForMs === undefined) return;
  reserve(state, job, job.specWithoutPackedPayload, uniqueKey, uniqueForMs);
}

/** Reserves a key for `job`, in the queue of `spec`, which is the job's own spec or that of one of its steps. */
export function reserve(state: JobsState, job: JobEntry, spec: JobSpec, uniqueKey: string, uniqueForMs: number): void {
  const { queue } = spec;
  state.keyReservations.forgetExpired(state.timeMs, EXPIRED_PER_RESERVATION);
  state.keyReservations.set({
    fingerprint: fingerprintOf(scopedKey(queue, uniqueKey)),
    slot: job.slot,
    index: job.index,
    handlerHash: handlerHashOf(spec),
    uniqueForMs,
    ...(state.featureLevel >= RESERVATION_SHARES_LEVEL && { queue: state.keyReservations.queues.nameFor(queue) }),
  });
}

export function handlerHashOf({ task }: JobSpec): number {
  return task.kind === 'handler' ? fingerprintOf(task.handler).a : 0;
}

/** Starts the time for which a job that has just ended keeps its keys. */
export function startExpiryOfKeys({ keyReservations, timeMs }: JobsState, job: JobEntry): void {
  for (const reservation of keyReservations.ofJob(job, timeMs)) {
    if (isAlias(reservation)) continue;
    keyReservations.set({ expiresAtMs: timeMs + reservation.uniqueForMs, ...reservation });
  }
}

/** Keeps the keys of a job that is retried until after its next end. */
export function renewReservations(state: JobsState, job: JobEntry): void {
  for (const { expiresAtMs: _, ...reservation } of state.keyReservations.ofJob(job, state.timeMs)) {
    state.keyReservations.set(reservation);
  }
  reserveKey(state, job, job.terms.uniqueForMs);
}
