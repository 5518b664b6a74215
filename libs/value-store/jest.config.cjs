module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'value-store',
  rootDir: __dirname,
};
