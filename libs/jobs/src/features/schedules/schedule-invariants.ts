import { assert } from '@synod/base';
import { MISSED_RUNS_LEVEL } from '../../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { countRuns, DEFAULT_KEEP_RUNS, hasRunBetween, runIdAt } from '../../model/records/schedules/kept-runs.js';
import { lacksTurn, laneOf, maxRunningOf } from '../../model/records/schedules/run-lanes.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isReplaced } from '../../services/sweeps/replaced-jobs.js';
import { MAX_KEPT_DECISIONS, MAX_WAITING_FIRINGS } from '../../model/records/schedules/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';

/**
 * Checks the invariants of schedules:
 *
 * - S1: Each unfinished job of a schedule is listed under that schedule, in its lane, as waiting, active or
 *   without its turn.
 * - S2: If a run waits for its first or a further turn, at least one run of its schedule is active or awaits a sweep.
 * - S3: No schedule has handled a time that is later than the state machine's clock.
 * - S4: Each schedule's history of runs (its ledger) is bounded, and ordered by when each run was decided.
 * - S5: The set of working days that a schedule names exists.
 * - S6: A schedule's kept runs are bounded and in order, and bundles are kept for exactly the runs that need them.
 */
export function checkSchedules(state: JobsState): void {
  checkFiledJobs(state);
  checkKeptRuns(state);
  const { schedules, options } = state;
  assert(schedules.size <= options.maxSchedules, 'J8 schedules are bounded');
  for (const { scheduleId, decidedThroughMs, revision, ledger, rules } of schedules.entries()) {
    const hasDays = rules.workdays === undefined || state.workdays.get(rules.workdays) !== undefined;
    assert(hasDays, 'S5 the working days of a schedule exist', () => scheduleId);
    assert(decidedThroughMs <= state.timeMs, 'S3 nothing ahead of applied time is decided', () => scheduleId);
    assert(revision > 0 && revision <= state.lastOrder, 'a revision was given out', () => scheduleId);
    assert(ledger.length <= MAX_KEPT_DECISIONS, 'S4 ledgers are bounded', () => scheduleId);
    let before = 0;
    for (const { decidedAtMs } of ledger.decisions()) {
      assert(decidedAtMs >= before, 'S4 ledgers are in order', () => scheduleId);
      before = decidedAtMs;
    }
    assert(before <= state.timeMs, 'S3 no decision was made ahead of applied time', () => scheduleId);
  }
}

function checkKeptRuns({ schedules, bundles }: JobsState): void {
  const keepers = new Map<string, number>();
  for (const { scheduleId, rules, kept } of schedules.entries()) {
    if (kept === undefined) continue;
    const { runIds } = kept;
    assert(countRuns(runIds) <= (rules.keepRuns ?? DEFAULT_KEEP_RUNS), 'S6 kept runs are bounded', () => scheduleId);
    for (let index = 1; index < countRuns(runIds); index += 1) {
      const isInOrder = (runIdAt(runIds, index - 1) ?? '') < (runIdAt(runIds, index) ?? '');
      assert(isInOrder, 'S6 kept runs are in order', () => scheduleId);
    }
    for (const { sha256, firstRunId, lastRunId } of kept.bundles) {
      assert(hasRunBetween(runIds, firstRunId, lastRunId), 'S6 a kept run needs the bundle', () => sha256);
      assert(bundles.keepersOf(sha256)?.has(scheduleId) === true, 'S6 the bundle is kept', () => sha256);
      keepers.set(sha256, (keepers.get(sha256) ?? 0) + 1);
    }
  }
  assert(keepers.size === bundles.keptCount, 'S6 no other bundle is kept');
  for (const [sha256, size] of keepers) {
    assert(bundles.keepersOf(sha256)?.size === size, 'S6 a bundle is kept for no other schedule', () => sha256);
  }
}

function checkFiledJobs(state: JobsState): void {
  const runsBySchedule = new Map<string, JobEntry[]>();
  for (const job of state.jobs.values()) {
    const { firing, waitReason, jobId } = job;
    assert(waitReason !== 'overlap' || firing !== undefined, 'S1 only a schedule has others', () => jobId);
    if (firing === undefined || FINAL_JOB_STATES.has(job.state)) continue;
    const runs = runsBySchedule.get(firing.scheduleId) ?? [];
    runsBySchedule.set(firing.scheduleId, runs);
    runs.push(job);
  }
  for (const [scheduleId, runs] of runsBySchedule) checkUnfinishedRuns(state, scheduleId, runs);
  for (const scheduleId of state.schedules.scheduleIdsWithJobs()) {
    assert(runsBySchedule.has(scheduleId), 'S1 no finished job is filed', () => scheduleId);
  }
}

function checkUnfinishedRuns(state: JobsState, scheduleId: string, runs: readonly JobEntry[]): void {
  const { schedules } = state;
  const check = (holds: boolean, invariant: string) => assert(holds, invariant, () => scheduleId);
  const withoutTurn = runs.filter(({ parts }) => lacksTurn(parts?.turn));
  const active = runs.filter(({ waitReason, parts }) => waitReason !== 'overlap' && !lacksTurn(parts?.turn));
  const inLine = runs.filter(({ waitReason, parts }) => waitReason === 'overlap' || parts?.turn === 'wanted');
  const waiting = runs.filter(({ waitReason }) => waitReason === 'overlap');
  for (const lane of [undefined, 'regular', 'makeUp'] as const) {
    const isInLane = (job: JobEntry) => lane === undefined || laneOf(job) === lane;
    check(schedules.activeCount(scheduleId, lane) === active.filter(isInLane).length, 'S1 active jobs are filed');
    check(schedules.waitingCount(scheduleId, lane) === waiting.filter(isInLane).length, 'S1 waiting jobs are filed');
    const withoutTurnCount = withoutTurn.filter(isInLane).length;
    check(schedules.withoutTurnCount(scheduleId, lane) === withoutTurnCount, 'S1 runs without their turn are filed');
    check(schedules.inLineCount(scheduleId, lane) === inLine.filter(isInLane).length, 'S1 runs in line are filed');
  }
  const lowestMaxRunning = active
    .filter((job) => laneOf(job) === 'makeUp')
    .reduce((lowest, job) => Math.min(lowest, maxRunningOf(job)), Infinity);
  check(schedules.lowestMaxRunning(scheduleId) === lowestMaxRunning, 'S1 the limits of active jobs are filed');
  if (waiting.some((job) => isReplaced(state, scheduleId, job))) return;
  check(active.length > 0 || inLine.length === 0, 'S2 what waits for others has some');
  // A timer that must fire every time is bounded only by the backlog.
  const isExempt = ({ firing }: JobEntry) => firing?.origin === 'timer' && state.featureLevel >= MISSED_RUNS_LEVEL;
  const bounded = waiting.filter((job) => laneOf(job) === 'regular' && !isExempt(job));
  check(bounded.length <= MAX_WAITING_FIRINGS, 'J8 waiting firings are bounded');
}
