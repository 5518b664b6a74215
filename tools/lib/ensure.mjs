// Setup for every npm script: checks the Node version, installs packages and builds apps. It may import only Node
// built-ins.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, readJson } from './workspace.mjs';

const MIN_NODE_20 = [20, 19];

/** Exits with a clear message unless this is Node 20 (20.19 or later), or Node 22 or later. */
export function requireNode(version = process.versions.node) {
  const [major, minor] = version.split('.').map(Number);
  const fine = major >= 22 || (major === MIN_NODE_20[0] && minor >= MIN_NODE_20[1]);
  if (fine) return;
  fail(`Synod needs Node 22 or later, or Node 20 from 20.19; this is Node ${version}. Install Node 26.`);
}

/** Prints an error message and exits. */
export function fail(message, status = 1) {
  process.stderr.write(`synod: ${message}\n`);
  process.exit(status);
}

/** Whether node_modules matches the lock file, according to npm's own record of what it installed. */
function isInstalled(folder) {
  const { packages } = readJson(join(folder, 'package-lock.json'));
  const record = join(folder, 'node_modules/.package-lock.json');
  if (!existsSync(record)) return false;
  const installed = readJson(record).packages;
  return Object.entries(packages).every(([path, wanted]) => {
    if (!path.startsWith('node_modules/') && !path.includes('/node_modules/')) return true;
    if (wanted.link) return installed[path]?.link === true && installed[path].resolved === wanted.resolved;
    if (installed[path] === undefined) return wanted.optional === true || wanted.peer === true;
    return installed[path].version === wanted.version;
  });
}

/** Runs `npm ci` in a folder, unless its installed packages already match the lock file. */
export function install(folder = ROOT) {
  if (isInstalled(folder)) return;
  process.stderr.write('synod: installing packages (npm ci) …\n');
  const { status, error } = spawnSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], {
    cwd: folder,
    stdio: ['ignore', 2, 2],
  });
  if (error) fail(`npm could not be run: ${error.message}`);
  if (status !== 0) fail('npm ci failed: see its messages above.');
}

export const NX = join(ROOT, 'node_modules/nx/dist/bin/nx.js');

/** Makes nx run without a daemon and print plain text. */
export const NX_ENV = {
  NX_DAEMON: 'false',
  NX_TUI: 'false',
  NX_ISOLATE_PLUGINS: 'false',
  NX_USE_LOCAL: 'true',
  FORCE_COLOR: '0',
};

/** Runs nx and returns `{ status, output }`. With `quiet`, its output is shown only if it fails. */
export async function nx(args, { quiet = false, env = {}, ...options } = {}) {
  const result = await run(process.execPath, [NX, ...args], { ...options, quiet, env: { ...NX_ENV, ...env } });
  if (quiet && result.status !== 0) process.stderr.write(result.output);
  return result;
}

/**
 * Runs a program without standard input and returns `{ status, output }`. The status is 1 if a signal ended it.
 * Its output is also shown, unless `quiet` is set; `stdout: false` hides only its standard output.
 */
export function run(program, args, { quiet = false, stdout = !quiet, env = {}, cwd = ROOT } = {}) {
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd, env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
    const chunks = [];
    const collect = (show, stream) => (chunk) => {
      chunks.push(chunk);
      if (show) stream.write(chunk);
    };
    child.stdout.on('data', collect(stdout, process.stdout));
    child.stderr.on('data', collect(!quiet, process.stderr));
    child.on('error', (error) => resolve({ status: 127, output: `${program}: ${error.message}\n` }));
    child.on('close', (code) => resolve({ status: code ?? 1, output: Buffer.concat(chunks).toString() }));
  });
}

/** Checks the Node version, installs packages and builds the named projects. nx skips projects that are up to date. */
export async function ensure({ builds = [] } = {}) {
  requireNode();
  install();
  if (builds.length === 0) return;
  const { status } = await nx(['run-many', '-t', 'build', '-p', builds.join(','), '--output-style=static'], {
    quiet: true,
  });
  if (status !== 0) fail('the build failed: see its messages above.');
}

export const appMain = (app) => join(ROOT, 'dist/apps', app, 'main.cjs');
