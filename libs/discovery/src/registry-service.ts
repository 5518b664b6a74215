import { nodeKinds, nodeToWire, registerNodeFromWire, unsignedFromWire } from '@synod/contracts';
import type { NodeRecord } from '@synod/jobs';
import {
  apiError,
  checkCallerName,
  closed,
  invalidArgument,
  onlyFor,
  serverStream,
  unary,
  usesTls,
  writeWithBackpressure,
} from '@synod/rpc';
import type { CallContext, CallGuard, Handlers, RpcSecurity } from '@synod/rpc';
import type { services } from '@synod/wire';
import type { NodeKind, NodeStore } from './node-store.js';
import { toRpc } from './remote/remote-errors.js';

/**
 * The most WatchNodes streams per server; further calls get RESOURCE_EXHAUSTED. Each stream buffers at most one unsent
 * message.
 */
const MAX_STREAMS = 10_000;
const STREAMS_RETRY_MS = 1_000;

/**
 * The RegistryService handlers for a node store, served by registries and coordinators. When `closing` aborts, open
 * streams end with UNAVAILABLE, so that clients fail over immediately and the server can shut down without waiting.
 */
export function registryServiceHandlers(
  store: NodeStore,
  closing: AbortSignal = new AbortController().signal,
): Handlers<typeof services.RegistryService> {
  const members = new Members(store);
  closing.addEventListener('abort', () => members.close(), { once: true });
  return {
    registerNode: unary(async (request, call) => {
      checkOwnNode(request.node?.nodeId ?? '', call);
      await answered(() => store.renew(registerNodeFromWire(request)));
      return {};
    }),
    deregisterNode: unary(async ({ nodeId, incarnation }, call) => {
      checkOwnNode(nodeId, call);
      if (nodeId === '') throw invalidArgument([{ field: 'node_id', description: 'must not be empty' }]);
      await answered(() => store.deregister(nodeId, unsignedFromWire(incarnation, 'incarnation')));
      return {};
    }),
    listNodes: unary(({ kind }) => ({ nodes: members.list(nodeKinds.fromWire(kind)).map(nodeToWire) })),
    watchNodes: serverStream(async ({ kind }, stream) => {
      const send = (nodes: readonly NodeRecord[]): Promise<void> =>
        writeWithBackpressure(stream, { nodes: nodes.map(nodeToWire) });
      await new Promise<void>((resolve, reject) => {
        const stop = members.push(nodeKinds.fromWire(kind), send, () =>
          reject(apiError('SERVER_CLOSING', 'This server is closing: ask another one.')),
        );
        void closed(stream).then(stop).then(resolve);
      });
    }),
  };
}

const CHANGES = ['/synod.v1.RegistryService/RegisterNode', '/synod.v1.RegistryService/DeregisterNode'];
const READS = ['/synod.v1.RegistryService/ListNodes', '/synod.v1.RegistryService/WatchNodes'];

type GuardByPath = (path: string) => CallGuard | undefined;

/** Returns the access guard for a RegistryService method path. Only cluster processes may register or deregister. */
export function registrationGuard(security: RpcSecurity): GuardByPath {
  return onlyProcessesAt(CHANGES, security);
}

/**
 * Like {@link registrationGuard}, for a registry, which can't check tokens. Anyone who can connect may read, unless a
 * cluster key takes the place of TLS: reading then needs that key.
 */
export function registryGuard(security: RpcSecurity): GuardByPath {
  return onlyProcessesAt(usesTls(security) ? CHANGES : [...CHANGES, ...READS], security);
}

function onlyProcessesAt(paths: readonly string[], security: RpcSecurity): GuardByPath {
  const guard = onlyFor(['coordinator', 'agent', 'registry'], security);
  return (path) => (paths.includes(path) ? guard : undefined);
}

/**
 * Throws if the caller tries to register or deregister a node other than itself. A registry server may do that, because
 * it forwards requests on behalf of other nodes.
 */
function checkOwnNode(nodeId: string, call: CallContext): void {
  if (call.identity?.role !== 'registry') checkCallerName(nodeId, call);
}

async function answered(action: () => Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    throw toRpc(error);
  }
}

/** Shares a single watch of the store among all WatchNodes streams. */
class Members {
  private latest: readonly NodeRecord[] | undefined;
  private readonly streams = new Map<() => void, () => void>();
  private readonly stop: () => void;
  private closed = false;

  constructor(private readonly store: NodeStore) {
    this.stop = store.watch(undefined, (nodes) => {
      this.latest = nodes;
      for (const push of this.streams.keys()) push();
    });
  }

  list(kind: NodeKind | undefined): readonly NodeRecord[] {
    if (this.latest !== undefined) return this.of(kind);
    const health = this.store.health();
    throw apiError('STORE_UNAVAILABLE', health.healthy ? 'The membership is being loaded: try again.' : health.reason);
  }

  /**
   * Sends the current nodes of a kind, and sends them again after each change. A slow reader skips intermediate states
   * and gets only the latest. `onClose` is called when the server closes. Returns a function that unsubscribes.
   */
  push(
    kind: NodeKind | undefined,
    send: (nodes: readonly NodeRecord[]) => Promise<void>,
    onClose: () => void,
  ): () => void {
    if (this.streams.size >= MAX_STREAMS) {
      throw apiError('TOO_MANY_WATCHES', 'Too many watches here: ask another server.', {
        retryAfterMs: STREAMS_RETRY_MS,
      });
    }
    if (this.closed) onClose();
    let sent: string | undefined;
    let sending = false;
    const push = async (): Promise<void> => {
      if (sending) return;
      sending = true;
      while (this.streams.has(start) && this.latest !== undefined) {
        const nodes = this.of(kind);
        const text = JSON.stringify(nodes);
        if (text === sent) break;
        sent = text;
        await send(nodes);
      }
      sending = false;
    };
    // A failed send means that the stream has closed.
    const start = (): void => void push().catch(() => this.streams.delete(start));
    this.streams.set(start, onClose);
    start();
    return () => this.streams.delete(start);
  }

  close(): void {
    this.closed = true;
    this.stop();
    for (const onClose of [...this.streams.values()]) onClose();
    this.streams.clear();
  }

  private of(kind: NodeKind | undefined): readonly NodeRecord[] {
    return (this.latest ?? []).filter((node) => kind === undefined || node.kind === kind);
  }
}
