import type {
  AppliedEntry,
  Command,
  CommandEnvelope,
  CommandReply,
  JobEvent,
  JobSpec,
  QueueSettings,
} from '@synod/jobs';
import { NO_QUEUE_SETTINGS } from '@synod/jobs';

/**
 * A job start in a rate-limited queue. Its exact timestamp is unknown to the checker, so the earliest and latest
 * possible values are recorded.
 */
interface Start {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

interface KnownTask {
  spec: JobSpec;
  readonly submittedNotBeforeMs: number;
  failures: number;
  /**
   * True once a user has retried the job, alone or in bulk (a redrive). The job's start delay no longer applies then.
   */
  wasRetried: boolean;
}

export interface QueueCheckerModules {
  readonly expect: (condition: boolean, invariant: string, detail: () => string) => void;
  readonly event: (name: string) => void;
}

/**
 * Checks queue limits, rate limits, delays and retries. It keeps its own counts from the log, independently of the
 * state machine, so it must see each entry once and in order. At the end of the run every count of running jobs must be
 * zero, which reveals jobs that were never counted as finished.
 */
export class QueueChecker {
  private readonly settings = new Map<string, QueueSettings>();
  private readonly paused = new Set<string>();
  /** Every version of each queue's settings, keyed by queue name and revision number. */
  private readonly bySetting = new Map<string, QueueSettings>();
  /** The number of running jobs for each queue, and for each combination of queue and `limitKey`. */
  private readonly running = new Map<string, number>();
  private readonly starts = new Map<string, Start[]>();
  private readonly tasks = new Map<string, KnownTask>();
  /** The jobs that have an active attempt. */
  private readonly active = new Set<string>();
  private readonly reopenedJobs = new Set<string>();
  /** The keys that have been given limits of their own. `KeyChecker` checks those keys. */
  private readonly keysWithLimits = new Set<string>();
  private lastMs = 0;

  constructor(private readonly modules: QueueCheckerModules) {}

  get runningCount(): number {
    let count = 0;
    for (const running of this.running.values()) count += running;
    return count;
  }

  learn(
    { events, timeMs, replies }: AppliedEntry,
    envelopes: readonly CommandEnvelope[],
    specs: ReadonlyMap<string, JobSpec>,
  ): void {
    this.modules.expect(timeMs >= this.lastMs, 'time never falls', () => `${timeMs} after ${this.lastMs}`);
    for (const [at, { body }] of envelopes.entries()) this.asked(body, replies[at]);
    for (const event of events) this.follow(event, timeMs, specs);
    this.lastMs = timeMs;
  }

  private asked(body: Command, reply: CommandReply | undefined): void {
    if (body.type === 'setQueue' && reply?.type === 'queueChanged') {
      this.bySetting.set(`${body.queue} ${reply.revision}`, body.settings);
    }
    if (body.type === 'setQueueKey') this.keysWithLimits.add(`${body.queue} ${body.limitKey}`);
    if (body.type !== 'retryJob' || reply?.type !== 'jobChanged') return;
    const task = this.tasks.get(body.jobId);
    if (task !== undefined) task.wasRetried = true;
    this.modules.event('jobRetriedByHand');
  }

  private follow(event: JobEvent, timeMs: number, specs: ReadonlyMap<string, JobSpec>): void {
    switch (event.type) {
      case 'jobSubmitted': {
        const spec = specs.get(event.jobId);
        if (spec === undefined) return;
        this.tasks.set(event.jobId, { spec, submittedNotBeforeMs: this.lastMs, failures: 0, wasRetried: false });
        return;
      }
      case 'queueChanged':
        return this.queueChanged(event.queue, event.revision, event.paused);
      case 'jobChanged': {
        const task = this.tasks.get(event.jobId);
        if (task !== undefined) task.spec = { ...task.spec, queue: event.queue };
        return this.modules.event('jobWasMoved');
      }
      case 'jobReopened':
        return this.reopened(event.jobId);
      case 'attemptAssigned':
        return this.assigned(event.jobId, timeMs);
      case 'attemptFinished':
        return this.finished(event.jobId, event.end.outcome);
      case 'jobWaits':
        return this.modules.event(event.reason === 'backOff' ? 'jobWaitedForItsNextTry' : 'jobWaitedForItsTime');
      // An attempt that is given back has no event of its own.
      case 'jobReady':
        return this.releaseLimits(event.jobId);
      case 'jobFinished':
        this.releaseLimits(event.jobId);
        if (event.state === 'expired') this.expired(event.jobId);
        return;
      default:
        return;
    }
  }

  private queueChanged(queue: string, revision: number, paused: boolean): void {
    const { event } = this.modules;
    const before = this.settings.get(queue) ?? NO_QUEUE_SETTINGS;
    const after = revision === 0 ? NO_QUEUE_SETTINGS : this.bySetting.get(`${queue} ${revision}`);
    if (paused && !this.paused.has(queue)) event('queueWasPaused');
    if (paused) this.paused.add(queue);
    else this.paused.delete(queue);
    if (after === undefined) return;
    this.settings.set(queue, after);
    if (after.maxRunning > 0 && (this.running.get(queue) ?? 0) > after.maxRunning) event('limitFellBelowWhatRuns');
    // When a queue's rate limit changes, forget its earlier job starts, because they don't count against the new limit.
    if (JSON.stringify(before.rate) !== JSON.stringify(after.rate)) this.starts.delete(queue);
  }

  private reopened(jobId: string): void {
    const task = this.tasks.get(jobId);
    if (task === undefined) return;
    task.failures = 0;
    task.wasRetried = true;
    this.reopenedJobs.add(jobId);
    this.modules.event('endedJobRanAgain');
  }

  private assigned(jobId: string, timeMs: number): void {
    const { expect, event } = this.modules;
    const task = this.tasks.get(jobId);
    if (task === undefined) return;
    const { queue, limitKey, delayMs = 0 } = task.spec;
    const dueMs = task.submittedNotBeforeMs + delayMs;
    const mayStart = task.wasRetried || timeMs >= dueMs;
    expect(mayStart, 'no job starts before its time', () => `${jobId} at ${timeMs}, due ${dueMs}`);
    expect(!this.paused.has(queue), 'a paused queue starts nothing', () => `${jobId} of ${queue}`);
    const { maxRunning, maxRunningPerKey, rate } = this.settings.get(queue) ?? NO_QUEUE_SETTINGS;
    this.active.add(jobId);
    const running = this.hold(queue);
    if (maxRunning > 0) {
      expect(running <= maxRunning, 'no limit of a queue is exceeded', () => `${queue}: ${running} of ${maxRunning}`);
      if (running === maxRunning) event('queueWasFull');
    }
    if (limitKey !== undefined) {
      const ofKey = this.hold(`${queue} ${limitKey}`);
      const isWithin =
        maxRunningPerKey === 0 || ofKey <= maxRunningPerKey || this.keysWithLimits.has(`${queue} ${limitKey}`);
      expect(isWithin, 'no limit by key is exceeded', () => `${queue} ${limitKey}: ${ofKey} of ${maxRunningPerKey}`);
      if (maxRunningPerKey > 0 && ofKey === maxRunningPerKey) event('keyWasFull');
    }
    if (rate !== undefined) this.checkRate(queue, rate, { notBeforeMs: this.lastMs, notAfterMs: timeMs });
  }

  private hold(limit: string): number {
    const running = (this.running.get(limit) ?? 0) + 1;
    this.running.set(limit, running);
    return running;
  }

  /**
   * Checks a queue's rate limit, which is a token bucket. In any time window, the number of job starts must not exceed
   * the burst size plus the tokens that were added during the window.
   */
  private checkRate(queue: string, rate: NonNullable<QueueSettings['rate']>, start: Start): void {
    const starts = this.starts.get(queue) ?? [];
    this.starts.set(queue, starts);
    starts.push(start);
    const fullAfterMs = (rate.burst * rate.perMs) / rate.tokens;
    for (let from = starts.length - 1; from >= 0; from -= 1) {
      const stretchMs = start.notAfterMs - (starts[from] as Start).notBeforeMs;
      const count = starts.length - from;
      const most = rate.burst + Math.floor((stretchMs * rate.tokens) / rate.perMs);
      this.modules.expect(count <= most, 'no rate is exceeded', () => `${queue}: ${count} starts in ${stretchMs} ms`);
      if (count === rate.burst) this.modules.event('burstWasUsed');
      // Don't check time windows that are several times longer than the token bucket takes to refill. They allow so
      // many starts that they are unlikely to reveal a violation.
      if (stretchMs > 4 * fullAfterMs) return;
    }
  }

  private finished(jobId: string, outcome: string): void {
    const task = this.tasks.get(jobId);
    if (task === undefined) return;
    const { retry } = task.spec;
    this.releaseLimits(jobId);
    if (outcome !== 'failed' && outcome !== 'timedOut') return;
    task.failures += 1;
    const most = retry?.maxAttempts ?? 1;
    this.modules.expect(
      task.failures <= most,
      'no job fails more often than it may',
      () => `${jobId}: ${task.failures}`,
    );
  }

  private releaseLimits(jobId: string): void {
    if (!this.active.delete(jobId)) return;
    const { queue, limitKey } = (this.tasks.get(jobId) as KnownTask).spec;
    this.release(queue);
    if (limitKey !== undefined) this.release(`${queue} ${limitKey}`);
  }

  private release(limit: string): void {
    const running = (this.running.get(limit) ?? 0) - 1;
    this.modules.expect(running >= 0, 'a limit is freed once', () => limit);
    this.running.set(limit, running);
  }

  private expired(jobId: string): void {
    const spec = this.tasks.get(jobId)?.spec;
    const hasDeadline = spec?.scheduleToStartTimeoutMs !== undefined || spec?.expiresAtMs !== undefined;
    const mayExpire = hasDeadline && !this.reopenedJobs.has(jobId);
    this.modules.expect(mayExpire, 'a job expires because it was to', () => jobId);
    this.modules.event('jobExpired');
  }
}
