// node tools/test-python.mjs [PYTEST ARGUMENTS]: checks sdks/python with ruff, mypy and pytest.
// With arguments, only pytest runs. Without a usable Python the checks are skipped, or fail if CI=true.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PYTHON_PACKAGE } from './lib/workspace.mjs';
import { findPython } from './python.mjs';

const REPORT = join(PYTHON_PACKAGE, 'test-full.results.json');
const STATIC_CHECKS = [['ruff', 'format', '--check'], ['ruff', 'check'], ['mypy']];

const { path, reason } = findPython();
if (path === undefined) reportMissingPython();
else runChecks(process.argv.slice(2));

function runChecks(pytestArguments) {
  const pytest = ['pytest', `--jest-report=${REPORT}`, ...pytestArguments];
  for (const check of pytestArguments.length > 0 ? [pytest] : [...STATIC_CHECKS, pytest]) {
    const { status } = spawnSync(path, ['-m', ...check], { cwd: PYTHON_PACKAGE, stdio: 'inherit' });
    if (status !== 0) process.exitCode = 1;
  }
}

function reportMissingPython() {
  const status = process.env.CI === 'true' ? 'failed' : 'pending';
  const assertionResults = [{ fullName: `all checks (${reason})`, status }];
  writeFileSync(REPORT, JSON.stringify({ testResults: [{ name: PYTHON_PACKAGE, status, assertionResults }] }));
  process.stderr.write(`${reason}\n`);
  if (status === 'failed') process.exitCode = 1;
}
