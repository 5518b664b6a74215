import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';

export const PROGRAMS = join(ROOT, 'e2e/src/worker-conformance/programs');

/** Bundles a TypeScript file in `programs`, and returns the shell command that runs it. */
export function typeScriptCommand(file: string): string {
  const bundle = join(createWorkDirectory('synod-worker-'), 'worker.cjs');
  const args = [join(PROGRAMS, file), `--outfile=${bundle}`, '--bundle', '--platform=node', '--log-level=error'];
  execFileSync(join(ROOT, 'node_modules/.bin/esbuild'), args);
  return `${quote(process.execPath)} ${quote(bundle)}`;
}

/** Returns the path of a Python that has the package `synod`. If there is none, it prints why and returns undefined. */
export function findPython(): string | undefined {
  const lookup = spawnSync(process.execPath, [join(ROOT, 'tools/python.mjs')], { encoding: 'utf8' });
  if (lookup.status === 0) return lookup.stdout.trim();
  process.stderr.write(`skipped: tests of the Python worker: ${lookup.stderr}`);
  return undefined;
}

/** Returns the shell command that runs the Python worker with these arguments, and with the modules in `folder`. */
export function pythonCommand(python: string, folder: string, args: string): string {
  return `PYTHONPATH=${quote(folder)} ${quote(python)} -m synod worker ${args} --id "$WORKER_ID"`;
}

function quote(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
