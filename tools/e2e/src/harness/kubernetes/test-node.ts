import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { appendFileSync, closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { killOnExit } from '../leftovers.js';
import { NamespaceNetwork } from '../namespaces.js';
import { CLIENTS } from '../network.js';
import { runToEnd } from '../processes.js';
import type { ControlPlane } from './control-plane.js';
import type { Pod } from './objects.js';
import { pathOf, prepareSandbox } from './pod-sandbox.js';

interface RunningPod {
  readonly child: ChildProcess;
  /** The pod's host in the network. Undefined for a Job's pod, which stays outside so that it reaches the API server. */
  readonly host: string | undefined;
  /** The pod's line in the hosts file, if it has a DNS name. */
  readonly record: string;
  state: 'starting' | 'ready' | 'stopping';
}

const HOSTS = Array.from({ length: 10 }, (_, index) => `p${index}`);
const POLL_MS = 300;
/** Requests the URLs in its arguments as a kubelet does: without a client certificate, and trusting any server. */
const PROBE = `for (const url of process.argv.slice(1)) {
  https.get(url, { rejectUnauthorized: false, agent: false }, (response) => {
    if (response.resume().statusCode !== 200) process.exitCode = 1;
  });
}`;

/**
 * Stands in for the scheduler, the kubelet and the DNS of a Kubernetes cluster. Each pod runs in a network namespace,
 * and a pod that is created again gets another address. A pod is probed until it is ready, and is never restarted.
 */
export class TestNode {
  /** The names of the pods whose process ended with another status than 0. */
  readonly failed: string[] = [];
  private readonly running = new Map<string, RunningPod>();
  private readonly freeHosts = [...HOSTS];
  private readonly hostsFile: string;
  private readonly stopped = new AbortController();
  private readonly loop: Promise<void>;

  private constructor(
    private readonly plane: ControlPlane,
    private readonly network: NamespaceNetwork,
  ) {
    this.hostsFile = join(plane.directory, 'hosts');
    mkdirSync(this.scripts);
    this.writeHosts();
    this.loop = this.run();
  }

  static async start(plane: ControlPlane): Promise<TestNode> {
    return new TestNode(plane, await NamespaceNetwork.open(0, HOSTS));
  }

  /** Holds two scripts for each pod: `POD.exec` runs a command in its container, and `POD.net` only in its network. */
  get scripts(): string {
    return join(this.plane.directory, 'scripts');
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await this.loop;
    for (const { child } of this.running.values()) child.kill('SIGKILL');
    for (const host of HOSTS) this.network.killAllOn(host);
    await this.network.close();
  }

  private async run(): Promise<void> {
    const log = (error: Error) => appendFileSync(join(this.plane.directory, 'node.log'), `${error.message}\n`);
    while (!this.stopped.signal.aborted) {
      const pods = await this.plane.call<{ items: Pod[] }>('GET', '/api/v1/pods').catch(log);
      for (const pod of pods?.items ?? []) await this.advance(pod).catch(log);
      await pause(POLL_MS);
    }
  }

  private async advance(pod: Pod): Promise<void> {
    const { uid, name, deletionTimestamp } = pod.metadata;
    const running = this.running.get(uid);
    if (pod.spec.nodeName === undefined) {
      await this.plane.call('POST', `${pathOf(pod)}/binding`, { metadata: { name }, target: { name: 'node' } });
    } else if (running === undefined) {
      if (deletionTimestamp !== undefined) await this.plane.call('DELETE', `${pathOf(pod)}?gracePeriodSeconds=0`);
      else if (pod.status.phase === 'Pending') await this.startPod(pod);
    } else if (running.child.exitCode !== null || running.child.signalCode !== null) {
      await this.ended(pod, running);
    } else if (deletionTimestamp !== undefined) {
      if (running.state !== 'stopping') running.child.kill('SIGTERM');
      running.state = 'stopping';
    } else if (running.state === 'starting' && (await this.passesProbes(pod, running))) {
      await this.setStatus(pod, 'Running', true);
      running.state = 'ready';
    }
  }

  private async startPod(pod: Pod): Promise<void> {
    const { name, namespace, uid } = pod.metadata;
    const sandbox = await prepareSandbox(this.plane, pod, this.hostsFile);
    const hasName = await this.hasNameBeforeReady(pod);
    const host = pod.spec.restartPolicy === 'Never' ? undefined : this.freeHosts.shift();
    const enterNetwork = host === undefined ? [] : this.network.onHost(host);
    const [command = '', ...args] = [...enterNetwork, ...sandbox.start];
    const log = openSync(join(this.plane.directory, `${name}.log`), 'a');
    const child = spawn(command, args, { stdio: ['ignore', log, log] });
    closeSync(log);
    killOnExit(child);
    const dnsName = `${name}.${pod.spec.subdomain}.${namespace}.svc.cluster.local`;
    const record = host !== undefined && hasName ? `${this.network.ipOf(host)} ${dnsName}\n` : '';
    this.running.set(uid, { child, host, record, state: 'starting' });
    this.writeHosts();
    this.writeScript(`${name}.exec`, sandbox.exec(child.pid ?? 0));
    this.writeScript(`${name}.net`, enterNetwork);
  }

  private async hasNameBeforeReady(pod: Pod): Promise<boolean> {
    if (pod.spec.subdomain === undefined) return false;
    type Service = { spec: { clusterIP: string; publishNotReadyAddresses?: boolean } };
    const { spec } = await this.plane.call<Service>('GET', pathOf(pod, 'services', pod.spec.subdomain));
    return spec.clusterIP === 'None' && spec.publishNotReadyAddresses === true;
  }

  private async passesProbes(pod: Pod, { host }: RunningPod): Promise<boolean> {
    const [{ startupProbe, livenessProbe, readinessProbe, ports = [] }] = pod.spec.containers;
    const probes = [startupProbe, livenessProbe, readinessProbe].filter((probe) => probe !== undefined);
    if (host === undefined || probes.length === 0) return true;
    const urls = probes.map(({ httpGet: { scheme, port, path } }) => {
      const number = ports.find(({ name }) => name === port)?.containerPort;
      return `${scheme}://${this.network.ipOf(host)}:${number}${path}`;
    });
    const [command = '', ...args] = [...this.network.onHost(CLIENTS), process.execPath, '-e', PROBE, ...urls];
    return (await runToEnd(command, args, { env: { NODE_EXTRA_CA_CERTS: undefined } })).status === 0;
  }

  private async ended(pod: Pod, { child, host }: RunningPod): Promise<void> {
    const isJob = pod.spec.restartPolicy === 'Never';
    if (isJob) await this.setStatus(pod, child.exitCode === 0 ? 'Succeeded' : 'Failed', false);
    else await this.setStatus(pod, 'Running', false);
    if (child.exitCode !== 0) this.failed.push(pod.metadata.name);
    this.running.delete(pod.metadata.uid);
    this.writeHosts();
    if (host === undefined) return;
    this.network.killAllOn(host);
    this.freeHosts.push(host);
  }

  private setStatus(pod: Pod, phase: string, isReady: boolean): Promise<unknown> {
    // Date the change back, so that tests don't wait for `minReadySeconds` to pass.
    const ready = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: '2020-01-01T00:00:00Z' };
    return this.plane.call('PATCH', `${pathOf(pod)}/status`, { status: { phase, conditions: [ready] } });
  }

  private writeHosts(): void {
    const records = [...this.running.values()].map(({ record }) => record);
    writeFileSync(this.hostsFile, `127.0.0.1 localhost\n${records.join('')}`);
  }

  private writeScript(name: string, prefix: readonly string[]): void {
    const words = prefix.map((word) => `'${word}'`).join(' ');
    writeFileSync(join(this.scripts, name), `#!/bin/sh\nexec ${words} "$@"\n`, { mode: 0o755 });
  }
}
