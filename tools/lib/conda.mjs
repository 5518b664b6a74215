// Installs conda-forge's packages into the cache, for tests that need a program.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { programInPath } from '../servers.mjs';
import { ROOT } from './workspace.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod');

/**
 * Installs the packages under this name, unless they are cached. Returns the folder of their programs as `{ path }`,
 * or `{ reason }` if they are unavailable.
 */
export function installFromConda(name, packages) {
  const folder = join(CACHE, name);
  const path = join(folder, 'bin');
  if (existsSync(path)) return { path };
  if (programInPath('micromamba') === undefined) return { reason: 'micromamba is not in the PATH' };
  try {
    install(folder, packages);
    return { path };
  } catch (error) {
    const lines = String(error.stderr || error.message).trim();
    return { reason: `installing ${packages.join(', ')} failed: ${lines.split('\n').at(-1)}` };
  }
}

function install(folder, packages) {
  mkdirSync(CACHE, { recursive: true });
  const aside = mkdtempSync(`${folder}-`);
  try {
    const prefix = join(aside, 'prefix');
    const options = ['--yes', '--quiet', '--no-pyc', '--prefix', prefix, '--relocate-prefix', folder];
    execFileSync('micromamba', ['create', ...options, '--channel', 'conda-forge', ...packages], { stdio: 'pipe' });
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    renameSync(prefix, folder);
  } catch (error) {
    // A concurrent run may have filled the cache first.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(aside, { recursive: true, force: true });
  }
}
