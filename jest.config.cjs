// Lets editors and `npx jest PATTERN` run any unit test from the root. End-to-end tests need built apps: `npx nx e2e e2e`.
module.exports = {
  ...require('./jest.preset.cjs'),
  roots: ['libs', 'apps', 'bench', 'chaos', 'tools'],
  testMatch: ['<rootDir>/**/src/**/*.spec.ts'],
};
