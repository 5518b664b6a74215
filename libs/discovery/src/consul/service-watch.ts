import { backoffMs, fraction } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import type { DriverContext } from '../driven-node-store.js';
import { asDiscoveryError } from '../node-store.js';
import type { NodeKind } from '../node-store.js';
import type { ConsulClient } from './consul-client.js';
import { serviceName, serviceToNode } from './consul-records.js';

/**
 * The delay before the first retry of a failed Consul query. The delay grows with further failures, up to
 * `LONGEST_RETRY_MS`.
 */
const FIRST_RETRY_MS = 100;
const LONGEST_RETRY_MS = 5_000;

/**
 * The minimum pause between two Consul queries of one watch. A random delay of up to the same length is added, so that
 * watchers don't all query at once. A service that changes constantly thus causes only about ten queries a second.
 */
const PAUSE_MS = 50;

/**
 * Watches one Consul service by long polling (Consul's "blocking queries"). Each response carries a change counter,
 * called the index, and the next query waits for a change after that index.
 */
export class ServiceWatch {
  private index = 0n;
  private failures = 0;
  private answered = false;
  private cancelTimer: CancelTimer = () => undefined;
  private closed = false;

  constructor(
    private readonly settings: { readonly kind: NodeKind; readonly prefix: string; readonly waitMs: number },
    private readonly client: ConsulClient,
    private readonly context: DriverContext,
  ) {
    void this.query();
  }

  /**
   * True if the list of nodes from this watch is up to date: Consul has answered at least once, and the latest query
   * didn't fail.
   */
  get isCurrent(): boolean {
    return this.answered && this.failures === 0;
  }

  close(): void {
    this.closed = true;
    this.cancelTimer();
  }

  private async query(): Promise<void> {
    const { kind, prefix, waitMs } = this.settings;
    const { health, membership, modules } = this.context;
    const component = `watch of ${kind}`;
    try {
      const name = serviceName(prefix, kind);
      // Normally a query waits until the service changes. After a failure, pass index 0, which makes Consul answer at
      // once. The watch then learns immediately that Consul is reachable again.
      const known = this.failures > 0 ? 0n : this.index;
      const answer = await this.client.availableSince(name, known, waitMs);
      if (this.closed) return;
      this.index = nextIndex(known, answer.index);
      this.failures = 0;
      this.answered = true;
      health.recovered(component);
      const nodes = answer.services.map((service) => serviceToNode(service, kind));
      membership.setKind(
        kind,
        nodes.filter((node): node is NodeRecord => node !== undefined),
      );
      this.again(PAUSE_MS * (1 + fraction(modules.random)));
    } catch (caught) {
      if (this.closed) return;
      const { facts, message } = asDiscoveryError('consul', caught);
      this.failures += 1;
      health.failed(component, facts.code === 'storeUnavailable' ? facts.reason : message);
      this.again(backoffMs(this.failures, FIRST_RETRY_MS, LONGEST_RETRY_MS, modules.random));
    }
  }

  private again(delayMs: number): void {
    this.cancelTimer = this.context.modules.timers.after(delayMs, () => void this.query());
  }
}

/**
 * Returns the index for the next query, by the rules of Consul's API. If the index has gone backwards, as after Consul's
 * servers were restored, the watch starts over. Otherwise the index is at least 1, because a query with 0 doesn't wait.
 */
function nextIndex(sent: bigint, received: bigint): bigint {
  const index = received === 0n ? 1n : received;
  return index < sent ? 0n : index;
}
