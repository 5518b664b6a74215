import { firingTimeMs, ON_REQUEST_TIMING, ON_TIME_MS } from '@synod/jobs';
import type { FiringDecision, JobEvent, ScheduleSpec } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { EventOf, Moment, ObservedCommand } from '../observed-entry.js';

interface KnownSchedule {
  spec: ScheduleSpec;
  isPaused: boolean;
  /** Each time up to this one has been run, skipped, missed or passed over. Undefined after a reset of the time. */
  throughMs: number | undefined;
}

const REASONS_TO_MISS = { none: 'late', latest: 'superseded', window: 'outsideWindow', all: undefined };

/** Checks that each time that the leader proposes for a schedule is decided once, as the schedule's policies say. */
export class FiringChecker implements LogChecker {
  readonly schedules = new Map<string, KnownSchedule>();

  constructor(private readonly count: CountEvent) {}

  learnCommand({ rewoundMs }: ObservedCommand): void {
    if (rewoundMs > 0) for (const schedule of this.schedules.values()) schedule.throughMs = undefined;
  }

  learnEvent(event: JobEvent, moment: Moment): void {
    if (event.type === 'scheduleChanged') this.change(event, moment);
    if (event.type === 'scheduleDecided') this.decide(event);
  }

  private change({ scheduleId, change }: EventOf<'scheduleChanged'>, { command, timeMs }: Moment): void {
    const body = command?.body;
    if (change === 'created' && body?.type === 'setSchedule') {
      this.schedules.set(scheduleId, { spec: body.spec, isPaused: body.paused, throughMs: timeMs });
    }
    const schedule = this.schedules.get(scheduleId);
    expectThat(schedule !== undefined, 'a schedule exists because somebody asked', scheduleId);
    if (change === 'deleted') this.schedules.delete(scheduleId);
    if (change === 'paused' || change === 'resumed') schedule.isPaused = change === 'paused';
    // A change of its working days updates a schedule too.
    if (change !== 'updated' || body?.type !== 'setSchedule') return;
    schedule.spec = body.spec;
    this.count('scheduleRedefined');
  }

  private decide({ scheduleId, decision }: EventOf<'scheduleDecided'>): void {
    const schedule = this.schedules.get(scheduleId);
    const { origin, outcome, fromMs, throughMs } = decision;
    const detail = () => `${scheduleId}: ${JSON.stringify(decision)} after ${schedule?.throughMs}`;
    expectThat(schedule !== undefined, 'only a schedule that exists fires', detail);
    if (origin !== 'timer') return;
    if (outcome === 'notTaken') {
      expectThat(fromMs === (schedule.throughMs ?? fromMs), 'no nominal time is lost', detail);
      this.count('timesOfPausePassedOver');
    } else {
      expectThat(!schedule.isPaused, 'nothing fires while it is paused', detail);
      expectThat(
        schedule.spec.timing !== ON_REQUEST_TIMING,
        'a schedule without a timing runs only on request',
        detail,
      );
      expectThat(fromMs > (schedule.throughMs ?? -Infinity), 'no nominal time is decided twice', detail);
      this.checkCatchUp(scheduleId, schedule.spec, decision, detail);
      this.count('nominalTimeDecided', decision.count);
    }
    schedule.throughMs = throughMs;
  }

  private checkCatchUp(scheduleId: string, spec: ScheduleSpec, decision: FiringDecision, detail: () => string): void {
    const { outcome, reason, fromMs, decidedAtMs } = decision;
    const { catchUp, catchUpWindowMs } = spec;
    const lateMs = decidedAtMs - firingTimeMs(scheduleId, spec, fromMs);
    const isLate = lateMs > ON_TIME_MS;
    expectThat(lateMs >= 0, 'nothing fires before its time', detail);
    if (outcome === 'fired') expectThat(!isLate, 'a late time is caught up or missed', detail);
    if (outcome === 'caughtUp') {
      const isAllowed = catchUp === 'window' ? lateMs <= catchUpWindowMs : catchUp !== 'none';
      expectThat(isLate && isAllowed, 'a time is caught up only as the policy says', detail);
    }
    if (outcome === 'missed') {
      expectThat(isLate && reason === REASONS_TO_MISS[catchUp], 'a time is missed only as the policy says', detail);
    }
    if (outcome === 'caughtUp' || outcome === 'missed') this.count('lateTimeDecided');
  }
}
