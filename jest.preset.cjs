// The settings that every project's jest.config.cjs shares. swc compiles TypeScript to CommonJS, and checks no
// types.
const { join } = require('node:path');

/** Dependencies published as ES modules only: they have to be transformed too. */
const esmOnlyPackages = [
  'temporal-polyfill',
  'temporal-utils',
  'temporal-spec',
  '@peculiar/[^/]+',
  'asn1js',
  'https-proxy-agent',
  'jose',
  'openid-client',
  'oauth4webapi',
  'agent-base',
  'proxy-agent-negotiate',
];

const bySwc = (moduleOptions) => [
  '@swc/jest',
  {
    swcrc: false,
    sourceMaps: 'inline',
    inlineSourcesContent: false,
    jsc: {
      target: 'es2022',
      parser: { syntax: 'typescript' },
      transform: { verbatimModuleSyntax: true },
      keepClassNames: true,
    },
    module: { type: 'commonjs', ...moduleOptions },
  },
];

module.exports = {
  // This timeout exists only to end a test that hangs. It is longer than HANG_LIMIT_MS in libs/testkit, so that the
  // testkit's more helpful timeout error comes first.
  testTimeout: 600_000,
  maxWorkers: '100%',
  globalSetup: join(__dirname, 'tools/test/global-setup.cjs'),
  globalTeardown: join(__dirname, 'tools/test/global-teardown.cjs'),
  testEnvironment: join(__dirname, 'tools/test/environment.cjs'),
  setupFilesAfterEnv: [
    join(__dirname, 'tools/test/equal-bytes.cjs'),
    join(__dirname, 'tools/test/seed-properties.cjs'),
  ],
  resolver: join(__dirname, 'tools/test/resolver.cjs'),
  testSequencer: join(__dirname, 'tools/test/sequencer.cjs'),
  testMatch: ['<rootDir>/src/**/*.spec.ts'],
  moduleFileExtensions: ['ts', 'mts', 'js', 'mjs', 'cjs', 'json', 'node'],
  moduleNameMapper: {
    // Preact is an ES module, which Jest can't load on Node 20. The console's tests render nothing, so plain signals
    // are enough.
    '^@preact/signals$': '@preact/signals-core',
    '^@synod/e2e$': join(__dirname, 'tools/e2e/src/index.ts'),
    '^@synod/client/bullmq/move$': join(__dirname, 'libs/client/src/bullmq-move.ts'),
    '^@synod/([^/]+)/([^/]+)$': join(__dirname, 'libs/$1/src/$2.ts'),
    '^@synod/([^/]+)$': [join(__dirname, 'libs/$1/src/index.ts'), join(__dirname, 'apps/$1/src/index.ts')],
  },
  transform: {
    // Load an index's re-exports lazily, so that a test that imports one name from a library doesn't load all of it.
    '/src/index\\.ts$': bySwc({ lazy: { patterns: ['.*'] } }),
    '^.+\\.m?[tj]s$': bySwc({}),
  },
  transformIgnorePatterns: [
    esmOnlyPackages.length === 0 ? '/node_modules/' : `/node_modules/(?!(?:${esmOnlyPackages.join('|')})/)`,
  ],
};
