import { isDeepStrictEqual } from 'node:util';
import type { JobEvent } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel, KnownJob } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { Moment, ObservedCommand } from '../observed-entry.js';
import { allowanceIn, allowancesOf, isPaused, limitsAfter, limitsAfterTimeReset, queueLimit } from './limit-rules.js';
import type { Allowance, Limits } from './limit-rules.js';
import { RateWindow } from './rate-window.js';

/** The starts under one allowance since its rate last changed. */
interface Starts {
  readonly allowance: Allowance;
  readonly window: RateWindow | undefined;
  /** The last start or change of the rate. After either, the token bucket may be empty. */
  emptiedAtMs: number;
}

/** Checks that no job is assigned beyond a count or a rate, or during a pause, of a queue, a named limit or a key. */
export class LimitChecker implements LogChecker {
  limits: Limits = {};
  private readonly starts = new Map<string, Starts>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  /** Returns the allowances that all need room for the job to start. */
  allowancesOf({ queue, spec }: KnownJob): Allowance[] {
    return allowancesOf(this.limits, queue, spec?.limitKey);
  }

  /** Returns the running jobs that count against an allowance. */
  holdersOf({ queues, limitKey }: Allowance): KnownJob[] {
    return [...this.jobs.attempts]
      .flatMap(({ job, mayVanish }) => (mayVanish ? [] : job))
      .filter((job) => queues.includes(job.queue) && (limitKey === undefined || job.spec?.limitKey === limitKey));
  }

  /** Returns when an allowance surely has a token, if no job takes one before. */
  tokenAtMs({ id, rate }: Allowance): number {
    const starts = this.starts.get(id);
    return rate === undefined || starts === undefined ? 0 : starts.emptiedAtMs + Math.ceil(rate.perMs / rate.tokens);
  }

  learnCommand(command: ObservedCommand): void {
    const { body, timeMs, rewoundMs } = command;
    const before = this.limits;
    this.limits = rewoundMs > 0 ? limitsAfterTimeReset(before, rewoundMs) : limitsAfter(before, command);
    if (this.limits === before) return;
    for (const [id, { allowance }] of this.starts) {
      const rate = allowanceIn(this.limits, allowance.name, allowance.limitKey)?.rate;
      if (rewoundMs === 0 && isDeepStrictEqual(rate, allowance.rate)) continue;
      this.starts.set(id, this.newStarts({ ...allowance, rate }, timeMs));
    }
    if (body.type === 'pauseQueue' && body.paused) this.count('queueWasPaused');
    const total = body.type === 'setQueue' ? allowanceIn(this.limits, queueLimit(body.queue), undefined) : undefined;
    if (total && this.holdersOf(total).length > total.maxRunning) this.count('limitFellBelowWhatRuns');
  }

  learnEvent(event: JobEvent, { timeMs, entry }: Moment): void {
    if (event.type !== 'attemptAssigned') return;
    const job = this.jobs.get(event.jobId);
    for (const allowance of this.allowancesOf(job)) {
      const { id, pause, maxRunning } = allowance;
      const detail = () => `${job.jobId} at ${timeMs} under ${JSON.stringify(allowance)}`;
      expectThat(!isPaused(pause, timeMs), 'no job starts during a pause of its queue, limit or key', detail);
      if (maxRunning < Infinity) this.checkCount(allowance, job, detail);
      const starts = this.starts.get(id) ?? this.newStarts(allowance, timeMs);
      this.starts.set(id, starts);
      starts.emptiedAtMs = timeMs;
      starts.window?.started(id, timeMs, entry.reigns);
    }
  }

  private checkCount(allowance: Allowance, job: KnownJob, detail: () => string): void {
    const { maxRunning, limitKey } = allowance;
    const others = this.holdersOf(allowance).filter((holder) => holder !== job);
    expectThat(others.length < maxRunning, 'no job starts beyond a count of its queue, limit or key', detail);
    if (others.length + 1 < maxRunning) return;
    this.count(limitKey === undefined ? 'queueWasFull' : 'keyWasFull');
    if (limitKey !== undefined) this.count(`keyRan${maxRunning}`);
    if (others.every(({ queue }) => queue === job.queue)) return;
    this.count(limitKey === undefined ? 'limitFilledAcrossQueues' : 'keyFilledAcrossQueues');
  }

  private newStarts(allowance: Allowance, timeMs: number): Starts {
    return { allowance, window: allowance.rate && new RateWindow(allowance.rate, this.count), emptiedAtMs: timeMs };
  }
}
