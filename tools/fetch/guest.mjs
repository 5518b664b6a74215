// node tools/fetch/guest.mjs [PACKAGE…]: gets qemu, and builds a Debian root file system with systemd and the given
// packages. Both come from the system's own package archive, and are cached. Nothing is installed. It prints `{ qemu,
// root }` as JSON: the command that starts qemu, and the folder with the root file system.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemArchives } from './consul.mjs';
import { aptIn, unpackAll } from '../lib/apt.mjs';
import { cached } from '../lib/cache.mjs';
import { fail } from '../lib/ensure.mjs';
import { filesUnder, ROOT } from '../lib/workspace.mjs';

const SUITE = 'bookworm';
/** The suite's own qemu, 7.2, emulates too slowly. */
const BACKPORTS = `${SUITE}-backports`;
const BASE_PACKAGES = [
  'curl',
  'dbus',
  'e2fsprogs',
  'iproute2',
  'kmod',
  'libatomic1',
  'libstdc++6',
  'linux-image-cloud-amd64',
  'procps',
  'systemd',
  'systemd-sysv',
  'tiny-initramfs',
  'udev',
];
const SCRIPTS = join(ROOT, 'tools/fetch/guest');

const packages = [...BASE_PACKAGES, ...process.argv.slice(2)].sort();
const scripts = filesUnder(SCRIPTS, () => true).map((file) => readFileSync(file, 'utf8'));
const programs = cached('qemu', [BACKPORTS], fetchPrograms);
const root = cached('guest', [SUITE, packages, scripts], buildRoot);
process.stdout.write(`${JSON.stringify({ qemu: qemuCommand(), root })}\n`);

/** Returns the line of apt's sources for a suite of the archive that this system uses. */
function sourceOf(suite) {
  const archive = systemArchives().find(({ uri, signedBy }) => /debian/.test(signedBy ?? uri));
  if (archive === undefined) fail("a guest is built from Debian's package archive: add it to apt's sources.");
  return `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${archive.uri} ${suite} main`;
}

/** Unpacks mmdebstrap, and qemu with all its libraries, so that qemu runs on any release of Debian. */
function fetchPrograms({ tree, work }) {
  const sources = join(work, 'sources.list');
  writeFileSync(sources, `${sourceOf(SUITE)}\n${sourceOf(BACKPORTS)}\n`);
  const apt = aptIn(work, [
    `Dir::Etc::sourcelist=${sources}`,
    'Dir::Etc::sourceparts=-',
    'Dir::State::status=/dev/null',
  ]);
  apt('install', '--download-only', '--no-install-recommends', '--target-release', BACKPORTS, 'qemu-system-x86');
  apt('download', 'mmdebstrap');
  unpackAll(join(work, 'cache/archives'), tree);
  unpackAll(work, tree);
}

function buildRoot({ tree }) {
  const options = ['--mode=root', '--variant=apt', '--dpkgopt=force-unsafe-io', `--include=${packages.join()}`];
  const mmdebstrap = [join(programs, 'usr/bin/mmdebstrap'), ...options, SUITE, tree, sourceOf(SUITE)];
  // In a namespace of its own, mmdebstrap leaves no mount behind if it is killed.
  execFileSync('unshare', ['--mount', ...mmdebstrap], { stdio: 'pipe' });
  execFileSync(join(SCRIPTS, 'customize'), [tree], { stdio: 'pipe' });
}

function qemuCommand() {
  const libraries = ['lib', 'usr/lib'].map((folder) => join(programs, folder, 'x86_64-linux-gnu'));
  const loader = [join(libraries[0], 'ld-linux-x86-64.so.2'), '--library-path', libraries.join(':')];
  const firmware = ['qemu', 'seabios'].flatMap((folder) => ['-L', join(programs, 'usr/share', folder)]);
  return [...loader, join(programs, 'usr/bin/qemu-system-x86_64'), ...firmware];
}
