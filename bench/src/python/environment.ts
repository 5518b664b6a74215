import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@synod/e2e';

const REQUIREMENTS = join(ROOT, 'tools/peers/requirements.txt');
const CACHE = join(ROOT, 'node_modules/.cache/synod/peers');

export interface PythonEnvironment {
  /** The path of a Python that has the package `synod`. All systems run on it. */
  readonly python: string;
  /** The folder with Celery and RQ. */
  readonly peerPackages: string;
}

/** Installs Synod's Python library, Celery and RQ into the cache, unless they are there. */
export function installPython(): PythonEnvironment {
  const python = run(process.execPath, [join(ROOT, 'tools/python.mjs')]).trim();
  const digest = createHash('sha256').update(python).update(readFileSync(REQUIREMENTS)).digest('hex');
  const peerPackages = join(CACHE, `python-${digest.slice(0, 12)}`);
  if (!existsSync(peerPackages)) {
    process.stderr.write('synod: installing the Python packages to compare with …\n');
    const unfinished = `${peerPackages}.partial`;
    rmSync(unfinished, { recursive: true, force: true });
    run(python, ['-m', 'pip', 'install', '--disable-pip-version-check', '-r', REQUIREMENTS, '--target', unfinished]);
    renameSync(unfinished, peerPackages);
  }
  return { python, peerPackages };
}

function run(command: string, args: readonly string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}
