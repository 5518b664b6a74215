const preset = require('../../jest.preset.cjs');

const EVERY_SCRIPT = '^.+\\.m?[tj]s$';
/** The folder of another version of BullMQ, which tools/matrix has installed. */
const OTHER_BULLMQ = process.env.SYNOD_E2E_BULLMQ;

module.exports = {
  ...preset,
  displayName: 'e2e',
  rootDir: __dirname,
  testEnvironment: '<rootDir>/jest.environment.cjs',
  moduleNameMapper: {
    ...preset.moduleNameMapper,
    ...(OTHER_BULLMQ && { '^bullmq(/.*|)$': `${OTHER_BULLMQ}$1` }),
  },
  transform: {
    // A client may see its stream break after the last test has ended, and Jest loads no module then. So the libraries
    // that handle such an error are not loaded lazily.
    '/libs/(base|rpc|wire)/src/index\\.ts$': preset.transform[EVERY_SCRIPT],
    ...preset.transform,
  },
  // Spec files spend a third of their time or more waiting for leases and elections, so four of them fit on two cores.
  // More than that only compete for the disk.
  maxWorkers: Math.min(4, require('node:os').availableParallelism() + 2),
};
