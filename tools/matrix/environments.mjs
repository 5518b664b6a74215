// The versions that docs/reference/versions.md promises, and the environments in which the tests run them.

/**
 * The oldest and the newest version of each Python library that Synod works with. The oldest is an exact release, and
 * the newest is a series. The oldest version of each dependency is its lower bound in pyproject.toml.
 */
export const PYTHON_LIBRARIES = {
  celery: { oldest: '5.3', newest: '5.7' },
  django: { oldest: '4.2', newest: '6.1' },
  'django-tasks': { oldest: '0.12', newest: '0.12' },
  'opentelemetry-api': { oldest: '1.20', newest: '1.46' },
  pydantic: { oldest: '2.10.6', newest: '2.14' },
  'sentry-sdk': { oldest: '2.0', newest: '3.1' },
};

/** The servers, the command and the library as real programs: with TLS, the standby thread and durable steps. */
const CLUSTER_SPECS = ['src/smoke', 'access/other-authority', 'workers/blocked-worker'];
const NODE_TESTS = { 'libs/client': [], 'tools/e2e': CLUSTER_SPECS };

const BUN_TESTS = { ...NODE_TESTS, 'tools/e2e': [...CLUSTER_SPECS, 'values/large-values.spec', 'integrations/bullmq'] };
const MONITORING_TESTS = { 'tools/e2e': ['manual/node-app'] };
const BULLMQ_TESTS = { 'tools/e2e': ['integrations/bullmq'] };

/**
 * An environment has one of three forms:
 *
 * - `node`, and in `jest` the patterns of each project's spec files, where none means all. With `packages`,
 *   examples/node-app uses these packages, which the file of the environment's name in `monitoring` sets up. If they
 *   include `bullmq`, the end-to-end specs import that version instead.
 * - `bun`, and `jest` as above. Jest and the programs under test run on Bun, and the cluster runs on Node.
 * - `python`, which end of each range its `libraries` are, the packages that it goes `without`, and the arguments
 *   for `pytest`.
 */
export const ENVIRONMENTS = {
  'node-20': { node: '20.19', jest: NODE_TESTS },
  // The short form for CI.
  'node-20-clusters': { node: '20.19', jest: { 'tools/e2e': CLUSTER_SPECS } },
  'node-22': { node: '22', jest: NODE_TESTS },
  'node-24': { node: '24', jest: NODE_TESTS },
  'node-26': { node: '26', jest: NODE_TESTS },
  bun: { bun: '1.5.0', jest: BUN_TESTS },

  // Sentry 8 needs a later OpenTelemetry than the oldest, so each has an environment of its own.
  'opentelemetry-oldest': {
    node: '20.19',
    packages: {
      '@opentelemetry/api': '1.4.0',
      '@opentelemetry/exporter-trace-otlp-http': '0.35.0',
      '@opentelemetry/sdk-trace-node': '1.9.0',
      '@sentry/node': '11.31.0',
    },
    jest: MONITORING_TESTS,
  },
  'sentry-oldest': {
    node: '20.19',
    packages: {
      '@opentelemetry/api': '1.8.0',
      '@opentelemetry/context-async-hooks': '1.24.1',
      '@opentelemetry/exporter-trace-otlp-http': '0.51.1',
      '@opentelemetry/sdk-trace-node': '1.24.1',
      '@sentry/node': '8.0.0',
      '@sentry/opentelemetry': '8.0.0',
    },
    jest: MONITORING_TESTS,
  },
  'monitoring-newest': {
    node: '26',
    packages: {
      '@opentelemetry/api': '1.10.0',
      '@opentelemetry/context-async-hooks': '3.1.2',
      '@opentelemetry/core': '3.1.2',
      '@opentelemetry/exporter-trace-otlp-http': '0.302.0',
      '@opentelemetry/sdk-trace': '3.1.2',
      '@sentry/node': '11.31.0',
    },
    jest: MONITORING_TESTS,
  },

  // One test leaves a queue on Redis, for which BullMQ needs ioredis.
  'bullmq-oldest': { node: '20.19', packages: { bullmq: '6.0.0', ioredis: '6.2.0' }, jest: BULLMQ_TESTS },
  'bullmq-newest': { node: '26', packages: { bullmq: '6.9.14', ioredis: '6.2.0' }, jest: BULLMQ_TESTS },

  'python-oldest': { python: '3.10', libraries: 'oldest', pytest: ['tests'] },
  'python-newest': { python: '3.15', libraries: 'newest', pytest: ['tests'] },
  // Python 3.14 and later evaluate annotations lazily, and so would hide an annotation that fails with this Django.
  'django-newest': { python: '3.13', libraries: 'newest', without: ['django-tasks'], pytest: ['tests/django_project'] },
};
