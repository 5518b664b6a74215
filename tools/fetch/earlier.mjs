// node tools/fetch/earlier.mjs COMMIT [--deb]: builds the coordinator, the worker agent, the CLI, the client library
// and the state machine of an earlier commit for the upgrade tests and the fuzzer, or its packages with `--deb`, and
// prints their folder. If the commit is missing, as in a shallow clone, it prints the reason on stderr and exits with
// status 3.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { cached } from '../lib/cache.mjs';
import { PROGRAMS } from '../lib/packing.mjs';
import { ROOT, readJson } from '../lib/workspace.mjs';

const APPS = ['coordinator', 'worker-agent', 'cli'];

// Where each script is in `tools`: first today's path, and then that of the commits up to 0.8.
const BUNDLE = ['build/bundle.mjs', 'bundle.mjs'];
const PACK_PROGRAM = ['packaging/program.mjs', 'package.mjs'];
const PACK_DEB = ['packaging/deb.mjs', 'package-deb.mjs'];

const [commit, option] = process.argv.slice(2);
const wantsDeb = option === '--deb';
const lookup = spawnSync('git', ['rev-parse', '--verify', `${commit}^{commit}`], { cwd: ROOT, encoding: 'utf8' });
if (lookup.status !== 0) {
  process.stderr.write(`commit ${commit} is not in this clone: git fetch --unshallow\n`);
  process.exit(3);
}
const thisScript = readFileSync(import.meta.filename, 'utf8');
process.stdout.write(`${cached('earlier', [lookup.stdout, wantsDeb, thisScript], build)}\n`);

function build({ tree, work }) {
  const sources = join(work, 'sources');
  mkdirSync(sources);
  const archive = execFileSync('git', ['archive', commit], { cwd: ROOT, stdio: 'pipe', maxBuffer: Infinity });
  execFileSync('tar', ['-x', '-C', sources], { input: archive, stdio: 'pipe' });
  providePackages(sources);
  renameSync(wantsDeb ? buildDeb(sources) : buildApps(sources), tree);
}

function buildApps(sources) {
  for (const app of APPS) runTool(sources, BUNDLE, app);
  bundleLibrary(sources, 'client.cjs', "export * from './index.ts';");
  // The backend gets a copy of BullMQ of its own, so that a test can use it beside the current backend.
  if (existsSync(join(sources, 'libs/client/src/bullmq.ts'))) {
    bundleLibrary(sources, 'bullmq.cjs', "export * from './bullmq.ts'; export * from 'bullmq';");
  }
  // The state machine comes with the codecs of its commands and checkpoints.
  bundleLibrary(sources, 'jobs.cjs', "export * from '@synod/jobs'; export * as contracts from '@synod/contracts';");
  return join(sources, 'dist/apps');
}

function bundleLibrary(sources, file, contents) {
  buildSync({
    stdin: { contents, resolveDir: join(sources, 'libs/client/src') },
    outfile: join(sources, 'dist/apps', file),
    bundle: true,
    platform: 'node',
    keepNames: true,
    logLevel: 'error',
  });
}

function buildDeb(sources) {
  for (const app of PROGRAMS) runTool(sources, BUNDLE, app);
  runTool(sources, PACK_PROGRAM, 'cli');
  runTool(sources, PACK_DEB);
  return join(sources, 'dist/packages');
}

function runTool(sources, paths, ...args) {
  const script = paths.map((path) => join(sources, 'tools', path)).find(existsSync);
  execFileSync(process.execPath, [script, ...args], { stdio: 'pipe' });
}

/**
 * Gives the old sources a node_modules. It takes this checkout's packages if all needed versions are there, and
 * otherwise runs the slower `npm ci`. Packages that may be bundled are copied, because a bundle names their real paths.
 */
function providePackages(sources) {
  const installed = packagesOf(join(ROOT, 'node_modules/.package-lock.json'));
  const places = new Map(installed.map(({ id, path }) => [id, path]));
  const wanted = packagesOf(join(sources, 'package-lock.json'));
  if (wanted.some(({ id, link, dev, optional, peer }) => !places.has(id) && !(link || dev || optional || peer))) {
    execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: sources, stdio: 'pipe' });
    return;
  }
  for (const { id, path, link, dev, resolved } of wanted) {
    // Skip nested packages, which come with the package that contains them.
    if (path.split('node_modules/').length !== 2) continue;
    mkdirSync(dirname(join(sources, path)), { recursive: true });
    const source = link ? join(sources, resolved) : join(ROOT, places.get(id) ?? path);
    if (link || dev || !places.has(id)) symlinkSync(source, join(sources, path));
    else cpSync(source, join(sources, path), { recursive: true, verbatimSymlinks: true });
  }
}

/** The entries of a lock file, each with its `path` and with `NAME@VERSION` as its `id`. */
function packagesOf(lockFile) {
  return Object.entries(readJson(lockFile).packages)
    .filter(([path]) => path.includes('node_modules/'))
    .map(([path, entry]) => ({ ...entry, path, id: `${path.split('node_modules/').at(-1)}@${entry.version}` }));
}
