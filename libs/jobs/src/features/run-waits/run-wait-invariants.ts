import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_KEPT_FAILURES, MAX_KEPT_MONTHS } from '../../model/records/run-days.js';
import { lacksTurn } from '../../model/records/run-lanes.js';
import { sweepKey } from '../../model/records/sweep.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isInRange } from '../../model/storage/job-range.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { runWaitKey } from '../../model/tables/jobs/run-waits.js';
import { outcomeOfWait } from '../run-days/schedule-day.js';
import { brokenUpstream } from './check-upstreams.js';

/**
 * Checks the invariants of steps that wait for the run of a schedule:
 *
 * - R1: The index holds exactly the steps that wait for a run.
 * - R2: No wake-up is lost. If a step could end, a sweep or its workflow's timer is due, or its run wants its turn.
 * - R3: A run without its turn has no unfinished step except those that wait for runs.
 * - R4: A run whose steps all have to wait for runs doesn't keep its turn.
 * - R5: The upstreams of each schedule exist, and form no cycle.
 */
export function checkRunWaits(state: JobsState): void {
  let waitingCount = 0;
  for (const workflow of state.parents.running.values()) waitingCount += checkWorkflow(state, workflow);
  assert(waitingCount === state.jobs.runWaits.size, 'R1 no other step is indexed');
  for (const { scheduleId, job, days } of state.schedules.entries()) {
    const broken = brokenUpstream(scheduleId, job, (id) => state.schedules.get(id)?.job);
    assert(broken === undefined, 'R5 upstreams exist and form no cycle', () => scheduleId);
    const isBounded = !days || (days.months.length <= MAX_KEPT_MONTHS && days.failures.length <= MAX_KEPT_FAILURES);
    assert(isBounded, 'J8 the days of a schedule are bounded', () => scheduleId);
  }
}

/** Returns how many of the workflow's steps wait for a run. */
function checkWorkflow(state: JobsState, workflow: ParentEntry): number {
  const { parts, firing, jobId } = workflow;
  const waits = [...parts.live.values()].filter(({ waitReason }) => waitReason === 'scheduleRun');
  const areAllWaits = waits.length === parts.live.size;
  const willAdvance = parts.resumeAtMs > 0 || parts.turn === 'wanted';
  const swept = waits.filter((step) => checkStep(state, workflow, step, willAdvance));
  assert(areAllWaits || !lacksTurn(parts.turn), 'R3 a run without its turn only waits', () => jobId);
  const isIdle = firing !== undefined && waits.length > 0 && areAllWaits && swept.length === 0 && !willAdvance;
  assert(!isIdle || lacksTurn(parts.turn), 'R4 a run that only waits has given up its turn', () => jobId);
  return waits.length;
}

/** Returns whether a sweep is going to wake the step. */
function checkStep(state: JobsState, { firing }: ParentEntry, step: JobEntry, willAdvance: boolean): boolean {
  const awaited = step.part?.awaited;
  assert(awaited !== undefined, 'R1 a step knows the day that it waits for', () => step.jobId);
  const { scheduleId, date } = awaited;
  const keys = [runWaitKey(scheduleId), runWaitKey(scheduleId, date)];
  const isIndexed = keys.every((key) => state.jobs.runWaits.of(key).has(step.handle));
  assert(isIndexed, 'R1 a waiting step is indexed', () => step.jobId);
  const isSwept = keys.some((name) => {
    const sweep = state.sweeps.get(sweepKey({ action: 'wake', name }));
    return sweep !== undefined && isInRange(step, sweep.remaining);
  });
  const couldEnd =
    outcomeOfWait(state, awaited, firing?.scheduleId) !== undefined || state.schedules.get(scheduleId) === undefined;
  assert(!couldEnd || isSwept || willAdvance, 'R2 no wake-up is lost', () => step.jobId);
  return isSwept;
}
