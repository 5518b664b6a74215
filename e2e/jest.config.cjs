module.exports = {
  ...require('../jest.preset.cjs'),
  displayName: 'e2e',
  rootDir: __dirname,
  testEnvironment: '<rootDir>/jest.environment.cjs',
  // Each spec file runs whole clusters, so it needs a CPU core. More than three at a time only compete for the disk.
  maxWorkers: Math.min(3, require('node:os').availableParallelism()),
};
