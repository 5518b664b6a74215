module.exports = {
  ...require('../jest.preset.cjs'),
  displayName: 'e2e',
  rootDir: __dirname,
  // Only ends what hangs: each wait in a test has a limit and a name of its own.
  testTimeout: 600_000,
};
