import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findPrograms } from './test-engine.js';

/** The paths that tools/fetch/docker.mjs prints. `libraries` is a value for LD_LIBRARY_PATH, and may be empty. */
export type DockerPrograms = Readonly<
  Record<'docker' | 'dockerd' | 'containerd' | 'runc' | 'tini-static' | 'busybox' | 'libraries', string>
>;

/** With `remapsUsers`, root in a container has this user id and group id on the host. */
export const REMAPPED_ROOT_ID = 200_000;

export interface DockerOptions {
  /** Further keys of `daemon.json`, such as `live-restore`. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Further variables of the daemon, such as `HTTPS_PROXY`. */
  readonly env?: Readonly<Record<string, string>>;
  /** The client's `config.json`, which may have `proxies`. */
  readonly clientConfig?: object;
  /** Turns on `userns-remap`, with a user and id ranges that only the engine sees. */
  readonly remapsUsers?: boolean;
  /** Keeps the socket open while the daemon is down, as systemd does. Calls then wait instead of failing. */
  readonly holdsSocket?: boolean;
}

let found: DockerPrograms | { readonly missing: string } | undefined;

export function findDocker(): DockerPrograms | { readonly missing: string } {
  found ??= findPrograms<DockerPrograms>('docker.mjs');
  return found;
}

/** The `opt` plugin would create /opt/containerd on the host. */
const CONTAINERD_PLUGINS = 'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]';

/**
 * Writes an engine's configuration into `directory`, with the scripts `bin/docker`, `daemons/dockerd` and
 * `daemons/containerd` that use it. The folder `etc` has the files that the engine sees in /etc.
 */
export function writeDockerSetup(directory: string, programs: DockerPrograms, options: DockerOptions): void {
  const write = (path: string, text: string, mode = 0o644): void => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode });
  };
  const socket = `unix://${directory}/docker.sock`;
  write('etc/docker/daemon.json', JSON.stringify(daemonSettings(directory, options)));
  write('etc/containerd/config.toml', `version = 2\nroot = "${directory}/containerd"\n${CONTAINERD_PLUGINS}\n`);
  write('home/.docker/config.json', JSON.stringify(options.clientConfig ?? {}));
  if (options.remapsUsers === true) {
    write('etc/passwd', `${readFileSync('/etc/passwd', 'utf8')}remapped:x:64000:64000::/:/bin/false\n`);
    write('etc/group', `${readFileSync('/etc/group', 'utf8')}remapped:x:64000:\n`);
    for (const file of ['etc/subuid', 'etc/subgid']) write(file, `remapped:${String(REMAPPED_ROOT_ID)}:65536\n`);
  }

  const clientEnv = { HOME: `${directory}/home`, DOCKER_HOST: socket, LD_LIBRARY_PATH: programs.libraries };
  write('bin/docker', script(clientEnv, `"${programs.docker}" "$@"`), 0o755);

  const folders = [`${directory}/helpers`, dirname(programs.containerd), dirname(programs.runc)];
  const daemonEnv = { PATH: `${folders.join(':')}:/usr/sbin:/usr/bin:/sbin:/bin`, LD_LIBRARY_PATH: programs.libraries };
  const dockerd =
    options.holdsSocket === true
      ? `env LISTEN_PID=$$ "${programs.dockerd}" --host=fd://`
      : `"${programs.dockerd}" --host=${socket}`;
  write('daemons/dockerd', script({ ...daemonEnv, ...options.env }, dockerd), 0o755);
  write('daemons/containerd', script(daemonEnv, `"${programs.containerd}"`), 0o755);
  mkdirSync(join(directory, 'helpers'));
  copyFileSync(programs['tini-static'], join(directory, 'helpers/docker-init'));
}

function daemonSettings(directory: string, { remapsUsers, settings }: DockerOptions): object {
  return {
    'data-root': `${directory}/data`,
    containerd: '/run/containerd/containerd.sock',
    'storage-driver': 'vfs',
    // A relative parent keeps a container under the caller's control group, and so within the test's limits.
    'cgroup-parent': '.',
    'exec-opts': ['native.cgroupdriver=cgroupfs'],
    bridge: 'none',
    iptables: false,
    'ip-forward': false,
    'ip-masq': false,
    ...(remapsUsers === true && { 'userns-remap': 'remapped' }),
    ...settings,
  };
}

function script(env: Readonly<Record<string, string>>, command: string): string {
  const exports = Object.entries(env).map(([name, value]) => `export ${name}='${value.replaceAll("'", "'\\''")}'\n`);
  return `#!/bin/sh\n${exports.join('')}exec ${command}\n`;
}
