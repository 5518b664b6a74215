// Usage: node tools/matrix/main.mjs [--report FILE] [ENVIRONMENT...]
// Tests the oldest and the newest supported versions, in the environments of matrix/environments.mjs. The programs and
// the client's package must have been built. An environment without its interpreter is skipped, or fails if CI=true.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { fail } from '../lib/ensure.mjs';
import { readJson, ROOT } from '../lib/workspace.mjs';
import { ENVIRONMENTS } from './environments.mjs';
import { prepareBun, prepareNode } from './node.mjs';
import { preparePython } from './python.mjs';
import { Results } from '../test/results.mjs';

/** The environments are created again for each run, from packages that uv and npm have cached. */
const FOLDERS = join(ROOT, 'node_modules/.cache/synod/matrix');

const { values, positionals } = parseArgs({ options: { report: { type: 'string' } }, allowPositionals: true });
const known = Object.keys(ENVIRONMENTS);
const unknown = positionals.find((name) => !known.includes(name));
if (unknown !== undefined) fail(`there is no environment ${unknown}: choose from ${known.join(', ')}`, 2);

const testResults = [];
for (const name of positionals.length > 0 ? positionals : known) {
  const files = await testEnvironment({ name, ...ENVIRONMENTS[name] });
  testResults.push(...files.map((file) => ({ ...file, name: `${file.name} (${name})` })));
}
if (values.report !== undefined) writeFileSync(values.report, JSON.stringify({ testResults }));

const results = new Results();
results.addJestReport({ testResults });
process.stdout.write(`\n${results}`);
process.exitCode = results.ok ? 0 : 1;

/** Returns the results of each test file, in the format of jest's report. */
async function testEnvironment(environment) {
  const folder = join(FOLDERS, environment.name);
  mkdirSync(folder, { recursive: true });
  let prepared;
  try {
    prepared = prepare(environment, folder);
  } catch (error) {
    return [resultWithoutTests('failed', 'installing the packages', String(error.stderr || error.message))];
  }

  const { versions, commands, reason } = prepared;
  if (reason !== undefined) {
    return [resultWithoutTests(process.env.CI === 'true' ? 'failed' : 'pending', `all tests (${reason})`)];
  }
  process.stdout.write(`\n== ${environment.name}: ${versions.join(', ')} ==\n`);
  const files = [];
  for (const command of commands) files.push(...(await runTests(command)));
  return files;
}

function prepare(environment, folder) {
  if ('node' in environment) return prepareNode(environment, folder);
  if ('bun' in environment) return prepareBun(environment, folder);
  return preparePython(environment, folder);
}

/** Runs jest or pytest. Its output is passed on in whole lines, because nx starts a line per write. */
async function runTests({ program, args, cwd, env, report }) {
  rmSync(report, { force: true });
  const runner = spawn(program, args, { cwd, env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'inherit'] });
  createInterface({ input: runner.stdout }).on('line', (line) => process.stdout.write(`${line}\n`));
  const [status, signal] = await once(runner, 'close');

  const files = existsSync(report) ? readJson(report).testResults : [];
  const hasFailure = files.some((file) => [file, ...file.assertionResults].some((it) => it.status === 'failed'));
  if (status === 0 || hasFailure) return files;
  return [...files, resultWithoutTests('failed', `the test runner in ${cwd} ended with ${signal ?? status}`)];
}

function resultWithoutTests(status, fullName, message = '') {
  const name = join(ROOT, 'tools/matrix/main.mjs');
  return { name, status, assertionResults: [{ fullName, status, failureMessages: [message] }] };
}
