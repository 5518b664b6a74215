// The project layers: base <- core <- contract <- adapter <- app. A layer never imports a layer to its right.
// eslint.config.mjs reads this file. Each project declares its `layer:*` and `scope:*` tags in its package.json.

/** For each layer, the layers that its source files may import. */
const LAYERS = {
  base: ['base'],
  core: ['base', 'core'],
  contract: ['base', 'core', 'contract'],
  adapter: ['base', 'core', 'contract', 'adapter'],
  testing: ['base', 'core', 'contract', 'adapter', 'testing'],
  app: ['base', 'core', 'contract', 'adapter'],
  tool: ['base', 'core', 'contract', 'adapter', 'testing', 'app', 'tool'],
};

/** Projects with stricter rules than their layer. Each may import only itself and the listed projects. */
const SCOPES = {
  hashing: ['base'],
  consensus: ['base'],
  jobs: ['base'],
  scheduling: ['base', 'jobs', 'hashing'],
  wire: ['base'],
  contracts: ['base', 'consensus', 'jobs', 'wire'],
  'task-store': ['base', 'contracts', 'wire'],
  'value-store': ['base', 'outbound', 'rpc'],
  migrations: ['base', 'consensus', 'jobs', 'contracts', 'storage', 'task-store'],
  cron: ['base'],
  observability: ['base'],
  config: ['base'],
  outbound: ['base', 'config'],
  // `client` is published on npm, so it must not depend on the projects of the `core` layer. `client` imports `rpc`, so
  // the same rule applies to `rpc`.
  rpc: ['base', 'wire', 'observability'],
  client: ['base', 'wire', 'rpc', 'bundles', 'observability'],
  bundles: ['base', 'wire'],
  'job-file': ['base', 'wire', 'contracts', 'client', 'config', 'cron'],
  certificates: ['base'],
  testkit: ['base'],
  // The console runs in browsers, and uses only the cluster's public API. Its build fails on an import that needs Node.
  console: ['wire', 'config', 'job-file'],
};

/** The layer of test helpers. Spec files may import it, in addition to the layers that their project may import. */
const TESTING_LAYER = 'testing';
const TESTING_SCOPES = ['testkit', 'conformance', 'certificates'];

export const CORE_PROJECTS = ['hashing', 'consensus', 'jobs', 'scheduling'];

/** The `depConstraints` of @nx/enforce-module-boundaries, for sources or for spec files. */
export function depConstraints({ forTests }) {
  const layers = Object.entries(LAYERS).map(([layer, allowed]) => ({
    sourceTag: `layer:${layer}`,
    onlyDependOnLibsWithTags: [...new Set(forTests ? [...allowed, TESTING_LAYER] : allowed)].map((it) => `layer:${it}`),
    // Core projects are pure computation and may import no npm package. Their specs may import any.
    ...(layer === 'core' && !forTests ? { bannedExternalImports: ['*'] } : {}),
  }));
  const scopes = Object.entries(SCOPES).map(([scope, allowed]) => ({
    sourceTag: `scope:${scope}`,
    onlyDependOnLibsWithTags: [scope, ...allowed, ...(forTests ? TESTING_SCOPES : [])].map((it) => `scope:${it}`),
  }));
  return [...layers, ...scopes];
}
