// Finds a set of programs for tests. It takes them from the system if all are installed, and otherwise downloads them
// from the system's package archive without installing them.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { programInPath } from '../servers.mjs';
import { aptIn, unpackAll } from './apt.mjs';
import { ROOT } from './workspace.mjs';

/**
 * Prints the paths of `programs` as JSON, and under `libraries` a value for LD_LIBRARY_PATH. If that fails, it prints
 * the reason on stderr and sets the exit status 3.
 *
 * `programs` has each program's Debian package and its path in that package, and must include `busybox`. The libraries
 * that the packages in `librariesOf` need are downloaded too.
 */
export function printPrograms({ name, programs, librariesOf }) {
  const cache = join(ROOT, 'node_modules/.cache/synod', name.toLowerCase());
  try {
    const found = installedPrograms(programs) ?? cachedPrograms(cache, programs, librariesOf);
    process.stdout.write(`${JSON.stringify(found)}\n`);
  } catch (error) {
    const why = String(error.stderr || error.message)
      .trim()
      .split('\n')
      .at(-1);
    process.stderr.write(`${name} or one of its helpers is not installed, and fetching them failed: ${why}\n`);
    process.exitCode = 3;
  }
}

/** Returns undefined unless the system has all of the programs. */
function installedPrograms(programs) {
  const paths = Object.entries(programs).map(([name, [, path]]) => [name, programInPath(name) ?? `/${path}`]);
  const found = Object.fromEntries(paths);
  const isComplete = paths.every(([, path]) => existsSync(path)) && isStatic(found.busybox);
  return isComplete ? { ...found, libraries: '' } : undefined;
}

/** The test image holds busybox alone, so busybox must need no libraries. `ldd` fails on such a program. */
function isStatic(path) {
  return spawnSync('ldd', [path], { stdio: 'ignore' }).status === 1;
}

function cachedPrograms(cache, programs, librariesOf) {
  if (!existsSync(cache)) fetchPrograms(cache, programs, librariesOf);
  const paths = Object.entries(programs).map(([name, [, path]]) => [name, join(cache, path)]);
  const libraries = readdirSync('/usr/lib')
    .filter((name) => name.endsWith('-gnu'))
    .flatMap((name) => [join(cache, 'lib', name), join(cache, 'usr/lib', name)]);
  return { ...Object.fromEntries(paths), libraries: libraries.join(delimiter) };
}

/** Downloads the programs, and the libraries that they need and this system lacks. */
function fetchPrograms(cache, programs, librariesOf) {
  const work = mkdtempSync(join(tmpdir(), 'synod-programs-'));
  mkdirSync(join(cache, '..'), { recursive: true });
  const aside = mkdtempSync(`${cache}-`);
  try {
    const apt = aptIn(work);
    const plan = String(apt('install', '--simulate', '--no-install-recommends', ...librariesOf));
    // The pattern skips upgrades, whose lines have `[old version]` between the name and the parenthesis.
    const libraries = [...plan.matchAll(/^Inst (lib\S+) \(/gm)].map(([, name]) => name);
    apt('download', ...new Set(Object.values(programs).map(([name]) => name)), ...libraries);
    unpackAll(work, aside);
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    try {
      renameSync(aside, cache);
    } catch (error) {
      if (!existsSync(cache)) throw error;
    }
  } finally {
    for (const folder of [work, aside]) rmSync(folder, { recursive: true, force: true });
  }
}
