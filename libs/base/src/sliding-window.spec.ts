import fc from 'fast-check';
import { SlidingWindow } from './sliding-window.js';

const value = (number: number) => ({ number });
const numbersOf = (window: SlidingWindow<{ number: number }>) => [...window.values()].map(({ number }) => number);

describe('sliding window', () => {
  it('does what a Map does, and gives its values in order', () => {
    const step = fc.record({ kind: fc.constantFrom('set', 'set', 'delete'), number: fc.nat({ max: 600 }) });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 200 }), fc.nat({ max: 2 ** 40 }), (steps, origin) => {
        const window = new SlidingWindow<{ number: number }>();
        const map = new Map<number, { number: number }>();
        const seen: unknown[] = [];
        const wanted: unknown[] = [];
        steps.forEach(({ kind, number: offset }, passed) => {
          const number = origin + offset + passed;
          const one = value(number);
          if (kind === 'set') {
            window.set(number, one);
            map.set(number, one);
          } else {
            window.delete(number);
            map.delete(number);
          }
          seen.push([window.size, window.get(number), window.has(number)]);
          wanted.push([map.size, map.get(number), map.has(number)]);
        });
        expect(seen).toEqual(wanted);
        expect(numbersOf(window)).toEqual([...map.keys()].sort((a, b) => a - b));
      }),
    );
  });

  it('has memory for what is present, however much passes through and however far apart it is', () => {
    const window = new SlidingWindow<{ number: number }>();
    const pages = (window as unknown as { pages: Map<number, unknown> }).pages;
    let mostPages = 0;
    for (let number = 0; number < 100_000; number += 1) {
      window.set(number, value(number));
      if (number >= 20) window.delete(number - 20);
      mostPages = Math.max(mostPages, pages.size);
    }
    expect(mostPages).toBeLessThanOrEqual(2);
    window.set(2 ** 50, value(2 ** 50));
    expect(numbersOf(window)).toEqual([...Array.from({ length: 20 }, (_none, index) => 99_980 + index), 2 ** 50]);
    expect(pages.size).toBeLessThanOrEqual(3);
  });

  it.each([-1, 0.5, NaN, 2 ** 53])('%d is not a valid key', (number) => {
    expect(() => new SlidingWindow().set(number, {})).toThrow('safe integer');
  });
});
