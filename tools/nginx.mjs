// node tools/nginx.mjs: prints the path of an nginx for the tests. It tries the PATH and the cache, and then downloads
// nginx from the system's package archive without installing it. If all that fails, it prints the reason on stderr and
// exits with status 3.
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';
import { programInPath, runs } from './servers.mjs';

const CACHED = join(ROOT, 'node_modules/.cache/synod/nginx');

/** Returns the path of an nginx that runs. Throws if there is none. */
function findNginx() {
  const inPath = programInPath('nginx');
  if (inPath !== undefined && runs(inPath, ['-v'])) return inPath;
  if (!existsSync(CACHED)) fetchNginx();
  if (!runs(CACHED, ['-v'])) throw new Error('the fetched nginx does not run on this machine');
  return CACHED;
}

/** Keeps only the program, which has the modules that the tests need built in. */
function fetchNginx() {
  mkdirSync(dirname(CACHED), { recursive: true });
  const work = mkdtempSync(`${CACHED}-`);
  try {
    aptIn(work)('download', 'nginx');
    unpackAll(work, join(work, 'tree'));
    renameSync(join(work, 'tree/usr/sbin/nginx'), CACHED);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

try {
  process.stdout.write(`${findNginx()}\n`);
} catch (error) {
  const why = String(error.stderr || error.message)
    .trim()
    .split('\n')
    .at(-1);
  process.stderr.write(`no nginx in the PATH, and fetching it failed: ${why}\n`);
  process.exitCode = 3;
}
