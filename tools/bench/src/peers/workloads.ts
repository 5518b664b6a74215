import { setTimeout as pause } from 'node:timers/promises';
import { inChunks } from '../in-chunks.js';
import { median } from '../report.js';
import type { JobLibrary, JobQueue, Place } from './job-library.js';

/** The number of callers that submit at the same time. Each awaits its call before it makes the next. */
export const CALLERS = 64;
export const BATCH_JOBS = 100;
const PAYLOAD_BYTES = 200;
const PAYLOAD_TEXT_LENGTH = PAYLOAD_BYTES - JSON.stringify({ text: '' }).length;
/** The pause before a lone job, in which the servers finish recording the job before it. */
const LONE_PAUSE_MS = 15;

export interface Throughput {
  readonly jobs: number;
  /** The time from the first submission until the servers had recorded the last job's end. */
  readonly seconds: number;
}

/** Median times from the call that submits a job. */
export interface Latency {
  readonly acknowledgedMs: number;
  readonly startedMs: number;
}

/** The workloads of the comparison. Every job library runs this same code. */
export class Workloads {
  private queue: JobQueue | undefined;
  private submitted = 0;
  private handled = 0;
  private lastHandledAtMs = 0;
  private onAllHandled: () => void = () => undefined;

  constructor(
    private readonly library: JobLibrary,
    private readonly place: Place,
  ) {}

  /** Connects, and runs a few jobs so that the connections which a library opens on demand are open too. */
  async open(): Promise<void> {
    const queue = await this.library.open(this.place, () => this.handle());
    this.queue = queue;
    await Promise.all(Array.from({ length: CALLERS }, () => queue.add(this.nextPayload())));
    await queue.addBatch([this.nextPayload()]);
    await this.allEnded();
  }

  async close(): Promise<void> {
    await this.openQueue().close();
    this.queue = undefined;
  }

  /** Submits this many jobs in batches. */
  batches(jobs: number): Promise<Throughput> {
    const queue = this.openQueue();
    return this.throughputOf(() =>
      inChunks(jobs, { size: BATCH_JOBS, atOnce: CALLERS }, (count) =>
        queue.addBatch(Array.from({ length: count }, () => this.nextPayload())),
      ),
    );
  }

  /**
   * Submits jobs one at a time from every caller, for this many seconds. The libraries' rates differ so much that no
   * fixed number of jobs would suit them all.
   */
  plain(seconds: number): Promise<Throughput> {
    const queue = this.openQueue();
    const untilMs = performance.now() + 1_000 * seconds;
    const call = async (): Promise<void> => {
      do await queue.add(this.nextPayload());
      while (performance.now() < untilMs);
    };
    return this.throughputOf(() => Promise.all(Array.from({ length: CALLERS }, call)));
  }

  /** Submits this many jobs, each when the system is idle. */
  async lone(jobs: number): Promise<Latency> {
    const acknowledgedMs: number[] = [];
    const startedMs: number[] = [];
    while (startedMs.length < jobs) {
      await pause(LONE_PAUSE_MS);
      const beforeMs = performance.now();
      await this.openQueue().add(this.nextPayload());
      acknowledgedMs.push(performance.now() - beforeMs);
      await this.allHandled();
      startedMs.push(this.lastHandledAtMs - beforeMs);
    }
    await this.allEnded();
    return { acknowledgedMs: median(acknowledgedMs), startedMs: median(startedMs) };
  }

  private async throughputOf(submit: () => Promise<unknown>): Promise<Throughput> {
    const submittedBefore = this.submitted;
    const beforeMs = performance.now();
    await submit();
    await this.allEnded();
    return { jobs: this.submitted - submittedBefore, seconds: (performance.now() - beforeMs) / 1_000 };
  }

  /** Counts a job as submitted, and returns a payload that no other job has. */
  private nextPayload(): object {
    this.submitted += 1;
    return { text: String(this.submitted).padEnd(PAYLOAD_TEXT_LENGTH, 'x') };
  }

  private handle(): Promise<void> {
    this.handled += 1;
    this.lastHandledAtMs = performance.now();
    if (this.handled >= this.submitted) this.onAllHandled();
    return Promise.resolve();
  }

  private async allHandled(): Promise<void> {
    if (this.handled < this.submitted) await new Promise<void>((resolve) => (this.onAllHandled = resolve));
  }

  private async allEnded(): Promise<void> {
    await this.allHandled();
    await this.openQueue().settled();
    if (this.handled !== this.submitted) {
      throw new Error(`the handler ran ${this.handled} times for ${this.submitted} jobs`);
    }
  }

  private openQueue(): JobQueue {
    if (this.queue === undefined) throw new Error('the job library is not connected');
    return this.queue;
  }
}
