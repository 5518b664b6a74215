// node tools/fetch/python.mjs: prints the path of a Python that has this checkout's sdks/python (editable) and its
// development tools. It is created from SYNOD_TEST_PYTHON or python3 and from pip's configured index. If that fails,
// the script prints the reason on stderr and exits with status 3.
//
// There are two virtual environments. The one in the user's cache has the packages of requirements-dev.txt, and all
// checkouts share it. The one in the checkout has only sdks/python, and finds the other packages through a .pth file.
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { cached, causeOf } from '../lib/cache.mjs';
import { PYTHON_PACKAGE, ROOT } from '../lib/workspace.mjs';

const REQUIREMENTS = join(PYTHON_PACKAGE, 'requirements-dev.txt');
const PROJECT = join(PYTHON_PACKAGE, 'pyproject.toml');
const CHECKOUT_CACHE = join(ROOT, 'node_modules/.cache/synod');
const INSTALL_TIMEOUT_MS = 600_000;
const PRINT_IDENTITY = 'import sys; assert sys.version_info >= (3, 10); print(sys.base_prefix, sys.version)';
const PRINT_SITE_PACKAGES = 'import sysconfig; print(sysconfig.get_path("purelib"))';

/** Many images turn off Python's cache of bytecode. Every process that a test starts would then compile its libraries. */
export const CACHED_BYTECODE = { PYTHONDONTWRITEBYTECODE: '' };

/**
 * pytest's arguments for a run in several processes. Each process starts clusters of its own, so at most four processes
 * run. A file's tests stay in one process, so that its fixtures are set up only once.
 */
export const PARALLEL_PYTEST = [`--numprocesses=${Math.min(4, availableParallelism() + 1)}`, '--dist=loadfile'];

/** Creates the virtual environments, unless they are cached. Returns `{ path }`, or `{ reason }` if that fails. */
export function findPython() {
  const base = process.env.SYNOD_TEST_PYTHON || 'python3';
  const identity = spawnSync(base, ['-c', PRINT_IDENTITY], { encoding: 'utf8' });
  if (identity.status !== 0) return { reason: `${base} is missing or older than 3.10: set SYNOD_TEST_PYTHON` };

  try {
    const shared = cached('python', [identity.stdout, readFileSync(REQUIREMENTS, 'utf8')], ({ tree }) => {
      run(base, '-m', 'venv', tree);
      run(pythonIn(tree), '-m', 'pip', 'install', '--no-compile', '-r', REQUIREMENTS);
    });
    const key = [shared, PYTHON_PACKAGE, readFileSync(PROJECT, 'utf8')];
    const own = cached('python', key, (places) => createOwnEnvironment(base, shared, places), CHECKOUT_CACHE);
    return { path: pythonIn(own) };
  } catch (error) {
    return { reason: `installing the Python packages failed: ${causeOf(error)}` };
  }
}

function createOwnEnvironment(base, shared, { tree, folder }) {
  run(base, '-m', 'venv', '--without-pip', tree);
  const link = `import site; site.addsitedir(${JSON.stringify(sitePackagesOf(shared))})\n`;
  writeFileSync(join(sitePackagesOf(tree), 'shared-packages.pth'), link);
  run(pythonIn(tree), '-m', 'pip', 'install', '--no-build-isolation', '--editable', PYTHON_PACKAGE);

  for (const name of readdirSync(join(shared, 'bin'))) {
    const target = join(tree, 'bin', name);
    // The activation scripts name the temporary folder in which the environment is created.
    if (/^activate/i.test(name)) rmSync(target, { force: true });
    else if (!existsSync(target)) addProgram(join(shared, 'bin', name), target, pythonIn(folder));
  }
}

/** Makes a shared program available at `target`. A script, such as `celery`, must run in the checkout's Python. */
function addProgram(program, target, python) {
  const isScript = readFileSync(program).toString('latin1', 0, 2) === '#!';
  if (isScript) writeFileSync(target, `#!/bin/sh\nexec "${python}" "${program}" "$@"\n`, { mode: 0o755 });
  else symlinkSync(program, target);
}

function pythonIn(environment) {
  return join(environment, 'bin/python');
}

function sitePackagesOf(environment) {
  return run(pythonIn(environment), '-c', PRINT_SITE_PACKAGES).trim();
}

function run(command, ...args) {
  const env = { ...process.env, PIP_DISABLE_PIP_VERSION_CHECK: '1' };
  return execFileSync(command, args, { encoding: 'utf8', env, stdio: 'pipe', timeout: INSTALL_TIMEOUT_MS });
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const { path, reason } = findPython();
  if (path) process.stdout.write(`${path}\n`);
  else {
    process.stderr.write(`${reason}\n`);
    process.exitCode = 3;
  }
}
