import type { JobEvent } from '@synod/jobs';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { Moment } from '../../checkers/observed-entry.js';
import type { FiringChecker } from '../../checkers/schedules/firings.js';
import { expectThat } from '../../common/violation.js';
import { intervalOf } from './schedules.js';

/** Checks that the leader proposes every time of a schedule. It knows the timings that `ScheduleClients` uses. */
export class DueTimesChecker implements LogChecker {
  /** The time up to which each schedule's times are accounted for. */
  private readonly throughMs = new Map<string, number>();

  constructor(private readonly firings: FiringChecker) {}

  learnEvent(event: JobEvent, { timeMs }: Moment): void {
    if (event.type === 'scheduleChanged' && event.change === 'created') this.throughMs.set(event.scheduleId, timeMs);
    if (event.type !== 'scheduleDecided' || event.decision.origin !== 'timer') return;
    const { scheduleId, decision } = event;
    const beforeMs = this.throughMs.get(scheduleId) as number;
    const spec = this.firings.schedules.get(scheduleId)?.spec;
    this.throughMs.set(scheduleId, decision.throughMs);
    if (decision.outcome === 'notTaken' || spec === undefined) return;
    const { everyMs, offsetMs } = intervalOf(spec);
    const nextMs = (Math.floor((beforeMs - offsetMs) / everyMs) + 1) * everyMs + offsetMs;
    const isComplete = decision.fromMs === nextMs && decision.throughMs === nextMs + (decision.count - 1) * everyMs;
    expectThat(isComplete, 'no nominal time is lost', () => `${JSON.stringify(event)} after ${beforeMs}`);
  }
}
