// node tools/postgres.mjs: prints the folder with the programs of a Postgres for the tests, or exits with status 3 if it
// can't get one. It takes Debian's package if that is installed, and otherwise downloads it without installing it.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod/postgres');
/** Only just-in-time compilation needs these large libraries, and the tests turn it off. */
const JIT_LIBRARIES = /^lib(llvm|z3)/;

/** Returns the folder of the server's programs in a tree of Debian packages, or undefined if it has none. */
function programsIn(tree) {
  const versions = join(tree, 'usr/lib/postgresql');
  if (!existsSync(versions)) return undefined;
  const folders = readdirSync(versions).map((version) => join(versions, version, 'bin'));
  return folders.findLast((folder) => existsSync(join(folder, 'postgres')));
}

/** Downloads the server, and the libraries that it needs and this system lacks. */
function fetchPrograms() {
  mkdirSync(dirname(CACHE), { recursive: true });
  const work = mkdtempSync(`${CACHE}-`);
  try {
    const apt = aptIn(work);
    const plan = String(apt('install', '--simulate', '--no-install-recommends', 'postgresql'));
    const packages = [...plan.matchAll(/^Inst (lib\S+|postgresql-\d+) /gm)].map(([, name]) => name);
    apt('download', ...packages.filter((name) => !JIT_LIBRARIES.test(name)));
    const tree = join(work, 'tree');
    unpackAll(work, tree);
    if (programsIn(tree) === undefined) throw new Error('the packages have no server');
    renameSync(tree, CACHE);
    return programsIn(CACHE);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

try {
  process.stdout.write(`${programsIn(CACHE) ?? programsIn('/') ?? fetchPrograms()}\n`);
} catch (error) {
  const why = String(error.stderr || error.message)
    .trim()
    .split('\n')
    .at(-1);
  process.stderr.write(`Postgres is not installed, and fetching it failed: ${why}\n`);
  process.exitCode = 3;
}
