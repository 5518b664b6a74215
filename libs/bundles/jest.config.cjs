module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'bundles',
  rootDir: __dirname,
};
