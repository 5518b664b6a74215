import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findPrograms } from './test-engine.js';

/** The paths that tools/fetch/podman.mjs prints. `libraries` is a value for LD_LIBRARY_PATH, and may be empty. */
export type PodmanPrograms = Readonly<
  Record<'podman' | 'conmon' | 'runc' | 'catatonit' | 'loopback' | 'busybox' | 'docker' | 'libraries', string>
>;

let found: PodmanPrograms | { readonly missing: string } | undefined;

export function findPodman(): PodmanPrograms | { readonly missing: string } {
  found ??= findPrograms<PodmanPrograms>('podman.mjs');
  return found;
}

/** Only registries on this host are used. Docker's client would otherwise look up short names on Docker Hub. */
const REGISTRIES = `unqualified-search-registries = []
[[registry]]
location = "127.0.0.1"
insecure = true
[[registry]]
location = "docker.io"
blocked = true
`;

/** The default network has only a loopback interface, so that tests add no bridge or firewall rule to the host. */
const DEFAULT_NETWORK = { cniVersion: '0.4.0', name: 'podman', plugins: [{ type: 'loopback' }] };

/**
 * Writes a complete Podman configuration into `directory`, and the scripts `bin/podman` and `bin/docker` that use it,
 * whatever environment they are started with.
 */
export function writePodmanSetup(directory: string, programs: PodmanPrograms): void {
  const write = (path: string, text: string, mode = 0o644): void => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode });
  };
  write('containers.conf', containersConf(directory, programs));
  write('storage.conf', storageConf(directory));
  write('registries.conf', REGISTRIES);
  write('networks/podman.conflist', JSON.stringify(DEFAULT_NETWORK));
  write('home/.config/containers/policy.json', JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }] }));
  write('bin/podman', startScript(directory, programs.podman, programs.libraries), 0o755);
  write('bin/docker', startScript(directory, programs.docker, programs.libraries), 0o755);
}

function containersConf(directory: string, programs: PodmanPrograms): string {
  // Podman's default ulimits may be higher than the test's own, and raising a hard limit may be forbidden.
  return `[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
cgroups = "no-conmon"
init_path = "${programs.catatonit}"
log_driver = "k8s-file"
[network]
network_backend = "cni"
network_config_dir = "${directory}/networks"
cni_plugin_dirs = ["${dirname(programs.loopback)}"]
[engine]
cgroup_manager = "cgroupfs"
conmon_path = ["${programs.conmon}"]
conmon_env_vars = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LD_LIBRARY_PATH=${programs.libraries}"]
events_logger = "file"
helper_binaries_dir = ["${dirname(programs.catatonit)}"]
# The API for Docker reads this setting, and the command line reads the one under [containers].
init_path = "${programs.catatonit}"
lock_type = "file"
runtime = "runc"
tmp_dir = "${directory}/tmp"
[engine.runtimes]
runc = ["${programs.runc}"]
`;
}

function storageConf(directory: string): string {
  // An overlay can't be put on top of another overlay, as when the tests themselves run in a container.
  const fileSystem = execFileSync('stat', ['--file-system', '--format=%T', directory], { encoding: 'utf8' });
  return `[storage]
driver = "${fileSystem.startsWith('overlay') ? 'vfs' : 'overlay'}"
graphroot = "${directory}/storage"
runroot = "${directory}/run"
`;
}

/** A relative --cgroup-parent keeps a container under the caller's control group, and so within the test's limits. */
function startScript(directory: string, program: string, libraries: string): string {
  return `#!/bin/sh
export HOME="${directory}/home"
export CONTAINERS_CONF="${directory}/containers.conf"
export CONTAINERS_STORAGE_CONF="${directory}/storage.conf"
export CONTAINERS_REGISTRIES_CONF="${directory}/registries.conf"
export DOCKER_HOST="unix://${directory}/podman.sock"
export LD_LIBRARY_PATH="${libraries}"
case "$1" in
  create | run)
    verb="$1"
    shift
    exec "${program}" "$verb" --cgroup-parent=. "$@"
    ;;
esac
exec "${program}" "$@"
`;
}
