import { assert } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { MAX_KEPT_FAILURES, MAX_KEPT_MONTHS } from '../../model/records/schedules/run-days.js';
import { lacksTurn } from '../../model/records/schedules/run-lanes.js';
import { sweepKey } from '../../model/records/jobs/sweep.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isInRange } from '../../model/storage/job-range.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { runWaitKey, runWaitKeysOf } from '../../model/tables/jobs/run-waits.js';
import { outcomeOfWait } from '../../services/run-days/schedule-day.js';
import { brokenUpstream } from './check-upstreams.js';

/**
 * Checks the invariants of steps that wait for the run of a schedule:
 *
 * - R1: The index holds exactly the steps that wait for a run, and the runs whose steps a day holds back.
 * - R2: No wake-up is lost. If a step could end, or a day no longer holds steps back, a sweep or the workflow's timer is
 *   due, or the run wants its turn.
 * - R3: A run without its turn has no unfinished step except those that wait for runs.
 * - R4: A run whose steps all have to wait for runs or are held back doesn't keep its turn.
 * - R5: The upstreams of each schedule exist, and form no cycle.
 * - R6: Only schedules that exist have revisions of days, and remembered uses.
 */
export function checkRunWaits(state: JobsState): void {
  let keyCount = 0;
  for (const workflow of state.parents.running.values()) keyCount += checkWorkflow(state, workflow);
  assert(keyCount === state.jobs.runWaits.size, 'R1 no other job is indexed');
  for (const scheduleId of [...state.runUses.scheduleIds(), ...state.dayRevisions.all().map((of) => of.scheduleId)]) {
    assert(state.schedules.get(scheduleId) !== undefined, 'R6 a deleted schedule is forgotten', () => scheduleId);
  }
  for (const { scheduleId, job, days } of state.schedules.entries()) {
    const broken = brokenUpstream(scheduleId, job, (id) => state.schedules.get(id)?.job);
    assert(broken === undefined, 'R5 upstreams exist and form no cycle', () => scheduleId);
    const isBounded = !days || (days.months.length <= MAX_KEPT_MONTHS && days.failures.length <= MAX_KEPT_FAILURES);
    assert(isBounded, 'J8 the days of a schedule are bounded', () => scheduleId);
  }
}

/** Returns how many entries the workflow and its steps have in the index. */
function checkWorkflow(state: JobsState, workflow: ParentEntry): number {
  const { parts, firing, jobId } = workflow;
  const waits = [...parts.live.values()].filter(({ waitReason }) => waitReason === 'scheduleRun');
  const areAllWaits = waits.length === parts.live.size;
  const willAdvance = parts.resumeAtMs > 0 || parts.turn === 'wanted';
  const swept = [
    ...waits.map((step) => checkDay(state, workflow, step, step.part?.awaited, willAdvance)),
    ...(parts.heldBack?.days ?? []).map((day) => checkDay(state, workflow, workflow, day, willAdvance)),
  ];
  assert(areAllWaits || !lacksTurn(parts.turn), 'R3 a run without its turn only waits', () => jobId);
  const isIdle = firing !== undefined && swept.length > 0 && areAllWaits && !swept.includes(true) && !willAdvance;
  assert(!isIdle || lacksTurn(parts.turn), 'R4 a run that only waits has given up its turn', () => jobId);
  return [workflow, ...waits].reduce((sum, job) => sum + runWaitKeysOf(job).size, 0);
}

/** Checks a day for which `job` waits, which is a step or the workflow. Returns whether a sweep is going to wake it. */
function checkDay(
  state: JobsState,
  { firing }: ParentEntry,
  job: JobEntry,
  awaited: AwaitedRun | undefined,
  willAdvance: boolean,
): boolean {
  assert(awaited !== undefined, 'R1 a step knows the day that it waits for', () => job.jobId);
  const { scheduleId, date } = awaited;
  const keys = [runWaitKey(scheduleId), runWaitKey(scheduleId, date)];
  const isIndexed = keys.every((key) => state.jobs.runWaits.of(key).has(job.handle));
  assert(isIndexed, 'R1 a waiting job is indexed', () => job.jobId);
  const isSwept = keys.some((name) => {
    const sweep = state.sweeps.get(sweepKey({ action: 'wake', name }));
    return sweep !== undefined && isInRange(job, sweep.remaining);
  });
  // A day that once had succeeded never lets a run go on as the first.
  const outcome = outcomeOfWait(state, awaited, job.part === undefined ? undefined : firing?.scheduleId);
  const couldEnd = outcome !== undefined || state.schedules.get(scheduleId) === undefined;
  assert(!couldEnd || isSwept || willAdvance, 'R2 no wake-up is lost', () => job.jobId);
  return isSwept;
}
