import { letsRunsOverlap } from '@synod/jobs';
import type { FiringDecision, JobEvent, JobSpec, OverlapPolicy } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import { Overdue } from '../overdue.js';
import type { CountEvent, LearnedEntry } from '../../scheduler/workload.js';

export const TURN_RULES = {
  skipped: 'a regular run is skipped only because of other regular runs that have not given up their turn',
  cancelled: 'only a user cancels a backfilled, retried or copied run',
  nextTurn: 'a regular run takes the next turn',
  expired: 'no run expires because of a backfill',
  overlap: 'runs overlap only as far as a user has asked for it',
  work: 'a run does no work while it waits for its turn',
  givesUp: 'a run that only waits for other runs keeps no run from its turn',
} as const;

interface Run {
  readonly scheduleId: string;
  kind: 'regular' | 'backfill' | 'missed' | 'otherDay' | 'retry' | 'copy';
  /** With how many runs, including itself, a user has allowed this run to overlap. */
  limit: number;
  isFinished: boolean;
  waits: boolean;
  /** True from when the run begins to work, until it finishes or gives up its turn. */
  works: boolean;
  /** True from when all of the run's unfinished steps wait for schedules, until it works again. */
  hasGivenUp: boolean;
  /** What the run's unfinished steps do, by job id. */
  readonly steps: Map<string, 'works' | 'waitsForRun'>;
}

/** What the users have asked for in one log entry, by job id. */
interface Requests {
  readonly cancelled: Set<string>;
  readonly retried: Set<string>;
  readonly triggeredBeside: Set<string>;
  readonly triggeredForDate: Set<string>;
  /** The limit of each backfilled time, by schedule and time. */
  readonly backfillLimits: Map<string, number>;
}

/**
 * Checks that a schedule's regular runs, backfills, retries and copies don't harm each other. It knows only the users'
 * commands and the log's events, and reads nothing from the state. Each schedule must keep one overlap policy. A
 * schedule for which `policyOf` returns undefined is not checked.
 */
export class TurnChecker {
  private readonly runs = new Map<string, Run>();
  private readonly heldUp = new Overdue(TURN_RULES.givesUp);

  constructor(
    private readonly policyOf: (scheduleId: string) => OverlapPolicy | undefined,
    private readonly count: CountEvent,
    /** Whether a day that the run has waited for may keep its next step from being created. */
    private readonly mayBeHeldBack: (runId: string) => boolean = () => false,
  ) {}

  learn(entry: LearnedEntry): void {
    const requests = this.readCommands(entry);
    const { events } = entry;
    const fired = new Set(events.flatMap((it) => (it.type === 'scheduleDecided' ? [it.decision.jobId] : [])));
    for (const event of events) {
      if (event.type === 'scheduleDecided') this.checkDecision(event.scheduleId, event.decision);
      else if (event.part !== undefined) this.followStep(event.part.parent, event, entry.specOf);
      else if (event.type === 'jobSubmitted') this.add(event, fired.has(event.jobId), requests);
      else if (event.type === 'attemptAssigned') this.checkStart(event.jobId);
      else if ('jobId' in event) this.follow(event, requests);
    }
    const heldUp = [...this.runs].filter(([jobId, run]) => run.waits && this.waitsOnlyForIdleRuns(jobId, run));
    this.heldUp.check(
      entry.timeMs,
      heldUp.map(([jobId]) => jobId),
    );
  }

  /** Whether another run of the schedule has its turn, so that this run may have to wait. */
  isTurnTaken(scheduleId: string, jobId: string): boolean {
    const own = this.runs.get(jobId);
    return this.unfinished(scheduleId).some((run) => run !== own && !run.waits && !run.hasGivenUp);
  }

  private waitsOnlyForIdleRuns(jobId: string, { scheduleId }: Run): boolean {
    return !this.isTurnTaken(scheduleId, jobId) && this.unfinished(scheduleId).some(({ hasGivenUp }) => hasGivenUp);
  }

  private readCommands({ envelopes, isNew, replies }: Pick<LearnedEntry, 'envelopes' | 'isNew' | 'replies'>): Requests {
    const requests: Requests = {
      cancelled: new Set(),
      retried: new Set(),
      triggeredBeside: new Set(),
      triggeredForDate: new Set(),
      backfillLimits: new Map(),
    };
    for (const [index, { body }] of envelopes.entries()) {
      const reply = replies[index];
      if (isNew[index] !== true || reply?.type === 'refused') continue;
      if (body.type === 'cancelJob') requests.cancelled.add(body.jobId);
      if (body.type === 'retryJob') requests.retried.add(body.jobId);
      if (body.type === 'triggerSchedule' && reply?.type === 'scheduleTriggered') {
        if (body.overlap === 'allowAll') requests.triggeredBeside.add(reply.jobId ?? '');
        if (body.date !== undefined && body.date !== body.today) requests.triggeredForDate.add(reply.jobId ?? '');
      }
      if (body.type === 'backfillSchedule') {
        const limit = body.overlap === 'allowAll' ? Infinity : (body.maxRunning ?? 1);
        for (const timeMs of body.nominalMs) {
          const key = `${body.scheduleId} ${timeMs}`;
          requests.backfillLimits.set(key, Math.max(limit, requests.backfillLimits.get(key) ?? 1));
        }
      }
    }
    return requests;
  }

  private add(
    { jobId, firing }: Extract<JobEvent, { type: 'jobSubmitted' }>,
    wasFired: boolean,
    requests: Requests,
  ): void {
    if (firing === undefined || this.policyOf(firing.scheduleId) === undefined) return;
    const { scheduleId, origin, nominalMs } = firing;
    const run: Run = {
      scheduleId,
      kind: 'regular',
      limit: 1,
      isFinished: false,
      waits: false,
      works: false,
      hasGivenUp: false,
      steps: new Map(),
    };
    if (!wasFired) {
      run.kind = 'copy';
    } else if (origin === 'backfill') {
      run.kind = 'backfill';
      run.limit = requests.backfillLimits.get(`${scheduleId} ${nominalMs}`) ?? 1;
    } else if (firing.missed) {
      run.kind = 'missed';
    } else if (requests.triggeredForDate.has(jobId)) {
      run.kind = 'otherDay';
    }
    if (requests.triggeredBeside.has(jobId)) run.limit = Infinity;
    if (run.kind === 'regular' && this.unfinished(scheduleId).some(({ kind }) => kind === 'backfill')) {
      this.count(`regularRunDuringBackfill ${this.policyOf(scheduleId)}`);
    }
    const followsIdleRun = this.unfinished(scheduleId).some(({ kind, hasGivenUp }) => kind === 'regular' && hasGivenUp);
    if (run.kind === 'regular' && followsIdleRun && this.policyOf(scheduleId) === 'skip') {
      this.count('runWithoutTurnCausedNoSkip');
    }
    this.runs.set(jobId, run);
  }

  private checkDecision(scheduleId: string, { origin, outcome, reason, fromMs }: FiringDecision): void {
    const policy = this.policyOf(scheduleId);
    if (policy === undefined || outcome !== 'skipped' || origin === 'backfill') return;
    const regular = this.unfinished(scheduleId).filter(
      ({ kind, hasGivenUp }) => kind === 'regular' && !hasGivenUp,
    ).length;
    const isDueToPolicy = (policy === 'skip' && regular >= 1) || (policy === 'bufferOne' && regular >= 2);
    if (!isDueToPolicy) throw new Violation(TURN_RULES.skipped, `${scheduleId} at ${fromMs}: ${reason}`);
    this.count('regularRunSkippedByPolicy');
  }

  /** A workflow works from when it creates the job of a step, unless that step waits for a schedule. */
  private followStep(runId: string, event: JobEvent, specOf: (jobId: string) => JobSpec): void {
    const run = this.runs.get(runId);
    if (run === undefined) return;
    if (event.type === 'jobSubmitted') {
      const { task } = specOf(event.jobId);
      const waitsForRun = task.kind === 'wait' && task.schedule !== undefined;
      run.steps.set(event.jobId, waitsForRun ? 'waitsForRun' : 'works');
      if (!waitsForRun) this.checkStart(runId);
    }
    if (event.type === 'jobFinished') run.steps.delete(event.jobId);
    const isWaiting = run.steps.size > 0 || this.mayBeHeldBack(runId);
    if (isWaiting && [...run.steps.values()].every((step) => step === 'waitsForRun')) {
      run.works = false;
      run.hasGivenUp = true;
    }
  }

  private checkStart(jobId: string): void {
    const run = this.runs.get(jobId);
    if (run === undefined || run.works) return;
    if (run.waits) throw new Violation(TURN_RULES.work, `${run.kind} ${jobId}`);
    run.works = true;
    run.hasGivenUp = false;
    const unfinished = this.unfinished(run.scheduleId);
    if (unfinished.some(({ hasGivenUp }) => hasGivenUp)) this.count('runWorkedWhileAnotherWaitedForRuns');
    const started = unfinished.filter(({ works, limit }) => works && limit < Infinity);
    // A schedule that allows overlap still leaves each backfill its own limit.
    const bound = this.allowsOverlap(run) ? started.filter(({ kind }) => kind === 'backfill') : started;
    if (bound.some(({ limit }) => limit < bound.length)) {
      throw new Violation(TURN_RULES.overlap, `${jobId} of ${run.scheduleId}: ${JSON.stringify(bound)}`);
    }
    if (bound.length > 1) this.count('backfillRanSideBySide');
  }

  private follow(event: Extract<JobEvent, { jobId: string }>, requests: Requests): void {
    const { jobId } = event;
    const run = this.runs.get(jobId);
    if (run === undefined) return;
    switch (event.type) {
      case 'jobWaitsForOthers':
        run.waits = true;
        return this.count(`waitedForTurn ${run.kind}`);
      // A run with a delay has its turn while it waits for its start time.
      case 'jobWaits':
      case 'jobReady':
        // Retrying a run that waits for its first turn is how a user asks to start it beside the others.
        if (run.waits && run.kind !== 'retry' && requests.retried.has(jobId)) run.limit = Infinity;
        else if (run.waits) this.checkTurn(jobId, run);
        run.waits = false;
        return;
      case 'jobReopened':
        Object.assign(run, { kind: 'retry', limit: 1, isFinished: false });
        return;
      case 'cancelRequested':
        if (requests.cancelled.has(jobId)) return;
        if (run.kind !== 'regular') throw new Violation(TURN_RULES.cancelled, `${run.kind} ${jobId}`);
        return this.count('regularRunCancelledByPolicy');
      case 'jobFinished':
        if (event.state === 'expired' && run.waits) this.checkExpiry(jobId, run);
        Object.assign(run, { isFinished: true, waits: false, works: false, hasGivenUp: false });
        return;
      default:
        return;
    }
  }

  private checkTurn(jobId: string, run: Run): void {
    const isRegularWaiting = this.unfinished(run.scheduleId).some(({ kind, waits }) => kind === 'regular' && waits);
    if (run.kind !== 'regular' && isRegularWaiting) throw new Violation(TURN_RULES.nextTurn, `${run.kind} ${jobId}`);
  }

  private checkExpiry(jobId: string, run: Run): void {
    const isHeldUp = this.unfinished(run.scheduleId).some(({ kind, waits }) => kind !== 'regular' && !waits);
    if (run.kind !== 'regular' || isHeldUp) throw new Violation(TURN_RULES.expired, `${run.kind} ${jobId}`);
  }

  private allowsOverlap({ scheduleId }: Run): boolean {
    return letsRunsOverlap(this.policyOf(scheduleId));
  }

  private unfinished(scheduleId: string): Run[] {
    return [...this.runs.values()].filter((run) => run.scheduleId === scheduleId && !run.isFinished);
  }
}
