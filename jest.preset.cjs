// What every project's jest.config.cjs shares. TypeScript (ES modules) becomes CommonJS by swc; types are checked by `nx typecheck` only.
const { join } = require('node:path');

/** Dependencies published as ES modules only: they have to be transformed too. */
const esmOnlyPackages = ['temporal-polyfill', 'temporal-utils', 'temporal-spec', '@peculiar/[^/]+', 'asn1js'];

module.exports = {
  testEnvironment: join(__dirname, 'tools/test/environment.cjs'),
  // A test runs in a context of its own, where each look at a global goes through an interceptor: code that computes took four to twenty times
  // as long. These are given to modules as names of their own. Not among them: what fake timers replace, and what npm packages like to declare.
  sandboxInjectedGlobals: ['Math', 'Number', 'Object', 'Array', 'Map', 'Set', 'JSON', 'Uint32Array', 'Float64Array'],
  testMatch: ['<rootDir>/src/**/*.spec.ts'],
  moduleFileExtensions: ['ts', 'mts', 'js', 'mjs', 'cjs', 'json', 'node'],
  moduleNameMapper: {
    '^@synod/([^/]+)$': [join(__dirname, 'libs/$1/src/index.ts'), join(__dirname, 'apps/$1/src/index.ts')],
    '^(\\.{1,2}/.*)\\.js$': ['$1', '$1.js'],
  },
  transform: {
    '^.+\\.m?[tj]s$': [
      '@swc/jest',
      {
        swcrc: false,
        sourceMaps: 'inline',
        jsc: {
          target: 'es2022',
          parser: { syntax: 'typescript' },
          transform: { verbatimModuleSyntax: true },
          keepClassNames: true,
        },
        module: { type: 'commonjs' },
      },
    ],
  },
  transformIgnorePatterns: [
    esmOnlyPackages.length === 0 ? '/node_modules/' : `/node_modules/(?!(?:${esmOnlyPackages.join('|')})/)`,
  ],
};
