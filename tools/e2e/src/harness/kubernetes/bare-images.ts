import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../processes.js';
import { SYSTEM_FOLDERS } from './pod-sandbox.js';

/** Stands in for a container image. Its root directory has nothing but these files. */
export interface BareImage {
  /** Files and folders of this machine, by their path in the image. */
  readonly mounts: Readonly<Record<string, string>>;
  /** The targets of symbolic links, by their path in the image. */
  readonly links?: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
}

/** The worker agent's image: this machine's programs, a folder of built apps, and the static BusyBox at this path. */
export function agentImage(busybox: string, apps = join(ROOT, 'dist/apps')): BareImage {
  return {
    mounts: {
      ...Object.fromEntries(SYSTEM_FOLDERS.map((folder) => [folder, folder])),
      '/opt/bin/node': process.execPath,
      '/opt/bin/busybox': busybox,
      '/opt/synod': apps,
    },
    env: { PATH: '/opt/bin:/usr/bin:/bin' },
  };
}

/** An image with all commands of a static BusyBox, and no C library. */
export function busyboxImage(busybox: string, env: BareImage['env'] = {}): BareImage {
  const commands = execFileSync(busybox, ['--list'], { encoding: 'utf8' }).trim().split('\n');
  const links = commands.filter((name) => name !== 'busybox').map((name) => [`/bin/${name}`, 'busybox'] as const);
  return { mounts: { '/bin/busybox': busybox }, links: Object.fromEntries(links), env: { PATH: '/bin', ...env } };
}

/** An image whose only file is one static program, which is BusyBox under the name of one of its commands. */
export function oneProgramImage(busybox: string, command: string): BareImage {
  return { mounts: { [`/bin/${command}`]: busybox }, env: { PATH: '/bin' } };
}
