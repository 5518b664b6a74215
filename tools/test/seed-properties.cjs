// Gives every property test the seed `TEST_SEED`. Jest calls the factory when a test file imports fast-check, so the
// other test files don't pay for loading it.
jest.doMock('fast-check', () => {
  const fc = jest.requireActual('fast-check');
  fc.configureGlobal({ seed: require('@synod/testkit').TEST_SEED });
  return fc;
});
