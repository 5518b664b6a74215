import type { AttemptLog } from './attempt-log.js';

/** The most logs of finished attempts to keep in memory. Above this count, the oldest logs are dropped. */
const MAX_LOGS = 1_000;
const MAX_BYTES = 4 * 1024 * 1024;

/**
 * Keeps the logs of recently finished attempts in memory, so that clients can still read them for a while. Once a log
 * is evicted, only its last bytes remain available, in the job's record.
 */
export class RecentLogs {
  private readonly logs = new Map<string, AttemptLog>();
  private bytes = 0;

  add(jobId: string, attempt: number, log: AttemptLog): void {
    log.close();
    if (log.bytes === 0) return;
    this.logs.set(`${jobId}/${attempt}`, log);
    this.bytes += log.bytes;
    for (const [key, oldest] of this.logs) {
      if (this.logs.size <= MAX_LOGS && this.bytes <= MAX_BYTES) break;
      this.logs.delete(key);
      this.bytes -= oldest.bytes;
    }
  }

  find(jobId: string, attempt: number): AttemptLog | undefined {
    return this.logs.get(`${jobId}/${attempt}`);
  }
}
