import { splitBySize } from './split-by-size.js';

const split = (sizes: Iterable<number>) => splitBySize(sizes, 10, (size) => size);

it('fills each batch up to its limit, and gives a larger item a batch of its own', () => {
  expect([...split([4, 6, 1, 25, 3, 3])]).toEqual([[4, 6], [1], [25], [3, 3]]);
  expect([...split([])]).toEqual([]);
});

it('reads only one item beyond the batch that it yields', () => {
  let read = 0;
  function* endless(): Generator<number> {
    for (;;) {
      read += 1;
      yield 5;
    }
  }
  expect([split(endless()).next().value, read]).toEqual([[5, 5], 3]);
});
