import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@synod/e2e';

const REQUIREMENTS = join(ROOT, 'tools/peers/requirements.txt');
const CACHE = join(ROOT, 'node_modules/.cache/synod/peers');

/** Installs a checkout's Python library into its cache, unless it is there. Returns the path of a Python that has it. */
export function installSynod(checkout: string): string {
  return run(process.execPath, [join(realpathSync(checkout), 'tools/python.mjs')]).trim();
}

/** Installs Celery and RQ for this Python into the cache, unless they are there. Returns their folder. */
export function installPeerPackages(python: string): string {
  const digest = createHash('sha256').update(python).update(readFileSync(REQUIREMENTS)).digest('hex');
  const peerPackages = join(CACHE, `python-${digest.slice(0, 12)}`);
  if (!existsSync(peerPackages)) {
    process.stderr.write('synod: installing the Python packages to compare with …\n');
    const unfinished = `${peerPackages}.partial`;
    rmSync(unfinished, { recursive: true, force: true });
    run(python, ['-m', 'pip', 'install', '--disable-pip-version-check', '-r', REQUIREMENTS, '--target', unfinished]);
    renameSync(unfinished, peerPackages);
  }
  return peerPackages;
}

function run(command: string, args: readonly string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}
