// Builds and runs the simulator with a mutant (a deliberately injected bug) applied.
import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import { NATIVE_PACKAGES } from '../build/bundle-assets.mjs';
import { ROOT } from '../lib/workspace.mjs';
import { replaceFiles } from './replace-files.cjs';

/**
 * How long the simulation of one random seed may take before it is assumed to loop forever. The slowest world needs
 * about a minute on an idle machine, and must also finish on a busy one.
 */
const SEED_TIMEOUT_MS = 600_000;

/**
 * Bundles the entry point of the simulation named `world`, and returns the bundle's path. `files` maps absolute paths
 * to text that replaces the file on disk.
 */
export async function bundleSimulation(world, files, folder) {
  mkdirSync(folder, { recursive: true });
  const outfile = join(folder, `${world}.cjs`);
  const loaded = new Set();
  await build({
    entryPoints: [join(ROOT, `tools/mutants/drivers/${driverOf(world)}.mjs`)],
    define: { 'process.env.WORLD': JSON.stringify(world) },
    outfile,
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    logLevel: 'silent',
    external: NATIVE_PACKAGES,
    plugins: [replaceFiles(files, loaded)],
  });
  const missing = Object.keys(files).filter((path) => !loaded.has(path));
  if (missing.length > 0) throw new Error(`the simulator's world ${world} does not contain ${missing.join(', ')}`);
  return outfile;
}

function driverOf(world) {
  if (world === 'consensus') return world;
  return world.endsWith('fuzzer') ? 'fuzzer' : 'scheduler';
}

/**
 * Runs a bundled simulator once for each random seed from `first` to `last`, and stops at the first failure. A run that
 * hangs or crashes counts as failed. Resolves with `{ seeds, failure }`: `seeds` is how many runs were made, and
 * `failure` is undefined or `{ seed, invariant, detail }`.
 */
export function runSeeds(bundle, { first, last, faultFree = false, seedTimeoutMs = SEED_TIMEOUT_MS }) {
  return new Promise((resolve, reject) => {
    const args = [
      '--max-old-space-size=1024',
      bundle,
      String(first),
      String(last),
      ...(faultFree ? ['faultFree'] : []),
    ];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    let seed = first - 1;
    let failure;
    let stderr = '';
    let timer;
    const watch = () => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        failure = { seed: seed + 1, invariant: 'a run ends', detail: `no end after ${seedTimeoutMs / 1000} s` };
        child.kill('SIGKILL');
      }, seedTimeoutMs);
    };
    watch();
    createInterface({ input: child.stdout }).on('line', (line) => {
      const outcome = JSON.parse(line);
      seed = outcome.seed;
      if (outcome.failure !== null) failure = { seed, ...named(outcome.failure) };
      watch();
    });
    child.stderr.on('data', (chunk) => (stderr += chunk));
    child.on('error', reject);
    child.on('close', (code) => {
      clearTimeout(timer);
      if (code !== 0 && failure === undefined) {
        failure = { seed: seed + 1, invariant: 'the process lives', detail: reasonOf(stderr) };
      }
      resolve({ seeds: (failure?.seed ?? seed) - first + 1, failure });
    });
  });
}

/**
 * Returns a name for a simulation's failure, normally the name of the violated invariant. For a failed assertion in the
 * product's code, the name is taken from the first line of `detail`, the stack trace.
 */
function named({ invariant, detail }) {
  const [headline = ''] = detail.split('\n');
  const match = /^(?:InvariantViolation|Error|TypeError|RangeError): (.*)$/.exec(headline);
  if (match === null) return { invariant, detail: headline };
  return { invariant: invariant === 'InvariantViolation' ? match[1] : headline, detail: headline };
}

/**
 * Extracts the error message from the stderr of a crashed Node process, skipping the source line that Node prints
 * first.
 */
function reasonOf(text) {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.find((line) => line !== '') ?? 'no message';
}
