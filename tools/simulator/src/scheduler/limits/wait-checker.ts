import { expectThat } from '../../common/violation.js';
import type { LimitChecker } from '../../checkers/limits/limit-checker.js';
import { allowancesOf, isPaused, NO_PAUSE, pauseAfter } from '../../checkers/limits/limit-rules.js';
import type { Allowance, LimitedJob, Pause } from '../../checkers/limits/limit-rules.js';
import type { CountEvent, LearnedEntry } from '../workload.js';

/** No worker can run the jobs of this queue. */
export const WORKERLESS_QUEUE = 'workerless';
/** No worker has a lower capacity, so a worker has room while fewer jobs run. */
const MIN_CAPACITY = 6;
/** How long a job with room may wait in a cluster without faults. */
const MAX_WAIT_MS = 500;

/** Checks that a job starts if it has room in all of its limits and on a worker, whatever waits in other queues. */
export class WaitChecker {
  /** The ready jobs, by id. These jobs have no delay and no back-off. */
  readonly ready = new Map<string, LimitedJob>();
  private readonly queuePauses = new Map<string, Pause>();
  /** The time from which each ready job that has room should be assigned. */
  private dueMs = new Map<string, number>();
  /** The last start under each allowance, and the last change of each limit. After either, a token bucket may be empty. */
  private readonly startedAtMs = new Map<string, number>();
  private readonly changedAtMs = new Map<string, number>();
  private reigns = 0;

  constructor(
    private readonly checker: LimitChecker,
    private readonly event: CountEvent,
  ) {}

  /** Checks that no job has waited too long until `timeMs`. Call it before `learn`, once the cluster is calm. */
  checkWaits(timeMs: number, calmSinceMs: number): void {
    for (const [jobId, dueMs] of this.dueMs) {
      const waitMs = timeMs - Math.max(dueMs, calmSinceMs);
      const detail = `${jobId} ${JSON.stringify(this.ready.get(jobId))} has waited ${waitMs} ms`;
      expectThat(waitMs <= MAX_WAIT_MS, 'a job with room in all of its limits starts', detail);
      if (waitMs > 0) this.event('jobWithRoomWaitedInCalm');
    }
  }

  /** Call it after the checker of limits has learned the entry. */
  learn(entry: LearnedEntry): void {
    const { timeMs, reigns } = entry;
    this.followCommands(entry);
    this.followEvents(entry);
    const formerDueMs = this.dueMs;
    this.dueMs = new Map();
    for (const [jobId, job] of this.ready) {
      const roomAtMs = this.roomAtMs(job);
      const waitsSinceMs = Math.min(formerDueMs.get(jobId) ?? timeMs, timeMs);
      if (roomAtMs < Infinity) this.dueMs.set(jobId, Math.max(waitsSinceMs, roomAtMs));
      if (reigns > this.reigns) this.countPausesAcrossLeaders(job, timeMs);
    }
    this.reigns = reigns;
  }

  private followCommands({ envelopes, replies, isNew, timeMs }: LearnedEntry): void {
    for (const [index, { body }] of envelopes.entries()) {
      if (!isNew[index] || replies[index]?.type !== 'queueChanged') continue;
      if (body.type === 'setLimit' || body.type === 'setLimitKey' || body.type === 'resetLimitKey') {
        this.changedAtMs.set(body.name, timeMs);
      } else if (body.type === 'pauseQueue') {
        this.queuePauses.set(body.queue, pauseAfter(this.pauseOf(body.queue), body, timeMs));
      }
    }
  }

  private followEvents({ events, specOf, timeMs }: LearnedEntry): void {
    for (const event of events) {
      if (!('jobId' in event)) continue;
      const { type, jobId } = event;
      const { queue, limitKey } = specOf(jobId);
      const job = { queue, limitKey };
      if (type === 'jobSubmitted' || type === 'jobReady' || type === 'jobRetried') this.ready.set(jobId, job);
      if (type === 'attemptAssigned') {
        for (const { id } of allowancesOf(this.checker.limits, job)) this.startedAtMs.set(id, timeMs);
        this.countOvertakenJobs(jobId, job, timeMs);
      }
      if (type === 'attemptAssigned' || type === 'jobFinished') this.ready.delete(jobId);
    }
  }

  /** Returns when the job surely has room, or Infinity if a command or the end of a job has to come first. */
  private roomAtMs(job: LimitedJob): number {
    if (job.queue === WORKERLESS_QUEUE || this.checker.running.size >= MIN_CAPACITY) return Infinity;
    const times = allowancesOf(this.checker.limits, job).map((allowance) => this.roomInAtMs(allowance));
    return Math.max(endOf(this.pauseOf(job.queue)), ...times);
  }

  private roomInAtMs(allowance: Allowance): number {
    const { id, name, maxRunning, rate, pause } = allowance;
    if (this.checker.holdersOf(allowance).length >= maxRunning) return Infinity;
    const emptiedAtMs = Math.max(this.startedAtMs.get(id) ?? 0, this.changedAtMs.get(name) ?? 0);
    return Math.max(endOf(pause), rate === undefined ? 0 : emptiedAtMs + Math.ceil(rate.perMs / rate.tokens));
  }

  private pauseOf(queue: string): Pause {
    return this.queuePauses.get(queue) ?? NO_PAUSE;
  }

  /** Counts the older jobs of the same key that would have taken the job's last place, if their queues could start them. */
  private countOvertakenJobs(jobId: string, job: LimitedJob, timeMs: number): void {
    const full = allowancesOf(this.checker.limits, job).filter(
      (allowance) => this.checker.holdersOf(allowance).length === allowance.maxRunning,
    );
    for (const [olderId, { queue, limitKey }] of this.ready) {
      if (olderId === jobId) return;
      if (limitKey !== job.limitKey || !full.some(({ queues }) => queues.includes(queue))) continue;
      if (queue === WORKERLESS_QUEUE) this.event('overtookWorkerlessQueue');
      else if (isPaused(this.pauseOf(queue), timeMs)) this.event('overtookPausedQueue');
    }
  }

  private countPausesAcrossLeaders(job: LimitedJob, timeMs: number): void {
    for (const { limitKey, pause } of allowancesOf(this.checker.limits, job)) {
      if (!isPaused(pause, timeMs)) continue;
      this.event(limitKey === undefined ? 'limitPauseOutlivedLeader' : 'keyPauseOutlivedLeader');
      if (!pause.isManual) this.event('timedPauseOutlivedLeader');
    }
  }
}

function endOf({ isManual, untilMs }: Pause): number {
  return isManual ? Infinity : untilMs;
}
