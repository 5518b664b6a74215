// Downloads and unpacks Debian packages without installing them. apt gets its own lists and caches, so the system is
// unchanged.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached } from './cache.mjs';

const TIMEOUT_MS = 120_000;

/** Like `cached`, for packages whose versions depend on the release of this system. */
export function cachedForSystem(name, key, create) {
  return cached(name, [readFileSync('/etc/os-release', 'utf8'), key], create);
}

/**
 * Updates the package lists, and returns a function that runs `apt-get` with its state in the folder `work`. `options`
 * are apt configuration settings, for example to use other sources than the system's.
 */
export function aptIn(work, options = []) {
  for (const folder of ['lists/partial', 'cache/archives/partial']) mkdirSync(join(work, folder), { recursive: true });
  const all = [
    ...options,
    `Dir::State::lists=${join(work, 'lists')}`,
    `Dir::Cache=${join(work, 'cache')}`,
    'Acquire::Languages=none',
    'APT::Sandbox::User=root',
    'Debug::NoLocking=true',
  ].flatMap((option) => ['-o', option]);
  const apt = (...args) =>
    execFileSync('apt-get', ['-q', '-y', ...all, ...args], {
      cwd: work,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: TIMEOUT_MS,
    });
  apt('update');
  return apt;
}

/** Unpacks every .deb file in `folder` into `tree`. */
export function unpackAll(folder, tree) {
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.deb')))
    execFileSync('dpkg', ['-x', join(folder, file), tree], { stdio: ['ignore', 'pipe', 'pipe'] });
}
