import type { JobEvent } from '@synod/jobs';
import type { Models } from '../../checkers/all-checkers.js';
import type { KnownJob } from '../../checkers/jobs/job-model.js';
import { isPaused, queueLimit } from '../../checkers/limits/limit-rules.js';
import type { Allowance } from '../../checkers/limits/limit-rules.js';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { Moment, ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { WorkloadClients } from '../workload.js';

/** No worker can run the jobs of this queue. */
export const WORKERLESS_QUEUE = 'workerless';
/** No worker has a lower capacity, so a worker has room while fewer jobs run. */
export const MIN_CAPACITY = 6;
/** How long a job with room may wait in a cluster without faults. */
const MAX_WAIT_MS = 500;
/** The time after the last fault in which a leader is elected, and the workers reconnect. */
const RECOVERY_MS = 10_000;
const CALM_MS = 15_000;

/**
 * Checks that a job starts if it has room in all of its limits and on a worker, whatever else waits. While faults strike,
 * nothing bounds a wait, so a calm phase follows them.
 */
export class WaitChecker implements LogChecker {
  phase: 'faults' | 'calm' | 'over' = 'faults';
  private calmSinceMs: number | undefined;
  /** The time from which each ready job that has room should be assigned. */
  private dueMs = new Map<KnownJob, number>();
  private reigns = 0;

  constructor(
    private readonly models: Pick<Models, 'jobs' | 'limits'>,
    private readonly count: CountEvent,
  ) {}

  /** The ready jobs, oldest first. */
  get ready(): KnownJob[] {
    return [...this.models.jobs.unfinished].filter(({ state }) => state === 'ready');
  }

  async followPhases({ wait, isStopped }: WorkloadClients): Promise<void> {
    while (!isStopped()) await wait(100);
    await wait(RECOVERY_MS);
    this.phase = 'calm';
    await wait(CALM_MS);
    this.phase = 'over';
  }

  /** Returns when an allowance surely has room, or Infinity if a command or the end of a job has to come first. */
  roomAtMs(allowance: Allowance): number {
    const { limits } = this.models;
    const { maxRunning, pause } = allowance;
    if (pause.isManual || limits.holdersOf(allowance).length >= maxRunning) return Infinity;
    return Math.max(pause.untilMs, limits.tokenAtMs(allowance));
  }

  learnEvent(event: JobEvent, { timeMs }: Moment): void {
    if (event.type === 'attemptAssigned') this.countOvertakenJobs(this.models.jobs.get(event.jobId), timeMs);
  }

  learn({ timeMs, reigns }: ObservedEntry): void {
    if (this.phase !== 'faults') this.checkWaits(timeMs, (this.calmSinceMs ??= timeMs));
    const formerDueMs = this.dueMs;
    this.dueMs = new Map();
    for (const job of this.ready) {
      const roomAtMs = this.roomForJobAtMs(job);
      const waitsSinceMs = Math.min(formerDueMs.get(job) ?? timeMs, timeMs);
      if (roomAtMs < Infinity) this.dueMs.set(job, Math.max(waitsSinceMs, roomAtMs));
      if (reigns > this.reigns) this.countPausesAcrossLeaders(job, timeMs);
    }
    this.reigns = reigns;
  }

  private checkWaits(timeMs: number, calmSinceMs: number): void {
    for (const [{ jobId, queue, spec }, dueMs] of this.dueMs) {
      const waitMs = timeMs - Math.max(dueMs, calmSinceMs);
      const detail = `${jobId} of ${queue} and ${spec?.limitKey} has waited ${waitMs} ms`;
      expectThat(waitMs <= MAX_WAIT_MS, 'a job with room in all of its limits starts', detail);
      if (waitMs > 0) this.count('jobWithRoomWaitedInCalm');
    }
  }

  private roomForJobAtMs(job: KnownJob): number {
    const { jobs, limits } = this.models;
    if (job.queue === WORKERLESS_QUEUE || jobs.attempts.size >= MIN_CAPACITY) return Infinity;
    return Math.max(0, ...limits.allowancesOf(job).map((allowance) => this.roomAtMs(allowance)));
  }

  /** Counts the older jobs of the same key that would have taken the job's last place, if their queues could start them. */
  private countOvertakenJobs(job: KnownJob, timeMs: number): void {
    const { limits } = this.models;
    const full = limits.allowancesOf(job).filter((it) => limits.holdersOf(it).length === it.maxRunning);
    for (const { jobId, queue, spec } of this.ready) {
      const isRival = spec?.limitKey === job.spec?.limitKey && full.some(({ queues }) => queues.includes(queue));
      if (jobId > job.jobId || !isRival) continue;
      const pause = limits.limits[queueLimit(queue)]?.pause;
      if (queue === WORKERLESS_QUEUE) this.count('overtookWorkerlessQueue');
      else if (pause !== undefined && isPaused(pause, timeMs)) this.count('overtookPausedQueue');
    }
  }

  private countPausesAcrossLeaders(job: KnownJob, timeMs: number): void {
    for (const { id, limitKey, pause } of this.models.limits.allowancesOf(job)) {
      if (id === queueLimit(job.queue) || !isPaused(pause, timeMs)) continue;
      this.count(limitKey === undefined ? 'limitPauseOutlivedLeader' : 'keyPauseOutlivedLeader');
      this.count(pause.isManual ? 'manualPauseOutlivedLeader' : 'timedPauseOutlivedLeader');
    }
  }
}
