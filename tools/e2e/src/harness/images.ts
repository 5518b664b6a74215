import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BUSYBOX_IMAGE } from './podman.js';
import type { TestPodman } from './podman.js';
import { ROOT } from './processes.js';

export const TARGETS = ['coordinator', 'worker-agent', 'registry', 'cli'] as const;
export type Target = (typeof TARGETS)[number];

export const BASE_IMAGE = 'localhost/node:test';

/** The programs whose exact behaviour Synod or its init relies on. Busybox provides all others. */
const HOST_PROGRAMS = ['sh', 'env', 'flock', 'grep', 'prlimit', 'setpriv', 'setsid', 'sleep', 'stat', 'timeout'];

/** Parts of the C library that native modules link to, although Node itself may not. */
const NATIVE_MODULE_LIBRARIES = ['libdl.so.2', 'libpthread.so.0', 'librt.so.1', 'libutil.so.1'];

export function imageOf(target: Target, tag = 'test'): string {
  return `localhost/synod-${target}:${tag}`;
}

/**
 * Builds the targets of deploy/Dockerfile without a network. Two things stand in: the base image is made of busybox
 * and this host's Node, and its `npm` does nothing, because the checkout's `node_modules` is mounted instead.
 */
export async function buildImages(podman: TestPodman, targets: readonly Target[] = TARGETS): Promise<void> {
  const base = join(podman.directory, 'base');
  writeBaseContext(base);
  await buildImage(podman, ['--tag', BASE_IMAGE, base]);
  for (const target of targets) {
    await buildImage(podman, [
      `--file=${join(ROOT, 'deploy/Dockerfile')}`,
      `--build-arg=BASE_IMAGE=${BASE_IMAGE}`,
      `--build-arg=BUSYBOX_IMAGE=${BUSYBOX_IMAGE}`,
      `--volume=${join(ROOT, 'node_modules')}:/src/node_modules:ro`,
      `--target=${target}`,
      `--tag=${imageOf(target)}`,
      ROOT,
    ]);
  }
}

/** Runs `podman build` with these arguments, and without a network. */
export async function buildImage(podman: TestPodman, args: readonly string[]): Promise<void> {
  await podman.podman('build', '--layers', '--pull-never', '--network=none', ...args);
}

function writeBaseContext(context: string): void {
  const copy = (from: string, to = from): void => {
    const path = join(context, 'root', to);
    mkdirSync(dirname(path), { recursive: true });
    copyFileSync(from, path);
  };
  const programs = new Map(HOST_PROGRAMS.map((name) => [name, pathOf(name)])).set('node', process.execPath);
  const libraries = new Set([...programs.values()].flatMap(librariesOf));
  for (const [name, path] of programs) copy(path, `/usr/bin/${name}`);
  const libc = [...libraries].find((path) => path.endsWith('/libc.so.6')) ?? '';
  for (const name of NATIVE_MODULE_LIBRARIES) libraries.add(join(dirname(libc), name));
  // The dynamic loader keeps its path, which is fixed in each program. The other libraries go into libc's folder,
  // because the image has no ld.so.conf that would name other folders.
  for (const path of [...libraries].filter(existsSync)) {
    const name = basename(path);
    copy(path, name.startsWith('ld-') ? path : join(dirname(libc), name));
  }
  const npm = join(context, 'root/usr/bin/npm');
  writeFileSync(npm, '#!/bin/sh\n');
  chmodSync(npm, 0o755);
  writeFileSync(
    join(context, 'Dockerfile'),
    `FROM ${BUSYBOX_IMAGE}
COPY root /
ENV PATH=/usr/local/bin:/usr/bin:/bin
RUN chmod -R a+rX /usr /lib* && ln -sf /usr/bin/sh /bin/sh \\
  && mkdir -p /var/tmp /home/node && chmod 1777 /var/tmp && chown 1000:1000 /home/node \\
  && echo node:x:1000:1000::/home/node:/bin/sh >> /etc/passwd && echo node:x:1000: >> /etc/group
`,
  );
}

function pathOf(program: string): string {
  return execFileSync('sh', ['-c', 'command -v "$1"', 'sh', program], { encoding: 'utf8' }).trim();
}

function librariesOf(program: string): string[] {
  return execFileSync('ldd', [program], { encoding: 'utf8' }).match(/\/\S+(?= \(0x)/g) ?? [];
}
