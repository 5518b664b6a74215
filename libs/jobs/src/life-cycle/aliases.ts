// An alias is a reserved key that lasts until its job is removed. A workflow holds the alias of a step until that step
// has a job.
import type { JobsState } from '../model/jobs-state.js';
import { isAlias } from '../model/records/jobs/key-reservation.js';
import type { KeyReservation } from '../model/records/jobs/key-reservation.js';
import { aliasedSpecsOf } from '../model/records/workflows/step-graph.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { JobOrder } from '../model/storage/ordered-jobs.js';
import { holderOfAlias, reserve } from './reserved-keys.js';

/** Reserves the aliases of a new or replaced job. A step's job takes its alias over from its workflow. */
export function reserveAliases(state: JobsState, job: JobEntry): void {
  for (const spec of aliasedSpecsOf(job.specWithoutPackedPayload)) {
    const holderId = holderOfAlias(state, spec);
    if (holderId === undefined || holderId === job.part?.parent) reserve(state, job, spec, spec.alias as string, 0);
  }
}

/** Frees a job's aliases `afterMs` from now. */
export function expireAliases(state: JobsState, job: JobOrder, afterMs: number): void {
  for (const alias of aliasesOf(state, job))
    state.keyReservations.set({ ...alias, expiresAtMs: state.timeMs + afterMs });
}

/** Keeps the aliases of a job that is retried until after its next end. */
export function renewAliases(state: JobsState, job: JobOrder): void {
  for (const { expiresAtMs: _, ...alias } of aliasesOf(state, job)) state.keyReservations.set(alias);
}

export function freeAliases(state: JobsState, job: JobOrder): void {
  for (const alias of aliasesOf(state, job)) state.keyReservations.delete(alias);
}

function aliasesOf({ keyReservations, timeMs }: JobsState, job: JobOrder): readonly KeyReservation[] {
  return keyReservations.size === 0 ? [] : keyReservations.ofJob(job, timeMs).filter(isAlias);
}
