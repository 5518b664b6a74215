import fc from 'fast-check';
import { RepeatingJson } from './repeating-json.js';

it('writes what JSON.stringify writes, whatever came before', () => {
  const value = fc.anything({ key: fc.constantFrom('', 'a', 'b', '"', '0'), maxDepth: 2 });
  fc.assert(
    fc.property(value, fc.array(value), (shared, values) => {
      const json = new RepeatingJson();
      for (const own of values) expect(json.write({ own, shared })).toBe(JSON.stringify({ own, shared }));
    }),
  );
});

it('leaves out the fields that have their usual value, at their own depth only', () => {
  const json = new RepeatingJson({ a: 1, inner: { b: '' } });
  expect(json.write({ a: 1, b: '', inner: { a: 1, b: '' } })).toBe('{"b":"","inner":{"a":1}}');
  expect(json.write({ a: 2, inner: { b: '' } })).toBe('{"a":2,"inner":{}}');
});
