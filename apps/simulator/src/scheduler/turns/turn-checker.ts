import type { FiringDecision, JobEvent, OverlapPolicy } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { CountEvent, LearnedEntry } from '../workload.js';

export const TURN_RULES = {
  skipped: 'a regular run is skipped only because of other regular runs',
  cancelled: 'only a user cancels a backfilled, retried or copied run',
  nextTurn: 'a regular run takes the next turn',
  expired: 'no run expires because of a backfill',
  overlap: 'runs overlap only as far as a user has asked for it',
} as const;

interface Run {
  readonly scheduleId: string;
  kind: 'regular' | 'backfill' | 'otherDay' | 'retry' | 'copy';
  /** With how many runs, including itself, a user has allowed this run to overlap. */
  limit: number;
  isFinished: boolean;
  waits: boolean;
  /** True from when a worker first gets the run or one of its steps, until the run finishes. */
  hasStarted: boolean;
}

/** What the users have asked for in one log entry, by job id. */
interface Requests {
  readonly cancelled: Set<string>;
  readonly retried: Set<string>;
  readonly triggeredBeside: Set<string>;
  readonly triggeredForDate: Set<string>;
}

/**
 * Checks that a schedule's regular runs, backfills, retries and copies don't harm each other. It knows only the users'
 * commands and the log's events, and reads nothing from the state. Each schedule must keep one overlap policy, and two
 * different backfills must not share a time.
 */
export class TurnChecker {
  private readonly runs = new Map<string, Run>();
  private readonly backfillLimits = new Map<number, number>();

  constructor(
    private readonly policyOf: (scheduleId: string) => OverlapPolicy,
    private readonly count: CountEvent,
  ) {}

  learn(entry: Pick<LearnedEntry, 'envelopes' | 'isNew' | 'replies' | 'events'>): void {
    const requests = this.readCommands(entry);
    const { events } = entry;
    const fired = new Set(events.flatMap((it) => (it.type === 'scheduleDecided' ? [it.decision.jobId] : [])));
    for (const event of events) {
      if (event.type === 'scheduleDecided') this.checkDecision(event.scheduleId, event.decision);
      else if (event.type === 'jobSubmitted') this.add(event, fired.has(event.jobId), requests);
      else if (event.type === 'attemptAssigned') this.checkStart(event.part?.parent ?? event.jobId);
      else if ('jobId' in event) this.follow(event, requests);
    }
  }

  private readCommands({ envelopes, isNew, replies }: Pick<LearnedEntry, 'envelopes' | 'isNew' | 'replies'>): Requests {
    const requests: Requests = {
      cancelled: new Set(),
      retried: new Set(),
      triggeredBeside: new Set(),
      triggeredForDate: new Set(),
    };
    for (const [index, { body }] of envelopes.entries()) {
      const reply = replies[index];
      if (isNew[index] !== true || reply?.type === 'refused') continue;
      if (body.type === 'cancelJob') requests.cancelled.add(body.jobId);
      if (body.type === 'retryJob') requests.retried.add(body.jobId);
      if (body.type === 'triggerSchedule' && reply?.type === 'scheduleTriggered') {
        if (body.overlap === 'allowAll') requests.triggeredBeside.add(reply.jobId ?? '');
        if (body.date !== undefined) requests.triggeredForDate.add(reply.jobId ?? '');
      }
      if (body.type === 'backfillSchedule') {
        const limit = body.overlap === 'allowAll' ? Infinity : (body.maxRunning ?? 1);
        for (const timeMs of body.nominalMs) this.backfillLimits.set(timeMs, limit);
      }
    }
    return requests;
  }

  private add(
    { jobId, firing }: Extract<JobEvent, { type: 'jobSubmitted' }>,
    wasFired: boolean,
    requests: Requests,
  ): void {
    if (firing === undefined) return;
    const { scheduleId, origin, nominalMs } = firing;
    const run: Run = { scheduleId, kind: 'regular', limit: 1, isFinished: false, waits: false, hasStarted: false };
    if (!wasFired) {
      run.kind = 'copy';
    } else if (origin === 'backfill') {
      run.kind = 'backfill';
      run.limit = this.backfillLimits.get(nominalMs) ?? 1;
    } else if (requests.triggeredForDate.has(jobId)) {
      run.kind = 'otherDay';
    }
    if (requests.triggeredBeside.has(jobId)) run.limit = Infinity;
    if (run.kind === 'regular' && this.unfinished(scheduleId).some(({ kind }) => kind === 'backfill')) {
      this.count(`regularRunDuringBackfill ${this.policyOf(scheduleId)}`);
    }
    this.runs.set(jobId, run);
  }

  private checkDecision(scheduleId: string, { origin, outcome, reason, fromMs }: FiringDecision): void {
    if (outcome !== 'skipped' || origin === 'backfill') return;
    const policy = this.policyOf(scheduleId);
    const regular = this.unfinished(scheduleId).filter(({ kind }) => kind === 'regular').length;
    const isDueToPolicy = (policy === 'skip' && regular >= 1) || (policy === 'bufferOne' && regular >= 2);
    if (!isDueToPolicy) throw new Violation(TURN_RULES.skipped, `${scheduleId} at ${fromMs}: ${reason}`);
    this.count('regularRunSkippedByPolicy');
  }

  private checkStart(jobId: string): void {
    const run = this.runs.get(jobId);
    if (run === undefined || run.hasStarted) return;
    run.hasStarted = true;
    const started = this.unfinished(run.scheduleId).filter(({ hasStarted, limit }) => hasStarted && limit < Infinity);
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
        Object.assign(run, { isFinished: true, waits: false, hasStarted: false });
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
    return this.policyOf(scheduleId) === 'allowAll';
  }

  private unfinished(scheduleId: string): Run[] {
    return [...this.runs.values()].filter((run) => run.scheduleId === scheduleId && !run.isFinished);
  }
}
