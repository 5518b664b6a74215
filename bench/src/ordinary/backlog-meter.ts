import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilWithin } from '@synod/e2e';
import type { Contender } from './contender.js';

export interface Cell {
  readonly capacity: number;
  readonly waitMs: number;
}

const MIN_JOBS_PER_SLOT = 4;
const BACKLOG_LIMIT_MS = 300_000;

/** Measures how many jobs of a backlog a worker finishes each second. */
export class BacklogMeter {
  private readonly directory = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  readonly endsFile = join(this.directory, 'ends');
  private readonly lastRates = new Map<string, number>();

  constructor() {
    writeFileSync(this.endsFile, '');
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
    const payloads = Array.from({ length }, (_, index) => ({ waitMs, text: String(index).padEnd(180, 'x') }));
    writeFileSync(this.endsFile, '');
    await contender.releaseBacklog(capacity, payloads);
    const readAllEnds = () => {
      const lines = readFileSync(this.endsFile, 'utf8').split('\n').slice(0, -1);
      return Promise.resolve(lines.length < length ? undefined : lines.map(Number).sort((a, b) => a - b));
    };
    const endsMs = await untilWithin(`the backlog of ${contender.name}`, readAllEnds, BACKLOG_LIMIT_MS);
    if (endsMs.length > length) throw new Error(`${contender.name} ran ${endsMs.length} jobs instead of ${length}`);
    return (1_000 * (length - capacity)) / ((endsMs.at(-1) ?? NaN) - (endsMs[capacity - 1] ?? NaN));
  }

  stop(): Promise<void> {
    return rm(this.directory, { recursive: true });
  }
}
