import js from '@eslint/js';
import nx from '@nx/eslint-plugin';
import tseslint from 'typescript-eslint';
import { agentOrder } from './tools/lint/eslint/agent-order.mjs';
import {
  RUNTIME_IMPORTS,
  RUNTIME_SYNTAX,
  SAFEGUARD_IMPORTS,
  TEST_CLIENT_IMPORTS,
} from './tools/lint/eslint/client.mjs';
import { coordinatorLayers } from './tools/lint/eslint/coordinator-layers.mjs';
import { noOldLevels } from './tools/lint/eslint/feature-levels.mjs';
import { NO_MOVES, NO_READING_OF_STOP_FLAGS, OWNERS_OF_STOP_FLAGS } from './tools/lint/eslint/jobs-life-cycle.mjs';
import { jobsOrder } from './tools/lint/eslint/jobs-order.mjs';
import { CORE_PROJECTS, depConstraints } from './tools/lint/eslint/layers.mjs';
import {
  CORE_GLOBALS,
  CORE_IMPORTS,
  CORE_PROPERTIES,
  CORE_SYNTAX,
  NO_DEFAULT_EXPORT,
  NO_EXPORT_STAR,
  NO_MARKUP_FROM_TEXT,
  NO_SQUEEZED_CODE,
} from './tools/lint/eslint/syntax.mjs';

const TS = ['**/*.ts', '**/*.tsx'];
const TESTS = ['**/*.spec.ts', '**/*.spec-support.ts'];
const CORE = CORE_PROJECTS.map((name) => `libs/${name}/src/**/*.ts`);
const ALL_CORE_SYNTAX = [...NO_SQUEEZED_CODE, NO_EXPORT_STAR, ...NO_DEFAULT_EXPORT, ...CORE_SYNTAX];

const boundaries = ({ forTests = false, allow = [] } = {}) => ({
  '@nx/enforce-module-boundaries': [
    'error',
    {
      allow,
      depConstraints: depConstraints({ forTests }),
      // Some test programs import the client late, after they have installed fake timers.
      checkDynamicDependenciesExceptions: ['@synod/client'],
    },
  ],
});

const NODE_GLOBALS = Object.fromEntries(
  ['process', 'console', 'Buffer', 'URL', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'fetch']
    .concat(['setImmediate', 'AbortSignal', 'AbortController', 'performance', 'TextDecoder', 'TextEncoder', 'Response'])
    .map((name) => [name, 'readonly']),
);

/** Lint rules that need type information, and two slow rules, are run by oxlint instead: see .oxlintrc.json. */
export default tseslint.config(
  {
    ignores: [
      '**/node_modules',
      '**/dist',
      '**/coverage',
      '.nx',
      '**/.synod*',
      'libs/wire/src/generated',
      'tools/lint/fixtures',
      '**/*.cjs',
    ],
  },
  { linterOptions: { reportUnusedDisableDirectives: 'error', reportUnusedInlineConfigs: 'error' } },
  js.configs.recommended,
  {
    files: ['**/*.{js,mjs}'],
    languageOptions: { globals: NODE_GLOBALS },
    rules: { 'no-restricted-syntax': ['error', ...NO_SQUEEZED_CODE, NO_EXPORT_STAR] },
  },
  {
    files: TS,
    extends: [tseslint.configs.recommended],
    plugins: { '@nx': nx },
    rules: {
      ...boundaries(),
      'no-restricted-syntax': ['error', ...NO_SQUEEZED_CODE, NO_EXPORT_STAR, ...NO_DEFAULT_EXPORT],
      eqeqeq: 'error',
      'no-constant-condition': ['error', { checkLoops: false }],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/no-unused-vars': 'off',
      'no-useless-assignment': 'off',
    },
  },
  {
    // Only the state machine and the migrations meet old feature levels.
    files: ['{apps,libs}/*/src/**/*.{ts,tsx}'],
    ignores: [...TESTS, 'libs/jobs/**', 'libs/migrations/**'],
    plugins: { levels: { rules: { 'no-old-levels': noOldLevels } } },
    rules: { 'levels/no-old-levels': 'error' },
  },
  {
    files: CORE,
    ignores: TESTS,
    rules: {
      'no-restricted-globals': ['error', ...CORE_GLOBALS],
      'no-restricted-imports': ['error', CORE_IMPORTS],
      'no-restricted-properties': ['error', ...CORE_PROPERTIES],
      'no-restricted-syntax': ['error', ...ALL_CORE_SYNTAX],
    },
  },
  {
    files: ['apps/console/src/**/*.{ts,tsx}'],
    ignores: TESTS,
    rules: {
      'no-restricted-globals': ['error', 'process', 'Buffer', 'require'],
      'no-restricted-syntax': ['error', ...NO_SQUEEZED_CODE, NO_EXPORT_STAR, ...NO_DEFAULT_EXPORT, NO_MARKUP_FROM_TEXT],
    },
  },
  {
    // This example is no project of the workspace. It imports the packed client, as a user's application does.
    files: ['examples/nestjs/**/*.ts'],
    rules: { '@nx/enforce-module-boundaries': 'off' },
  },
  {
    // Enforces the coordinator's internal layers. Tests are exempt, so that they can assemble a coordinator from real
    // components.
    files: ['apps/coordinator/src/**/*.ts'],
    ignores: TESTS,
    plugins: { synod: { rules: { 'coordinator-layers': coordinatorLayers } } },
    rules: { 'synod/coordinator-layers': 'error' },
  },
  {
    // Enforces the order of the folders in libs/jobs. Tests are exempt, because most drive the whole state machine.
    files: ['libs/jobs/src/**/*.ts'],
    ignores: TESTS,
    plugins: { synod: { rules: { 'jobs-order': jobsOrder } } },
    rules: { 'synod/jobs-order': 'error' },
  },
  {
    files: ['libs/jobs/src/**/*.ts'],
    ignores: [...TESTS, ...OWNERS_OF_STOP_FLAGS],
    rules: { 'no-restricted-syntax': ['error', ...ALL_CORE_SYNTAX, ...NO_READING_OF_STOP_FLAGS, ...NO_MOVES] },
  },
  {
    files: ['libs/jobs/src/life-cycle/**/*.ts'],
    ignores: [...TESTS, ...OWNERS_OF_STOP_FLAGS],
    rules: { 'no-restricted-syntax': ['error', ...ALL_CORE_SYNTAX, ...NO_READING_OF_STOP_FLAGS] },
  },
  {
    // Keeps the agent and its guard apart. Tests are exempt, because many run both.
    files: ['apps/worker-agent/src/**/*.ts'],
    ignores: TESTS,
    plugins: { synod: { rules: { 'agent-order': agentOrder } } },
    rules: { 'synod/agent-order': 'error' },
  },
  {
    // oxlint refuses the client's import cycles. `real-time` has to reach past a test's fake timers (ADR 0088).
    files: ['libs/client/src/**/*.ts'],
    ignores: [...TESTS, 'libs/client/src/worker/safeguards/**', 'libs/client/src/real-time/**'],
    rules: {
      'no-restricted-imports': [
        'error',
        { paths: RUNTIME_IMPORTS, patterns: [SAFEGUARD_IMPORTS, TEST_CLIENT_IMPORTS] },
      ],
      'no-restricted-syntax': ['error', ...NO_SQUEEZED_CODE, NO_EXPORT_STAR, ...NO_DEFAULT_EXPORT, ...RUNTIME_SYNTAX],
    },
  },
  {
    // These files assemble the worker and the package.
    files: ['libs/client/src/{worker/worker,index}.ts'],
    rules: { 'no-restricted-imports': ['error', { paths: RUNTIME_IMPORTS, patterns: [TEST_CLIENT_IMPORTS] }] },
  },
  {
    files: ['libs/client/src/{worker/safeguards,real-time}/**/*.ts'],
    ignores: TESTS,
    rules: { 'no-restricted-imports': ['error', { patterns: [TEST_CLIENT_IMPORTS] }] },
  },
  {
    // This file assembles the test client.
    files: ['libs/client/src/testing.ts'],
    rules: { 'no-restricted-imports': ['error', { paths: RUNTIME_IMPORTS }] },
  },
  {
    // The test client validates with the coordinator's code, which the rest of the package never loads (ADR 0093).
    files: ['libs/client/src/testing/cluster-rules.ts'],
    rules: boundaries({ allow: ['@synod/contracts', '@synod/cron', '@synod/jobs'] }),
  },
  {
    files: TESTS,
    rules: boundaries({ forTests: true }),
  },
  {
    // This test compares the cluster's cron times with BullMQ's.
    files: ['libs/client/src/bullmq/schedulers/pattern.spec.ts'],
    rules: boundaries({ forTests: true, allow: ['@synod/cron'] }),
  },
  {
    // The simulator imports other apps, to run them inside its own process. nx normally forbids importing an app, so
    // each one must be allowed by name.
    files: ['tools/simulator/**/*.ts'],
    rules: boundaries({ forTests: true, allow: ['@synod/coordinator', '@synod/worker-agent', '@synod/registry'] }),
  },
  {
    files: ['tools/e2e/src/harness/in-process-cli.ts'],
    rules: boundaries({ allow: ['@synod/cli'] }),
  },
);
