import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../processes.js';
import type { ControlPlane } from './control-plane.js';
import type { Metadata, Pod, Variable, Volume, WithData } from './objects.js';

/** The commands that run a pod's container without a container engine. */
export interface Sandbox {
  /** Starts the container's process. */
  readonly start: readonly string[];
  /** Returns the prefix with which another command runs in the container whose process has this pid. */
  exec(pid: number): readonly string[];
}

export const SYSTEM_FOLDERS = ['/usr', '/bin', '/sbin', '/lib', '/lib64'].filter((folder) => existsSync(folder));
const IMAGE_FILES = {
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n',
  'etc/group': 'root:x:0:\nnode:x:1000:\n',
  'etc/nsswitch.conf': 'hosts: files\n',
  'etc/hosts': '',
  'opt/bin/node': '',
  'opt/bin/synod': '#!/bin/sh\nexec node /opt/synod/cli/main.cjs "$@"\n',
};

/**
 * Prepares a root directory for a pod, in which the built apps and this machine's programs stand in for the image. The
 * process gets the pod's arguments, variables, volumes, file modes, user and capabilities. Rejects while a Secret or
 * another object that the pod needs is missing.
 */
export async function prepareSandbox(plane: ControlPlane, pod: Pod, hostsFile: string): Promise<Sandbox> {
  const [container] = pod.spec.containers;
  const target = /synod-([a-z-]+):/.exec(container.image)?.[1] ?? '';
  const root = join(plane.directory, 'pods', pod.metadata.uid);
  createImageFiles(root);
  const mounts: (readonly [string, string, string])[] = [
    ...SYSTEM_FOLDERS.map((folder) => ['bind,ro', folder, folder] as const),
    ['rbind', '/proc', '/proc'],
    ['rbind', '/dev', '/dev'],
    ['bind,ro', process.execPath, '/opt/bin/node'],
    ['bind,ro', join(ROOT, 'dist/apps'), '/opt/synod'],
    ['bind,ro', hostsFile, '/etc/hosts'],
  ];
  for (const { name, mountPath } of container.volumeMounts ?? []) {
    const volume = pod.spec.volumes.find((candidate) => candidate.name === name) ?? { name };
    mounts.push(['bind', await prepareVolume(plane, pod, volume), mountPath]);
  }
  for (const [, , path] of mounts) if (!existsSync(root + path)) mkdirSync(root + path, { recursive: true });

  const env = new Map(imageEnv(target));
  env.set('PATH', '/opt/bin:/usr/bin:/bin');
  env.set('KUBERNETES_SERVICE_HOST', '127.0.0.1').set('KUBERNETES_SERVICE_PORT', String(plane.port));
  for (const variable of container.env ?? []) env.set(variable.name, await valueOf(plane, pod, variable));
  const args = (container.args ?? []).map((arg) =>
    arg.replace(/\$\((\w+)\)/g, (all, name: string) => env.get(name) ?? all),
  );
  const confined = [...privilegesOf(pod), 'env', '-i', ...[...env].map(([name, value]) => `${name}=${value}`)];
  const script = [
    ...mounts.map(([options, from, to]) => `mount -o ${options} '${from}' '${root}${to}'`),
    `echo ${pod.metadata.name} > /proc/sys/kernel/hostname`,
    `exec chroot '${root}' "$@"`,
  ].join('\n');
  const main = [...(container.command ?? ['node', `/opt/synod/${target}/main.cjs`]), ...args];
  return {
    start: ['unshare', '--mount', '--uts', 'sh', '-ec', script, 'sh', ...confined, ...main],
    exec: (pid) => ['nsenter', `--target=${pid}`, '--mount', '--uts', '--net', '--root', '--wd', ...confined],
  };
}

function createImageFiles(root: string): void {
  for (const [path, content] of Object.entries(IMAGE_FILES)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content, { mode: 0o755 });
  }
  for (const path of ['tmp', 'var/tmp']) {
    mkdirSync(join(root, path), { recursive: true });
    chmodSync(join(root, path), 0o1777);
  }
}

/** The variables that the Dockerfile sets in this target. */
function imageEnv(target: string): (readonly [string, string])[] {
  const stages = readFileSync(join(ROOT, 'deploy/Dockerfile'), 'utf8').split(/^FROM /m);
  const stage = stages.find((text) => text.includes(` AS ${target}\n`));
  if (stage === undefined) throw new Error(`the Dockerfile has no target ${target}`);
  return [...stage.matchAll(/(?<=^ENV .*)\b(SYNOD_\w+)=(\S+)/gm)].map(([, name = '', value = '']) => [name, value]);
}

function privilegesOf({ spec }: Pod): string[] {
  const { runAsUser, runAsGroup, fsGroup = runAsGroup } = spec.securityContext;
  const added = spec.containers[0].securityContext.capabilities.add ?? [];
  const capabilities = ['-all', ...added.map((name) => `+${name.toLowerCase()}`)].join(',');
  const user = [`--reuid=${runAsUser}`, `--regid=${runAsGroup}`, `--groups=${fsGroup}`];
  return ['setpriv', ...user, '--no-new-privs', '--inh-caps=-all', `--bounding-set=${capabilities}`];
}

export async function valueOf(plane: ControlPlane, pod: Pod, { name, value, valueFrom }: Variable): Promise<string> {
  if (value !== undefined) return value;
  if (valueFrom?.fieldRef?.fieldPath === 'metadata.name') return pod.metadata.name;
  if (valueFrom?.fieldRef?.fieldPath === 'spec.nodeName') return pod.spec.nodeName ?? '';
  if (valueFrom?.secretKeyRef !== undefined) {
    const { data } = await plane.call<WithData>('GET', pathOf(pod, 'secrets', valueFrom.secretKeyRef.name));
    return Buffer.from(data[valueFrom.secretKeyRef.key] ?? '', 'base64').toString();
  }
  const reference = valueFrom?.configMapKeyRef;
  if (reference === undefined) throw new Error(`the source of ${name} is not supported`);
  const { data } = await plane.call<WithData>('GET', pathOf(pod, 'configmaps', reference.name));
  return data[reference.key] ?? '';
}

/** Returns the directory of a volume, with the owners and modes that a kubelet gives it. */
export async function prepareVolume(plane: ControlPlane, pod: Pod, volume: Volume): Promise<string> {
  const { fsGroup } = pod.spec.securityContext;
  const claim = volume.persistentVolumeClaim?.claimName;
  const { metadata: owner } =
    claim === undefined
      ? pod
      : await plane.call<{ metadata: Metadata }>('GET', pathOf(pod, 'persistentvolumeclaims', claim));
  if (owner.deletionTimestamp !== undefined) throw new Error(`${owner.name} is being deleted`);
  const directory = join(plane.directory, 'volumes', `${owner.uid}-${volume.name}`);
  mkdirSync(claim === undefined ? directory : join(directory, 'lost+found'), { recursive: true });
  chownSync(directory, 0, fsGroup ?? 0);
  chmodSync(directory, (claim === undefined ? 0o777 : 0o755) | (fsGroup === undefined ? 0 : 0o2070));
  for (const [name, content] of Object.entries(await filesOf(plane, pod, volume))) {
    writeFileSync(join(directory, name), content);
    chmodSync(join(directory, name), (volume.secret?.defaultMode ?? 0o644) | (fsGroup === undefined ? 0 : 0o440));
  }
  return directory;
}

async function filesOf(plane: ControlPlane, pod: Pod, volume: Volume): Promise<Record<string, string | Buffer>> {
  if (volume.secret !== undefined) {
    const { data } = await plane.call<WithData>('GET', pathOf(pod, 'secrets', volume.secret.secretName));
    return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, Buffer.from(value, 'base64')]));
  }
  if (volume.projected === undefined) return {};
  const account = pathOf(pod, 'serviceaccounts', pod.spec.serviceAccountName);
  const { status } = await plane.call<{ status: { token: string } }>('POST', `${account}/token`, { spec: {} });
  return { token: status.token, namespace: pod.metadata.namespace, 'ca.crt': readFileSync(plane.caFile) };
}

/** The API's path of an object in the pod's namespace. */
export function pathOf({ metadata }: Pod, kind = 'pods', name = metadata.name): string {
  return `/api/v1/namespaces/${metadata.namespace}/${kind}/${name}`;
}
