// node tools/lint/python.mjs: checks sdks/python with ruff, its own lint, import-linter and mypy, and the Python files
// in e2e, bench and examples with ruff. Without a usable Python the checks are skipped, or fail if CI=true.
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fail } from '../lib/ensure.mjs';
import { PYTHON_PACKAGE, ROOT } from '../lib/workspace.mjs';
import { findPython } from '../fetch/python.mjs';

const RUFF_FOLDERS = [PYTHON_PACKAGE, join(ROOT, 'tools/e2e'), join(ROOT, 'tools/bench'), join(ROOT, 'examples')];
const CHECKS = [
  ['ruff', 'format', '--check', ...RUFF_FOLDERS],
  ['ruff', 'check', ...RUFF_FOLDERS],
  ['python', '-m', 'lint.check_internals'],
  ['python', '-m', 'lint.check_portability'],
  ['lint-imports', '--no-logo'],
  ['mypy'],
];

const { path, reason } = findPython();
if (path === undefined) fail(`the Python files were not checked: ${reason}`, process.env.CI === 'true' ? 1 : 0);

for (const [program, ...args] of CHECKS) {
  const { status, error } = spawnSync(join(dirname(path), program), args, { cwd: PYTHON_PACKAGE, stdio: 'inherit' });
  if (error) throw error;
  if (status !== 0) process.exitCode = 1;
}
