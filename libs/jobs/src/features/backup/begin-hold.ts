import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { allStepsOf } from '../../model/records/workflows/step-graph.js';
import type { Recovery } from '../../model/tables/hold-row.js';

/** What a recovery before a slot has found out about the entries that it leaves out. */
export interface Omission extends Recovery {
  /** The longest `lostAfterMs` among the jobs that the omitted entries assigned, or undefined if that is unknown. */
  readonly lostAfterMs: number | undefined;
}

/** Freezes a cluster whose state comes from a backup. */
export function holdAfterRestore(state: JobsState, restoredAtMs: number): void {
  state.held.begin({ backupMs: state.timeMs, restoredAtMs, lostAfterMs: longestLostAfterMs(state) });
}

/**
 * Freezes a cluster that continues from the state before a log entry. If that state was itself frozen, the release also
 * has to do what the earlier release would have done.
 */
export function holdAfterRecovery(state: JobsState, restoredAtMs: number, omission: Omission): void {
  const earlier = state.hold;
  if (earlier !== undefined && earlier.recovery === undefined) return holdAfterRestore(state, restoredAtMs);
  const lostAfterMs = Math.max(omission.lostAfterMs ?? longestLostAfterMs(state), earlier?.lostAfterMs ?? 0);
  const recovery = mergeRecoveries(earlier?.recovery, omission);
  state.held.begin({ backupMs: state.timeMs, restoredAtMs, lostAfterMs, recovery });
}

function mergeRecoveries(earlier: Recovery | undefined, { beforeSlot, assigned }: Recovery): Recovery {
  const pending = earlier === undefined ? { jobs: [], runs: [] } : earlier.assigned;
  if (assigned === undefined || pending === undefined) return { beforeSlot };
  return {
    beforeSlot,
    assigned: { jobs: [...pending.jobs, ...assigned.jobs], runs: [...pending.runs, ...assigned.runs] },
  };
}

function longestLostAfterMs(state: JobsState): number {
  let lostAfterMs = 0;
  const mayRun = (spec: JobSpec): void => {
    lostAfterMs = Math.max(lostAfterMs, spec.lostAfterMs);
    for (const { job } of allStepsOf(spec)) lostAfterMs = Math.max(lostAfterMs, job.lostAfterMs);
  };
  for (const job of state.jobs.values()) {
    if (FINAL_JOB_STATES.has(job.state)) continue;
    if (job.parts === undefined) lostAfterMs = Math.max(lostAfterMs, job.terms.lostAfterMs);
    else mayRun(job.spec);
  }
  for (const { accepted, specs } of state.staged.all()) if (accepted !== undefined) specs.forEach(mayRun);
  return lostAfterMs;
}
