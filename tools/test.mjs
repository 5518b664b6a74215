// npm test: everything that is checked, in one run. The last line is `N passed, N failed, N skipped`.
import { constants } from 'node:os';
import { parseArgs } from 'node:util';
import { findChromium } from './chromium.mjs';
import { findConsul } from './consul.mjs';
import { findServer, SERVER_NAMES } from './servers.mjs';
import { fail, install, requireNode, run } from './lib/ensure.mjs';
import { endGroups } from './lib/groups.mjs';
import { whenNpmIsKilled } from './lib/parent.mjs';
import { Results } from './test/results.mjs';
import { Step } from './test/step.mjs';
import { STEPS } from './test/steps.mjs';
import { Turns } from './test/turns.mjs';

const IN_CI = process.env.CI !== undefined && !['', '0', 'false'].includes(process.env.CI);

/** One after the other, before all else. */
const FIRST = [
  'build',
  // Never beside `typecheck`: both write the declarations of libraries, and one would read the other's half-written files.
  'packages',
];
/** Then these, one after the other. They have tight time limits, and get a processor as soon as they want one. */
const TIMED = ['unit', 'integration'];
/** Beside them, steps that only compute take what is left. Each row is a stage, whose lists run beside each other. */
const COMPUTING_STAGES = [
  // Early, while the tests of `integration` that run alone leave a processor free.
  [['workspace', 'proto', 'format', 'unit-computing']],
  // The longest simulation has one thread, and so has eslint: alone, each would leave a processor idle.
  [['simulation'], ['typecheck', 'docs', 'lint']],
  [['mutants']],
];
const COMPUTING_NICENESS = 10;

/** Steps that run with the one that is asked for. */
const BRINGS_ALONG = { unit: ['unit-computing'], docs: ['typecheck'], simulation: ['build'], integration: ['build'] };

/** On a fresh machine these mostly wait for downloads, so they run beside the first steps. */
const SERVER_FETCHERS = [['tools/consul.mjs'], ['tools/servers.mjs', 'redis-server']];
const BROWSER_FETCHER = ['tools/chromium.mjs'];
const PYTHON_FETCHER = ['tools/python.mjs'];

const HELP = `npm test -- [--only STEP,…] [PATTERN…]

Runs every step, or those named: ${Object.keys(STEPS).join(', ')}.
unit brings unit-computing along. PATTERNS choose test files of these two and of integration, as jest's arguments do.
`;

const results = new Results();
const turns = new Turns((text) => process.stdout.write(text));
let ending = false;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => end(signal));
whenNpmIsKilled(() => end('SIGKILL'));
const { values, positionals } = parse();
if (values.help) {
  process.stdout.write(HELP);
} else {
  requireNode();
  install();
  await runSteps(values.only?.split(',') ?? Object.keys(STEPS));
  process.stdout.write(`\n${results}`);
  process.exitCode = results.ok ? 0 : 1;
}

/** Ends all that the steps have started; a second signal ends this process at once. */
async function end(signal) {
  ending = true;
  turns.speakOut();
  await endGroups();
  process.exit(128 + constants.signals[signal]);
}

function parse() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: { only: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
    });
  } catch (error) {
    return fail(`${error.message}\n\n${HELP}`, 2);
  }
}

async function runSteps(chosen) {
  const unknown = chosen.filter((name) => !(name in STEPS));
  if (unknown.length > 0) fail(`unknown step ${unknown.join(', ')}; there are ${Object.keys(STEPS).join(', ')}`, 2);
  const runsIntegration = chosen.includes('integration');
  const needsServers = runsIntegration || chosen.includes('unit');
  const wanted = chosen.flatMap((name) => [name, ...(BRINGS_ALONG[name] ?? [])]);
  const inOrder = async (steps, niceness = 0) => {
    for (const name of steps.filter((it) => wanted.includes(it))) await runStep(name, niceness);
  };
  const fetchers = [...(needsServers ? SERVER_FETCHERS : []), ...(runsIntegration ? [BROWSER_FETCHER] : [])];
  if (runsIntegration && positionals.length === 0) fetchers.push(PYTHON_FETCHER);
  await Promise.all([inOrder(FIRST), ...fetchers.map(fetchAhead)]);
  if (needsServers) {
    provideConsul();
    provideServers();
  }
  if (runsIntegration) provideChromium();
  const compute = async () => {
    for (const stage of COMPUTING_STAGES) await Promise.all(stage.map((steps) => inOrder(steps, COMPUTING_NICENESS)));
  };
  await Promise.all([inOrder(TIMED), compute()]);
}

async function runStep(name, niceness) {
  const start = performance.now();
  const { print, end } = turns.begin();
  print(`\n== ${name} ==\n`);
  await STEPS[name](new Step({ results, print, niceness }), positionals);
  print(`-- ${name}: ${((performance.now() - start) / 1000).toFixed(1)} s\n`);
  end();
  // What its programs said is no result: this process ends as soon as they have.
  if (ending) await new Promise(() => undefined);
}

/** Only fills the cache: what is missing is said when it is looked for. */
function fetchAhead(args) {
  return run(process.execPath, args, { quiet: true, group: true });
}

/** Tests that need Consul look for CONSUL_BIN and skip themselves without it; in CI its absence is a failure. */
function provideConsul() {
  const { path, reason } = findConsul();
  if (path !== undefined) process.env.CONSUL_BIN = path;
  else {
    delete process.env.CONSUL_BIN;
    results.missing.set('consul', reason);
    if (IN_CI) results.fail(`consul: ${reason}`);
    else results.skip('tests with a real Consul', reason);
  }
}

/** The tests of the console skip themselves without a browser; in CI its absence is a failure. */
function provideChromium() {
  const { reason } = findChromium();
  if (reason === undefined) return;
  results.missing.set('chromium', reason);
  if (IN_CI) results.fail(`chromium: ${reason}`);
}

/** Tests with other real servers find them in the cache, to which this brings them. */
function provideServers() {
  for (const name of SERVER_NAMES) {
    const { reason } = findServer(name);
    if (reason === undefined) continue;
    results.missing.set(name, reason);
    if (IN_CI) results.fail(`${name}: ${reason}`);
    else results.skip(`tests with a real ${name}`, reason);
  }
}
