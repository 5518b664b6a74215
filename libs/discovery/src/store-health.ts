import type { Clock, Logger } from '@synod/base';
import type { StoreHealth } from './node-store.js';

/**
 * Tracks the health of a node store, such as Consul. Each ongoing activity, such as renewing a registration or watching
 * for changes, is a "component". The store is unhealthy while any component is failing.
 */
export class HealthTracker {
  private readonly failing = new Map<string, string>();
  private readonly listeners = new Set<(health: StoreHealth) => void>();
  private current: StoreHealth = { healthy: true };
  private closed = false;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  get(): StoreHealth {
    return this.current;
  }

  onChange(listener: (health: StoreHealth) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  failed(component: string, reason: string): void {
    this.failing.set(component, reason);
    this.update();
  }

  /**
   * Records that an activity on the store (such as a watch) is no longer failing, because it works again or was
   * stopped.
   */
  recovered(component: string): void {
    if (this.failing.delete(component)) this.update();
  }

  /**
   * Stops updating the health status. Otherwise, stopping a failing watch or renewal during shutdown would be reported
   * as a recovery.
   */
  close(): void {
    this.closed = true;
    this.listeners.clear();
  }

  private update(): void {
    if (this.closed) return;
    const before = this.current;
    const [reason] = this.failing.values();
    if (reason === undefined) this.current = { healthy: true };
    else if (before.healthy) this.current = { healthy: false, reason, sinceMs: this.clock.wallMs() };
    else this.current = { ...before, reason };
    if (before.healthy === this.current.healthy) return;
    if (this.current.healthy) this.logger.info({}, 'node store is reachable again');
    else this.logger.warn({ reason }, 'node store is not reachable: the last known membership stays');
    for (const listener of [...this.listeners]) listener(this.current);
  }
}
