import { execFileSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT } from './processes.js';

const UV_VERSION = '0.13.15';
const CACHE = join(ROOT, 'node_modules/.cache/synod');
const PYTHON = process.env['SYNOD_TEST_PYTHON'] || 'python3';

/**
 * Installs uv from pip's configured index, unless it is cached. Returns the variables with which a process finds uv,
 * and uv finds its cache and the tests' Python. Throws if the installation fails.
 */
export function installUv(): Readonly<Record<string, string>> {
  const folder = join(CACHE, `uv-${UV_VERSION}`);
  if (!existsSync(folder)) {
    // The folder gets its name last, so the next run repeats an installation that was interrupted.
    const partial = `${folder}.partial`;
    rmSync(partial, { recursive: true, force: true });
    const args = ['-m', 'pip', 'install', '--no-compile', '--target', partial, `uv==${UV_VERSION}`];
    execFileSync(PYTHON, args, { stdio: 'pipe' });
    renameSync(partial, folder);
  }
  const python = execFileSync(PYTHON, ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  return {
    PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter),
    UV_CACHE_DIR: join(CACHE, 'uv-cache'),
    UV_PYTHON: python.trim(),
    UV_PYTHON_DOWNLOADS: 'never',
    // Without cached bytecode, each start of dbt takes several times as long.
    PYTHONDONTWRITEBYTECODE: '',
  };
}
