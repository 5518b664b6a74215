import type { Logger, Timers } from '@synod/base';
import type { AppliedEntry, JobEvent } from '@synod/jobs';
import { RpcError } from '@synod/rpc';
import type { Component } from '../../kernel/components/component.js';
import type { AgentSession } from '../workers/index.js';
import type { LogArchive } from './log-archive.js';
import type { LogTails } from './log-tails.js';

export interface LogCollectorModules {
  readonly archive: Pick<LogArchive, 'writer'>;
  readonly tails: Pick<LogTails, 'read'>;
  readonly session: (workerId: string) => Pick<AgentSession, 'tail'> | undefined;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly component: Component;
}

interface Copy {
  readonly jobId: string;
  readonly attempt: number;
  readonly workerId: string;
}

/** The most logs that are copied live while their attempts run. Other logs are copied after their attempts end. */
const MAX_FOLLOWED = 96;
/**
 * The most logs of finished attempts that are copied to the archive at once. Further logs wait in a queue of at most
 * `MAX_WAITING`. If that queue is full, a log is not archived and stays only on its worker.
 */
const MAX_COPYING = 8;
const MAX_WAITING = 10_000;
/** How often the log of a still running attempt is flushed to the archive while it is being copied. */
const FLUSH_INTERVAL_MS = 10_000;

/**
 * Copies job logs into the archive, from the workers that are connected to this coordinator. It reads a log in the same
 * way as a user's request does, and only as fast as the archive can write.
 *
 * Copying is best effort. If the copy of a running attempt's log is interrupted, the part received so far is kept. When
 * the attempt ends, its log is copied again from the start, provided that the worker is connected to some coordinator.
 */
export class LogCollector {
  private readonly inProgress = new Set<string>();
  private readonly waiting = new Map<string, Copy>();
  private readonly stopped = new AbortController();
  private followed = 0;
  private copying = 0;
  private skipped = 0;

  constructor(private readonly modules: LogCollectorModules) {}

  /** The number of job logs that are being copied to the archive or are waiting to be copied. */
  get count(): number {
    return this.inProgress.size + this.waiting.size;
  }

  applied({ events }: AppliedEntry): void {
    for (const event of events) this.onEvent(event);
  }

  /**
   * Stops copying job logs to the archive. Aborts the copies in progress without waiting for them, and drops the queued
   * ones.
   */
  stop(): void {
    this.stopped.abort();
    this.waiting.clear();
  }

  private onEvent(event: JobEvent): void {
    if (event.type !== 'attemptStarted' && event.type !== 'attemptFinished') return;
    const { jobId, attempt, workerId } = event;
    if (this.stopped.signal.aborted || this.modules.session(workerId) === undefined) return;
    const key = keyOf(event);
    if (this.inProgress.has(key)) return;
    if (event.type === 'attemptStarted') {
      if (this.followed >= MAX_FOLLOWED) return;
      this.followed += 1;
      void this.copy({ jobId, attempt, workerId }, true).finally(() => (this.followed -= 1));
    } else if (this.waiting.size < MAX_WAITING) {
      this.waiting.set(key, { jobId, attempt, workerId });
      this.copyNext();
    } else {
      this.skipped += 1;
      if (this.skipped === 1)
        this.modules.logger.warn({ limit: MAX_WAITING }, 'attempts finish faster than their logs can be archived');
    }
  }

  private copyNext(): void {
    const [next] = this.waiting;
    if (next === undefined || this.copying >= MAX_COPYING) return;
    this.waiting.delete(next[0]);
    this.copying += 1;
    void this.copy(next[1], false).finally(() => {
      this.copying -= 1;
      this.copyNext();
    });
  }

  /** Copies one attempt's log from its worker to the archive. Never rejects. */
  private async copy(copy: Copy, follow: boolean): Promise<void> {
    const { archive, tails, timers, logger, component } = this.modules;
    const session = this.modules.session(copy.workerId);
    if (session === undefined) return;
    const { jobId, attempt } = copy;
    this.inProgress.add(keyOf(copy));
    const writer = archive.writer(jobId, attempt);
    const failed = (error: unknown): void => {
      // A worker that goes away is no fault of the archive.
      if (error instanceof RpcError) logger.warn({ error, jobId, attempt }, 'a log could not be archived completely');
      else component.fail(error, `could not archive the output of ${jobId}`);
    };
    const cancelFlush = timers.every(FLUSH_INTERVAL_MS, () => void writer.flush().catch(failed));
    const cancel = new AbortController();
    const signal = AbortSignal.any([cancel.signal, this.stopped.signal]);
    try {
      const tail = { jobId, attempt, follow, stdoutPosition: 0, stderrPosition: 0, lossless: false };
      for await (const chunk of tails.read(session, tail, signal)) {
        if (await writer.add(chunk)) continue;
        logger.warn({ jobId, attempt }, 'a log is too long to archive completely');
        cancel.abort();
      }
      await writer.flush(!signal.aborted);
      if (!signal.aborted) logger.debug({ jobId, attempt }, 'a log is kept');
    } catch (error) {
      failed(error);
      await writer.flush().catch(failed);
    } finally {
      cancelFlush();
      this.inProgress.delete(keyOf(copy));
    }
  }
}

function keyOf({ jobId, attempt }: Pick<Copy, 'jobId' | 'attempt'>): string {
  return `${jobId}.${String(attempt)}`;
}
