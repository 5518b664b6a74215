import { parentPort, Worker, workerData } from 'node:worker_threads';
import type { PlanOverrides, RunReport, World } from '../common/world.js';
import { overridePlan } from '../common/world.js';
import { RunWatch } from './run-watch.js';
import type { RunReading } from './run-watch.js';
import { lostRun } from './simulators.js';
import type { Simulators } from './simulators.js';

interface Task {
  readonly seed: number;
  readonly done: (report: RunReport) => void;
}

interface ThreadData {
  readonly world: string;
  readonly overrides: PlanOverrides;
}

export interface ThreadOptions extends ThreadData {
  readonly jobs: number;
  /** The script that each worker thread runs. It must call `runThread` when it isn't the main thread. */
  readonly file: string;
  /**
   * The CPU time after which a simulation run counts as stuck, and its thread is replaced. A thread's CPU time is only
   * estimated, as an equal share of the whole process's time. The limit should therefore be far above what any run
   * needs.
   */
  readonly limitMs?: number;
  readonly checkIntervalMs?: number;
}

const DEFAULT_LIMIT_MS = 120_000;
const DEFAULT_CHECK_INTERVAL_MS = 1_000;

/** Runs seeds in worker threads. Each thread takes the next seed when it is free, so reports arrive in any order. */
export function simulateInThreads(options: ThreadOptions): Simulators {
  const pool = new ThreadPool(options);
  return {
    jobs: options.jobs,
    simulate: (seed) => new Promise((done) => pool.run({ seed, done })),
    close: () => pool.close(),
  };
}

class ThreadPool {
  private readonly waiting: Task[] = [];
  private readonly threads = new Set<Thread>();
  private closed = false;

  constructor(private readonly options: ThreadOptions) {
    for (let count = 0; count < options.jobs; count += 1) this.start();
  }

  run(task: Task): void {
    this.waiting.push(task);
    this.assign();
  }

  async close(): Promise<void> {
    this.closed = true;
    await Promise.all([...this.threads].map((thread) => thread.end()));
  }

  private start(): void {
    const thread: Thread = new Thread(this.options, (died) => {
      if (died) {
        this.threads.delete(thread);
        if (!this.closed) this.start();
      }
      this.assign();
    });
    this.threads.add(thread);
  }

  private assign(): void {
    for (const thread of this.threads) {
      if (!thread.isIdle) continue;
      const task = this.waiting.shift();
      if (task === undefined) return;
      thread.give(task);
    }
  }
}

/** A worker thread and the run that it is currently simulating. */
class Thread {
  private readonly worker: Worker;
  private task: Task | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly options: ThreadOptions,
    /** Called when the thread has finished its run or has died. */
    private readonly onFree: (died: boolean) => void,
  ) {
    const { file, world, overrides } = options;
    this.worker = new Worker(file, { workerData: { world, overrides } satisfies ThreadData });
    this.worker.on('message', (report: RunReport) => this.finish(report, false));
    this.worker.on('error', (error) =>
      this.lose(error instanceof Error ? (error.stack ?? error.message) : String(error)),
    );
    this.worker.on('exit', (code) => this.lose(`its thread ended with ${code}`));
  }

  get isIdle(): boolean {
    return this.task === undefined;
  }

  give(task: Task): void {
    const { jobs, limitMs = DEFAULT_LIMIT_MS, checkIntervalMs = DEFAULT_CHECK_INTERVAL_MS } = this.options;
    this.task = task;
    const watch = new RunWatch({ limitMs, threads: jobs }, this.reading());
    this.timer = setInterval(() => {
      const why = watch.check(this.reading());
      if (why !== undefined) this.lose(why);
    }, checkIntervalMs);
    this.worker.postMessage(task.seed);
  }

  private reading(): RunReading {
    const { user, system } = process.cpuUsage();
    const { active, idle } = this.worker.performance.eventLoopUtilization();
    return { processorMs: (user + system) / 1_000, activeMs: active, idleMs: idle };
  }

  async end(): Promise<void> {
    await this.worker.terminate();
  }

  private lose(why: string): void {
    const { task } = this;
    if (task === undefined) return;
    void this.worker.terminate();
    this.finish(lostRun(this.options.world, task.seed, why), true);
  }

  private finish(report: RunReport, died: boolean): void {
    const { task } = this;
    clearInterval(this.timer);
    this.task = undefined;
    task?.done(report);
    this.onFree(died);
  }
}

/** The entry point of a worker thread: simulates each seed that it receives, and posts the report back. */
export function runThread(worldOf: (name: string) => World | undefined): void {
  const { world: name, overrides } = workerData as ThreadData;
  const world = worldOf(name);
  if (world === undefined) throw new Error(`no world ${name}`);
  parentPort?.on('message', (seed: number) => {
    void Promise.resolve(world.simulate(overridePlan(world, seed, overrides))).then((report) =>
      parentPort?.postMessage(report),
    );
  });
}
