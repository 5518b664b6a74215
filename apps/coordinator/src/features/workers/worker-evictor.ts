import type { Clock, Logger } from '@synod/base';
import type { Command, CommandReply, JobsView, WorkerRecord } from '@synod/jobs';

export interface WorkerEvictorModules {
  readonly view: JobsView;
  /**
   * The wall clock used to decide whether the deadline for draining a worker has passed. It should be the clock that
   * timestamps log entries, because the state machine repeats the check with the entry's timestamp, and both checks
   * must agree.
   */
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly logger: Logger;
  /**
   * Proposes a command as the leader. If this coordinator loses its leadership, the command is not forwarded to the new
   * leader.
   */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * Runs on the leader. An operator can drain a worker, which gives its running attempts until a deadline to finish. This
 * class finds the workers whose deadline has passed, and has their remaining attempts stopped.
 */
export class WorkerEvictor {
  private readonly inFlight = new Set<string>();

  constructor(private readonly modules: WorkerEvictorModules) {}

  /**
   * Proposes an eviction, which stops a worker's remaining attempts, for each draining worker whose deadline has
   * passed. At most one proposal per worker is pending at a time. If a proposal fails, the next call repeats it.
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
