// Finds a program for the tests that consists of one file in a Debian package.
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { programInPath, runs } from '../servers.mjs';
import { aptIn, unpackAll } from './apt.mjs';
import { ROOT } from './workspace.mjs';

/**
 * Prints the path of the program that is at `file` in the package. It tries the PATH and the cache, and then downloads
 * the package without installing it. If all that fails, it prints the reason on stderr and sets the exit status 3.
 */
export function printProgram(packageName, file) {
  try {
    process.stdout.write(`${findProgram(packageName, file)}\n`);
  } catch (error) {
    const why = String(error.stderr || error.message)
      .trim()
      .split('\n')
      .at(-1);
    process.stderr.write(`no ${basename(file)} in the PATH, and fetching it failed: ${why}\n`);
    process.exitCode = 3;
  }
}

function findProgram(packageName, file) {
  const name = basename(file);
  const inPath = programInPath(name);
  if (inPath !== undefined && runs(inPath, ['-v'])) return inPath;
  const cached = join(ROOT, 'node_modules/.cache/synod', name);
  if (!existsSync(cached)) fetchProgram(packageName, file, cached);
  if (!runs(cached, ['-v'])) throw new Error(`the fetched ${name} does not run on this machine`);
  return cached;
}

function fetchProgram(packageName, file, cached) {
  mkdirSync(dirname(cached), { recursive: true });
  const work = mkdtempSync(`${cached}-`);
  try {
    aptIn(work)('download', packageName);
    unpackAll(work, join(work, 'tree'));
    renameSync(join(work, 'tree', file), cached);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
