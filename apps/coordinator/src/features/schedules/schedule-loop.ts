import type { Clock, Logger, NominalTimes, Timers } from '@synod/base';
import { CronError, KeptTimes } from '@synod/cron';
import { MAX_FIRINGS_PER_COMMAND, MAX_TIMES_A_DAY, ON_REQUEST_TIMING } from '@synod/jobs';
import type { AppliedEntry, Command, CommandReply, DueSchedule, JobsView, ScheduleRecord } from '@synod/jobs';
import { DueSchedules } from '@synod/scheduling';
import type { Component } from '../../kernel/components/component.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { dayTimesField } from './day-times.js';
import { datesOf } from './run-dates.js';
import { hasMovedRuns, ScheduleTimes } from './schedule-times.js';

export interface ScheduleLoopModules {
  readonly view: Pick<JobsView, 'schedule' | 'scheduleIds' | 'timeMs' | 'workdaySet' | 'needsDayTimes'>;
  /**
   * The clock that decides when schedules are due. It must be the clock that also timestamps log entries. Otherwise the
   * state machine might see a timestamp at which the schedule isn't due yet.
   */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly component: Component;
  /**
   * Proposes a command for the replicated log. If this coordinator has lost leadership, the command fails instead of
   * being forwarded to the new leader.
   */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** The longest sleep before checking the time again, because the wall clock may be adjusted. */
const MAX_SLEEP_MS = 1_000;
/** The retry delay after a proposal that was refused or whose outcome is unknown. */
const RETRY_AFTER_MS = 100;
/** The retry delay for a schedule whose runs could not be computed. */
const RETRY_FAILED_MS = 10_000;
/**
 * How many schedules get their next run time computed before yielding to the event loop. One schedule takes about 60
 * µs, or 120 µs if its cron expression must be parsed first.
 */
const SETTLE_BATCH_SIZE = 20;
/**
 * A command takes no further schedule once it names this many times of days. That bounds its size and the work for it at
 * midnight, when each schedule begins a day of up to 100 times.
 */
const MAX_NAMED_TIMES = 5_000;

/**
 * Runs on the leader, computes when schedules are due, and proposes the commands that start their jobs. Calendars and
 * time zones are handled here, not in the state machine.
 *
 * The state machine refuses a command that was computed from outdated state. After a change of leader, the new leader
 * continues from the last scheduled time that the log records.
 */
export class ScheduleLoop implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly due: DueSchedules;
  private readonly times = new KeptTimes();
  private readonly scheduleTimes: ScheduleTimes;
  /**
   * The background loop that computes the next run time of each changed schedule. It works in batches, so as not to
   * block the event loop.
   */
  private readonly settling: LeaderLoop;
  private readonly deciding: LeaderLoop;
  private readonly retrying: LeaderLoop;
  /** The ids of the schedules whose runs could not be computed. They are set aside, so that the others still fire. */
  private readonly failedIds = new Set<string>();
  /** The runs that were taken from `due`, and for which the last command had no room. */
  private taken: readonly DueSchedule[] = [];

  constructor(private readonly modules: ScheduleLoopModules) {
    this.scheduleTimes = new ScheduleTimes(modules.view);
    this.due = new DueSchedules(
      (record) => this.timesOf(record),
      (error, scheduleId) => this.failed(error, scheduleId),
    );
    this.settling = new LeaderLoop(() => {
      const isMore = this.due.settle(modules.view, SETTLE_BATCH_SIZE);
      this.deciding.wake();
      return isMore ? 0 : Infinity;
    }, modules);
    this.deciding = new LeaderLoop(() => this.decide(), modules);
    this.retrying = new LeaderLoop(() => this.retryFailed(), modules);
    this.loops = [this.deciding, this.settling, this.retrying];
  }

  onLeadershipGained(): void {
    this.due.reset();
    this.taken = [];
    for (const scheduleId of this.modules.view.scheduleIds()) this.due.changed(scheduleId);
  }

  onLeadershipLost(): void {
    this.due.reset();
    this.taken = [];
    this.times.clear();
    this.failedIds.clear();
  }

  /** Recomputes the next times of all schedules. Call it when an entry may have been missed. */
  recomputeAll(): void {
    if (!this.settling.leading) return;
    this.onLeadershipGained();
    this.settling.wake();
  }

  /** Call after each applied entry, to recompute the next times of the schedules that it changed. */
  applied({ events }: Pick<AppliedEntry, 'events'>): void {
    if (!this.settling.leading) return;
    for (const event of events) {
      if (event.type !== 'scheduleChanged' && event.type !== 'scheduleDecided') continue;
      this.due.changed(event.scheduleId);
      this.settling.wake();
    }
  }

  private decide(): number | Promise<number> {
    const { view, clock } = this.modules;
    // The state machine's time can be ahead of this node's clock, if the previous leader's clock was fast. Use the
    // later one.
    const nowMs = Math.max(clock.wallMs(), view.timeMs);
    if (this.taken.length === 0) {
      const waitMs = (this.due.nextFireMs ?? Infinity) - nowMs;
      if (waitMs > 0) return waitMs === Infinity ? waitMs : Math.min(waitMs, MAX_SLEEP_MS);
      this.taken = this.due.take(view, nowMs, MAX_FIRINGS_PER_COMMAND);
    }
    const due = this.nextBatch(nowMs);
    return due.length > 0 ? this.propose({ type: 'fireSchedules', due }) : 0;
  }

  /** Removes as many runs from `taken` as one command has room for. */
  private nextBatch(nowMs: number): DueSchedule[] {
    const batch: DueSchedule[] = [];
    let takenCount = 0;
    let namedCount = 0;
    for (const runs of this.taken) {
      if (namedCount >= MAX_NAMED_TIMES) break;
      takenCount += 1;
      try {
        const due = this.withDays(runs, nowMs);
        for (const { nominalMs } of due.dayTimes?.days ?? []) namedCount += nominalMs?.length ?? MAX_TIMES_A_DAY;
        batch.push(due);
      } catch (error) {
        this.failed(error, runs.scheduleId);
      }
    }
    this.taken = this.taken.slice(takenCount);
    return batch;
  }

  /** Adds what the state machine has to know about the days of the runs. */
  private withDays(runs: DueSchedule, nowMs: number): DueSchedule {
    const { view } = this.modules;
    const record = view.schedule(runs.scheduleId);
    if (record === undefined) return runs;
    const dates = datesOf(record, runs.nominalMs);
    const dayTimes = dayTimesField(view, this.scheduleTimes, record, dates);
    return Object.assign({}, this.scheduleTimes.markDaysOff(record, runs, nowMs), { dates }, dayTimes);
  }

  private failed(error: unknown, scheduleId: string): void {
    this.modules.component.fail(error, `the schedule ${scheduleId} does not fire`);
    this.failedIds.add(scheduleId);
    this.retrying.wake(RETRY_FAILED_MS);
  }

  private retryFailed(): number {
    for (const scheduleId of this.failedIds) this.due.answered(scheduleId);
    if (this.failedIds.size > 0) this.settling.wake();
    this.failedIds.clear();
    return Infinity;
  }

  private async propose(command: Extract<Command, { type: 'fireSchedules' }>): Promise<number> {
    const { logger, propose } = this.modules;
    const stillLeading = this.deciding.stillLeading();
    let delayMs = RETRY_AFTER_MS;
    try {
      const reply = await propose(command);
      if (reply.type === 'schedulesFired') delayMs = 0;
    } catch (error) {
      logger.info({ error }, 'could not propose firing the due schedules; the leader will retry');
    }
    if (stillLeading()) {
      for (const { scheduleId } of command.due) this.due.answered(scheduleId);
      this.settling.wake();
    }
    return delayMs;
  }

  /**
   * Returns the times that a schedule's timer decides, or undefined if its timing can't be parsed. The text was validated
   * before it was stored, so that happens only if the storing coordinator had a newer version or other time zone data.
   */
  private timesOf(record: ScheduleRecord): NominalTimes | undefined {
    const { timing } = record.spec;
    if (timing === ON_REQUEST_TIMING) return undefined;
    try {
      const times = this.times.of(timing);
      return hasMovedRuns(record) ? this.scheduleTimes.forTimer(record) : times;
    } catch (error) {
      if (!(error instanceof CronError)) throw error;
      this.modules.logger.error(
        { error, timing },
        'this coordinator cannot parse the timing of a schedule: it will not fire',
      );
      return undefined;
    }
  }
}
