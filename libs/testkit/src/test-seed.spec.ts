import fc from 'fast-check';
import type * as TestSeed from './test-seed.js';
import { TEST_SEED } from './test-seed.js';

/** Loads the module as a test file does whose environment has this value of `SYNOD_TEST_SEED`. */
function loadWith(seed: string | undefined): typeof TestSeed {
  jest.replaceProperty(process, 'env', { SYNOD_TEST_SEED: seed });
  jest.resetModules();
  return jest.requireActual<typeof TestSeed>('./test-seed.js');
}

afterEach(() => jest.restoreAllMocks());

it('a property without a seed of its own gets the common seed, and names it when it fails', () => {
  expect(() => fc.assert(fc.property(fc.nat(), () => false))).toThrow(`{ seed: ${TEST_SEED},`);
});

it.each([
  { variable: undefined, seed: 1, checks: 1 },
  { variable: '123456789', seed: 123_456_789, checks: 0 },
])('with SYNOD_TEST_SEED $variable, the seed is $seed, and coverage is checked $checks times', (expected) => {
  const loaded = loadWith(expected.variable);
  const assertions = jest.fn();
  loaded.expectCoverage(assertions);
  expect(loaded.TEST_SEED).toBe(expected.seed);
  expect(assertions).toHaveBeenCalledTimes(expected.checks);
});

it.each(['', 'new', '1.5', '-1', '1234567890'])('the seed "%s" is refused', (variable) => {
  expect(() => loadWith(variable)).toThrow('set it to a whole number');
});
