import { unreachable } from '@synod/base';
import { createJob, beginJob } from '../../life-cycle/create-job.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { DayTimes } from '../../model/records/schedules/day-times.js';
import {
  MISSED_RUNS_LEVEL,
  RUN_TURNS_LEVEL,
  SUCCESSORS_WAIT_LEVEL,
  WHOLE_BACKFILLS_LEVEL,
} from '../../model/records/feature-levels.js';
import { laneOfFiring } from '../../model/records/schedules/run-lanes.js';
import type { RunLane } from '../../model/records/schedules/run-lanes.js';
import type { FiringDecision, FiringReason, OverlapPolicy } from '../../model/records/schedules/schedule.js';
import type { FiringOrigin, JobSpec } from '../../model/records/jobs/job.js';
import {
  firesMissedTimes,
  letsRunsOverlap,
  MAX_BACKFILL_RUNNING,
  MAX_WAITING_FIRINGS,
} from '../../model/records/schedules/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { isTurnFree } from '../../life-cycle/turns.js';
import type { RunInputs } from '../../model/records/workflows/parameter.js';
import { resolveParameters, withInputs } from '../../services/parameters/run-inputs.js';
import { endOthers } from './end-others.js';
import { keepRun } from './keep-runs.js';
import { hasPendingRun } from './pending-run.js';
import { hasRoomInCluster, hasRoomInQueues } from './room-for-runs.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import { hasSeveralTimes } from '../../model/records/schedules/open-times.js';
import { fixDayTimes, markNoTime } from '../../services/run-days/fix-times.js';
import { daysOf } from '../../services/run-days/stored-days.js';
import { markOtherValues, recordNewRun } from '../../services/run-days/record-days.js';
import { beginNextRuns } from '../../life-cycle/next-runs.js';
import { waitForTurn } from '../../life-cycle/begin-wait.js';

/** One run of a schedule. It will create a job unless the overlap policy or a limit prevents that. */
export interface WantedFiring {
  readonly origin: FiringOrigin;
  readonly nominalMs: number;
  readonly outcome: 'fired' | 'caughtUp';
  readonly overlap: OverlapPolicy;
  /** How many runs of a backfill may be active at once. Defaults to 1. */
  readonly maxRunning?: number | undefined;
  /** Below feature level 19, lets the run wait behind any number of runs. */
  readonly isRepair?: true | undefined;
  /** True for a run of a backfill that was accepted whole. No limit skips such a run. */
  readonly isAdmitted?: boolean;
  /** True for a missed time that waits as a backfilled run does. The caller must call `beginNextRuns` afterwards. */
  readonly isMissed?: boolean;
  /** True for a punctual run that an outage or a make-up run delays. */
  readonly isHeldUp?: boolean;
  /** The slot at which a repair was planned. Undefined below feature level 15. */
  readonly repairSlot?: number | undefined;
  /** The day that the run is for. Undefined below feature level 10. */
  readonly date: string | undefined;
  /** The times of that day, if the command names them. */
  readonly dayTimes: DayTimes | undefined;
  /** True if a trigger asked for another day than today. */
  readonly isForOtherDay?: boolean;
  /** The run's inputs, as {@link scheduledInputs} returns them. */
  readonly inputs: RunInputs | undefined;
}

/** Returns the inputs of a run of the schedule. Parameters without a value in `given` get their defaults. */
export function scheduledInputs(
  { rules: { params } }: ScheduleEntry,
  given?: Readonly<Record<string, string>>,
): RunInputs | undefined {
  return params && { params: resolveParameters(params, given) };
}

/**
 * Creates the job for one run of a schedule, unless the run is skipped. Returns which of the two happened. The caller
 * must add that result to the schedule's history.
 */
export function fire(
  state: JobsState,
  entry: EntryContext,
  schedule: ScheduleEntry,
  wanted: WantedFiring,
): FiringDecision {
  const { origin, nominalMs, outcome, date, dayTimes, inputs, repairSlot } = wanted;
  const maxRunning = storedMaxRunning(schedule, wanted);
  const { scheduleId, principal, source } = schedule;
  const cancelsOthers = wanted.overlap === 'cancelOther' && state.featureLevel >= SUCCESSORS_WAIT_LEVEL;
  const firing = {
    scheduleId,
    nominalMs,
    origin,
    ...(date !== undefined && { date }),
    ...(wanted.isForOtherDay && { otherDay: true as const }),
    ...(maxRunning !== undefined && { maxRunning }),
    ...(repairSlot !== undefined && { repairSlot }),
    ...(cancelsOthers && { cancelsOthers: true as const }),
    ...(wanted.isMissed && { missed: true as const }),
    ...(wanted.isHeldUp && { heldUp: true as const }),
  };
  const lane = state.featureLevel >= RUN_TURNS_LEVEL ? laneOfFiring(firing) : undefined;
  const reason = applyOverlapPolicy(state, entry, schedule, lane, wanted);
  const base = { origin, reason, fromMs: nominalMs, throughMs: nominalMs, count: 1, decidedAtMs: entry.timeMs };
  if (reason !== 'due' && reason !== 'waitsForOthers' && reason !== 'endsOthers') {
    return { ...base, outcome: 'skipped', jobId: undefined };
  }
  if (date !== undefined && dayTimes !== undefined) fixDayTimes(state, schedule, date, dayTimes);
  const from = state.jobs.origins.of(principal, source, markOtherValues(state, markNoTime(schedule, firing), inputs));
  const job = createJob(state, entry, state.specs.share(specOfRun(schedule, inputs)), from);
  keepRun(state, schedule, job);
  recordNewRun(state, schedule, from.firing ?? firing);
  if (reason === 'due') beginJob(state, entry, job);
  else waitForTurn(state, entry, job);
  // The runs that this one has replaced may have been in the way of a run in the other lane.
  if (lane !== undefined && replaces(wanted.overlap)) beginNextRuns(state, entry, scheduleId);
  return { ...base, outcome, jobId: job.jobId };
}

/** The runs of a backfill with `allowAll` start without a turn. Those that wait for other runs need one to go on. */
function storedMaxRunning({ job }: ScheduleEntry, { origin, overlap, maxRunning }: WantedFiring): number | undefined {
  const goesOnInParallel = origin === 'backfill' && overlap === 'allowAll' && upstreamsOf(job).length > 0;
  return goesOnInParallel ? MAX_BACKFILL_RUNNING : maxRunning;
}

const specsOfRuns = new WeakMap<RunInputs, JobSpec>();

/**
 * Returns the spec of a run. The runs that one command starts for a schedule have the same `inputs` object. They get
 * the same spec object too, so a backfill hashes and stores a large spec only once.
 */
export function specOfRun({ job }: ScheduleEntry, inputs: RunInputs | undefined): JobSpec {
  if (inputs === undefined) return job;
  const spec = specsOfRuns.get(inputs) ?? withInputs(job, inputs);
  specsOfRuns.set(inputs, spec);
  return spec;
}

/** The decision for a run whose day is not one of the schedule's working days. */
export function dayOff(
  entry: EntryContext,
  { rules: { workdays } }: ScheduleEntry,
  origin: FiringOrigin,
  nominalMs: number,
): FiringDecision {
  return {
    origin,
    outcome: 'skipped',
    reason: 'dayOff',
    fromMs: nominalMs,
    throughMs: nominalMs,
    count: 1,
    jobId: undefined,
    decidedAtMs: entry.timeMs,
    ...(workdays === undefined ? {} : { workdays }),
  };
}

/**
 * Decides whether a schedule's new run starts, waits or is skipped. With the policies `cancelOther` and
 * `terminateOther`, also cancels unfinished runs. The policy looks only at the runs in `lane`, and the runs in the other
 * lane can only make the new run wait. Below feature level 13, `lane` is undefined, and the policy looks at all runs.
 */
function applyOverlapPolicy(
  state: JobsState,
  entry: EntryContext,
  schedule: ScheduleEntry,
  lane: RunLane | undefined,
  wanted: WantedFiring,
): FiringReason {
  const { overlap, inputs, maxRunning, isAdmitted } = wanted;
  const { schedules } = state;
  const { scheduleId } = schedule;
  const run = { scheduleId, lane, spec: specOfRun(schedule, inputs) };
  if (!isAdmitted && !hasRoomInCluster(state, run)) return 'tooManyJobs';
  // A run that replaces the schedule's other jobs makes its own room in a queue that is at its cap.
  const replacesOthers = replaces(overlap) && schedules.unfinishedCount(scheduleId, lane) > 0;
  if (!isAdmitted && !replacesOthers && !hasRoomInQueues(state, run)) return 'tooManyJobs';
  if (!replacesOthers && isBufferFull(state, schedule, lane, wanted)) return 'bufferFull';
  const skipped = reasonToSkip(state, schedule, lane, wanted);
  if (skipped !== undefined) return skipped;
  if (letsRunsOverlap(overlap)) return 'due';
  if (replacesOthers) {
    endOthers(state, entry, scheduleId, lane, overlap === 'terminateOther');
    if (schedules.unfinishedCount(scheduleId, lane) > 0) return 'endsOthers';
  }
  return !wanted.isMissed && isTurnFree(state, scheduleId, lane, maxRunning) ? 'due' : 'waitsForOthers';
}

/** Whether as many of the schedule's runs wait as may. */
function isBufferFull(
  { schedules, featureLevel }: JobsState,
  { scheduleId, rules }: ScheduleEntry,
  lane: RunLane | undefined,
  { origin, overlap, isRepair }: WantedFiring,
): boolean {
  if (overlap === 'allowAll') return false;
  // Where every time must run, only the limits of the queue and the cluster apply.
  if (lane === 'makeUp' && featureLevel >= WHOLE_BACKFILLS_LEVEL) return false;
  const firesEveryTime = origin === 'timer' && overlap === 'bufferAll' && firesMissedTimes(rules.catchUp);
  if (firesEveryTime && featureLevel >= MISSED_RUNS_LEVEL) return false;
  // Runs without their turn get in no run's way, so only this limit keeps them from piling up.
  if (lane === 'regular' && schedules.withoutTurnCount(scheduleId, lane) >= MAX_WAITING_FIRINGS) return true;
  return overlap === 'bufferAll' && !isRepair && schedules.waitingCount(scheduleId, lane) >= MAX_WAITING_FIRINGS;
}

/** Returns why the overlap policy skips a new run, or undefined if it doesn't. */
export function reasonToSkip(
  state: JobsState,
  schedule: ScheduleEntry,
  lane: RunLane | undefined,
  { overlap, date }: Pick<WantedFiring, 'overlap' | 'date'>,
): FiringReason | undefined {
  const { scheduleId } = schedule;
  switch (overlap) {
    case 'skipIfPending':
      return hasPendingRun(state, scheduleId, lane) ? 'overlap' : undefined;
    case 'skip':
      return hasRival(state, schedule, lane, date) ? 'overlap' : undefined;
    case 'bufferOne':
      return bufferedCount(state, scheduleId, lane) > 0 ? 'bufferFull' : undefined;
    case 'allowAll':
    case 'bufferAll':
    case 'cancelOther':
    case 'terminateOther':
      return undefined;
    default:
      return unreachable(overlap);
  }
}

/**
 * Whether the policy `skip` skips the wanted run. A run that has given up its turn is no reason to. Nor is a run for
 * another day or time that has its turn again, because it may be unfinished only for having waited.
 */
function hasRival(
  state: JobsState,
  schedule: ScheduleEntry,
  lane: RunLane | undefined,
  date: string | undefined,
): boolean {
  const { scheduleId } = schedule;
  if (state.schedules.unfinishedCount(scheduleId, lane) === 0) return false;
  const isForWholeDay = date === undefined || !hasSeveralTimes(daysOf(schedule), date);
  if (state.schedules.waitingCount(scheduleId, lane) > 0) return true;
  for (const handle of state.schedules.active(scheduleId, lane)) {
    const { parts, firing } = state.jobs.store.peek(handle);
    if (parts?.turn === undefined || (isForWholeDay && firing?.date === date)) return true;
  }
  return false;
}

function replaces(overlap: OverlapPolicy): boolean {
  return overlap === 'cancelOther' || overlap === 'terminateOther';
}

/** Counts the runs that wait behind another run of their lane. The first run of a lane may wait only for the other lane. */
function bufferedCount({ schedules }: JobsState, scheduleId: string, lane: RunLane | undefined): number {
  const waiting = schedules.waitingCount(scheduleId, lane);
  return lane !== undefined && schedules.activeCount(scheduleId, lane) === 0 ? Math.max(0, waiting - 1) : waiting;
}

/**
 * Writes the outcome of each of a schedule's runs (started, skipped or missed) to the schedule's history. Consecutive
 * runs that created no job for the same reason are merged into one history line and one event.
 */
export class DecisionWriter {
  private pending: FiringDecision | undefined;

  constructor(
    private readonly state: JobsState,
    private readonly entry: EntryContext,
    private readonly schedule: ScheduleEntry,
  ) {}

  add(decision: FiringDecision): void {
    const { pending } = this;
    if (pending !== undefined && isAlike(pending, decision)) {
      this.pending = { ...pending, throughMs: decision.throughMs, count: pending.count + decision.count };
    } else {
      this.flush();
      this.pending = decision;
    }
  }

  flush(): void {
    const { pending, state, entry, schedule } = this;
    if (pending === undefined) return;
    this.pending = undefined;
    schedule.record(pending);
    state.schedules.touch(schedule);
    entry.events.push({ type: 'scheduleDecided', scheduleId: schedule.scheduleId, decision: pending });
  }
}

function isAlike(left: FiringDecision, right: FiringDecision): boolean {
  const sameResult = left.outcome === right.outcome && left.reason === right.reason && left.origin === right.origin;
  return sameResult && left.jobId === undefined && right.jobId === undefined;
}
