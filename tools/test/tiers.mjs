/**
 * The stages of each test suite, such as `quick`. The stages run one after another, so that CPU-heavy work never
 * competes with tests that start real processes. The linters and jest run once for the whole workspace, because
 * starting them for every project takes minutes.
 */
export const TIERS = {
  lint: [
    // oxlint reports the compiler's errors too, because it has to work out all types anyway.
    { name: 'format, lint and types', targets: ['eslint-all', 'oxlint-all', 'check', 'lint-python'] },
  ],
  quick: [
    { name: 'a few simulated clusters and random logs', targets: ['simulate', 'fuzz'] },
    { name: 'unit and property tests', targets: ['test-all'] },
    { name: 'smoke tests on a real cluster', targets: ['smoke'] },
  ],
  full: [
    {
      name: 'slow tests, tests with real servers, and API documentation',
      targets: ['test-full-all', 'test-python', 'matrix-full', 'docs'],
    },
    { name: 'end-to-end tests', targets: ['e2e'] },
  ],
  release: [
    // Lint has checked the types. This stage keeps `nx typecheck` working, which also writes their declarations.
    { name: 'type declarations', targets: ['typecheck'] },
    { name: 'packages, deployments and older releases', targets: ['e2e-release'] },
    { name: 'the oldest and the newest supported versions', targets: ['matrix-release'] },
    { name: 'long simulations', targets: ['test-release', 'simulate-release'] },
    { name: 'real clusters under injected faults', targets: ['chaos-release'] },
    { name: 'all mutants', targets: ['mutants-all'] },
    { name: 'property tests with a new seed', targets: ['properties-release'] },
    { name: 'random logs with new seeds', targets: ['fuzz-release'] },
  ],
};
