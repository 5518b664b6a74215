import type { Clock, Logger } from '@synod/base';
import type { Command, CommandReply, JobsView, WorkerRecord } from '@synod/jobs';

export interface WorkerEvictorModules {
  readonly view: JobsView;
  /**
   * The wall clock against which drain deadlines are checked. It should be the clock that timestamps log entries. The
   * state machine checks the deadline again by the entry's timestamp, and the two checks must agree.
   */
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly logger: Logger;
  /**
   * Proposes a command as the leader. If this coordinator loses its leadership, the command is not forwarded to the new
   * leader.
   */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** Runs on the leader. Finds draining workers whose deadline has passed, and evicts their remaining attempts. */
export class WorkerEvictor {
  private readonly inFlight = new Set<string>();

  constructor(private readonly modules: WorkerEvictorModules) {}

  /**
   * Proposes the evictions that are due, with at most one in flight per worker. The leader's next check retries a
   * failed one.
   */
  check(): void {
    const nowMs = this.modules.clock.wallMs();
    for (const worker of this.modules.view.workers()) {
      if (isDue(worker, nowMs) && !this.inFlight.has(worker.workerId) && this.hasWork(worker)) this.evict(worker);
    }
  }

  private hasWork({ workerId }: WorkerRecord): boolean {
    return this.modules.view
      .activeAttempts(workerId)
      .some(({ evicting, cancelRequested, spec }) => !evicting && !cancelRequested && spec.mode !== 'atMostOnce');
  }

  private evict({ workerId, activeAttempts }: WorkerRecord): void {
    const { logger, propose } = this.modules;
    logger.info(
      { worker: workerId, active: activeAttempts },
      'the drain deadline of a worker has passed: evicting its attempts',
    );
    this.inFlight.add(workerId);
    propose({ type: 'evictWorker', workerId })
      .catch((error: unknown) => {
        logger.info({ error, worker: workerId }, 'could not evict a worker; the leader will retry');
      })
      .finally(() => this.inFlight.delete(workerId));
  }
}

function isDue({ scheduling, evictAtMs, activeAttempts, state }: WorkerRecord, nowMs: number): boolean {
  return scheduling === 'draining' && state === 'online' && activeAttempts > 0 && (evictAtMs ?? Infinity) <= nowMs;
}
