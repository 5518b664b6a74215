/** A worker that takes longer than others for the same tasks. */
export interface SlowWorker {
  readonly workerId: string;
  /** The worker's speed as a fraction of a normal worker's speed, between 0 and 1 (exclusive). */
  readonly speed: number;
  /** True if the worker's speed was not measured recently. It should get one job, so that it is measured again. */
  readonly trial: boolean;
}

/** The speed measurements that the planner uses. */
export interface SpeedView {
  /** The workers that should get less work than their capacity suggests. All others are of normal or unknown speed. */
  slowWorkers(): Iterable<SlowWorker>;
}

/** An attempt that succeeded. */
export interface ObservedAttempt {
  readonly workerId: string;
  /** Identifies the kind of task. Attempts with the same key are expected to take equally long. */
  readonly taskKey: string;
  readonly durationMs: number;
}

/** The mean duration of one kind of task. */
interface TaskMean {
  meanMs: number;
  samples: number;
}

interface WorkerMean {
  /** How slow the worker is: a moving average of (attempt duration / mean duration of that kind of task). */
  ratio: number;
  samples: number;
  lastMs: number;
  isSlow: boolean;
}

/**
 * Added to an attempt's duration and to the mean duration before the two are compared. This keeps tiny differences,
 * such as 3 ms against 1 ms, from making a worker look slow.
 */
const FLOOR_MS = 5;
/**
 * Limits the effect of outliers on a worker's measured speed. An attempt counts as at most this many times slower or
 * faster than the mean for its kind of task.
 */
const MAX_RATIO = 8;
/** A worker's speed is a moving average over roughly this period. */
const WINDOW_MS = 2_000;
/** The lowest weight that one attempt's duration can have in the moving average of a worker's speed. */
const MIN_SAMPLE_WEIGHT = 1 / 32;
/** The highest weight that one slow attempt can have in the moving average of a worker's speed. */
const MAX_SAMPLE_WEIGHT = 1 / 4;
/**
 * The highest weight that one fast attempt can have in the moving average of a worker's speed. A worker that is marked
 * as slow gets few jobs, so it yields few measurements. With this high weight, its recovery is still noticed within
 * half a minute. Occasionally overestimating a worker's speed costs little.
 */
const MAX_FASTER_SAMPLE_WEIGHT = 1 / 2;
/**
 * The weight of a new measurement in the moving average of how long one kind of task takes. The first few measurements
 * get more weight.
 */
const TASK_SAMPLE_WEIGHT = 1 / 64;
/** A worker is marked as slow once its attempts take this many times as long as a normal worker's. */
const SLOW_FROM = 1.5;
/**
 * A worker stops counting as slow once its attempts take less than this many times as long as a normal worker's. The
 * value is lower than `SLOW_FROM`, so that noise doesn't flip a worker between slow and normal.
 */
const SLOW_UNTIL = 1.25;
/** How many attempts of a worker must be measured before its speed is judged. */
const MIN_SAMPLES = 3;
/** A slow worker that hasn't been measured for this long gets one job, to find out whether it has recovered. */
const TRIAL_AFTER_MS = 1_000;
/** The speed of a normal worker is computed only from the workers that were measured within this time. */
const STALE_AFTER_MS = 60_000;
/** How long the result of `slowWorkers` is cached. */
const CACHE_MS = 200;
const MAX_TASKS = 1_024;
const MAX_WORKERS = 20_000;

/**
 * Estimates each worker's speed, so that the planner can give slow workers less work. A worker can be slow because
 * other processes load its host, which its declared capacity doesn't show.
 *
 * Each attempt's duration is divided by the mean for its kind of task, so lengthy jobs don't make a worker look slow.
 * These ratios are averaged per worker over about two seconds. The worker at the 25th percentile, counted from the
 * fastest, defines normal speed. A worker is marked as slow when it takes 1.5 times as long as that, and stays marked
 * until it is below 1.25 times. Only successful attempts count, because a worker whose attempts fail immediately is not
 * fast.
 *
 * The measurements are local to the leader and are not replicated. All times must come from one monotonic clock.
 */
export class WorkerSpeeds {
  private readonly tasks = new Map<string, TaskMean>();
  private readonly workers = new Map<string, WorkerMean>();
  private cached: { readonly atMs: number; readonly slow: readonly SlowWorker[] } | undefined;

  observe({ workerId, taskKey, durationMs }: ObservedAttempt, nowMs: number): void {
    if (!(durationMs >= 0)) return;
    const task = this.taskMean(taskKey);
    task.samples += 1;
    task.meanMs += (durationMs - task.meanMs) * Math.max(TASK_SAMPLE_WEIGHT, 1 / task.samples);
    const ratio = (durationMs + FLOOR_MS) / (task.meanMs + FLOOR_MS);
    const worker = this.workerMean(workerId, nowMs);
    worker.samples += 1;
    const sinceMs = Math.max(0, nowMs - worker.lastMs);
    const change = clamp(ratio) - worker.ratio;
    const maxWeight = change < 0 ? MAX_FASTER_SAMPLE_WEIGHT : MAX_SAMPLE_WEIGHT;
    const weight = Math.min(maxWeight, Math.max(MIN_SAMPLE_WEIGHT, sinceMs / (sinceMs + WINDOW_MS)));
    worker.ratio += change * Math.max(weight, 1 / worker.samples);
    worker.lastMs = nowMs;
  }

  /** Discards a worker's speed measurements, so that a restarted worker is measured from scratch. */
  forget(workerId: string): void {
    this.workers.delete(workerId);
    this.cached = undefined;
  }

  clear(): void {
    this.tasks.clear();
    this.workers.clear();
    this.cached = undefined;
  }

  slowWorkers(nowMs: number): readonly SlowWorker[] {
    const { cached } = this;
    if (cached !== undefined && nowMs - cached.atMs < CACHE_MS) return cached.slow;
    const usual = this.usualRatio(nowMs);
    const slow: SlowWorker[] = [];
    for (const [workerId, worker] of this.workers) {
      if (worker.samples < MIN_SAMPLES) continue;
      const times = worker.ratio / usual;
      worker.isSlow = times >= (worker.isSlow ? SLOW_UNTIL : SLOW_FROM);
      if (!worker.isSlow) continue;
      slow.push({ workerId, speed: 1 / Math.min(times, MAX_RATIO), trial: nowMs - worker.lastMs >= TRIAL_AFTER_MS });
    }
    this.cached = { atMs: nowMs, slow };
    return slow;
  }

  /**
   * Returns the slowness of a normal worker, as a `ratio` of attempt duration to the mean duration for the same kind of
   * task. Normal is the 25th percentile of the recently measured workers, counted from the fastest.
   */
  private usualRatio(nowMs: number): number {
    const ratios: number[] = [];
    for (const { ratio, samples, lastMs } of this.workers.values()) {
      if (samples >= MIN_SAMPLES && nowMs - lastMs <= STALE_AFTER_MS) ratios.push(ratio);
    }
    ratios.sort((left, right) => left - right);
    return ratios[Math.floor((ratios.length - 1) / 4)] ?? 1;
  }

  private taskMean(taskKey: string): TaskMean {
    let mean = this.tasks.get(taskKey);
    if (mean === undefined) {
      if (this.tasks.size >= MAX_TASKS) dropOldest(this.tasks);
      mean = { meanMs: 0, samples: 0 };
      this.tasks.set(taskKey, mean);
    }
    return mean;
  }

  private workerMean(workerId: string, nowMs: number): WorkerMean {
    let mean = this.workers.get(workerId);
    if (mean === undefined) {
      if (this.workers.size >= MAX_WORKERS) dropOldest(this.workers);
      mean = { ratio: 1, samples: 0, lastMs: nowMs, isSlow: false };
      this.workers.set(workerId, mean);
    }
    return mean;
  }
}

function clamp(ratio: number): number {
  return Math.min(MAX_RATIO, Math.max(1 / MAX_RATIO, ratio));
}

function dropOldest(map: Map<string, unknown>): void {
  const [oldest] = map.keys();
  if (oldest !== undefined) map.delete(oldest);
}
