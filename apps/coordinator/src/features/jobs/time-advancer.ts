import type { Clock, Logger, Timers } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';

export interface TimeAdvancerModules {
  readonly view: Pick<JobsView, 'nextDueMs' | 'timeMs'>;
  /** Its wall time is what entries are stamped with, so that apply finds due what is found due here. */
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes in the present leadership only. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * A wall clock may be set, so no wait relies on it for longer; an entry that changes what is due wakes the keeper at once.
 */
const MAX_SLEEP_MS = 1_000;
/**
 * Between two commands, unless one says that more is due. A queue that gets a thousand tokens a second is due each millisecond: it is
 * looked at a hundred times a second, and starts ten jobs each time.
 */
const MIN_INTERVAL_MS = 10;
/** After a command whose outcome is unknown. */
const RETRY_AFTER_MS = 100;

/**
 * On the leader: when something in the state is due by the clock, proposes the entry that says so. Time enters the log by stamps alone,
 * and this is the one command that is there for its stamp. One is under way at a time.
 */
export class TimeAdvancer implements LeaderTask {
  private readonly loop: LeaderLoop;
  readonly loops: readonly LeaderLoop[];
  /** What the next look is for; undefined: it is for anything. */
  private awaitedDueMs: number | undefined;

  constructor(private readonly modules: TimeAdvancerModules) {
    this.loop = new LeaderLoop(() => this.check(), modules);
    this.loops = [this.loop];
  }

  /** An entry was applied: something else may be due next. Cheap when nothing is. */
  wake(): void {
    const { nextDueMs } = this.modules.view;
    if (nextDueMs !== undefined && nextDueMs !== this.awaitedDueMs) this.loop.wake();
  }

  private check(): number | Promise<number> {
    const { clock, view } = this.modules;
    const dueMs = view.nextDueMs;
    this.awaitedDueMs = undefined;
    if (dueMs === undefined) return Infinity;
    // Applied time may be ahead of this clock, when the leader before had one that was.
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
