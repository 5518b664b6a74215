import { CLEAN_UP_TURNS_LEVEL, letsRunsOverlap, MAX_WAITING_FIRINGS, stepsOf } from '@synod/jobs';
import type { JobEvent, JobId, JobSpec, OverlapPolicy, Task } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand, ObservedEntry } from '../observed-entry.js';
import { Overdue } from '../overdue.js';
import type { RunModel } from '../used-days/run-model.js';
import type { FiringChecker } from './firings.js';

export const TURN_RULES = {
  skipped: 'a regular run is skipped only because of other regular runs that have not given up their turn',
  cancelled: 'a regular run cancels no backfilled, retried or copied run',
  nextTurn: 'a regular run takes the next turn',
  expired: 'no run expires because of a backfill',
  overlap: 'runs overlap only as far as a user has asked for it',
  work: 'a run does no work while it waits for its turn',
  givesUp: 'a run that only waits for other runs keeps no run from its turn',
} as const;

/** How many unfinished regular runs a policy needs, at least, to skip another. */
const RUNS_TO_SKIP: Readonly<Record<OverlapPolicy, number>> = {
  skip: 1,
  skipIfPending: 1,
  bufferOne: 2,
  bufferAll: MAX_WAITING_FIRINGS,
  cancelOther: Infinity,
  terminateOther: Infinity,
  allowAll: Infinity,
};

/** An unfinished run of a schedule. */
interface Run {
  readonly jobId: JobId;
  readonly scheduleId: string;
  readonly kind: 'regular' | 'backfill' | 'missed' | 'otherDay' | 'retry' | 'copy';
  /** With how many runs, including itself, a user has allowed this run to overlap. */
  limit: number;
  waits: boolean;
  /** True from when the run begins to work, until it may have given up its turn. */
  works: boolean;
  /** True while the run has surely given up its turn, because its steps wait for schedules or are held back. */
  hasGivenUp: boolean;
  /** What the run's unfinished steps do, by job id. */
  readonly steps: Map<JobId, 'works' | 'waitsForRun'>;
}

/** Checks "Backfills and retries take turns" in docs/reference/schedules.md. */
export class TurnChecker implements LogChecker {
  private readonly runs = new Map<JobId, Run>();
  private readonly scheduleIds = new Map<JobId, string>();
  private readonly heldUp = new Overdue(TURN_RULES.givesUp);

  constructor(
    private readonly jobs: JobModel,
    private readonly firings: FiringChecker,
    private readonly days: Pick<RunModel, 'mayBeHeldBack'>,
    private readonly count: CountEvent,
  ) {}

  /** Whether another run of the schedule has its turn, so that this run may have to wait. */
  isTurnTaken(scheduleId: string, jobId: JobId): boolean {
    return this.runsOf(scheduleId).some((run) => run.jobId !== jobId && !run.waits && !run.hasGivenUp);
  }

  learnEvent(event: JobEvent, { command, entry }: Moment): void {
    if (event.type === 'scheduleDecided') return this.checkDecision(event, command);
    if (event.type === 'scheduleChanged') return this.followPolicy(event.scheduleId);
    if (!('jobId' in event)) return;
    if (event.part !== undefined) return this.followStep(event.part.parent, event, entry);
    if (event.type === 'jobSubmitted') return this.submit(event, command);
    const scheduleId = this.scheduleIds.get(event.jobId);
    if (event.type === 'jobReopened' && scheduleId !== undefined) return this.add(event.jobId, scheduleId, 'retry', 1);
    const run = this.runs.get(event.jobId);
    if (run !== undefined) this.follow(run, event, command, entry);
  }

  learn({ timeMs, view }: ObservedEntry): void {
    // A run creates its next steps and gives up its turn only when the leader has fired the timers that are due.
    if (view.hold !== undefined || (view.nextDueMs ?? Infinity) <= timeMs) return;
    const runs = [...this.runs.values()];
    for (const run of runs) {
      const isWaiting = !run.waits && (run.steps.size > 0 || this.days.mayBeHeldBack(run.jobId));
      if (isWaiting && !run.works) run.hasGivenUp = true;
    }
    const idle = new Set(runs.flatMap(({ scheduleId, hasGivenUp }) => (hasGivenUp ? scheduleId : [])));
    const heldUp = runs.filter(
      ({ jobId, scheduleId, waits }) => waits && idle.has(scheduleId) && !this.isTurnTaken(scheduleId, jobId),
    );
    this.heldUp.check(
      timeMs,
      heldUp.map(({ jobId }) => jobId),
    );
  }

  private submit({ jobId, firing }: EventOf<'jobSubmitted'>, command: ObservedCommand | undefined): void {
    if (firing === undefined || command === undefined) return;
    const { scheduleId } = firing;
    const { body, events } = command;
    this.scheduleIds.set(jobId, scheduleId);
    const wasFired = events.some((event) => event.type === 'scheduleDecided' && event.decision.jobId === jobId);
    if (!wasFired) return this.add(jobId, scheduleId, 'copy', 1);
    const isBeside = letsRunsOverlap(this.policyOf(scheduleId, command));
    if (body.type === 'backfillSchedule') {
      return this.add(jobId, scheduleId, 'backfill', isBeside ? Infinity : (body.maxRunning ?? 1));
    }
    const kind = firing.missed ? 'missed' : isForOtherDay(command) ? 'otherDay' : 'regular';
    if (kind === 'regular') this.countRegularRun(scheduleId);
    this.add(jobId, scheduleId, kind, isBeside ? Infinity : 1);
  }

  private add(jobId: JobId, scheduleId: string, kind: Run['kind'], limit: number): void {
    const start = { waits: false, works: false, hasGivenUp: false, steps: new Map() };
    this.runs.set(jobId, { jobId, scheduleId, kind, limit, ...start });
    this.followPolicy(scheduleId);
  }

  /** A schedule that allows overlap still leaves each backfill its own limit. */
  private followPolicy(scheduleId: string): void {
    if (!letsRunsOverlap(this.policyOf(scheduleId))) return;
    for (const run of this.runsOf(scheduleId)) if (run.kind !== 'backfill') run.limit = Infinity;
  }

  private countRegularRun(scheduleId: string): void {
    const policy = this.policyOf(scheduleId);
    const runs = this.runsOf(scheduleId);
    if (runs.some(({ kind }) => kind === 'backfill')) this.count(`regularRunDuringBackfill ${policy}`);
    const followsIdleRun = runs.some(({ kind, hasGivenUp }) => kind === 'regular' && hasGivenUp);
    if (followsIdleRun && policy === 'skip') this.count('runWithoutTurnCausedNoSkip');
  }

  private checkDecision({ scheduleId, decision }: EventOf<'scheduleDecided'>, command: ObservedCommand | undefined) {
    const { origin, reason, fromMs } = decision;
    if ((reason !== 'overlap' && reason !== 'bufferFull') || origin === 'backfill' || isForOtherDay(command)) return;
    const policy = this.policyOf(scheduleId, command) as OverlapPolicy;
    const regular = this.runsOf(scheduleId).filter(({ kind }) => kind === 'regular');
    const rivals = policy === 'skip' || policy === 'bufferOne' ? regular.filter((run) => !run.hasGivenUp) : regular;
    const isDue =
      rivals.length >= RUNS_TO_SKIP[policy] || (policy !== 'allowAll' && regular.length >= MAX_WAITING_FIRINGS);
    expectThat(isDue, TURN_RULES.skipped, () => `${scheduleId} at ${fromMs}, under ${policy}: ${describe(regular)}`);
    this.count('regularRunSkippedByPolicy');
  }

  /** A workflow works from when it creates the job of a step, unless that step waits for a schedule. */
  private followStep(runId: JobId, { type, jobId }: Extract<JobEvent, { jobId: JobId }>, entry: ObservedEntry): void {
    const run = this.runs.get(runId);
    if (run === undefined) return;
    if (type === 'jobSubmitted') {
      // No change gives a step's job another kind of task, so its latest record will do.
      const task = entry.findJob(jobId)?.spec.task;
      const waitsForRun = task === undefined || isWaitForRun(task);
      run.steps.set(jobId, waitsForRun ? 'waitsForRun' : 'works');
      if (!waitsForRun) this.checkStart(run);
    } else if (type === 'jobFinished') {
      run.steps.delete(jobId);
    } else {
      return;
    }
    run.hasGivenUp = false;
    // Between two steps, a day that runs again may hold the next step back.
    if (mayGiveUpTurn(this.jobs.get(runId).spec) && ![...run.steps.values()].includes('works')) run.works = false;
  }

  private checkStart(run: Run): void {
    if (run.works) return;
    expectThat(!run.waits, TURN_RULES.work, () => describe([run]));
    run.works = true;
    run.hasGivenUp = false;
    const runs = this.runsOf(run.scheduleId);
    if (runs.some(({ hasGivenUp }) => hasGivenUp)) this.count('runWorkedWhileAnotherWaitedForRuns');
    const bound = runs.filter(({ works, limit }) => works && limit < Infinity);
    const isWithinLimits = bound.every(({ limit }) => bound.length <= limit);
    expectThat(isWithinLimits, TURN_RULES.overlap, () => `${run.jobId} starts: ${describe(bound)}`);
    if (bound.length > 1) this.count('backfillRanSideBySide');
  }

  private follow(run: Run, event: JobEvent, command: ObservedCommand | undefined, entry: ObservedEntry): void {
    const body = command?.body;
    switch (event.type) {
      case 'attemptAssigned':
        return this.checkStart(run);
      case 'jobWaitsForOthers':
        run.waits = true;
        return this.count(`waitedForTurn ${run.kind}`);
      // A run with a delay has its turn while it waits for its start time.
      case 'jobWaits':
      case 'jobReady': {
        if (!run.waits) return;
        // Retrying a run that waits for its first turn is how a user asks to start it beside the others.
        const isStartedByHand = run.kind !== 'retry' && body?.type === 'retryJob' && body.jobId === run.jobId;
        const cleansUp = run.kind === 'retry' && this.jobs.get(run.jobId).isCancelled;
        const cleansUpAtOnce = cleansUp && entry.levelBefore < CLEAN_UP_TURNS_LEVEL;
        if (isStartedByHand || cleansUpAtOnce) run.limit = Infinity;
        else this.checkTurn(run);
        if (run.kind === 'regular') this.count('firingWaitedForOthers');
        run.waits = false;
        return;
      }
      case 'cancelRequested': {
        const isByRegularRun = command?.events.some((other) => firesRegularRun(other, run.scheduleId, command));
        if (!isByRegularRun) return;
        expectThat(run.kind === 'regular', TURN_RULES.cancelled, () => describe([run]));
        return this.count('regularRunCancelledByPolicy');
      }
      case 'jobFinished':
        if (event.state === 'expired' && run.waits) this.checkExpiry(run);
        this.runs.delete(run.jobId);
        return;
      default:
        return;
    }
  }

  private checkTurn(run: Run): void {
    const runs = this.runsOf(run.scheduleId);
    const isRegularWaiting = runs.some(({ kind, waits }) => kind === 'regular' && waits);
    expectThat(
      run.kind === 'regular' || !isRegularWaiting,
      TURN_RULES.nextTurn,
      () => `${run.jobId}: ${describe(runs)}`,
    );
  }

  private checkExpiry(run: Run): void {
    // A deadline that is a point in time holds for every run.
    const { spec } = this.jobs.get(run.jobId);
    if (spec === undefined || spec.expiresAtMs !== undefined) return;
    const runs = this.runsOf(run.scheduleId);
    const isHeldUp = runs.some(({ kind, works, limit }) => kind !== 'regular' && works && limit < Infinity);
    expectThat(run.kind === 'regular' && !isHeldUp, TURN_RULES.expired, () => `${run.jobId}: ${describe(runs)}`);
  }

  /** Returns the policy that a trigger or a backfill has asked for, or else that of the schedule, if it still exists. */
  private policyOf(scheduleId: string, command?: ObservedCommand): OverlapPolicy | undefined {
    const asked = command !== undefined && 'overlap' in command.body ? command.body.overlap : undefined;
    return asked ?? this.firings.schedules.get(scheduleId)?.spec.overlap;
  }

  private runsOf(scheduleId: string): Run[] {
    return [...this.runs.values()].filter((run) => run.scheduleId === scheduleId);
  }
}

export function isWaitForRun(task: Task | undefined): boolean {
  return task?.kind === 'wait' && task.schedule !== undefined;
}

function mayGiveUpTurn(spec: JobSpec | undefined): boolean {
  return spec === undefined || stepsOf(spec).some(({ job }) => isWaitForRun(job.task));
}

function isForOtherDay(command: ObservedCommand | undefined): boolean {
  const body = command?.body;
  return body?.type === 'triggerSchedule' && body.date !== undefined && body.date !== body.today;
}

function firesRegularRun(event: JobEvent, scheduleId: string, command: ObservedCommand): boolean {
  if (event.type !== 'scheduleDecided' || event.scheduleId !== scheduleId) return false;
  return event.decision.jobId !== undefined && event.decision.origin !== 'backfill' && !isForOtherDay(command);
}

function describe(runs: readonly Run[]): string {
  return JSON.stringify(runs.map(({ steps: _steps, scheduleId: _scheduleId, ...run }) => run));
}
