// node tools/promtool.mjs: prints the path of Prometheus' promtool for the tests. It tries the PATH and the cache, and
// then downloads promtool from the system's package archive without installing it. If all that fails, it prints the
// reason on stderr and exits with status 3.
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';
import { programInPath, runs } from './servers.mjs';

const CACHED = join(ROOT, 'node_modules/.cache/synod/promtool');

function findPromtool() {
  const inPath = programInPath('promtool');
  if (inPath !== undefined && runs(inPath, ['--version'])) return inPath;
  if (!existsSync(CACHED)) fetchPromtool();
  if (!runs(CACHED, ['--version'])) throw new Error('the fetched promtool does not run on this machine');
  return CACHED;
}

function fetchPromtool() {
  const work = mkdtempSync(join(tmpdir(), 'synod-promtool-'));
  try {
    const apt = aptIn(work);
    // Debian 12 has promtool in the package of Prometheus. Later releases have a separate package.
    try {
      apt('download', 'promtool');
    } catch {
      apt('download', 'prometheus');
    }
    unpackAll(work, join(work, 'tree'));
    mkdirSync(dirname(CACHED), { recursive: true });
    // Rename into place, so that a concurrent run sees either the complete program or none.
    const aside = `${CACHED}-${process.pid}`;
    copyFileSync(join(work, 'tree/usr/bin/promtool'), aside);
    renameSync(aside, CACHED);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

try {
  process.stdout.write(`${findPromtool()}\n`);
} catch (error) {
  const why = String(error.stderr || error.message)
    .trim()
    .split('\n')
    .at(-1);
  process.stderr.write(`no promtool in the PATH, and fetching it failed: ${why}\n`);
  process.exitCode = 3;
}
