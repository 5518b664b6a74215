module.exports = {
  ...require('../../jest.preset.cjs'),
  displayName: 'job-file',
  rootDir: __dirname,
};
