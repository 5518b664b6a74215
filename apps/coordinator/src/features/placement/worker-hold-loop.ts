import type { Logger } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { HoldPlanner } from '@synod/scheduling';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderLoopModules } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { WorkerLiveness } from '../workers/index.js';

interface WorkerHoldLoopModules extends LeaderLoopModules {
  readonly holds: Pick<HoldPlanner, 'review' | 'reset'>;
  readonly liveness: Pick<WorkerLiveness, 'eligible' | 'silentForMs'>;
  readonly view: Pick<JobsView, 'worker'>;
  readonly logger: Logger;
  /** Proposes a command on this leader. If leadership changes, the command is not forwarded to the new leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

const REVIEW_INTERVAL_MS = 250;
/** How long a worker keeps its hold without a heartbeat. A new leader has had no heartbeat from any worker yet. */
const SILENCE_GRACE_MS = 3_000;

/** The leader task that starts, moves and ends the holds on workers. At most one of its commands is in flight. */
export class WorkerHoldLoop implements LeaderTask {
  readonly loops: readonly LeaderLoop[];

  constructor(private readonly modules: WorkerHoldLoopModules) {
    this.loops = [new LeaderLoop(() => this.review(), modules)];
  }

  onLeadershipLost(): void {
    this.modules.holds.reset();
  }

  private review(): number | Promise<number> {
    const command = this.modules.holds.review((workerId) => this.isReachable(workerId));
    return command === undefined ? REVIEW_INTERVAL_MS : this.propose(command);
  }

  private isReachable(workerId: string): boolean {
    const { liveness, view } = this.modules;
    if (liveness.silentForMs(workerId) < SILENCE_GRACE_MS) return true;
    return liveness.eligible(workerId, view.worker(workerId)?.incarnation ?? 0);
  }

  private async propose(command: Command): Promise<number> {
    try {
      await this.modules.propose(command);
    } catch (error) {
      this.modules.logger.info({ error }, 'could not propose the holds on workers; the leader will retry');
    }
    return REVIEW_INTERVAL_MS;
  }
}
