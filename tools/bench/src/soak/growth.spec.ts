import { brokenBounds } from '../report.js';
import { growthRows, withClusterCpu } from './growth.js';
import type { Metric } from './growth.js';

const TEN_MINUTES_MS = 600_000;

/** The complaints about a run of two hours in which a metric had these values, one every ten minutes. */
function complaints(metric: Metric, values: readonly number[]): string[] {
  const samples = values.map((value, index) => ({ atMs: (index + 1) * TEN_MINUTES_MS, process: 'c1', metric, value }));
  return brokenBounds(growthRows(samples, 12 * TEN_MINUTES_MS));
}

describe('the verdict of a soak', () => {
  it.each(['heap', 'memory'] as const)('accepts a %s that grows in the first half and spikes once', (metric) => {
    expect(complaints(metric, [10, 20, 30, 40, 50, 50, 50, 50.1, 50.1, 50.2, 90, 50.3])).toEqual([]);
  });

  it('names the process whose heap rises by more than 1 MiB an hour, however large the heap is', () => {
    const heapsMib = Array.from({ length: 12 }, (_, index) => 200 + index * 0.2);
    expect(complaints('heap', heapsMib)).toEqual([expect.stringContaining('c1, heap is 1.2')]);
  });

  it('names the process whose heap rises in a single step', () => {
    const heapsMib = [50, 50, 50, 50, 50, 50, 50, 52, 52, 52, 52, 52];
    expect(complaints('heap', heapsMib)).toEqual([expect.stringContaining('c1, heap is 2')]);
  });

  it('names the process whose memory rises by more than the noise', () => {
    const sizesMib = [50, 50, 50, 50, 50, 50, 50, 52, 54, 56, 58, 60];
    expect(complaints('memory', sizesMib)).toEqual([expect.stringContaining('c1, memory')]);
  });

  it.each(['heap', 'memory'] as const)('fails a run whose last quarter has no samples of the %s', (metric) => {
    expect(complaints(metric, [50, 50, 50, 50, 50, 50, 50, 50, 50])).toHaveLength(1);
  });
});

it("a change of leader leaves the coordinators' CPU as it was", () => {
  const cpu = (atMs: number, process: string, value: number) => ({ atMs, process, metric: 'CPU' as const, value });
  const samples = [cpu(1, 'c1', 25), cpu(1, 'c2', 10), cpu(2, 'c1', 10), cpu(2, 'c2', 25), cpu(2, 'w1', 3)];
  expect(withClusterCpu(samples, ['c1', 'c2'])).toEqual([
    cpu(1, 'coordinators', 35),
    cpu(2, 'coordinators', 35),
    cpu(2, 'w1', 3),
  ]);
});
