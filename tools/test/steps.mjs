import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { NX_ENV, appMain, run } from '../lib/ensure.mjs';
import { INLINE_LESS, OPTIMISE_LESS } from '../lib/v8-flags.mjs';
import { ROOT, projects } from '../lib/workspace.mjs';
import { findPython } from '../python.mjs';

/** Of each simulation. They run beside each other, with few threads: every thread has to compile and optimise its world anew. */
const THREADS = Math.ceil(availableParallelism() / 3);
/** From 200 runs on a campaign must have reached every event; more runs are `npm run sim`. */
const SIMULATIONS = [
  // Two threads at least: a seed that is repeated must give the same digest in another thread too.
  ['--runs', '200', '--seed', '1', '--jobs', String(Math.max(2, THREADS))],
  ['--world', 'scheduler', '--runs', '9', '--seed', '1', '--jobs', String(THREADS)],
  // Drained, kept and drained in a hurry.
  ['--world', 'rolling-restart', '--runs', '3', '--seed', '21', '--jobs', String(THREADS)],
];
/**
 * Spec files of e2e that say how long something takes at most: no other of them runs beside them. Each of the others has whole clusters, and
 * gets a processor at least.
 */
const ALONE = ['consul-outages', 'disk-faults', 'flush-trace', 'long-outage', 'slow-worker', 'worker-loss'];
/** Projects whose unit tests compute, and wait for no server and no clock. They may take whatever time is left for them. */
const COMPUTING = [
  ...['base', 'consensus', 'contracts', 'cron', 'hashing', 'jobs', 'scheduling', 'testkit', 'wire'],
  ...['bench', 'simulator', 'tools'],
];
const BUILT = ['cli', 'coordinator', 'worker-agent', 'registry', 'simulator', 'bench'];
/** What e2e/src/packages.spec.ts installs. */
const PACKAGED = ['cli', 'client'];

/** Each is given its `Step`, and the words that choose test files. */
export const STEPS = {
  format: (step) => step.program('oxfmt', 'node_modules/oxfmt/bin/oxfmt', ['--check', '.']),
  workspace: (step) => step.program('tools/sync.mjs --check', 'tools/sync.mjs', ['--check']),
  proto,
  build: (step) => step.projects('build', BUILT),
  lint,
  typecheck: (step) => step.program('tsc --build', 'node_modules/@typescript/native/bin/tsc', ['--build']),
  unit: (step, filters) => unit(step, filters, { isComputing: false, timeoutMs: 60_000 }),
  'unit-computing': (step, filters) => unit(step, filters, { isComputing: true, timeoutMs: 600_000 }),
  simulation,
  mutants: async (step) => {
    await step.program('mutants: anchors', 'tools/mutants.mjs', ['--anchors']);
    await step.program('mutants: smoke', 'tools/mutants.mjs', ['--smoke', '--jobs', String(availableParallelism())]);
  },
  packages: (step) => step.projects('package', PACKAGED),
  docs: (step) => step.projects('docs', ['client']),
  integration,
};

async function proto(step) {
  const buf = 'node_modules/@bufbuild/buf/bin/buf';
  await step.program('buf lint', buf, ['lint']);
  await step.program('buf breaking (last release)', buf, ['breaking', 'proto', '--against', 'proto/baseline.binpb']);
  const base = await run('git', ['ls-tree', '--name-only', 'main', 'buf.yaml'], { quiet: true });
  if (base.status !== 0 || base.output.trim() === '') {
    step.print('buf breaking: no branch main with proto/ to compare with\n');
    return;
  }
  await step.program('buf breaking (main)', buf, ['breaking', '--against', '.git#branch=main']);
}

/** All projects in one process of each linter: by `nx lint`, project after project, it takes several times as long. */
async function lint(step) {
  const folders = projects().map(({ root }) => root);
  await step.program('oxlint', 'node_modules/oxlint/bin/oxlint', folders);
  const args = ['--config', 'tools/eslint/whole.config.mjs', ...folders];
  await step.program('eslint', 'node_modules/eslint/bin/eslint.js', args, { env: NX_ENV, nodeFlags: OPTIMISE_LESS });
}

function unit(step, filters, { isComputing, timeoutMs }) {
  const chosen = projects().filter(({ name }) => name !== 'e2e' && COMPUTING.includes(name) === isComputing);
  const roots = chosen.map(({ root }) => `--roots=${root}`);
  // Tests outside COMPUTING wait half of their time.
  const workers = availableParallelism() + (isComputing ? 0 : 1);
  const args = [...roots, `--maxWorkers=${workers}`, `--testTimeout=${timeoutMs}`, ...filters];
  // They call nothing outside, and each Node process that they start would read these certificates.
  return step.jest('jest.config.cjs', args, { NODE_EXTRA_CA_CERTS: undefined });
}

async function simulation(step) {
  const main = relative(ROOT, appMain('simulator'));
  const simulate = (args) => step.program(`simulator ${args.join(' ')}`, main, args, { nodeFlags: INLINE_LESS });
  await Promise.all(SIMULATIONS.map(simulate));
}

async function integration(step, filters) {
  providePython(step, filters);
  const config = 'e2e/jest.config.cjs';
  if (filters.length > 0) return step.jest(config, ['--runInBand', ...filters]);
  const unknown = ALONE.filter((name) => !existsSync(join(ROOT, 'e2e/src', `${name}.spec.ts`)));
  step.results.fail(
    ...unknown.map((name) => `e2e/src/${name}.spec.ts is not there: see ALONE in tools/test/steps.mjs`),
  );
  const alone = `/(${ALONE.join('|')})\\.spec\\.ts$`;
  await step.jest(config, ['--runInBand', '--testPathPatterns', alone]);
  return step.jest(config, [`--maxWorkers=${Math.min(3, availableParallelism())}`, '--testPathIgnorePatterns', alone]);
}

/** The client and the worker in Python skip themselves without one. */
function providePython({ results }, filters) {
  if (filters.length > 0 && !filters.some((filter) => 'python-clients'.includes(filter))) return;
  const { path, reason } = findPython();
  if (path === undefined) results.missing.set('python', reason);
  else process.env.SYNOD_TEST_PYTHON = path;
}
