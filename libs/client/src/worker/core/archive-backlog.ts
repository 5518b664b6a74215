import type { CancelTimer, Clock, Timers } from '@synod/base';
import { ARCHIVE_WAIT_MS, type AttemptLog } from './attempt-log.js';

/** Writers wait while the logs in the backlog have more than this together. */
const MAX_BYTES = 4 * 1024 * 1024;
/** A log that has waited this long is overdue. */
const OVERDUE_MS = 1_000;

interface AttemptRef {
  readonly jobId: string;
  readonly attempt: number;
  readonly fencingToken: string;
}

interface Entry {
  readonly ref: AttemptRef;
  readonly log: AttemptLog;
  readonly addedAtMs: number;
  readonly onLeft: () => void;
}

/**
 * Holds the logs of finished attempts until the archive has read them. It drops none for lack of room, so it is only for
 * writers that wait while it is full.
 */
export class ArchiveBacklog {
  /** Oldest first. */
  private readonly entries = new Map<string, Entry>();
  private readonly writers = new Set<() => void>();
  private bytes = 0;
  /** True from when writers have waited for the archive in vain until the archive reads again. */
  private isStalled = false;
  private cancelTimeout: CancelTimer | undefined;

  constructor(private readonly time: Pick<Clock, 'monotonicMs'> & Pick<Timers, 'after'>) {}

  get hasRoom(): boolean {
    return this.bytes <= MAX_BYTES || this.isStalled;
  }

  /** Calls `onLeft` when the archive has read the log, or is no longer expected to. */
  add(ref: AttemptRef, log: AttemptLog, onLeft: () => void): void {
    const key = `${ref.jobId}/${ref.attempt}`;
    const addedAtMs = this.time.monotonicMs();
    this.entries.set(key, { ref, log, addedAtMs, onLeft });
    this.bytes += log.bytes;
    log.whenArchived(() => {
      this.isStalled = false;
      this.remove(key);
      // The archive reads overdue logs first, so it doesn't want those that it has passed over, as of a deleted job.
      this.removeUntil(addedAtMs - ARCHIVE_WAIT_MS);
    });
    if (this.isStalled) this.removeUntil(addedAtMs);
  }

  find(jobId: string, attempt: number): AttemptLog | undefined {
    return this.entries.get(`${jobId}/${attempt}`)?.log;
  }

  /** Lists the logs that the archive should read next. Unless it is told, it reads the newest log first. */
  overdue(): AttemptRef[] {
    const untilMs = this.time.monotonicMs() - OVERDUE_MS;
    return [...this.entries.values()].filter(({ addedAtMs }) => addedAtMs <= untilMs).map(({ ref }) => ref);
  }

  async untilRoom(): Promise<void> {
    if (this.hasRoom) return;
    this.cancelTimeout ??= this.time.after(ARCHIVE_WAIT_MS, () => {
      this.isStalled = true;
      this.wakeWriters();
    });
    await new Promise<void>((resolve) => this.writers.add(resolve));
  }

  private removeUntil(untilMs: number): void {
    for (const [key, { addedAtMs }] of this.entries) {
      if (addedAtMs > untilMs) return;
      this.remove(key);
    }
  }

  private remove(key: string): void {
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    this.entries.delete(key);
    this.bytes -= entry.log.bytes;
    entry.onLeft();
    if (this.hasRoom) this.wakeWriters();
  }

  private wakeWriters(): void {
    this.cancelTimeout?.();
    this.cancelTimeout = undefined;
    for (const wake of this.writers) wake();
    this.writers.clear();
  }
}
