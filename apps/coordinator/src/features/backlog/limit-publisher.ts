import { isDeepStrictEqual } from 'node:util';
import type { Clock, Logger, Timers } from '@synod/base';
import type { Command, CommandReply, JobsView, MemoryLimit } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { VoterLimits } from '../../kernel/memory/voter-limits.js';

export interface LimitPublisherModules {
  readonly view: Pick<JobsView, 'memory'>;
  readonly limits: Pick<VoterLimits, 'current'>;
  /** Proposes a command on this leader. If leadership changes, the command is not forwarded to the new leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly logger: Logger;
}

const CHECK_INTERVAL_MS = 200;

/** The leader task that puts the voters' memory limits into the log, where the state machine can use them. */
export class LimitPublisher implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];

  constructor(private readonly modules: LimitPublisherModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  private check(): number | Promise<number> {
    const { view, limits } = this.modules;
    return isDeepStrictEqual(limits.current, view.memory.limits()) ? CHECK_INTERVAL_MS : this.publish(limits.current);
  }

  private async publish(limits: readonly MemoryLimit[]): Promise<number> {
    const { logger, propose } = this.modules;
    try {
      await propose({ type: 'setMemoryLimits', limits });
      logger.info({ limits }, 'the memory limits of the voters are now in force');
    } catch (error) {
      logger.info({ error }, 'could not propose the memory limits of the voters; the leader will retry');
    }
    return CHECK_INTERVAL_MS;
  }
}
