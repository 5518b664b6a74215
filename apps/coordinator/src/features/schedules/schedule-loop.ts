import type { Clock, Logger, NominalTimes, Timers } from '@synod/base';
import { CronError, KeptTimes } from '@synod/cron';
import { MAX_FIRINGS_PER_COMMAND } from '@synod/jobs';
import type { AppliedEntry, Command, CommandReply, JobsView } from '@synod/jobs';
import { DueSchedules } from '@synod/scheduling';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';

export interface ScheduleLoopModules {
  readonly view: Pick<JobsView, 'schedule' | 'scheduleIds' | 'timeMs'>;
  /** Its wall time is what entries are stamped with, so that apply finds due what is found due here. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes in the present leadership only. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** A wall clock may be set, so no wait relies on it for longer. */
const MAX_SLEEP_MS = 1_000;
/** After a command whose outcome is unknown. */
const RETRY_AFTER_MS = 100;
/** Schedules whose next time is computed in one go, each in some 60 us (120 us when its expression isn't at hand). */
const SETTLE_BATCH_SIZE = 20;

/**
 * On the leader: computes when schedules are due and proposes to decide what is. Calendars and time zones are known here and not in
 * the state machine, which takes a proposal only if it was computed from the state that it finds. So whatever becomes of this leader,
 * the next one goes on exactly behind what was decided.
 */
export class ScheduleLoop implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly due: DueSchedules;
  private readonly times = new KeptTimes();
  /** Computes next times in portions: between two of them the event loop is free. */
  private readonly settling: LeaderLoop;
  private readonly deciding: LeaderLoop;

  constructor(private readonly modules: ScheduleLoopModules) {
    this.due = new DueSchedules((timing) => this.timesOf(timing));
    this.settling = new LeaderLoop(() => {
      const isMore = this.due.settle(modules.view, SETTLE_BATCH_SIZE);
      this.deciding.wake();
      return isMore ? 0 : Infinity;
    }, modules);
    this.deciding = new LeaderLoop(() => this.decide(), modules);
    this.loops = [this.deciding, this.settling];
  }

  onLeadershipGained(): void {
    this.due.reset();
    for (const scheduleId of this.modules.view.scheduleIds()) this.due.changed(scheduleId);
  }

  onLeadershipLost(): void {
    this.due.reset();
    this.times.clear();
  }

  /** An entry was applied. */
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
    // Applied time may be ahead of this clock, when the leader before had one that was.
    const nowMs = Math.max(clock.wallMs(), view.timeMs);
    const waitMs = (this.due.nextFireMs ?? Infinity) - nowMs;
    if (waitMs > 0) return waitMs === Infinity ? waitMs : Math.min(waitMs, MAX_SLEEP_MS);
    const due = this.due.take(view, nowMs, MAX_FIRINGS_PER_COMMAND);
    return due.length > 0 ? this.propose({ type: 'fireSchedules', due }) : 0;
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

  /** Refused when it was set; so what can't be read came from a newer program, or from one with other time zone data. */
  private timesOf(timing: string): NominalTimes | undefined {
    try {
      return this.times.of(timing);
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
