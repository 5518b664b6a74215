import { mapInSlices } from './slices.js';

it('a long list is converted in its order, and other work runs after the first slice', async () => {
  const items = Array.from({ length: 1_000 }, (_, index) => index);
  const convert = jest.fn((item: number) => 2 * item);
  const convertedInFirstTurn = new Promise((resolve) => setImmediate(() => resolve(convert.mock.calls.length)));
  expect(await mapInSlices(items, convert)).toEqual(items.map((item) => 2 * item));
  expect(await convertedInFirstTurn).toBe(200);
});
