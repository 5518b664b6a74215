import type { Clock, Logger, Timers } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { WorkingMemory } from '../../kernel/memory/working-memory.js';

export interface TimeAdvancerModules {
  readonly view: Pick<JobsView, 'nextDueMs' | 'timeMs' | 'changedCount'>;
  readonly workingMemory: Pick<WorkingMemory, 'isCheckpointBehind'>;
  /**
   * The clock that also timestamps the log entries. With any other clock, this class could propose `advanceTime` for a
   * timer that is due, and the command's timestamp could still be too early to fire that timer.
   */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes a command on this leader. If leadership changes, the command is not forwarded to the new leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * The longest sleep while waiting for the next timer. Sleeps are kept short so that a jump of the wall clock is noticed
 * soon.
 */
const MAX_SLEEP_MS = 1_000;
/**
 * The minimum time between two `advanceTime` commands, which keeps frequent timers from flooding the log. As a result,
 * a queue limited to 1,000 starts per second starts ten jobs every 10 ms, instead of one job every millisecond. The
 * minimum doesn't apply if the previous command could not fire all timers that were due.
 */
const MIN_INTERVAL_MS = 10;
/**
 * While the next checkpoint has more rows than this to write, due timers are fired slowly. Otherwise millions of jobs
 * that fall due together would make one checkpoint so large that writing it would block the event loop.
 */
export const MAX_UNWRITTEN_ROWS = 50_000;
const THROTTLED_INTERVAL_MS = 250;
/** The retry delay after a proposal whose outcome is unknown. */
const RETRY_AFTER_MS = 100;

/**
 * Makes the state machine's timers fire on time. The state machine has no clock of its own: its time advances only with
 * the timestamps of commands in the log. So when a timer is due, the leader proposes an `advanceTime` command, whose
 * only purpose is to carry a timestamp. At most one such command is in flight.
 */
export class TimeAdvancer implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /** The due time of the timer that the loop is sleeping for, or undefined if it isn't waiting for a timer. */
  private awaitedDueMs: number | undefined;

  constructor(private readonly modules: TimeAdvancerModules) {
    this.loop = new LeaderLoop(() => this.check(), modules);
    this.loops = [this.loop];
  }

  /**
   * Wakes the loop if the time of the next timer has changed, or if the log's time has passed it, as it does after a
   * jump of the clock. Call it after each applied log entry.
   */
  wake(): void {
    const { nextDueMs, timeMs } = this.modules.view;
    if (nextDueMs === undefined) return;
    if (nextDueMs !== this.awaitedDueMs || nextDueMs <= timeMs) this.loop.wake();
  }

  private check(): number | Promise<number> {
    const { clock, view } = this.modules;
    const dueMs = view.nextDueMs;
    this.awaitedDueMs = undefined;
    if (dueMs === undefined) return Infinity;
    // Take the current time as the later of this node's clock and the state machine's time. The state machine's time
    // can be ahead if the previous leader's clock ran fast.
    const waitMs = dueMs - Math.max(clock.wallMs(), view.timeMs);
    if (waitMs <= 0) return this.propose();
    this.awaitedDueMs = dueMs;
    return Math.min(waitMs, MAX_SLEEP_MS);
  }

  private async propose(): Promise<number> {
    const { logger, propose, view, workingMemory } = this.modules;
    try {
      const reply = await propose({ type: 'advanceTime' });
      if (reply.type !== 'timeAdvanced' || !reply.moreDue) return MIN_INTERVAL_MS;
      if (workingMemory.isCheckpointBehind) return THROTTLED_INTERVAL_MS;
      return reply.fired > 0 && view.changedCount > MAX_UNWRITTEN_ROWS ? THROTTLED_INTERVAL_MS : 0;
    } catch (error) {
      logger.info({ error }, 'could not propose advancing the time; the leader will retry');
      return RETRY_AFTER_MS;
    }
  }
}
