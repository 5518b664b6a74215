import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';

export const PROGRAMS = join(ROOT, 'tools/e2e/src/worker-conformance/programs');

/** The two ways in which the Python worker runs the handlers in `programs`: a description, and the arguments. */
export const PYTHON_FORMS = [
  ['def, one attempt a process', 'handlers hold_sync durable_sync --processes 2'],
  ['async def, two attempts in one process', 'handlers hold_async durable_async --processes 1 --concurrency 2'],
] as const;

/** Bundles a TypeScript file in `programs`, and returns the shell command that runs it. */
export function typeScriptCommand(file: string): string {
  return nodeCommand(join(PROGRAMS, file));
}

/**
 * Bundles a program with the client's source, and returns the shell command that runs it. The packages in `installed`
 * stay out of the bundle, and are loaded from the repository's node_modules.
 */
export function nodeCommand(path: string, installed: readonly string[] = []): string {
  const bundle = join(createWorkDirectory('synod-worker-'), 'worker.cjs');
  const args = [path, `--outfile=${bundle}`, '--bundle', '--platform=node', '--log-level=error'];
  execFileSync(join(ROOT, 'node_modules/.bin/esbuild'), [...args, ...installed.map((name) => `--external:${name}`)]);
  return `NODE_PATH=${quote(join(ROOT, 'node_modules'))} ${quote(process.execPath)} ${quote(bundle)}`;
}

/** Returns the path of a Python that has the package `synod`. If there is none, it prints why and returns undefined. */
export function findPython(): string | undefined {
  const lookup = spawnSync(process.execPath, [join(ROOT, 'tools/fetch/python.mjs')], { encoding: 'utf8' });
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
