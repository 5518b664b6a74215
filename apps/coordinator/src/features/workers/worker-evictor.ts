import type { Clock, Logger } from '@synod/base';
import type { Command, CommandReply, JobsView, WorkerRecord } from '@synod/jobs';

export interface WorkerEvictorModules {
  readonly view: JobsView;
  /** Its wall time is what entries are stamped with, so that apply finds passed what is found passed here. */
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly logger: Logger;
  /** Proposes in the present leadership only. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** On the leader: finds draining workers whose deadline has passed, and has what still runs there evicted. */
export class WorkerEvictor {
  private readonly inFlight = new Set<string>();

  constructor(private readonly modules: WorkerEvictorModules) {}

  /** One eviction of a worker is under way at a time; one that failed is found again by the next look, of whoever leads. */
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
