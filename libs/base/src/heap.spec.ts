import fc from 'fast-check';
import { Heap } from './heap.js';

describe('heap', () => {
  it('returns its smallest item after any sequence of pushes, pops and changes', () => {
    const step = fc.oneof(
      fc.record({ do: fc.constant('push' as const), value: fc.integer() }),
      fc.record({ do: fc.constant('replace' as const), value: fc.integer() }),
      fc.constant({ do: 'pop' as const, value: 0 }),
    );
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const heap = new Heap<number>((left, right) => left < right);
        const held: number[] = [];
        for (const { do: what, value } of steps) {
          if (what === 'push') {
            heap.push(value);
            held.push(value);
          } else if (what === 'pop') {
            expect(heap.pop()).toBe(held.shift());
          } else if (held.length > 0) {
            heap.replaceFirst(value);
            held[0] = value;
          }
          held.sort((left, right) => left - right);
          expect([heap.size, heap.first]).toEqual([held.length, held[0]]);
        }
      }),
    );
  });
});
