import type { CancelTimer } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import type { DriverContext } from '../driven-node-store.js';
import { backoffMs, fraction } from '../jitter.js';
import { asDiscoveryError } from '../node-store.js';
import type { NodeKind } from '../node-store.js';
import type { ConsulClient } from './consul-client.js';
import { serviceName, serviceToNode } from './consul-records.js';

/** The initial and maximum backoff after a failed query. */
const FIRST_RETRY_MS = 100;
const LONGEST_RETRY_MS = 5_000;

/**
 * The minimum pause between two queries of one watch. Up to the same amount of jitter is added. This limits the queries
 * caused by a flapping service to about ten a second, and keeps watchers from querying in lockstep.
 */
const PAUSE_MS = 50;

/**
 * Watches one Consul service with blocking queries, passing each response's index to the next query. If the index goes
 * backwards (the servers were restored or wiped) or is 0, the watch starts over, as Consul recommends.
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

  /** Whether the membership reflects Consul's view of this kind of node, apart from very recent changes. */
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
      // After a failure, use index 0 so that the query doesn't block and recovery is noticed immediately.
      const known = this.failures > 0 ? 0n : this.index;
      const answer = await this.client.passingSince(name, known, waitMs);
      if (this.closed) return;
      this.index = answer.index < this.index ? 0n : answer.index;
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
