import { quantile } from '../report.js';
import type { Row } from '../report.js';

const HOUR_MS = 3_600_000;
const MAX_HEAP_MIB_PER_HOUR = 1;

/**
 * The sampled metrics. The heap is judged by its slope. Any other metric may rise by `noise` units, or by `noiseShare`
 * of its earlier value if that is more.
 */
export const METRICS = {
  heap: { unit: 'MiB' },
  memory: { unit: 'MiB', noise: 4, noiseShare: 0.1 },
  handles: { unit: 'open', noise: 10, noiseShare: 0 },
  threads: { unit: 'alive', noise: 2, noiseShare: 0 },
  disk: { unit: 'MiB', noise: 8, noiseShare: 0 },
  CPU: { unit: '%', noise: 1, noiseShare: 0.5 },
  latency: { unit: 'ms', noise: 5, noiseShare: 1 },
};

export type Metric = keyof typeof METRICS;

export interface Sample {
  readonly atMs: number;
  readonly process: string;
  readonly metric: Metric;
  readonly value: number;
}

/** Adds up the coordinators' CPU. The leader uses twice as much as a follower, and leadership may move at any time. */
export function withClusterCpu(samples: readonly Sample[], coordinators: readonly string[]): Sample[] {
  const isCoordinatorCpu = ({ process, metric }: Sample) => metric === 'CPU' && coordinators.includes(process);
  const sums = new Map<number, Sample>();
  for (const { atMs, value } of samples.filter(isCoordinatorCpu)) {
    sums.set(atMs, { atMs, process: 'coordinators', metric: 'CPU', value: value + (sums.get(atMs)?.value ?? 0) });
  }
  return [...sums.values(), ...samples.filter((sample) => !isCoordinatorCpu(sample))];
}

/** Returns a row for each process and metric, with the bound that its growth must keep. */
export function growthRows(samples: readonly Sample[], durationMs: number): Row[] {
  const series = new Map(samples.map((sample) => [`${sample.process}, ${sample.metric}`, sample]));
  return [...series].map(([name, { process, metric }]) => {
    const levelBetween: LevelBetween = (from, to) => {
      const values = samples
        .filter((it) => it.process === process && it.metric === metric)
        .filter(({ atMs }) => atMs > from * durationMs && atMs <= to * durationMs)
        .map(({ value }) => value);
      // NaN is within no bound, so a period without samples fails the soak.
      return values.length === 0 ? NaN : quantile(values, 0.25);
    };
    const verdict =
      metric === 'heap' ? heapSlope(levelBetween, durationMs) : levelAgainstNoise(levelBetween, METRICS[metric]);
    return { scenario: 'soak', metric: name, ...verdict };
  });
}

/**
 * Returns a metric's level between two points of the run, from 0 for its start to 1 for its end.
 * A level is the lower quartile of the samples, because a leak raises all of them and a busy moment only some.
 */
type LevelBetween = (from: number, to: number) => number;

type Verdict = Pick<Row, 'value' | 'unit' | 'atMost' | 'note'>;

/** Compares the heap at half time with the heap at the end, so that one sudden jump counts as much as a steady rise. */
function heapSlope(levelBetween: LevelBetween, durationMs: number): Verdict {
  const atHalfTime = levelBetween(0.4, 0.5);
  const atEnd = levelBetween(0.9, 1);
  return {
    value: ((atEnd - atHalfTime) * HOUR_MS) / (durationMs / 2),
    unit: 'MiB an hour',
    atMost: MAX_HEAP_MIB_PER_HOUR,
    note: `from ${atHalfTime.toFixed(1)} to ${atEnd.toFixed(1)} MiB`,
  };
}

/** Bounds the last quarter's level by the third's plus the noise. */
function levelAgainstNoise(
  levelBetween: LevelBetween,
  { unit, noise, noiseShare }: (typeof METRICS)[Exclude<Metric, 'heap'>],
): Verdict {
  const third = levelBetween(0.5, 0.75);
  const atMost = Number((third + Math.max(noise, third * noiseShare)).toFixed(1));
  const note = `third quarter ${third.toFixed(1)}, noise up to ${atMost}`;
  return { value: levelBetween(0.75, 1), unit, atMost, note };
}
