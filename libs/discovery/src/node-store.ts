import { TypedError } from '@synod/base';
import type { Clock, Logger, Random, Timers } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';

export type NodeKind = NodeRecord['kind'];

export const NODE_KINDS: readonly NodeKind[] = ['coordinator', 'registry', 'worker'];

/** The shortest allowed TTL, which is the time that a node's registration lasts without being renewed. */
export const MIN_TTL_MS = 1_000;
export const DEFAULT_TTL_MS = 10_000;
export const MAX_TTL_MS = 3_600_000;

export type DiscoveryFacts =
  /** The node id is registered with a higher incarnation (restart number), so the older process must stop. */
  | {
      readonly code: 'incarnationOutdated';
      readonly nodeId: string;
      readonly incarnation: number;
      readonly newest: number;
    }
  /** The store is unreachable or temporarily can't serve. Registrations and watches are retried automatically. */
  | { readonly code: 'storeUnavailable'; readonly store: string; readonly reason: string }
  | { readonly code: 'storeClosed'; readonly store: string }
  /** The node has a field value that the store can't hold. */
  | { readonly code: 'nodeInvalid'; readonly field: string };

export class DiscoveryError extends TypedError<DiscoveryFacts> {}

export type StoreHealth =
  | { readonly healthy: true }
  /**
   * The store is failing, and has been since `sinceMs` (Unix time). It keeps returning the last known list of nodes.
   */
  | { readonly healthy: false; readonly reason: string; readonly sinceMs: number };

/**
 * A directory of the cluster's nodes, such as Consul or ZooKeeper. It is used only for discovery: no job is reassigned
 * because a node is missing here. Every implementation passes the same conformance tests.
 *
 * If two processes register the same node id, the one with the higher incarnation (restart number) wins, and the other
 * is refused with `incarnationOutdated`. While the backend is unreachable, the store returns the last known nodes and
 * keeps retrying.
 */
export interface NodeStore {
  /**
   * Registers the node, and keeps renewing the registration until `deregister` or `close` is called. If the backend
   * loses the registration, it is created again. A second call with the same node id replaces the first.
   *
   * If the store refuses the node, the promise rejects with `incarnationOutdated` or `nodeInvalid`, and nothing is
   * retried. If the store is unreachable, the promise rejects with `storeUnavailable`, but retries continue in the
   * background.
   *
   * If the same node id later registers with a higher incarnation (restart number), renewals stop and `onOutdated` is
   * called once.
   */
  register(node: NodeRecord, onOutdated?: (error: DiscoveryError) => void): Promise<void>;
  /**
   * Registers or renews the node once, for `node.ttlMs`, without renewing it automatically afterwards. A server uses
   * this to pass on a renewal that it received from another node. Rejects with the same errors as `register`.
   */
  renew(node: NodeRecord): Promise<void>;
  /**
   * Removes the node's registration. `incarnation` is the restart number of the process to deregister, and defaults to
   * the last one that this store saw. A registration with a higher restart number is left in place. An unknown node is
   * ignored.
   */
  deregister(nodeId: string, incarnation?: number): Promise<void>;
  /**
   * Calls the listener with the whole membership, sorted by node id, as soon as it is known and again after each
   * change. Returns a function that unsubscribes; the listener is never called after that.
   */
  watch(kind: NodeKind | undefined, listener: (nodes: readonly NodeRecord[]) => void): () => void;
  /**
   * Returns the last known list of nodes, sorted by node id. The list is empty until the backend first responds. Some
   * backends load a kind of node only after `watch` has been called for that kind.
   */
  nodes(kind?: NodeKind): readonly NodeRecord[];
  health(): StoreHealth;
  /** Calls the listener after each change of health. Returns a function that unsubscribes. */
  onHealth(listener: (health: StoreHealth) => void): () => void;
  /** Stops all renewals and watches, leaving registrations to expire. Safe to call twice. */
  close(): Promise<void>;
}

/** The dependencies of a node store. */
export interface DiscoveryModules {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Used to add jitter to renewals and retries. */
  readonly random: Random;
  readonly logger: Logger;
}

export function incarnationOutdated(node: NodeRecord, newest: number): DiscoveryError {
  const { nodeId, incarnation } = node;
  return new DiscoveryError(
    { code: 'incarnationOutdated', nodeId, incarnation, newest },
    `node ${nodeId} (incarnation ${incarnation}) is outdated: incarnation ${newest} is registered; stop this one, or give it another id`,
  );
}

export function storeUnavailable(store: string, reason: string, cause?: unknown): DiscoveryError {
  return new DiscoveryError(
    { code: 'storeUnavailable', store, reason },
    `node store ${store} is unavailable (${reason}); it is tried again, and scheduling goes on without it`,
    cause === undefined ? {} : { cause },
  );
}

/** Converts any error to a {@link DiscoveryError}. Unexpected errors become `storeUnavailable`. */
export function asDiscoveryError(store: string, error: unknown): DiscoveryError {
  if (error instanceof DiscoveryError) return error;
  return storeUnavailable(store, error instanceof Error ? error.message : String(error), error);
}

/** Whether the error is permanent, so that retrying would not help. */
export function isFinal(error: DiscoveryError): boolean {
  return error.code !== 'storeUnavailable';
}
