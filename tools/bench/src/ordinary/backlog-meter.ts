import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilWithin } from '@synod/e2e';
import type { Contender, Payload } from './contender.js';

export interface Cell {
  readonly capacity: number;
  readonly waitMs: number;
}

/** A job that has ended. Its times are on the machine's monotonic clock. */
export interface Run {
  readonly customer: string;
  readonly startMs: number;
  readonly endMs: number;
}

const CUSTOMERS = 1_000;
const MIN_JOBS_PER_SLOT = 4;
const BACKLOG_LIMIT_MS = 300_000;

/** Returns a payload of about 200 bytes. */
export function payloadOf(waitMs: number, customer: string, index: number): Payload {
  return { waitMs, customer, text: String(index).padEnd(155, 'x') };
}

/** Measures how many jobs of a backlog a worker finishes each second. */
export class BacklogMeter {
  private readonly directory = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  readonly endsFile = join(this.directory, 'ends');
  private readonly lastRates = new Map<string, number>();

  constructor() {
    this.forgetRuns();
  }

  /** Measures a backlog that takes `durationMs` at the rate of the previous one. A cell's first backlog is small. */
  async rateFor(contender: Contender, cell: Cell, durationMs: number): Promise<number> {
    const key = JSON.stringify([contender.name, cell]);
    const rate = await this.rateOf(contender, cell, ((this.lastRates.get(key) ?? 0) * durationMs) / 1_000);
    this.lastRates.set(key, rate);
    return rate;
  }

  /** Measures a backlog of about this many jobs. The time starts when each slot could have ended its first job. */
  async rateOf(contender: Contender, { capacity, waitMs }: Cell, jobs: number): Promise<number> {
    const length = capacity * Math.max(MIN_JOBS_PER_SLOT, Math.round(jobs / capacity));
    const payloads = Array.from({ length }, (_, index) => payloadOf(waitMs, `customer-${index % CUSTOMERS}`, index));
    this.forgetRuns();
    await contender.releaseBacklog(capacity, payloads);
    const runs = await this.runsOf(contender, (lines) => lines.length >= length);
    const endsMs = runs.map(({ endMs }) => endMs).sort((a, b) => a - b);
    if (endsMs.length > length) throw new Error(`${contender.name} ran ${endsMs.length} jobs instead of ${length}`);
    return (1_000 * (length - capacity)) / ((endsMs.at(-1) ?? NaN) - (endsMs[capacity - 1] ?? NaN));
  }

  forgetRuns(): void {
    writeFileSync(this.endsFile, '');
  }

  /** Returns the jobs that have ended, once their lines satisfy `isEnough`. */
  async runsOf({ name }: Contender, isEnough: (lines: readonly string[]) => boolean): Promise<Run[]> {
    const readLines = () => {
      const lines = readFileSync(this.endsFile, 'utf8').split('\n').slice(0, -1);
      return Promise.resolve(isEnough(lines) ? lines : undefined);
    };
    return (await untilWithin(`the backlog of ${name}`, readLines, BACKLOG_LIMIT_MS)).map((line) => {
      const [end, start, customer = ''] = line.split(' ');
      return { customer, startMs: Number(start), endMs: Number(end) };
    });
  }

  stop(): Promise<void> {
    return rm(this.directory, { recursive: true });
  }
}
