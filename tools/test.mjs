// `npm test`, `npm run test:full` and `npm run test:release`. nx runs and caches the tasks. This script adds what nx
// can't do: it installs the packages in a fresh clone, orders the stages, and ends with one summary of all projects.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fail, install, NX, NX_ENV, requireNode } from './lib/ensure.mjs';
import { whenNpmIsKilled } from './lib/parent.mjs';
import { projects, PYTHON_PACKAGE, readJson, ROOT } from './lib/workspace.mjs';
import { startReaper } from './test/reaper.cjs';
import { Results } from './test/results.mjs';

/**
 * The stages of each test suite, such as `quick`. The stages run one after another, so that CPU-heavy work never
 * competes with tests that start real processes. The linters and jest run once for the whole workspace, because
 * starting them for every project takes minutes.
 */
const TIERS = {
  quick: [
    {
      // oxlint reports the compiler's errors too, because it has to work out all types anyway.
      name: 'format, types, lint, and a few simulated clusters and random logs',
      targets: ['eslint-all', 'oxlint-all', 'check', 'simulate', 'fuzz'],
    },
    { name: 'unit and property tests', targets: ['test-all'] },
    { name: 'smoke tests on a real cluster', targets: ['smoke'] },
  ],
  full: [
    { name: 'slow tests and tests with real servers', targets: ['test-full-all', 'test-python', 'matrix-full'] },
    {
      name: 'long simulations, mutants, type declarations and API documentation',
      targets: ['simulate-full', 'fuzz-full', 'mutants', 'typecheck', 'docs'],
    },
    { name: 'end-to-end tests', targets: ['e2e'] },
  ],
  release: [
    { name: 'packages, deployments and older releases', targets: ['e2e-release'] },
    { name: 'the oldest and the newest supported versions', targets: ['matrix-release'] },
    { name: 'the longest simulations', targets: ['test-release', 'simulate-release'] },
    { name: 'all mutants', targets: ['mutants-all'] },
    { name: 'random logs with new seeds', targets: ['fuzz-release'] },
  ],
};

const HELP = `npm test              [-- --skip-nx-cache]   the quick tier, which needs only Node and npm
npm run test:full     [-- --skip-nx-cache]   slow tests, and tests with real servers and clusters
npm run test:release  [-- --skip-nx-cache]   packages, deployments, supported versions, older releases and all mutants

Tasks whose inputs have not changed are replayed from nx's cache, unless --skip-nx-cache is given.
To run less, call nx:

  npx nx test jobs -- queues                  test files of one project
  npx nx test-full jobs                       its *.full.spec.ts files
  npx nx affected -t test lint typecheck      what your change can affect
  npx nx e2e e2e -- leader-loss               one end-to-end spec
  npx nx e2e-release e2e -- helm-chart        one of the release tier
  npx nx matrix-release tools -- node-26      one environment of the supported versions
`;

const [tier, ...nxOptions] = process.argv.slice(2);
if (nxOptions.includes('--help') || nxOptions.includes('-h')) {
  process.stdout.write(HELP);
  process.exit(0);
}
const unknownOption = nxOptions.find((option) => option !== '--skip-nx-cache');
if (!Object.hasOwn(TIERS, tier) || unknownOption !== undefined) {
  fail(`unknown argument ${unknownOption ?? tier}\n\n${HELP}`, 2);
}

requireNode();
install();

const killLeftoverProcesses = startReaper();
let interrupted = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupt(signal));
whenNpmIsKilled(() => interrupt('SIGKILL'));

const results = new Results();
const stages = TIERS[tier];
for (const [index, { name, targets }] of stages.entries()) {
  process.stdout.write(`\n== Stage ${index + 1} of ${stages.length}: ${name} ==\n`);
  await results.addStage(name, () => runTargets(targets));
  if (interrupted) break;
}
if (!interrupted) {
  await killLeftoverProcesses();
  process.stdout.write(`\n${results.timings()}\n${results}`);
  process.exitCode = results.ok ? 0 : 1;
}

/**
 * Runs the given nx targets in all projects, and adds their jest reports to the final summary. Returns whether nx
 * succeeded.
 */
async function runTargets(targets) {
  const folders = [...projects().map(({ root }) => join(ROOT, root)), PYTHON_PACKAGE];
  const reports = folders.flatMap((folder) => targets.map((target) => join(folder, `${target}.results.json`)));
  for (const report of reports) rmSync(report, { force: true });

  const args = ['run-many', '--targets', targets.join(','), '--output-style=stream', ...nxOptions];
  const nx = spawn(process.execPath, [NX, ...args], {
    cwd: ROOT,
    env: { ...process.env, ...NX_ENV },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  const [status] = await once(nx, 'exit');

  for (const report of reports.filter(existsSync)) results.addJestReport(readJson(report));
  return status === 0;
}

async function interrupt(signal) {
  interrupted = true;
  await killLeftoverProcesses();
  process.exit(128 + constants.signals[signal]);
}
