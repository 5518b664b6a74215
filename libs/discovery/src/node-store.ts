import { TypedError } from '@synod/base';
import type { Clock, Logger, Random, Timers } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';

export type NodeKind = NodeRecord['kind'];

export const NODE_KINDS: readonly NodeKind[] = ['coordinator', 'registry', 'worker'];

/** The minimum, default and maximum time that a registration lives without being renewed. */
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
 * Tracks which nodes exist. It is used for discovery only: no job is reassigned because a node is missing here. Every
 * adapter passes the same conformance suite.
 *
 * If a node id is registered twice, the higher incarnation (restart number) wins and the older one is refused with
 * `incarnationOutdated`. An unreachable store keeps its last known membership and retries automatically.
 */
export interface NodeStore {
  /**
   * Registers the node and keeps renewing it until `deregister`, `close`, or a newer incarnation appears. If the
   * backend loses the registration, it is created again. A second call with the same node id replaces the first.
   *
   * Rejects with `incarnationOutdated` or `nodeInvalid` if the node is refused, and then stops. Rejects with
   * `storeUnavailable` if the first attempt fails, but keeps retrying. `onOutdated` is called at most once, if a newer
   * incarnation appears later.
   */
  register(node: NodeRecord, onOutdated?: (error: DiscoveryError) => void): Promise<void>;
  /**
   * Registers or renews the node once, for `node.ttlMs`, without renewing it automatically afterwards. A server uses
   * this to pass on a renewal that it received from another node. Rejects with the same errors as `register`.
   */
  renew(node: NodeRecord): Promise<void>;
  /**
   * Removes the node's registration. Does nothing if the node is unknown, or if it is registered with a higher restart
   * number than `incarnation`. If `incarnation` is omitted, the one that this store last saw is used.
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
