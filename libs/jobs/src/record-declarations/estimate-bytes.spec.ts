import { aSpec } from '../testing/machine.spec-support.js';
import { estimateBytes } from './estimate-bytes.js';

describe('estimateBytes', () => {
  it.each([
    ['a small job', aSpec()],
    ['a long text', { text: 'x'.repeat(100_000) }],
    ['many numbers', Array.from({ length: 255 }, (_, at) => at)],
    ['long names', Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`${'N'.repeat(100)}${at}`, '']))],
  ])('is within a factor of two of the JSON of %s', (_, value) => {
    const ratio = estimateBytes(value) / JSON.stringify(value).length;
    expect(ratio).toBeGreaterThan(0.5);
    expect(ratio).toBeLessThan(2);
  });

  it('measures a value whose JSON would be longer than any string', () => {
    const steps = new Array<object>(10_000).fill({ script: 'x'.repeat(100_000) });
    expect(estimateBytes(new Array<object>(1_000).fill({ steps }))).toBeGreaterThan(10 ** 12);
  });

  it('counts an undefined field like an absent one', () => {
    expect(estimateBytes({ name: 'a', when: undefined })).toBe(estimateBytes({ name: 'a' }));
  });
});
