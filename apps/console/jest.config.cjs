const preset = require('../../jest.preset.cjs');

module.exports = {
  ...preset,
  displayName: 'console',
  rootDir: __dirname,
  // Preact is an ES module, which Jest can't load on Node 20. These tests render nothing, so plain signals are enough.
  moduleNameMapper: { ...preset.moduleNameMapper, '^@preact/signals$': '@preact/signals-core' },
};
