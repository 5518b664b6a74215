import fc from 'fast-check';
import { isOlder } from '../model/storage/ordered-jobs.js';
import type { JobOrder } from '../model/storage/ordered-jobs.js';
import { OrderedSequence } from './ordered-sequence.js';

const byOrder = (left: JobOrder, right: JobOrder) => left.slot - right.slot || left.index - right.index;
const keyOf = ({ slot, index }: JobOrder) => slot * 1_000 + index;

const place = fc.record({ slot: fc.integer({ min: 1, max: 60 }), index: fc.nat({ max: 20 }) });
const step = fc.record({ place, removes: fc.boolean() });

describe('ordered sequences', () => {
  it('hold what a sorted list holds, after any insertions and removals', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 1_500, size: 'max' }), (steps) => {
        const jobs = new OrderedSequence<JobOrder, JobOrder>(isOlder);
        const model = new Map<number, JobOrder>();
        for (const it of steps) {
          const key = keyOf(it.place);
          const known = model.get(key);
          if (it.removes) {
            expect(jobs.remove(known ?? it.place)).toBe(known !== undefined);
            model.delete(key);
          } else {
            expect(jobs.insert(it.place)).toBe(known === undefined);
            if (known === undefined) model.set(key, it.place);
          }
        }
        const expected = [...model.values()].sort(byOrder);
        expect(jobs.size).toBe(expected.length);
        expect(jobs.first()).toBe(expected[0]);
        expect([...jobs.ascending()]).toEqual(expected);
        for (const it of steps.slice(0, 20)) {
          expect(jobs.at(it.place)).toBe(model.get(keyOf(it.place)));
        }
      }),
      { numRuns: 10 },
    );
  });

  it('do not remove another job of the same place', () => {
    const jobs = new OrderedSequence<JobOrder, JobOrder>(isOlder);
    jobs.insert({ slot: 1, index: 0 });
    expect(jobs.remove({ slot: 1, index: 0 })).toBe(false);
    expect(jobs.size).toBe(1);
  });

  it('give back their chunks when all but a few scattered jobs are removed', () => {
    const jobs = new OrderedSequence<JobOrder, JobOrder>(isOlder);
    const all = Array.from({ length: 20_000 }, (_, at) => ({ slot: 1 + at, index: 0 }));
    for (const job of all) jobs.insert(job);
    for (const [at, job] of all.entries()) if (at % 200 !== 0) jobs.remove(job);
    const chunks = (jobs as unknown as { readonly chunks: readonly unknown[] }).chunks;
    expect(jobs.size).toBe(100);
    expect(chunks.length).toBeLessThan(15);
    expect([...jobs.ascending()]).toEqual(all.filter((_, at) => at % 200 === 0));
  });
});
