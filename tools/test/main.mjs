// `npm test`, `npm run lint`, `npm run test:full` and `npm run test:release`. nx runs and caches the tasks. This script
// adds what nx can't do: it installs the packages in a fresh clone, orders the stages, and ends with one summary.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fail, install, NX, NX_ENV, requireNode } from '../lib/ensure.mjs';
import { whenNpmIsKilled } from '../lib/parent.mjs';
import { projects, PYTHON_PACKAGE, readJson, ROOT } from '../lib/workspace.mjs';
import { startReaper } from './reaper.cjs';
import { Results } from './results.mjs';
import { TIERS } from './tiers.mjs';

const HELP = `npm test              [-- --skip-nx-cache]   the quick tier, which needs only Node and npm
npm run lint          [-- --skip-nx-cache]   format, lint and types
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
  const verdict = tier === 'lint' && results.ok ? 'Lint found no problems.\n' : results;
  process.stdout.write(`\n${results.timings()}\n${verdict}`);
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
