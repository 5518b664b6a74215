// Unit and property tests of all projects, as one project of jest. Separate ones would each translate the libraries that they import.
// e2e is not here: its tests need built apps (see tools/test.mjs).
module.exports = {
  ...require('./jest.preset.cjs'),
  roots: ['libs', 'apps', 'bench', 'chaos', 'tools'],
  testMatch: ['<rootDir>/**/src/**/*.spec.ts'],
};
