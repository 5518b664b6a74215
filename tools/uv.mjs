// Usage: node tools/uv.mjs
// Installs uv from pip's configured index, unless it is cached. Prints, as JSON, the variables with which a process
// finds uv and uv finds its cache.
import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './lib/workspace.mjs';

const UV_VERSION = '0.13.15';
const CACHE = join(ROOT, 'node_modules/.cache/synod');

/** Returns the variables for a process that runs uv. Throws if the installation fails. */
export function installUv(python = process.env.SYNOD_TEST_PYTHON || 'python3') {
  const folder = join(CACHE, `uv-${UV_VERSION}`);
  if (!existsSync(folder)) {
    // The folder gets its name last, so the next run repeats an installation that was interrupted.
    const partial = `${folder}.partial`;
    rmSync(partial, { recursive: true, force: true });
    const args = ['-m', 'pip', 'install', '--no-compile', '--target', partial, `uv==${UV_VERSION}`];
    execFileSync(python, args, { stdio: 'pipe' });
    renameSync(partial, folder);
  }
  return {
    PATH: [join(folder, 'bin'), process.env.PATH].join(delimiter),
    UV_CACHE_DIR: join(CACHE, 'uv-cache'),
    UV_PYTHON_DOWNLOADS: 'never',
  };
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  process.stdout.write(`${JSON.stringify(installUv())}\n`);
}
