// Unit and property tests of all projects, as one project of jest: as many, each would translate the libraries that it imports anew.
// e2e is not here: its tests need built apps (see tools/test.mjs).
module.exports = {
  ...require('./jest.preset.cjs'),
  roots: ['libs', 'apps', 'bench', 'chaos', 'tools'],
  testMatch: ['<rootDir>/**/src/**/*.spec.ts'],
};
