import type { MovedQueue, MoveProgress, StayedJob, StayReason } from '../../index.js';
import type { ConnectionOptions } from '../connection.js';
import type { Scope } from '../scope.js';
import type { RedisAccess, RedisQueue } from './redis-queue.js';

/** A batch is what a killed mover can leave on both sides. Its bytes fit into one submission. */
export const MAX_BATCH_JOBS = 250;
export const MAX_BATCH_BYTES = 1024 * 1024;
/** How often the mover goes through a queue. One more pass lists what producers have added even since then. */
export const MOVING_PASSES = 3;

export interface MoveSettings {
  readonly direction: 'fromRedis' | 'toRedis';
  readonly redis: RedisAccess;
  readonly synod: ConnectionOptions;
  readonly dryRun: boolean;
  readonly includePaused: boolean;
  readonly onProgress: ((progress: MoveProgress) => void) | undefined;
}

/** The move of one queue: its two sides, and what has happened to its jobs so far. */
export class QueueMove {
  moved = 0;
  private total = 0;
  private pausedAtDestination = false;
  private readonly stayed = new Map<string, StayedJob>();
  private readonly schedulers: StayedJob[] = [];

  constructor(
    readonly name: string,
    readonly settings: MoveSettings,
    readonly redis: RedisQueue,
    readonly scope: Scope,
  ) {}

  /** Reports the number of waiting jobs, before the move changes anything. */
  start(total: number): void {
    this.total = total;
    this.reportProgress();
  }

  leave(id: string, reason: StayReason, detail?: string): void {
    this.stayed.set(id, detail === undefined ? { id, reason } : { id, reason, detail });
  }

  /** Schedulers are kept apart, because a job can have the same id as a scheduler. */
  leaveScheduler(id: string): void {
    this.schedulers.push({ id, reason: 'scheduler' });
  }

  hasLeft(id: string): boolean {
    return this.stayed.has(id);
  }

  /** Pauses the queue at the destination, before the first paused job moves. */
  async pauseDestination(): Promise<void> {
    if (this.pausedAtDestination) return;
    this.pausedAtDestination = true;
    if (this.settings.dryRun) return;
    if (this.settings.direction === 'toRedis') await this.redis.queue.pause();
    else await this.scope.client.queues.pause(this.scope.queue, { reason: 'the queue was paused on Redis' });
  }

  reportProgress(): void {
    this.settings.onProgress?.({ queue: this.name, moved: this.moved, stayed: this.stayed.size, total: this.total });
  }

  result(): MovedQueue {
    const { name, moved, pausedAtDestination } = this;
    const stayed = [...this.schedulers, ...this.stayed.values()];
    return { queue: name, synodQueue: this.scope.queue, moved, stayed, pausedAtDestination };
  }
}
