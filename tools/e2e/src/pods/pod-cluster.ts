import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { Authority } from '../harness/authority.js';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { agentImage, busyboxImage } from '../harness/kubernetes/bare-images.js';
import { JobNode } from '../harness/kubernetes/job-node.js';
import type { Metadata } from '../harness/kubernetes/objects.js';
import { StallingProxy } from '../harness/kubernetes/stalling-proxy.js';
import { findPodman } from '../harness/podman-setup.js';
import { freePorts } from '../harness/ports.js';
import { AppProcess } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, namespacesMissing, until } from '../index.js';
import { API, NAMESPACE, startPodNamespace } from './pod-namespace.js';
import { BUSYBOX, TEMPLATES } from './templates.js';

export type PodCluster = Awaited<ReturnType<typeof startPodCluster>>;

const AGENT_IMAGE = 'images.test/synod-worker-agent';
const EARLIER_AGENT_IMAGE = `${AGENT_IMAGE}:earlier`;
const SERVICE_NAME = 'coordinators.test';
/** Starts the launcher, which is a second program in the worker agent's folder, in place of the agent. */
const AS_LAUNCHER = ['sh', '-c', 'main=$1; shift; exec "$0" "${main%/*}/launcher.cjs" "$@"'];

function findPrograms(): { readonly kubernetes: string; readonly busybox: string } | { readonly missing: string } {
  const missing = namespacesMissing();
  if (missing !== undefined) return { missing };
  const kubernetes = findProgram('kubernetes.mjs');
  if ('missing' in kubernetes) return kubernetes;
  const podman = findPodman();
  return 'missing' in podman ? podman : { kubernetes: kubernetes.path, busybox: podman.busybox };
}

const programs = findPrograms();
/** Why pods can't run on this machine, or undefined if they can. */
export const podsMissing = 'missing' in programs ? programs.missing : undefined;
if (podsMissing !== undefined) process.stderr.write(`skipped: jobs in pods: ${podsMissing}\n`);

interface PodClusterOptions {
  /** The built apps of an earlier release. Launchers and their pods' runtime are its own until `cluster.apps` changes. */
  readonly apps?: string | undefined;
  /** Default: true. */
  readonly hasValueStore?: boolean;
}

/** Starts three coordinators with TLS and tokens, a real API server and a stand-in node. It starts no launcher. */
export async function startPodCluster(options: PodClusterOptions = {}) {
  if ('missing' in programs) throw new Error(programs.missing);
  const { busybox } = programs;
  const namespace = await startPodNamespace(programs.kubernetes);
  const { plane } = namespace;
  const authority = await Authority.create([SERVICE_NAME]);
  const { cluster, tokenPorts } = await startCoordinators(authority, options);
  const [apiPort = 0] = await freePorts(1);
  const apiProxy = await StallingProxy.open('127.0.0.1', apiPort, plane.port);
  const images = new Map([
    [AGENT_IMAGE, agentImage(busybox)],
    [BUSYBOX, busyboxImage(busybox)],
  ]);
  if (options.apps !== undefined) images.set(EARLIER_AGENT_IMAGE, agentImage(busybox, options.apps));
  const node = new JobNode(plane, { images, service: { name: SERVICE_NAME, ports: tokenPorts } });

  async function spawnLauncher(id: string, flags: readonly string[], templates: object): Promise<AppProcess> {
    await authority.issue('agent', id);
    const templatesFile = join(cluster.directory, `${id}-templates.json`);
    writeFileSync(templatesFile, JSON.stringify(templates));
    const args = [
      `--id=${id}`,
      `--coordinators=${cluster.addresses.join()}`,
      `--pod-coordinators=${tokenPorts.map((port) => `${SERVICE_NAME}:${port}`).join()}`,
      `--namespace=${NAMESPACE}`,
      `--templates=${templatesFile}`,
      `--runtime-image=${cluster.apps === undefined ? AGENT_IMAGE : EARLIER_AGENT_IMAGE}`,
      `--service-account-dir=${namespace.accountDirectory}`,
      ...authority.flagsOf(id),
      ...flags,
    ];
    const wrapper = ['env', 'KUBERNETES_SERVICE_HOST=127.0.0.1', `KUBERNETES_SERVICE_PORT=${apiPort}`, ...AS_LAUNCHER];
    const logFile = join(cluster.directory, 'logs', `${id}.log`);
    const launcher = new AppProcess('worker-agent', id, args, logFile, wrapper, cluster.apps);
    cluster.processes.set(id, launcher);
    return launcher;
  }

  async function startLauncher(id: string, flags: readonly string[] = [], templates: object = TEMPLATES) {
    const launcher = await spawnLauncher(id, flags, templates);
    await launcher.ready();
    await until(`the session of ${id}`, () => launcher.stderr.includes('session open') || undefined);
  }

  /** The names of the objects of this kind in the pods' namespace. */
  async function namesOf(kind: 'pods' | 'secrets'): Promise<string[]> {
    const { items } = await plane.call<{ items: { metadata: Metadata }[] }>('GET', `${API}/${kind}`);
    return items.map(({ metadata }) => metadata.name);
  }

  return {
    ...namespace,
    cluster,
    authority,
    node,
    images,
    busybox,
    /** Stands between the launchers and the API server. */
    apiProxy,
    tokenAddresses: tokenPorts.map((port) => `127.0.0.1:${port}`),
    /** Starts a launcher, and doesn't wait for its session. */
    spawnLauncher,
    startLauncher,
    /** Runs the `synod` CLI with a client's certificate. */
    cli: (...args: string[]) => cluster.cli([...authority.flagsOf('ann'), ...args]),
    namesOf,
    async stop(): Promise<void> {
      await node.stop();
      await cluster.stop();
      apiProxy.close();
      await plane.stop();
      authority.remove();
    },
  };
}

async function startCoordinators(authority: Authority, { apps, hasValueStore = true }: PodClusterOptions) {
  const ids = ['c1', 'c2', 'c3'];
  for (const id of ids) await authority.issue('coordinator', id);
  const keyFile = join(createWorkDirectory('synod-key-'), 'secrets.key');
  writeFileSync(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 });
  const tokenPorts = await freePorts(ids.length);
  const valueStore = hasValueStore ? ['--value-store', createWorkDirectory('synod-values-')] : [];
  const cluster = await LocalCluster.start({
    apps,
    coordinators: ids.length,
    agents: 0,
    security: await authority.issue('client', 'ann'),
    needsTokens: true,
    coordinatorArgs: [...valueStore, '--secrets-key-file', keyFile],
    argsOf: (id) => [...authority.flagsOf(id), `--token-listen=127.0.0.1:${tokenPorts[ids.indexOf(id)]}`],
    runCli: runCliInProcess,
  });
  return { cluster, tokenPorts };
}
