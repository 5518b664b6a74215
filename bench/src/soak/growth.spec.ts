import { brokenBounds } from '../report.js';
import { growthRows, withClusterCpu } from './growth.js';

/** The complaints about a run of 12 ms in which a heap had these sizes, one each millisecond. */
function complaints(heapsMib: readonly number[]): string[] {
  const samples = heapsMib.map((value, index) => ({ atMs: index + 1, process: 'c1', metric: 'heap' as const, value }));
  return brokenBounds(growthRows(samples, 12));
}

describe('the verdict of a soak', () => {
  it('accepts growth in the first half, a single spike, and a rise within the noise', () => {
    expect(complaints([10, 20, 30, 40, 50, 50, 50, 50, 50, 51, 90, 51])).toEqual([]);
  });

  it('names the process whose heap keeps growing', () => {
    expect(complaints([50, 51, 52, 53, 54, 55, 56, 57, 58, 59, 60, 61])).toEqual([expect.stringContaining('c1, heap')]);
  });

  it('fails a run whose last quarter has no samples', () => {
    expect(complaints([50, 50, 50, 50, 50, 50, 50, 50, 50])).toHaveLength(1);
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
