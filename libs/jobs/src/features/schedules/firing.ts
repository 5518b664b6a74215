import { unreachable } from '@synod/base';
import { createJob } from '../../life-cycle/create-job.js';
import type { EntryContext } from '../../model/entry-context.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { FiringDecision, FiringReason, OverlapPolicy } from '../../model/records/schedule.js';
import type { FiringOrigin, JobSpec } from '../../model/records/job.js';
import { MAX_WAITING_FIRINGS } from '../../model/records/schedule.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { ScheduleEntry } from '../../model/tables/schedules/schedule-entry.js';
import { beginJob } from '../../life-cycle/transitions.js';
import { refuseOverCaps } from '../queues/unfinished-cap.js';
import type { RunInputs } from '../../model/records/parameter.js';
import { resolveParameters, withInputs } from '../parameters/run-inputs.js';
import { refuseNewJob } from '../backlog/limits.js';
import { endOthers } from './end-others.js';
import { keepRun } from './keep-runs.js';

/** One run of a schedule. It will create a job unless the overlap policy or a limit prevents that. */
export interface WantedFiring {
  readonly origin: FiringOrigin;
  readonly nominalMs: number;
  readonly outcome: 'fired' | 'caughtUp';
  readonly overlap: OverlapPolicy;
  /** The day that the run is for. Undefined below feature level 10. */
  readonly date: string | undefined;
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
  const { origin, nominalMs, outcome, date, inputs } = wanted;
  const reason = applyOverlapPolicy(state, entry, schedule, wanted);
  const base = { origin, reason, fromMs: nominalMs, throughMs: nominalMs, count: 1, decidedAtMs: entry.timeMs };
  if (reason !== 'due' && reason !== 'waitsForOthers' && reason !== 'endsOthers') {
    return { ...base, outcome: 'skipped', jobId: undefined };
  }
  const { scheduleId, principal, source } = schedule;
  const firing = date === undefined ? { scheduleId, nominalMs, origin } : { scheduleId, nominalMs, origin, date };
  if (wanted.isForOtherDay) Object.assign(firing, { otherDay: true });
  const from = state.jobs.origins.of(principal, source, firing);
  const job = createJob(state, entry, state.specs.share(specOfRun(schedule, inputs)), from);
  keepRun(state, schedule, job);
  if (reason === 'due') beginJob(state, entry, job);
  else {
    state.jobs.waitForOthers(job);
    emitJobEvent(entry, job, { type: 'jobWaitsForOthers', jobId: job.jobId });
  }
  return { ...base, outcome, jobId: job.jobId };
}

const specsOfRuns = new WeakMap<RunInputs, JobSpec>();

/**
 * Returns the spec of a run. The runs that one command starts for a schedule have the same `inputs` object. They get
 * the same spec object too, so a backfill hashes and stores a large spec only once.
 */
function specOfRun({ job }: ScheduleEntry, inputs: RunInputs | undefined): JobSpec {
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
 * `terminateOther`, also cancels the schedule's unfinished jobs.
 */
function applyOverlapPolicy(
  state: JobsState,
  entry: EntryContext,
  schedule: ScheduleEntry,
  { overlap, inputs }: WantedFiring,
): FiringReason {
  const { schedules } = state;
  const { scheduleId, job } = schedule;
  if (refuseNewJob(state, specOfRun(schedule, inputs)) !== undefined) return 'tooManyJobs';
  const isAlone = schedules.unfinishedCount(scheduleId) === 0;
  // A run that replaces the schedule's other jobs makes its own room in a queue that is at its cap.
  const replacesOthers = !isAlone && (overlap === 'cancelOther' || overlap === 'terminateOther');
  if (!replacesOthers && refuseOverCaps(state, [job]) !== undefined) return 'tooManyJobs';
  if (isAlone) return 'due';
  switch (overlap) {
    case 'allowAll':
      return 'due';
    case 'skip':
      return 'overlap';
    case 'bufferOne':
      return schedules.waitingCount(scheduleId) > 0 ? 'bufferFull' : 'waitsForOthers';
    case 'bufferAll':
      return schedules.waitingCount(scheduleId) >= MAX_WAITING_FIRINGS ? 'bufferFull' : 'waitsForOthers';
    case 'cancelOther':
    case 'terminateOther':
      endOthers(state, entry, scheduleId, overlap === 'terminateOther');
      return schedules.unfinishedCount(scheduleId) > 0 ? 'endsOthers' : 'due';
    default:
      return unreachable(overlap);
  }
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
