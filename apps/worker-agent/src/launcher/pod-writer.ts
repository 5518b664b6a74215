import { assert } from '@synod/base';
import type { Logger } from '@synod/base';
import type { WireObservedPodInput, WirePodOrder } from '@synod/wire';
import { messageOf } from '../shared/platform/platform.js';
import { isRefusal, type KubernetesApi } from './kubernetes/api.js';
import type { Pod } from './kubernetes/objects.js';
import type { PodWatch } from './kubernetes/pod-watch.js';
import { observePod } from './pod-status.js';
import { Wakeup } from './wakeup.js';

export interface PodWriterModules {
  readonly api: Pick<KubernetesApi, 'call'>;
  /** The writer adds a pod to the watch's copy as soon as it has created it. */
  readonly watch: Pick<PodWatch, 'pods' | 'deleted' | 'problem'>;
  readonly podOf: (order: WirePodOrder) => Pod;
  readonly secretOf: (order: WirePodOrder, pod: Pod) => object;
  readonly log: Logger;
  readonly onChange: () => void;
}

interface PendingPod {
  readonly order: WirePodOrder;
  /** What the cluster is told about the pod after a failed request. */
  problem?: Omit<WireObservedPodInput, 'name'>;
  /** Set after a failed request that may still have created its object. */
  mayExist?: true;
}

/** The pause after a failed request. It is shared by all pods, so a quota costs one request a second. */
const RETRY_MS = 1_000;

/** Creates and deletes pods, one request at a time. */
export class PodWriter {
  /** The pods that lack their object or their Secret. A pod whose request has failed moves to the end. */
  readonly #pending = new Map<string, PendingPod>();
  readonly #finished = new Set<string>();
  readonly #wakeup = new Wakeup();
  #retryAtMs = 0;

  constructor(private readonly modules: PodWriterModules) {}

  /** Lists the pods that exist, and those that are still to be created. */
  observed(): WireObservedPodInput[] {
    const observed = new Map([...this.modules.watch.pods].map(([name, pod]) => [name, observePod(pod)]));
    for (const [name, pod] of this.modules.watch.deleted) observed.set(name, observePod(pod, true));
    for (const [name, { problem }] of this.#pending) observed.set(name, problem ?? {});
    return [...observed].map(([name, observation]) => ({ name, ...observation }));
  }

  update(orders: readonly WirePodOrder[], finished: readonly string[]): void {
    for (const order of orders) this.#pending.set(order.name, { order });
    for (const name of finished) {
      this.#pending.delete(name);
      this.modules.watch.deleted.delete(name);
      const pod = this.modules.watch.pods.get(name);
      if (pod !== undefined && pod.metadata.deletionTimestamp === undefined) this.#finished.add(name);
    }
    this.#wakeup.wake();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const mayRetry = performance.now() >= this.#retryAtMs;
      const [finished] = this.#finished;
      const waiting = [...this.#pending.values()].filter(({ problem }) => problem?.outcome === undefined);
      const next = waiting.find(({ problem }) => problem === undefined) ?? (mayRetry ? waiting[0] : undefined);
      if (finished !== undefined) await this.#delete(finished);
      else if (next !== undefined) await this.#create(next);
      else await this.#wakeup.wait(RETRY_MS);
    }
  }

  async #create(pending: PendingPod): Promise<void> {
    const { api, watch, podOf, secretOf, log, onChange } = this.modules;
    const { pods } = watch;
    const { order } = pending;
    try {
      if (watch.problem !== undefined) throw new Error(`the pods of its namespace can't be watched: ${watch.problem}`);
      if (!pods.has(order.name)) {
        const created = await api.call<Pod>('POST', 'pods?fieldValidation=Strict', podOf(order));
        if (!pods.has(order.name)) pods.set(order.name, created);
      }
      const pod = pods.get(order.name);
      assert(pod !== undefined, 'a pod is known once it is created');
      await api.call('POST', 'secrets', secretOf(order, pod)).catch((error: unknown) => {
        if (!isRefusal(error, 'AlreadyExists') || !pending.mayExist) throw error;
      });
      this.#pending.delete(order.name);
    } catch (error) {
      const status = messageOf(error);
      if (pending.problem?.status !== status) log.warn({ pod: order.name, error: status }, 'a pod was not created');
      pending.problem = isRefusal(error, 'Invalid', 'BadRequest')
        ? { outcome: 'POD_OUTCOME_FAILED', status }
        : { status };
      // The name is taken, so the attempt is taken back. The next attempt has another name.
      if (isRefusal(error, 'AlreadyExists')) pending.problem = { outcome: 'POD_OUTCOME_ABANDONED', status };
      if (watch.problem === undefined && !isRefusal(error, 'Forbidden', 'Conflict')) pending.mayExist = true;
      if (this.#pending.delete(order.name)) this.#pending.set(order.name, pending);
      this.#retryAtMs = performance.now() + RETRY_MS;
    }
    onChange();
  }

  /** A deletion that fails is not repeated here, because the cluster names the pod again. */
  async #delete(name: string): Promise<void> {
    const { api, watch, log } = this.modules;
    const { pods } = watch;
    try {
      await api.call('DELETE', `pods/${name}`, { preconditions: { uid: pods.get(name)?.metadata.uid ?? '' } });
      this.#finished.delete(name);
    } catch (error) {
      if (isRefusal(error, 'NotFound', 'Conflict')) {
        this.#finished.delete(name);
        pods.delete(name);
      } else {
        this.#finished.clear();
        log.warn({ pod: name, error: messageOf(error) }, 'a pod was not deleted');
      }
    }
  }
}
