import { median, quantile } from '../report.js';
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
    const ofQuarter = (quarter: number) =>
      samples
        .filter((it) => it.process === process && it.metric === metric)
        .filter(({ atMs }) => Math.ceil((4 * atMs) / durationMs) === quarter);
    const third = ofQuarter(3);
    const last = ofQuarter(4);
    const verdict = metric === 'heap' ? heapSlope(third, last) : levelAgainstNoise(third, last, METRICS[metric]);
    // A quarter without samples must fail the run.
    const value = third.length === 0 || last.length === 0 ? NaN : verdict.value;
    return { scenario: 'soak', metric: name, ...verdict, value };
  });
}

type Verdict = Pick<Row, 'value' | 'unit' | 'atMost' | 'note'>;

/** Takes the median of the slopes between all pairs of samples (the Theil–Sen estimator), which spikes hardly move. */
function heapSlope(third: readonly Sample[], last: readonly Sample[]): Verdict {
  const samples = [...third, ...last];
  const slopes = samples.flatMap((earlier, index) =>
    samples.slice(index + 1).map((later) => (later.value - earlier.value) / (later.atMs - earlier.atMs)),
  );
  const note = `third quarter ${levelOf(third).toFixed(1)} MiB, last quarter ${levelOf(last).toFixed(1)} MiB`;
  return { value: median(slopes) * HOUR_MS, unit: 'MiB an hour', atMost: MAX_HEAP_MIB_PER_HOUR, note };
}

/** Bounds the last quarter's level by the third's plus the noise. */
function levelAgainstNoise(
  third: readonly Sample[],
  last: readonly Sample[],
  { unit, noise, noiseShare }: (typeof METRICS)[Exclude<Metric, 'heap'>],
): Verdict {
  const before = levelOf(third);
  const atMost = Number((before + Math.max(noise, before * noiseShare)).toFixed(1));
  return { value: levelOf(last), unit, atMost, note: `third quarter ${before.toFixed(1)}, noise up to ${atMost}` };
}

/** Returns the lower quartile, because a leak raises all samples and a busy moment only some. */
function levelOf(samples: readonly Sample[]): number {
  const values = samples.map(({ value }) => value);
  return quantile(values, 0.25);
}
