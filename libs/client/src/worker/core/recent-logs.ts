import { FairPool } from '@synod/base';
import type { AttemptLog } from './attempt-log.js';

const LIMITS = { maxCount: 1_000, maxSize: 4 * 1024 * 1024 };

interface LoggedAttempt {
  readonly jobId: string;
  readonly attempt: number;
  readonly queue: string;
}

interface RecentLog {
  readonly key: string;
  readonly queue: string;
  readonly order: number;
  readonly log: AttemptLog;
}

/**
 * Keeps the logs of recently finished attempts in memory, so that clients can still read them for a while. When there
 * are too many, the queue with the most loses its oldest.
 */
export class RecentLogs {
  private readonly logs = new Map<string, RecentLog>();
  private readonly pool = new FairPool<RecentLog>({
    userOf: ({ queue }) => queue,
    orderOf: ({ order }) => order,
    sizeOf: ({ log }) => log.bytes,
  });
  private added = 0;

  add({ jobId, attempt, queue }: LoggedAttempt, log: AttemptLog): void {
    log.close();
    if (log.bytes === 0) return;
    this.added += 1;
    const recent = { key: `${jobId}/${attempt}`, queue, order: this.added, log };
    this.logs.set(recent.key, recent);
    this.pool.add(recent);
    for (let oldest = this.pool.nextToEvict(LIMITS); oldest !== undefined; oldest = this.pool.nextToEvict(LIMITS)) {
      this.pool.remove(oldest);
      this.logs.delete(oldest.key);
    }
  }

  find(jobId: string, attempt: number): AttemptLog | undefined {
    return this.logs.get(`${jobId}/${attempt}`)?.log;
  }
}
