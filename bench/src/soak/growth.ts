import { quantile } from '../report.js';
import type { Row } from '../report.js';

/** The sampled metrics. A metric may rise by `noise` units, or by `noiseShare` of its earlier value if that is more. */
export const METRICS = {
  heap: { unit: 'MiB', noise: 1, noiseShare: 0.03 },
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

/**
 * Returns a row for each process and metric: the last quarter's level, bounded by the third's plus the noise. A level is
 * the lower quartile of the samples, because a leak raises all of them and a busy moment only some.
 */
export function growthRows(samples: readonly Sample[], durationMs: number): Row[] {
  const series = new Map(samples.map((sample) => [`${sample.process}, ${sample.metric}`, sample]));
  return [...series].map(([name, { process, metric }]) => {
    const levelOfQuarter = (quarter: number): number => {
      const values = samples
        .filter((it) => it.process === process && it.metric === metric)
        .filter(({ atMs }) => Math.ceil((4 * atMs) / durationMs) === quarter)
        .map(({ value }) => value);
      // A quarter without samples must fail the comparison.
      return values.length === 0 ? NaN : quantile(values, 0.25);
    };
    const { unit, noise, noiseShare } = METRICS[metric];
    const third = levelOfQuarter(3);
    const atMost = Number((third + Math.max(noise, third * noiseShare)).toFixed(1));
    const note = `third quarter ${third.toFixed(1)}, noise up to ${atMost}`;
    return { scenario: 'soak', metric: name, value: levelOfQuarter(4), unit, atMost, note };
  });
}
