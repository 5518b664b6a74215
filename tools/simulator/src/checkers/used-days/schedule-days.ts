import { frequencyOf } from '@synod/coordinator';
import type { Command, DueSchedule, JobEvent } from '@synod/jobs';
import { Day } from './day.js';
import type { ObservedEntry } from '../observed-entry.js';

interface Schedule {
  readonly revision: number;
  readonly timing: string | undefined;
}

/** The part of a command that creates runs of one schedule. */
type RunRequest = Pick<DueSchedule, 'scheduleId' | 'dayTimes'> & { readonly revision?: number | undefined };

/** Follows the schedules through the log, and holds their days. */
export class ScheduleDays {
  private readonly schedules = new Map<string, Schedule>();
  private readonly days = new Map<string, Day>();

  all(): readonly Day[] {
    return [...this.days.values()].filter(({ scheduleId }) => this.exists(scheduleId));
  }

  exists(scheduleId: string): boolean {
    return this.schedules.has(scheduleId);
  }

  /** Whether nobody has named the day's times, although its schedule now runs several times a day. */
  lacksTimes({ scheduleId, times }: Day): boolean {
    return times === undefined && this.runsSeveralTimes(scheduleId);
  }

  get(scheduleId: string, date: string): Day {
    const key = `${scheduleId} ${date}`;
    const day = this.days.get(key) ?? new Day(scheduleId, date);
    day.isForgotten = !this.exists(scheduleId);
    this.days.set(key, day);
    return day;
  }

  change({ scheduleId, revision, change }: Extract<JobEvent, { type: 'scheduleChanged' }>, entry: ObservedEntry): void {
    const timing = entry.view.schedule(scheduleId)?.spec.timing;
    const before = this.schedules.get(scheduleId);
    const isRetimed = entry.accepted
      .map(({ body }) => body)
      .some(
        (command) =>
          command.type === 'setSchedule' && command.scheduleId === scheduleId && command.spec.timing !== before?.timing,
      );
    if (change === 'deleted') this.schedules.delete(scheduleId);
    else this.schedules.set(scheduleId, { revision, timing });
    for (const [key, day] of this.days) {
      if (day.scheduleId !== scheduleId) continue;
      if (change === 'created' || change === 'deleted') {
        day.isForgotten = true;
        const fresh = new Day(scheduleId, day.date, day.unfinished);
        fresh.hasDoubtfulTimes = day.unfinished.size > 0;
        this.days.set(key, fresh);
      } else if (isRetimed) {
        day.hasDoubtfulTimes ||= day.times !== undefined;
      }
    }
  }

  /** Fixes the times of a new run's day, if it has none yet and one of the commands that may have created the run names them. */
  fixTimes(day: Day, commands: readonly Command[]): void {
    if (day.times !== undefined) return;
    const current = this.schedules.get(day.scheduleId)?.revision;
    const named = commands
      .flatMap(runRequestsOf)
      .filter(({ scheduleId, revision = current }) => scheduleId === day.scheduleId && revision === current)
      .flatMap(({ dayTimes }) => dayTimes?.days ?? [])
      .find(({ date }) => date === day.date);
    if (named?.nominalMs === undefined) return;
    day.fixTimes(named.nominalMs);
    // Such a day, for example the schedule's first, gets several times once a scheduled run fails.
    day.hasDoubtfulTimes ||= !day.hasSeveralTimes && this.runsSeveralTimes(day.scheduleId);
  }

  private runsSeveralTimes(scheduleId: string): boolean {
    const timing = this.schedules.get(scheduleId)?.timing;
    return timing !== undefined && frequencyOf({ timing }) !== 'daily';
  }
}

function runRequestsOf(command: Command): readonly RunRequest[] {
  if (command.type === 'fireSchedules') return command.due;
  return 'dayTimes' in command ? [command] : [];
}
