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
/** One attempt counts as at most this many times slower or faster than the mean. */
const MAX_RATIO = 8;
/** A worker's speed is a moving average over roughly this period. */
const WINDOW_MS = 2_000;
/** The least weight that a new sample has in a worker's moving average. */
const MIN_SAMPLE_WEIGHT = 1 / 32;
/** The most weight that a slower-than-average sample has in a worker's moving average. */
const MAX_SAMPLE_WEIGHT = 1 / 4;
/**
 * The most weight that a faster-than-average sample has in a worker's moving average. It is high so that a slow worker
 * that has recovered is noticed within half a minute. Such a worker gets few jobs, and so yields few samples. The risk
 * of overestimating its speed is acceptable, because that costs little.
 */
const MAX_FASTER_SAMPLE_WEIGHT = 1 / 2;
/** The weight of one sample in a task's mean duration, once there are many samples. */
const TASK_SAMPLE_WEIGHT = 1 / 64;
/** A worker is marked as slow once its attempts take this many times as long as a normal worker's. */
const SLOW_FROM = 1.5;
/** The mark is removed below this multiple. It is lower than `SLOW_FROM`, so that noise doesn't toggle the mark. */
const SLOW_UNTIL = 1.25;
/** A worker's speed is unknown until it has this many samples. */
const MIN_SAMPLES = 3;
/** A slow worker that hasn't been measured for this long gets one job, to find out whether it has recovered. */
const TRIAL_AFTER_MS = 1_000;
/** Workers whose last sample is older than this are ignored when computing the usual speed. */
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

  /** Discards a worker's measurements, so that it is measured from scratch after a restart. */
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
   * Returns the `ratio` (relative attempt duration) that counts as normal: the 25th percentile of all recently measured
   * workers.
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
