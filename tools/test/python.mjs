// node tools/test/python.mjs [PYTEST ARGUMENTS]: runs the tests of sdks/python. Without arguments, all but those of
// the release tier run in several processes. Without a usable Python they are skipped, or fail if CI=true.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PYTHON_PACKAGE } from '../lib/workspace.mjs';
import { CACHED_BYTECODE, findPython, PARALLEL_PYTEST } from '../fetch/python.mjs';

const REPORT = join(PYTHON_PACKAGE, 'test-python.results.json');

const { path, reason } = findPython();
if (path === undefined) reportMissingPython();
else await runPytest(process.argv.length > 2 ? process.argv.slice(2) : [...PARALLEL_PYTEST, '-m', 'not release']);

/** The output is passed on in whole lines, because nx starts a line for each write. */
async function runPytest(args) {
  const python = spawn(path, ['-m', 'pytest', `--jest-report=${REPORT}`, ...args], {
    cwd: PYTHON_PACKAGE,
    env: { ...process.env, ...CACHED_BYTECODE },
    stdio: ['inherit', 'pipe', 'inherit'],
  });
  createInterface({ input: python.stdout }).on('line', (line) => process.stdout.write(`${line}\n`));
  const [status] = await once(python, 'close');
  if (status !== 0) process.exitCode = 1;
}

function reportMissingPython() {
  const status = process.env.CI === 'true' ? 'failed' : 'pending';
  const assertionResults = [{ fullName: `all tests (${reason})`, status }];
  writeFileSync(REPORT, JSON.stringify({ testResults: [{ name: PYTHON_PACKAGE, status, assertionResults }] }));
  process.stderr.write(`${reason}\n`);
  if (status === 'failed') process.exitCode = 1;
}
