// node tools/python.mjs: prints the path of a Python that has sdks/python (editable) and its development tools.
// It is a virtual environment in the cache, created from SYNOD_TEST_PYTHON or python3 and from pip's configured index.
// If it can't be created, the script prints the reason on stderr and exits with status 3.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { PYTHON_PACKAGE, ROOT } from './lib/workspace.mjs';

const REQUIREMENTS = join(PYTHON_PACKAGE, 'requirements-dev.txt');
const CACHE = join(ROOT, 'node_modules/.cache/synod');
const INSTALL_TIMEOUT_MS = 600_000;
const PRINT_VERSION = 'import platform, sys; assert sys.version_info >= (3, 10); print(platform.python_version())';

/** Many images turn off Python's cache of bytecode. Every process that a test starts would then compile its libraries. */
export const CACHED_BYTECODE = { PYTHONDONTWRITEBYTECODE: '' };

/** pytest's arguments for a run in several processes. Each process starts clusters of its own, so at most four processes run. */
export const PARALLEL_PYTEST = [`--numprocesses=${Math.min(4, availableParallelism() + 1)}`, '--dist=worksteal'];

/** Creates or updates the virtual environment. Returns its Python as `{ path }`, or `{ reason }` if that fails. */
export function findPython() {
  const base = process.env.SYNOD_TEST_PYTHON || 'python3';
  const version = spawnSync(base, ['-c', PRINT_VERSION], { encoding: 'utf8' });
  if (version.status !== 0) return { reason: `${base} is missing or older than 3.10: set SYNOD_TEST_PYTHON` };

  const folder = join(CACHE, `python-${version.stdout.trim()}`);
  const path = join(folder, 'bin/python');
  // The stamp is written last, so the next run completes an installation that was interrupted.
  const stamp = join(folder, 'installed.sha256');
  const digest = digestOfInputs();
  if (existsSync(path) && existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return { path };

  const failure =
    failureOf(base, ['-m', 'venv', folder]) ??
    failureOf(path, ['-m', 'pip', 'install', '--no-compile', '-r', REQUIREMENTS, '--editable', PYTHON_PACKAGE]);
  if (failure !== undefined) return { reason: `installing the Python packages failed: ${failure}` };
  writeFileSync(stamp, digest);
  return { path };
}

function digestOfInputs() {
  return createHash('sha256')
    .update(PYTHON_PACKAGE)
    .update(readFileSync(REQUIREMENTS))
    .update(readFileSync(join(PYTHON_PACKAGE, 'pyproject.toml')))
    .digest('hex');
}

/** Runs a command. Returns undefined on success, or else the last line of its output. */
function failureOf(command, args) {
  const { status, error, stdout, stderr } = spawnSync(command, args, {
    encoding: 'utf8',
    env: { ...process.env, PIP_DISABLE_PIP_VERSION_CHECK: '1' },
    timeout: INSTALL_TIMEOUT_MS,
  });
  if (status === 0) return undefined;
  const lastLine = `${stdout ?? ''}${stderr ?? ''}`.trim().split('\n').at(-1);
  return error?.message ?? (lastLine || `${command} ended with status ${status}`);
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const { path, reason } = findPython();
  if (path) process.stdout.write(`${path}\n`);
  else {
    process.stderr.write(`${reason}\n`);
    process.exitCode = 3;
  }
}
