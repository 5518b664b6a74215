import type { Clock, Logger, Timers } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';

export interface TimeAdvancerModules {
  readonly view: Pick<JobsView, 'nextDueMs' | 'timeMs'>;
  /**
   * Must be the clock that timestamps log entries, so that whatever is due here is also due when the entry is applied.
   */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes only under the current leadership; the command is never forwarded to another leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * The longest sleep before checking the time again, because the wall clock may be adjusted. An entry that changes the
 * next due time wakes the loop immediately.
 */
const MAX_SLEEP_MS = 1_000;
/**
 * The minimum time between two `advanceTime` commands, unless the last reply says that more work is already due. For
 * example, a queue limited to 1,000 starts per second may start a job every millisecond. With this interval, it starts
 * ten jobs every 10 ms instead.
 */
const MIN_INTERVAL_MS = 10;
/** The retry delay after a proposal whose outcome is unknown. */
const RETRY_AFTER_MS = 100;

/**
 * A leader task that proposes `advanceTime` when something in the state is due. Replicated time advances only through
 * the timestamps of log entries, and this command exists just to carry one. At most one proposal is in flight.
 */
export class TimeAdvancer implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /** The due time that the loop is sleeping for. Undefined means that any due time should wake the loop. */
  private awaitedDueMs: number | undefined;

  constructor(private readonly modules: TimeAdvancerModules) {
    this.loop = new LeaderLoop(() => this.check(), modules);
    this.loops = [this.loop];
  }

  /** Call after each applied entry, which may have changed the next due time. Cheap if it didn't. */
  wake(): void {
    const { nextDueMs } = this.modules.view;
    if (nextDueMs !== undefined && nextDueMs !== this.awaitedDueMs) this.loop.wake();
  }

  private check(): number | Promise<number> {
    const { clock, view } = this.modules;
    const dueMs = view.nextDueMs;
    this.awaitedDueMs = undefined;
    if (dueMs === undefined) return Infinity;
    // The applied time may be ahead of this clock if the previous leader's clock was ahead.
    const waitMs = dueMs - Math.max(clock.wallMs(), view.timeMs);
    if (waitMs <= 0) return this.propose();
    this.awaitedDueMs = dueMs;
    return Math.min(waitMs, MAX_SLEEP_MS);
  }

  private async propose(): Promise<number> {
    const { logger, propose } = this.modules;
    try {
      const reply = await propose({ type: 'advanceTime' });
      return reply.type === 'timeAdvanced' && reply.moreDue ? 0 : MIN_INTERVAL_MS;
    } catch (error) {
      logger.info({ error }, 'could not propose advancing the time; the leader will retry');
      return RETRY_AFTER_MS;
    }
  }
}
