// The tests of all projects but e2e, for the test tiers, for editors and for `npx jest PATTERN`. One run for all
// projects starts its workers and compiles each library only once. End-to-end tests need built apps: `npx nx e2e e2e`.
const { availableParallelism } = require('node:os');

module.exports = {
  ...require('./jest.preset.cjs'),
  roots: ['libs', 'apps', 'tools/bench', 'tools/chaos', 'tools/simulator', 'tools/src'],
  testMatch: ['<rootDir>/**/src/**/*.spec.ts'],
  // The extra worker uses the time in which another one waits for a timer or for the disk.
  maxWorkers: availableParallelism() + 1,
};
