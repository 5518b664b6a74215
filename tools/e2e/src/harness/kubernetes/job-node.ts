import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ControlPlane } from './control-plane.js';
import { JobPod } from './job-pod.js';
import type { JobPodOptions } from './job-pod.js';
import type { Pod } from './objects.js';
import { pathOf } from './pod-sandbox.js';

const POLL_MS = 100;
const UNSCHEDULABLE = {
  type: 'PodScheduled',
  status: 'False',
  reason: 'Unschedulable',
  message: "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.",
};

/**
 * Stands in for the scheduler and the kubelet, for pods that run to their end: with init containers, PID namespaces,
 * container statuses and graceful deletion. It enforces no resources. `TestNode` runs the chart's long-lived pods.
 */
export class JobNode {
  /** A pod is unschedulable until the node has the labels of its `nodeSelector`. */
  readonly labels = new Map<string, string>();
  /** Every pod that has ever been listed, by name. */
  readonly seen = new Map<string, Pod>();
  /** The names of the pods that the kubelet neither stops nor reports on, as if it couldn't reach the API server. */
  readonly unattended = new Set<string>();
  /** The pods on the node, by name. */
  private readonly pods = new Map<string, JobPod>();
  private readonly reported = new WeakMap<JobPod, string>();
  private readonly stopped = new AbortController();
  private readonly loop: Promise<void>;
  private admitted = 0;

  constructor(
    private readonly plane: ControlPlane,
    private readonly options: JobPodOptions,
  ) {
    this.loop = this.run();
  }

  pod(name: string): JobPod {
    const found = this.pods.get(name);
    if (found === undefined) throw new Error(`the pod ${name} is not on the node`);
    return found;
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await this.loop;
    for (const pod of this.pods.values()) pod.remove();
  }

  private async run(): Promise<void> {
    const log = (error: Error) => appendFileSync(join(this.plane.directory, 'node.log'), `${error.message}\n`);
    while (!this.stopped.signal.aborted) {
      const startedAtMs = Date.now();
      const list = await this.plane.call<{ items: Pod[] }>('GET', '/api/v1/pods').catch(log);
      const listingMs = Date.now() - startedAtMs;
      for (const pod of list?.items ?? []) await this.advance(pod).catch(log);
      if (list) this.removeVanished(list.items);
      await pause(POLL_MS + listingMs);
    }
  }

  private async advance(pod: Pod): Promise<void> {
    const { name, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
    this.seen.set(name, pod);
    if (pod.spec.nodeName === undefined) return this.schedule(pod);
    if (this.unattended.has(name)) return;
    const local = this.pods.get(name) ?? this.admit(pod);
    if (deletionTimestamp === undefined) await local.advance();
    else local.stop(deletionGracePeriodSeconds);
    const isGone = deletionTimestamp !== undefined && !local.isRunning;
    const status = local.status();
    if (this.reported.get(local) !== JSON.stringify(status)) {
      await this.plane.call('PATCH', `${pathOf(pod)}/status`, { status });
      this.reported.set(local, JSON.stringify(status));
    }
    if (isGone) await this.plane.call('DELETE', `${pathOf(pod)}?gracePeriodSeconds=0`);
  }

  private async schedule(pod: Pod): Promise<void> {
    const { metadata, spec, status } = pod;
    if (Object.entries(spec.nodeSelector ?? {}).every(([key, value]) => this.labels.get(key) === value)) {
      const binding = { metadata: { name: metadata.name }, target: { name: 'node' } };
      await this.plane.call('POST', `${pathOf(pod)}/binding`, binding);
    } else if (status.conditions === undefined) {
      await this.plane.call('PATCH', `${pathOf(pod)}/status`, { status: { conditions: [UNSCHEDULABLE] } });
    }
  }

  private admit(pod: Pod): JobPod {
    const number = this.admitted++;
    const address = `127.1.${Math.floor(number / 250)}.${1 + (number % 250)}`;
    const local = new JobPod(this.plane, pod, address, this.options);
    this.pods.set(pod.metadata.name, local);
    return local;
  }

  /** Kills the pods whose objects are gone. */
  private removeVanished(listed: readonly Pod[]): void {
    const uids = new Set(listed.map(({ metadata }) => metadata.uid));
    for (const [name, local] of this.pods) {
      if (uids.has(local.pod.metadata.uid) || this.unattended.has(name)) continue;
      local.stop(0);
      if (local.isRunning) continue;
      local.remove();
      this.pods.delete(name);
    }
  }
}
