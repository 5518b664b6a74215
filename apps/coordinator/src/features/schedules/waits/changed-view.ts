import { upstreamsOf } from '@synod/jobs';
import type {
  Command,
  DefinitionId,
  JobId,
  JobRecord,
  JobsView,
  QueueRecord,
  ScheduleDay,
  ScheduleRecord,
  WorkdaySet,
} from '@synod/jobs';
import type { SlicedWork } from '../../../kernel/slices.js';
import type { OutlookView } from './day-outlook.js';

/** Shows the schedules and working days as some commands would leave them. It ignores all other commands. */
export class ChangedView implements OutlookView {
  private readonly schedules = new Map<string, ScheduleRecord | undefined>();
  private readonly workdays = new Map<string, WorkdaySet>();
  /** By awaited schedule, the schedules that the commands set and that wait for it. */
  private readonly setDependents = new Map<string, Set<string>>();

  constructor(private readonly view: JobsView) {}

  /** Makes the view show the effects of these commands. */
  *include(commands: readonly Command[], nowMs: number): SlicedWork<void> {
    for (const command of commands) {
      yield 1;
      if (command.type === 'setSchedule') {
        for (const id of upstreamsOf(command.spec.job)) {
          this.setDependents.set(id, (this.setDependents.get(id) ?? new Set<string>()).add(command.scheduleId));
        }
      }
      if (command.type === 'setWorkdays') {
        this.workdays.set(command.name, { name: command.name, order: 0, days: command.days });
      } else if (
        command.type === 'deleteSchedule' ||
        command.type === 'setSchedule' ||
        command.type === 'pauseSchedule'
      ) {
        const stored = this.view.schedule(command.scheduleId);
        if (stored !== undefined) this.schedules.set(command.scheduleId, changed(stored, command, nowMs));
      }
    }
  }

  /** Maps each existing schedule whose times the commands may change to the definition whose change does that. */
  *affectedSchedules(): SlicedWork<ReadonlyMap<string, DefinitionId>> {
    const affected = new Map<string, DefinitionId>();
    for (const id of this.workdays.size === 0 ? [] : [...this.view.scheduleIds()]) {
      yield 1;
      const name = this.schedule(id)?.spec.workdays;
      if (name !== undefined && this.workdays.has(name)) affected.set(id, { kind: 'workdays', name });
    }
    for (const [name, after] of this.schedules) {
      yield 1;
      if (timingKey(after) !== timingKey(this.view.schedule(name))) affected.set(name, { kind: 'schedule', name });
    }
    return affected;
  }

  schedule(scheduleId: string): ScheduleRecord | undefined {
    return this.schedules.has(scheduleId) ? this.schedules.get(scheduleId) : this.view.schedule(scheduleId);
  }

  job(jobId: JobId): JobRecord | undefined {
    return this.view.job(jobId);
  }

  queue(queue: string): QueueRecord | undefined {
    return this.view.queue(queue);
  }

  /** Includes the schedules that the commands create, for which `schedule` has no record. */
  dependentsOf(scheduleId: string): string[] {
    const unchanged = this.view.dependentsOf(scheduleId).filter((id) => !this.schedules.has(id));
    return [...unchanged, ...(this.setDependents.get(scheduleId) ?? [])];
  }

  workdaySet(name: string): WorkdaySet | undefined {
    return this.workdays.get(name) ?? this.view.workdaySet(name);
  }

  scheduleDay(scheduleId: string, date: string): ScheduleDay {
    return this.view.scheduleDay(scheduleId, date);
  }

  needsDayTimes(scheduleId: string, date: string): boolean {
    return this.view.needsDayTimes(scheduleId, date);
  }
}

type ScheduleCommand = Extract<Command, { type: 'deleteSchedule' | 'setSchedule' | 'pauseSchedule' }>;

function changed(stored: ScheduleRecord, command: ScheduleCommand, nowMs: number): ScheduleRecord | undefined {
  if (command.type === 'deleteSchedule') return undefined;
  if (command.type === 'pauseSchedule') return { ...stored, paused: command.paused };
  const { spec } = command;
  // The state machine doesn't catch up the past times of a new timing.
  const hasNewTimes = spec.timing !== stored.spec.timing || spec.onDayOff !== stored.spec.onDayOff;
  return { ...stored, spec, decidedThroughMs: hasNewTimes ? nowMs : stored.decidedThroughMs };
}

/** Sums up the settings that decide when a schedule runs. */
function timingKey(schedule: ScheduleRecord | undefined): string | undefined {
  if (schedule === undefined) return undefined;
  const { timing, timeZone, startAtMs, endAtMs, workdays, onDayOff, maxRuns } = schedule.spec;
  return [schedule.paused, timing, timeZone, startAtMs, endAtMs, workdays, onDayOff, maxRuns].join(' ');
}
