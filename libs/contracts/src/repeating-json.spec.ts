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
