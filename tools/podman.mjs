// node tools/podman.mjs: prints, as JSON, the paths of the programs that tests of containers need: Podman, its helpers,
// Docker's client and a static busybox. It takes each from the system if it is installed, and otherwise downloads it
// from the system's package archive without installing it. If that fails, it prints the reason on stderr and exits with
// status 3.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { aptIn, unpackAll } from './lib/apt.mjs';
import { ROOT } from './lib/workspace.mjs';
import { programInPath } from './servers.mjs';

const CACHE = join(ROOT, 'node_modules/.cache/synod/podman');

/** For each program, its Debian package and its path in that package. */
const PROGRAMS = {
  podman: ['podman', 'usr/bin/podman'],
  conmon: ['conmon', 'usr/bin/conmon'],
  runc: ['runc', 'usr/sbin/runc'],
  catatonit: ['catatonit', 'usr/bin/catatonit'],
  loopback: ['containernetworking-plugins', 'usr/lib/cni/loopback'],
  busybox: ['busybox-static', 'bin/busybox'],
  docker: ['docker.io', 'usr/bin/docker'],
};

/** Returns undefined unless the system has all of the programs. */
function installedPrograms() {
  const paths = Object.entries(PROGRAMS).map(([name, [, path]]) => [name, programInPath(name) ?? `/${path}`]);
  const programs = Object.fromEntries(paths);
  const isComplete = paths.every(([, path]) => existsSync(path)) && isStatic(programs.busybox);
  return isComplete ? { ...programs, libraries: '' } : undefined;
}

/** The test image holds busybox alone, so busybox must need no libraries. `ldd` fails on such a program. */
function isStatic(path) {
  return spawnSync('ldd', [path], { stdio: 'ignore' }).status === 1;
}

function cachedPrograms() {
  if (!existsSync(CACHE)) fetchPrograms();
  const paths = Object.entries(PROGRAMS).map(([name, [, path]]) => [name, join(CACHE, path)]);
  const libraries = readdirSync('/usr/lib')
    .filter((name) => name.endsWith('-gnu'))
    .flatMap((name) => [join(CACHE, 'lib', name), join(CACHE, 'usr/lib', name)]);
  return { ...Object.fromEntries(paths), libraries: libraries.join(delimiter) };
}

/** Downloads the programs, and the libraries that they need and this system lacks. */
function fetchPrograms() {
  const work = mkdtempSync(join(tmpdir(), 'synod-podman-'));
  mkdirSync(join(CACHE, '..'), { recursive: true });
  const aside = mkdtempSync(`${CACHE}-`);
  try {
    const apt = aptIn(work);
    const plan = String(apt('install', '--simulate', '--no-install-recommends', 'podman', 'runc'));
    // The pattern skips upgrades, whose lines have `[old version]` between the name and the parenthesis.
    const libraries = [...plan.matchAll(/^Inst (lib\S+) \(/gm)].map(([, name]) => name);
    apt('download', ...Object.values(PROGRAMS).map(([name]) => name), ...libraries);
    unpackAll(work, aside);
    // Rename into place, so that a concurrent run sees either the complete cache or none.
    if (!existsSync(CACHE)) renameSync(aside, CACHE);
  } finally {
    for (const folder of [work, aside]) rmSync(folder, { recursive: true, force: true });
  }
}

try {
  process.stdout.write(`${JSON.stringify(installedPrograms() ?? cachedPrograms())}\n`);
} catch (error) {
  const why = String(error.stderr || error.message)
    .trim()
    .split('\n')
    .at(-1);
  process.stderr.write(`Podman or one of its helpers is not installed, and fetching them failed: ${why}\n`);
  process.exitCode = 3;
}
