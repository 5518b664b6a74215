import { Column } from './column.js';
import { visitByRank } from './visit-by-rank.js';

/** Enough for two chunks of a column, and for two slices. */
const COUNT = 5_000;

const scattered = (at: number): number => Math.imul(at + 1, 0x9e3779b1);

it.each<[string, (at: number) => number]>([
  ['hashes', scattered],
  ['times with one far in the future', (at) => (at === 7 ? 2 ** 52 : 1.8e12 + (scattered(at) >>> 22))],
  ['powers of two', (at) => 2 ** (at % 53)],
  ['two values', (at) => at % 2],
  ['one value', () => 5],
])('handles are visited by rank, and otherwise in their order, if the ranks are %s', (_, rankOf) => {
  const ranks = new Column(Float64Array);
  const handles = new Column(Int32Array);
  for (let at = 0; at < COUNT; at += 1) {
    ranks.set(at, rankOf(at));
    handles.set(at, at);
  }
  const visited: number[] = [];
  const pauses = [...visitByRank(handles.toInt32Array(COUNT), ranks, (handle) => void visited.push(handle))];
  const expected = Array.from({ length: COUNT }, (__, at) => at).sort((left, right) => rankOf(left) - rankOf(right));
  expect(visited.join()).toBe(expected.join());
  expect(pauses.length).toBeGreaterThan(1);
});
