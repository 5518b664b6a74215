import fc from 'fast-check';
import { Column } from '../../collections/column.js';
import { JobHandles } from './job-handles.js';
import { JobList } from './job-list.js';
import type { SortKey } from './job-list.js';

/** Enough jobs for several chunks of a list, and for two chunks of a column. */
const JOBS = 5_000;

const byKey = (left: SortKey, right: SortKey) =>
  left.rank - right.rank || left.slot - right.slot || left.index - right.index;

/** Inserts or removes every `stride`th job of a range. */
const step = fc.record({
  removes: fc.boolean(),
  from: fc.nat({ max: JOBS }),
  length: fc.nat({ max: JOBS }),
  stride: fc.integer({ min: 1, max: 5 }),
});

describe('a job list', () => {
  it('holds what a sorted array holds, after any insertions and removals', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 7 }), fc.array(step, { minLength: 5 }), (rankCount, steps) => {
        const handles = new JobHandles();
        const ranks = new Column(Float64Array);
        const all = Array.from({ length: JOBS }, (_, at) => {
          const key = { rank: 2 - (at % rankCount), slot: 2 ** 40 + Math.floor(at / 10), index: at % 10 };
          const handle = handles.issue(key);
          ranks.set(handle, key.rank);
          return { ...key, handle };
        });
        const list = new JobList(handles, ranks);
        const model = new Set<(typeof all)[number]>();
        for (const { removes, from, length, stride } of steps) {
          const jobs = all.slice(from, from + length).filter((_, at) => at % stride === 0);
          const results = jobs.map(({ handle }) => (removes ? list.remove(handle) : !list.insert(handle)));
          expect(results.join()).toBe(jobs.map((job) => model.has(job)).join());
          for (const job of jobs) {
            if (removes) model.delete(job);
            else model.add(job);
          }
          // A search starts where the last one ended, and the step has just moved the jobs at that position.
          const neighbours = all.slice(from, from + 20);
          expect(neighbours.map((job) => list.has(job.handle))).toEqual(neighbours.map((job) => model.has(job)));
        }

        const expected = [...model].sort(byKey).map(({ handle }) => handle);
        expect([list.size, list.first(), list.last()]).toEqual([expected.length, expected[0], expected.at(-1)]);
        expect([...list.ascending()].join()).toBe(expected.join());
        expect([...list.descending()].reverse().join()).toBe(expected.join());
        for (const job of all.filter((_, at) => at % 999 === 0)) {
          const before = [...model].filter((other) => byKey(other, job) < 0).length;
          expect(list.find(job)).toBe(model.has(job) ? job.handle : undefined);
          expect(list.countBefore(job)).toBe(before);
          expect([...list.ascending(job)].join()).toBe(expected.slice(before).join());
          expect([...list.descending(job)].reverse().join()).toBe(expected.slice(0, before).join());
        }
      }),
      { numRuns: 20 },
    );
  });

  it('has none of its earlier jobs after it was emptied and filled again', () => {
    const handles = new JobHandles();
    const list = new JobList(handles);
    const earlier = [0, 1].map((index) => handles.issue({ slot: 1, index }));
    for (const handle of earlier) list.insert(handle);
    for (const handle of earlier) list.remove(handle);
    const later = handles.issue({ slot: 2, index: 0 });
    list.insert(later);
    expect(earlier.map((handle) => list.has(handle))).toEqual([false, false]);
    expect([...list.ascending()]).toEqual([later]);
  });

  it('does not confuse two handles with the same job id', () => {
    const handles = new JobHandles();
    const list = new JobList(handles);
    list.insert(handles.issue({ slot: 1, index: 0 }));
    const twin = handles.issue({ slot: 1, index: 0 });
    expect([list.has(twin), list.insert(twin), list.remove(twin), list.size]).toEqual([false, false, false, 1]);
  });
});
