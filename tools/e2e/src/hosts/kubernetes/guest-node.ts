import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ControlPlane } from '../../harness/kubernetes/control-plane.js';
import { killOnExit } from '../../harness/leftovers.js';
import { freePorts } from '../../harness/ports.js';
import { ROOT } from '../../harness/processes.js';
import { Guest, outputOf } from '../guest.js';
import { loadImages } from './node-images.js';
import { NODE_IP, NODE_NAME, nodeSettings, SETTINGS } from './node-settings.js';

/** The API server's flags for a cluster with such a node. */
export const API_SERVER_FLAGS = [
  '--kubelet-preferred-address-types=Hostname',
  // The controller that removes a new node's taint doesn't run, because it would take an emulated node for dead.
  '--disable-admission-plugins=TaintNodesByCondition',
];

const TUNNEL = join(ROOT, 'tools/e2e/serial-tunnel.mjs');
const VOLUMES = ['a', 'b', 'c'];

/**
 * Boots a guest that joins a control plane as its only node, with a real kubelet, containerd, kube-proxy and CoreDNS,
 * and three local volumes. The control plane stays on this machine, where it is not emulated. `images` is an archive
 * for containerd, and `files` are more files for the guest.
 */
export async function startNode(plane: ControlPlane, images: string, files: Record<string, string>): Promise<Guest> {
  const [kubeletPort = 0] = await freePorts(1);
  const programs = await outputOf(process.execPath, ['tools/fetch/kubernetes-node.mjs']);
  const settings = await writeSettings(plane, kubeletPort);
  const channel = join(plane.directory, 'tunnel.sock');
  const guest = await Guest.start({
    hostName: 'node',
    packages: ['containerd', 'containernetworking-plugins', 'iptables', 'runc'],
    // During an upgrade, two agents request memory and ephemeral storage. They use little of either.
    memoryMiB: 6144,
    diskGiB: 32,
    channel,
    prepare: (tree) => loadImages(images, tree),
    files: {
      '/usr/local/bin': programs,
      '/usr/local/bin/node': process.execPath,
      '/opt/tunnel.mjs': TUNNEL,
      [SETTINGS]: settings,
      '/etc/containerd/config.toml': join(settings, 'containerd.toml'),
      ...files,
    },
  });
  // This end of the tunnel exits when the guest stops.
  const tunnel = [TUNNEL, channel, '127.0.0.1', String(kubeletPort), String(plane.port)];
  killOnExit(spawn(process.execPath, tunnel, { stdio: 'ignore' }));
  await publishApiServer(plane);
  for (const name of VOLUMES) await addVolume(plane, name);
  plane.startControllers(['endpointslice', 'persistentvolume-binder', 'root-ca-cert-publisher']);
  plane.startScheduler();
  await startPrograms(guest, plane.port, kubeletPort);
  return guest;
}

async function writeSettings(plane: ControlPlane, kubeletPort: number): Promise<string> {
  const folder = join(plane.directory, 'node');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(nodeSettings(kubeletPort))) writeFileSync(join(folder, name), text);
  const kubeconfig = await plane.run('kubectl', ['config', 'view', '--flatten']);
  writeFileSync(join(folder, 'kubeconfig'), kubeconfig.stdout);
  const request = 'req -x509 -nodes -subj /CN=kubelet -newkey ec -pkeyopt ec_paramgen_curve:P-256'.split(' ');
  await outputOf('openssl', [...request, '-keyout', `${folder}/kubelet.key`, '-out', `${folder}/kubelet.crt`]);
  return folder;
}

async function startPrograms(guest: Guest, apiPort: number, kubeletPort: number): Promise<void> {
  const identity = `--kubeconfig=${SETTINGS}/kubeconfig --hostname-override=${NODE_NAME}`;
  await guest.run(`
    modprobe virtio_console
    ip link add node type dummy
    ip address add ${NODE_IP}/24 dev node
    ip link set node up
    ip route add default dev node
    mkdir -p /volumes/{${VOLUMES.join(',')}}
    systemctl start containerd`);
  const device = await guest.until('ls /dev/vport*');
  await guest.run(`systemd-run --unit=tunnel node /opt/tunnel.mjs ${device} 0.0.0.0 ${apiPort} ${kubeletPort}`);
  await guest.until(`ss -Hltn sport = ${apiPort} | grep .`);
  await guest.run(`
    start() { systemd-run --unit="$1" --property=Restart=on-failure --setenv=GOGC=400 "$@"; }
    start kubelet ${identity} --config=${SETTINGS}/kubelet.yaml --node-ip=${NODE_IP} --housekeeping-interval=60s
    start kube-proxy ${identity} --iptables-sync-period=1h
    start coredns -conf ${SETTINGS}/Corefile`);
  await guest.until('iptables -t nat -S | grep default/kubernetes');
}

/** Leads the Service `kubernetes`, which the chart's hooks call, to the guest's end of the tunnel. */
async function publishApiServer(plane: ControlPlane): Promise<void> {
  await plane.call('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
    metadata: { name: 'tunnel', labels: { 'kubernetes.io/service-name': 'kubernetes' } },
    addressType: 'IPv4',
    endpoints: [{ addresses: [NODE_IP] }],
    ports: [{ name: 'https', port: plane.port }],
  });
}

/** A local volume belongs to root, and the kubelet applies a pod's `fsGroup` to it, as it does to a cloud's disk. */
async function addVolume(plane: ControlPlane, name: string): Promise<void> {
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [NODE_NAME] };
  await plane.call('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: {
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path: `/volumes/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
    },
  });
}
