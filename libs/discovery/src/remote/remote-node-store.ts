import { fraction } from '@synod/base';
import { nodeToWire } from '@synod/contracts';
import { rendezvousOrder } from '@synod/hashing';
import type { NodeRecord } from '@synod/jobs';
import { AddressRotation, callUnary, ClientPool, withFailover } from '@synod/rpc';
import type { RpcSecurity, RpcError } from '@synod/rpc';
import { services } from '@synod/wire';
import { DrivenNodeStore } from '../driven-node-store.js';
import type { DriverContext, StoreDriver } from '../driven-node-store.js';
import type { DiscoveryModules, NodeKind, NodeStore } from '../node-store.js';
import { MembershipStream } from './membership-stream.js';
import type { RegistryClient } from './membership-stream.js';
import { fromRpc } from './remote-errors.js';

export interface RemoteNodeStoreOptions {
  /**
   * A key that identifies this client, such as its node id. A hash of the key decides which address is tried first, so
   * the same client always prefers the same server. Without a key, the first address is random.
   */
  readonly preferenceKey?: string | undefined;
  /**
   * The addresses of registries or coordinators that serve RegistryService for the same cluster. At least one is
   * required.
   */
  readonly addresses: readonly string[];
  readonly security: RpcSecurity;
  /**
   * The total time allowed for renewing a node's registration, including tries at other addresses. Default 3,000 ms,
   * range 100 to 60,000.
   */
  readonly deadlineMs?: number | undefined;
  /** The deadline for each address, so that a frozen server can't use up the overall deadline. Default 1,000 ms. */
  readonly attemptDeadlineMs?: number | undefined;
}

const DEFAULT_DEADLINE_MS = 3_000;
const DEFAULT_ATTEMPT_DEADLINE_MS = 1_000;

/**
 * Creates a store of node registrations that forwards to a remote RegistryService over gRPC. It is used by registry
 * processes, and by worker agents that don't use Consul.
 */
export function createRemoteNodeStore(options: RemoteNodeStoreOptions, modules: DiscoveryModules): NodeStore {
  return new DrivenNodeStore('remote', modules, (context) => new RemoteDriver(options, context));
}

class RemoteDriver implements StoreDriver {
  private readonly clients: ClientPool<RegistryClient>;
  private readonly rotation: AddressRotation;
  private readonly streams = new Map<NodeKind | undefined, MembershipStream>();
  private readonly closing = new AbortController();

  constructor(
    private readonly options: RemoteNodeStoreOptions,
    private readonly context: DriverContext,
  ) {
    this.clients = new ClientPool(services.RegistryService, options.security);
    this.rotation = rotationOf(options, context);
  }

  async renew(node: NodeRecord): Promise<void> {
    try {
      await this.call((client, options) =>
        callUnary(client, 'registerNode', { node: nodeToWire(node), ttlMs: node.ttlMs }, options),
      );
    } catch (error) {
      throw fromRpc(error, node);
    }
  }

  async remove(nodeId: string, incarnation: number): Promise<void> {
    try {
      await this.call((client, options) => callUnary(client, 'deregisterNode', { nodeId, incarnation }, options));
    } catch (error) {
      throw fromRpc(error, undefined);
    }
  }

  watching(kind: NodeKind | undefined): void {
    if (this.streams.has(undefined) || this.streams.has(kind)) return;
    const { clients, rotation } = this;
    if (kind === undefined) this.closeStreams();
    this.streams.set(kind, new MembershipStream(kind, { clients, rotation }, this.context));
  }

  close(): Promise<void> {
    this.closing.abort();
    this.closeStreams();
    this.clients.close();
    return Promise.resolve();
  }

  private closeStreams(): void {
    for (const stream of this.streams.values()) stream.close();
    this.streams.clear();
  }

  private async call<T>(
    ask: (client: RegistryClient, options: { readonly deadlineMs: number; readonly signal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    const { signal } = this.closing;
    const { deadlineMs = DEFAULT_DEADLINE_MS, attemptDeadlineMs = DEFAULT_ATTEMPT_DEADLINE_MS } = this.options;
    // Registering and deregistering are idempotent, so they can also be retried after a timeout.
    const retryable = (error: RpcError): boolean =>
      error.status === 'UNAVAILABLE' || (error.status === 'DEADLINE_EXCEEDED' && !signal.aborted);
    return withFailover(
      this.rotation,
      ({ address, deadlineMs: leftMs }) =>
        ask(this.clients.get(address), { deadlineMs: Math.min(leftMs, attemptDeadlineMs), signal }),
      { deadlineMs, signal, retryable },
    );
  }
}

/**
 * Decides in which order this client tries the server addresses. Different clients get different orders, so that their
 * load is spread over the servers, even after one server fails.
 */
function rotationOf({ addresses, preferenceKey }: RemoteNodeStoreOptions, context: DriverContext): AddressRotation {
  if (preferenceKey === undefined) {
    return new AddressRotation(addresses, Math.floor(fraction(context.modules.random) * addresses.length));
  }
  return new AddressRotation(rendezvousOrder(preferenceKey, addresses));
}
