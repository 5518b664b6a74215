import { evaluate } from './evaluate.spec-support.js';

describe('the version of a .deb', () => {
  it.each([
    ['0.6.0', '0.6.0'],
    ['0.6.0-rc.1', '0.6.0~rc.1'],
  ])('for %s is %s, so that a candidate sorts before its release', (version, expected) => {
    expect(evaluate('lib/packing.mjs', `it.debianVersion('${version}')`).result).toBe(expected);
  });
});

describe('a packed README', () => {
  it('names the files that it linked to, and keeps the links that still work', () => {
    const text = 'See [queues](../../docs/using/queues.md#rates), [below](#progress) and [Node](https://nodejs.org).';
    expect(evaluate('lib/packing.mjs', `it.packedReadme(${JSON.stringify(text)}, 'libs/client')`).result).toBe(
      'See queues (`docs/using/queues.md` in the source), [below](#progress) and [Node](https://nodejs.org).',
    );
  });
});
