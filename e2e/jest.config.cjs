module.exports = {
  ...require('../jest.preset.cjs'),
  displayName: 'e2e',
  rootDir: __dirname,
  testEnvironment: '<rootDir>/jest.environment.cjs',
  testSequencer: require.resolve('./jest.sequencer.cjs'),
  // Spec files spend a third of their time waiting for leases and elections, so three of them fit on two cores. More
  // than that only compete for the disk.
  maxWorkers: Math.min(3, require('node:os').availableParallelism() + 1),
};
