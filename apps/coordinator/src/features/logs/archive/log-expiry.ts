import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CancelTimer, Clock, Timers } from '@synod/base';
import { MAX_KEPT_ATTEMPTS, retainedUntilMs } from '@synod/jobs';
import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import type { Component } from '../../../kernel/components/component.js';
import type { FindJob } from '../../../kernel/state/job-lookup.js';
import type { LogArchive } from './log-archive.js';
import type { Manifest } from './manifest.js';

export interface LogExpiryModules {
  readonly archive: Pick<LogArchive, 'settings' | 'index' | 'prune' | 'remove' | 'removeCleared'>;
  readonly view: Pick<JobsView, 'keptRuns' | 'retentions'>;
  readonly findJob: FindJob;
  /** Finds a job in this member's state or history. */
  readonly findOwnJob: (jobId: JobId) => JobRecord | undefined;
  /** Resolves to true once this member's state and history are up to date, and to false if they aren't. */
  readonly catchUp: () => Promise<boolean>;
  readonly component: Component;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** What the record of a log's job said when it was last looked up. */
interface Review {
  /** When the retention of the job's queue ends, if one applies. */
  readonly retainedUntilMs: number | undefined;
  /** When to look again. The job may have finished or been retried by then. */
  readonly nextAtMs: number;
}

const SWEEP_INTERVAL_MS = 30_000;
const MAX_REVIEW_INTERVAL_MS = 3_600_000;
/** How many logs are checked before other work gets a turn. */
const LOGS_AT_ONCE = 200;

/**
 * Removes logs whose time is up. An age limit that the operator has set applies to every log. Otherwise the retention
 * of the job's queue decides, and without one, the default age limit, which the kept runs of schedules outlast.
 * A job that polls keeps only the logs of its last checks.
 */
export class LogExpiry {
  /** Set this if output may have been cleared unnoticed, as before a start. The next sweep then looks up every log's job. */
  mayHaveCleared = false;
  private reviews = new WeakMap<Manifest, Review>();
  private reviewedUnder: JobsView['retentions'] | undefined;
  private cancelTimer: CancelTimer | undefined;
  private isStopped = false;

  constructor(private readonly modules: LogExpiryModules) {}

  start(): void {
    if (this.isStopped) return;
    const { component, timers } = this.modules;
    this.cancelTimer = timers.after(SWEEP_INTERVAL_MS, () => {
      void this.sweep()
        .catch((error: unknown) => component.fail(error, 'could not remove old logs'))
        .finally(() => this.start());
    });
  }

  stop(): void {
    this.isStopped = true;
    this.cancelTimer?.();
  }

  async sweep(): Promise<void> {
    const { archive, view, catchUp } = this.modules;
    await archive.prune();
    // A state that is behind may lack the schedule or the setting that keeps a log.
    if (archive.index.count === 0 || !(await catchUp())) return;
    if (this.mayHaveCleared) await this.removeCleared();
    if (view.retentions !== this.reviewedUnder) this.reviews = new WeakMap();
    this.reviewedUnder = view.retentions;
    const logs = archive.index.all();
    for (let from = 0; from < logs.length && !this.isStopped; from += LOGS_AT_ONCE) {
      const expired: Manifest[] = [];
      for (const log of logs.slice(from, from + LOGS_AT_ONCE)) {
        if (await this.hasExpired(log)) expired.push(log);
        else archive.index.reclassify(log);
      }
      await (expired.length > 0 ? archive.remove(expired) : nextTurn());
    }
  }

  private async removeCleared(): Promise<void> {
    const { archive, findJob } = this.modules;
    this.mayHaveCleared = false;
    try {
      for (const jobId of new Set(archive.index.all().map((log) => log.jobId))) {
        if (this.isStopped) return;
        const job = await findJob(jobId);
        if (job !== undefined) await archive.removeCleared(job);
      }
    } catch (error) {
      this.mayHaveCleared = true;
      throw error;
    }
  }

  private async hasExpired(log: Manifest): Promise<boolean> {
    const { archive, view, clock } = this.modules;
    const nowMs = clock.wallMs();
    const isOld = nowMs - log.writtenAtMs > archive.settings.keptForMs;
    if (isOld && archive.settings.isAgeExplicit) return true;
    if (this.isOldCheck(log)) return true;
    const isKept = view.keptRuns.includes(log.run);
    // A child job follows the queue of its outermost parent, which the manifest doesn't name.
    const mayHaveRetention = log.isChild ? view.retentions.size > 0 : view.retentions.has(log.queue);
    if (!mayHaveRetention && !(isOld && isKept)) return isOld;
    const review = await this.review(log, nowMs);
    if (review === undefined) return true;
    return review.retainedUntilMs === undefined ? isOld && !isKept : nowMs >= review.retainedUntilMs;
  }

  /** Whether a log belongs to a job that polls, and to an attempt that the job's record no longer lists. */
  private isOldCheck({ jobId, attempt }: Manifest): boolean {
    const { archive, findOwnJob } = this.modules;
    const isForgotten = archive.index.ofJob(jobId).some((later) => later.attempt >= attempt + MAX_KEPT_ATTEMPTS);
    return isForgotten && findOwnJob(jobId)?.spec.poll !== undefined;
  }

  /** Returns undefined if the job's record is gone. Nobody can read its output then. */
  private async review(log: Manifest, nowMs: number): Promise<Review | undefined> {
    const earlier = this.reviews.get(log);
    if (earlier !== undefined && nowMs < earlier.nextAtMs) return earlier;
    const { view, findJob, findOwnJob } = this.modules;
    const job = await findJob(log.jobId);
    if (job === undefined) return undefined;
    const untilMs = retainedUntilMs(job, view.retentions, findOwnJob);
    // The older a log is, the less likely its job is to change.
    const intervalMs = Math.min(nowMs - log.writtenAtMs, MAX_REVIEW_INTERVAL_MS);
    const review = { retainedUntilMs: untilMs, nextAtMs: Math.min(untilMs ?? Infinity, nowMs + intervalMs) };
    this.reviews.set(log, review);
    return review;
  }
}
