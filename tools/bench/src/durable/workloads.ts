import { setTimeout as pause } from 'node:timers/promises';
import type { Place } from '../peers/job-library.js';
import { CALLERS } from '../peers/workloads.js';
import { median } from '../report.js';
import type { DurableLibrary, DurableRunner } from './durable-library.js';

const BUSY_MS = 3_000;
const LONE_RUNS = 30;
/** The pause before a lone run, in which the servers finish recording the run before it. */
const LONE_PAUSE_MS = 15;
const TEXT_LENGTH = 180;

/** The workloads of the comparison. Every library runs this same code. */
export class DurableWorkloads {
  private runner: DurableRunner | undefined;
  private runs = 0;

  constructor(
    private readonly library: DurableLibrary,
    private readonly place: Place,
  ) {}

  /** Connects, and makes a few runs so that the connections which a library opens on demand are open too. */
  async open(): Promise<void> {
    this.runner = await this.library.open(this.place);
    await Promise.all(Array.from({ length: CALLERS }, () => this.run(1)));
  }

  async close(): Promise<void> {
    await this.runner?.close();
    this.runner = undefined;
  }

  /** Lets every caller await one run of this many steps after another, for a fixed time. */
  async busy(steps: number): Promise<{ readonly runs: number; readonly seconds: number }> {
    const runsBefore = this.runs;
    const fromMs = performance.now();
    const call = async (): Promise<void> => {
      while (performance.now() < fromMs + BUSY_MS) await this.run(steps);
    };
    await Promise.all(Array.from({ length: CALLERS }, call));
    return { runs: this.runs - runsBefore, seconds: (performance.now() - fromMs) / 1_000 };
  }

  /** Returns the median time of a run of this many steps on an idle system, in milliseconds. */
  async lone(steps: number): Promise<number> {
    const timesMs: number[] = [];
    while (timesMs.length < LONE_RUNS) {
      await pause(LONE_PAUSE_MS);
      const fromMs = performance.now();
      await this.run(steps);
      timesMs.push(performance.now() - fromMs);
    }
    return median(timesMs);
  }

  private async run(steps: number): Promise<void> {
    this.runs += 1;
    const result = await this.runner?.run({ steps, text: String(this.runs).padEnd(TEXT_LENGTH, 'x') });
    if (result !== steps) throw new Error(`a run of ${steps} steps returned ${result}`);
  }
}
