import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@synod/e2e';

/** Installs a checkout's Python library into its cache, unless it is there. Returns the path of a Python that has it. */
export function installSynod(checkout: string): string {
  const tools = join(realpathSync(checkout), 'tools');
  // Checkouts before 0.8 have no folder `fetch`.
  const folder = existsSync(join(tools, 'fetch')) ? join(tools, 'fetch') : tools;
  return run(process.execPath, [join(folder, 'python.mjs')]).trim();
}

/** Installs Celery and RQ for this Python into the cache, unless they are there. Returns their folder. */
export function installPeerPackages(python: string): string {
  return run(process.execPath, [join(ROOT, 'tools/fetch/python-peers.mjs'), python]).trim();
}

function run(command: string, args: readonly string[]): string {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}
