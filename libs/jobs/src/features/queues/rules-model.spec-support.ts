import type { JobState } from '../../model/records/jobs/job.js';

export interface ModelLimits {
  readonly maxRunning: number;
  readonly maxRunningPerKey: number;
  readonly rate: { readonly tokens: number; readonly perMs: number; readonly burst: number } | undefined;
}

export interface ModelTask {
  readonly jobId: string;
  priority: number;
  readonly key: string | undefined;
  readonly maxAttempts: number;
  readonly backOffMs: number;
  readonly expiresAtMs: number | undefined;
  state: JobState;
  waitsUntilMs: number | undefined;
  failures: number;
  started: boolean;
  retried: boolean;
  lost: boolean;
  finishedAt: number;
}

const FINAL: readonly JobState[] = ['succeeded', 'failed', 'cancelled', 'expired'];

/**
 * A deliberately simple model of job timers and of one queue's limits, to compare with the real state machine. It keeps
 * no indexes, and finds everything by scanning all jobs.
 */
export class RulesModel {
  readonly tasks: ModelTask[] = [];
  nowMs: number;
  paused = false;
  limits: ModelLimits = { maxRunning: 0, maxRunningPerKey: 0, rate: undefined };
  /**
   * How full the token bucket of the queue's rate limit is, in fractions of a token. One token is `perMs` units, where
   * `perMs` is the rate limit's period in milliseconds.
   */
  private units = 0;
  private finishes = 0;

  constructor(
    nowMs: number,
    private readonly settledLeave: boolean,
  ) {
    this.nowMs = nowMs;
  }

  submit(
    jobId: string,
    wish: Omit<
      ModelTask,
      'jobId' | 'state' | 'waitsUntilMs' | 'failures' | 'started' | 'retried' | 'lost' | 'finishedAt'
    > & {
      readonly delayMs: number;
    },
  ): void {
    const { delayMs, ...rest } = wish;
    const waits = delayMs > 0;
    this.tasks.push({
      jobId,
      ...rest,
      failures: 0,
      started: false,
      retried: false,
      lost: false,
      finishedAt: 0,
      state: waits ? 'waiting' : 'ready',
      waitsUntilMs: waits ? this.nowMs + delayMs : undefined,
    });
  }

  pass(ms: number): void {
    this.nowMs += ms;
    const { rate } = this.limits;
    if (rate !== undefined) this.units = Math.min(rate.burst * rate.perMs, this.units + ms * rate.tokens);
  }

  /** Fires the timers that are due. */
  advance(): void {
    const due = this.tasks
      .filter((task) => (this.dueMs(task) ?? Infinity) <= this.nowMs)
      .sort((left, right) => (this.dueMs(left) ?? 0) - (this.dueMs(right) ?? 0) || byId(left, right));
    for (const task of due) {
      const expiry = this.expiryMs(task);
      if (expiry !== undefined && expiry <= this.nowMs) this.finish(task, 'expired');
      else this.ready(task);
    }
  }

  set(limits: ModelLimits): void {
    const before = this.limits.rate;
    const after = limits.rate;
    if (after === undefined) this.units = 0;
    else if (before === undefined) this.units = after.burst * after.perMs;
    else {
      const whole = Math.floor(this.units / before.perMs) + Math.max(0, after.burst - before.burst);
      this.units = Math.min(whole, after.burst) * after.perMs;
    }
    this.limits = limits;
  }

  /**
   * Assigns the job to a worker if the rules allow it. Returns the outcome that the real state machine should report
   * for an assignment that is proposed with the job's current revision.
   */
  assign(task: ModelTask): string {
    if (this.hasLeft(task)) return 'jobUnknown';
    if (task.state !== 'ready') return 'jobChanged';
    const expiry = this.expiryMs(task);
    if (expiry !== undefined && expiry <= this.nowMs) return 'jobExpired';
    if (!this.isOpen(task)) return 'keyFull';
    if (this.paused) return 'queuePaused';
    const { maxRunning, rate } = this.limits;
    if (maxRunning > 0 && this.running() >= maxRunning) return 'queueFull';
    if (rate !== undefined && this.units < rate.perMs) return 'rateLimited';
    if (rate !== undefined) this.units -= rate.perMs;
    task.state = 'assigned';
    return 'assigned';
  }

  start(task: ModelTask): void {
    task.started = true;
    task.state = 'running';
  }

  fail(task: ModelTask): void {
    task.started = true;
    task.failures += 1;
    if (task.failures >= task.maxAttempts) return this.finish(task, 'failed');
    if (task.backOffMs === 0) return this.ready(task);
    task.state = 'waiting';
    task.waitsUntilMs = this.nowMs + task.backOffMs;
  }

  finish(task: ModelTask, state: JobState): void {
    task.state = state;
    task.waitsUntilMs = undefined;
    this.finishes += 1;
    task.finishedAt = this.finishes;
  }

  ready(task: ModelTask): void {
    task.state = 'ready';
    task.waitsUntilMs = undefined;
  }

  /** Whether the job has finished and been moved out of the replicated state, into the archive of finished jobs. */
  hasLeft({ state, lost, retried }: ModelTask): boolean {
    return this.settledLeave && (state === 'succeeded' || state === 'cancelled') && !lost && !retried;
  }

  retry(task: ModelTask): boolean {
    if (task.state === 'waiting') {
      this.ready(task);
      return true;
    }
    if (!FINAL.includes(task.state)) return false;
    task.failures = 0;
    task.retried = true;
    this.ready(task);
    return true;
  }

  /** Retries up to `limit` failed or expired jobs, in the order in which they finished. */
  redrive(limit: number): number {
    const dead = this.tasks.filter(({ state }) => state === 'failed' || state === 'expired');
    const picked = dead.sort((left, right) => left.finishedAt - right.finishedAt).slice(0, limit);
    for (const task of picked) this.retry(task);
    return picked.length;
  }

  /**
   * Whether the queue's `maxRunningPerKey` lets the job start. That setting limits how many jobs with the same
   * `limitKey` run at once. If N more such jobs may run, only the first N ready jobs with that `limitKey` may start.
   */
  isOpen(task: ModelTask): boolean {
    const { maxRunningPerKey } = this.limits;
    if (task.key === undefined || maxRunningPerKey === 0) return true;
    const ofKey = this.tasks.filter(({ key }) => key === task.key);
    const active = ofKey.filter(isActive).length;
    const ready = ofKey.filter(({ state }) => state === 'ready').sort(byReadyOrder);
    return ready.indexOf(task) < maxRunningPerKey - active;
  }

  /**
   * Returns the ready jobs that the queue's per-key concurrency limit allows to start, in the order in which they would
   * be assigned to workers.
   */
  open(): readonly ModelTask[] {
    return this.tasks.filter((task) => task.state === 'ready' && this.isOpen(task)).sort(byReadyOrder);
  }

  room(): number {
    if (this.paused) return 0;
    const { maxRunning, rate } = this.limits;
    const free = maxRunning === 0 ? Infinity : Math.max(0, maxRunning - this.running());
    return Math.min(free, rate === undefined ? Infinity : Math.floor(this.units / rate.perMs));
  }

  /** Returns the earliest time at which a job's timer is due. */
  nextJobDueMs(): number | undefined {
    const due = this.tasks.map((task) => this.dueMs(task)).filter((ms) => ms !== undefined);
    return due.length === 0 ? undefined : Math.min(...due);
  }

  private running(): number {
    return this.tasks.filter(isActive).length;
  }

  private expiryMs(task: ModelTask): number | undefined {
    return task.started || task.retried ? undefined : task.expiresAtMs;
  }

  private dueMs(task: ModelTask): number | undefined {
    if (task.state !== 'waiting' && task.state !== 'ready') return undefined;
    const times = [task.waitsUntilMs, this.expiryMs(task)].filter((ms) => ms !== undefined);
    return times.length === 0 ? undefined : Math.min(...times);
  }
}

export function isActive({ state }: ModelTask): boolean {
  return state === 'assigned' || state === 'running';
}

function byId(left: ModelTask, right: ModelTask): number {
  return left.jobId < right.jobId ? -1 : 1;
}

function byReadyOrder(left: ModelTask, right: ModelTask): number {
  return right.priority - left.priority || byId(left, right);
}
