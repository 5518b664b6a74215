// node tools/python.mjs: prints the path of a Python with grpcio-tools, for the tests of the Python client and worker.
// It tries SYNOD_TEST_PYTHON, python3 in the PATH and in /usr/bin (Debian's package python3-grpc-tools), and the cache.
// Then it creates a virtual environment in the cache, from pip's configured index. If all that fails, it prints the
// reason on stderr and exits with status 3.
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './lib/workspace.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod');
const PACKAGES = ['grpcio', 'grpcio-tools'];
const INSTALL_TIMEOUT_MS = 120_000;

/** Finds a Python interpreter that has the gRPC packages. Returns `{ path }`, or `{ reason }` if none is available. */
export function findPython() {
  const given = process.env.SYNOD_TEST_PYTHON;
  if (given) return hasGrpc(given) ? { path: given } : { reason: `SYNOD_TEST_PYTHON=${given} has no grpcio-tools` };
  const folder = join(CACHE, 'python');
  const cached = join(folder, 'bin/python');
  const found = ['python3', '/usr/bin/python3', cached].find(hasGrpc);
  if (found) return { path: found };
  // Remove any incomplete environment that an interrupted run left behind.
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(CACHE, { recursive: true });
  const failure =
    failureOf('python3', ['-m', 'venv', folder]) ??
    failureOf(cached, ['-m', 'pip', 'install', '--quiet', '--no-compile', '--only-binary', ':all:', ...PACKAGES]);
  if (failure === undefined && hasGrpc(cached)) return { path: cached };
  rmSync(folder, { recursive: true, force: true });
  return { reason: `no Python with grpcio-tools, and installing it failed: ${failure ?? 'it does not run here'}` };
}

function hasGrpc(python) {
  const check = ['-c', 'import grpc, grpc_tools.protoc'];
  return spawnSync(python, check, { stdio: 'ignore', timeout: 60_000 }).status === 0;
}

/** Runs a command. Returns undefined on success, or else the last line of its output. */
function failureOf(command, args) {
  const { status, error, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8', timeout: INSTALL_TIMEOUT_MS });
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
