import { formatAddress } from '@synod/base';
import type { Logger } from '@synod/base';
import { consulSettings, zookeeperSettings } from '@synod/config';
import type { ConsulValues, ZooKeeperValues } from '@synod/config';
import { createConsulNodeStore, createEmbeddedNodeStore, createZooKeeperNodeStore } from '@synod/discovery';
import type { EmbeddedNodeStore, NodeStore } from '@synod/discovery';
import type { NodeRecord } from '@synod/jobs';
import type { Kernel } from '../../kernel/kernel.js';
import type { StoreStatus } from '../../kernel/store-status.js';

/**
 * Creates the built-in store of node registrations, used for service discovery. It keeps the registrations in the
 * coordinators' replicated log, so it needs no external system.
 */
export function buildNodeStore(kernel: Kernel): EmbeddedNodeStore {
  const { view, leadership, clock, timers, logger, random } = kernel;
  const { link } = leadership;
  return createEmbeddedNodeStore(
    {
      propose: (command) => kernel.propose(command, { sheddable: false, timeoutMs: PROPOSE_TIMEOUT_MS }),
      nodes: () => view.nodes(),
      leading: () => leadership.serving,
      relay: (renewals) => {
        const marks = renewals.map(({ nodeId, incarnation }) => ({ workerId: nodeId, incarnation, sequence: 0 }));
        link.relayHeartbeats([], [], marks).catch(() => undefined);
        return link.isUp;
      },
      onChange: (listener) => {
        let listening = true;
        kernel.onApplied(({ events }) => {
          if (listening && events.some(({ type }) => type === 'nodeChanged')) listener();
        });
        const changed = (): void => {
          if (listening) listener();
        };
        leadership.onChange(changed);
        kernel.onReplaced(changed);
        return () => {
          listening = false;
        };
      },
    },
    { clock, timers, logger, random },
  );
}

/** The options for connecting to Consul and ZooKeeper. */
export interface DiscoverySettings extends ConsulValues, ZooKeeperValues {
  readonly consul: string | undefined;
}

/**
 * An external service discovery system (Consul or ZooKeeper) in which nodes register. `place` describes its location
 * for `synod cluster status`.
 */
export interface ExternalNodeStore {
  readonly place: string;
  readonly store: NodeStore;
}

/**
 * Creates the external stores that this coordinator registers in: Consul and ZooKeeper, if their addresses are
 * configured.
 */
export function externalNodeStores(
  settings: DiscoverySettings,
  { clock, timers, logger, random }: Pick<Kernel, 'clock' | 'timers' | 'logger' | 'random'>,
): readonly ExternalNodeStore[] {
  const { consul: url } = settings;
  const zookeeper = zookeeperSettings(settings);
  const discovery = { clock, timers, logger, random };
  const stores: ExternalNodeStore[] = [];
  if (url !== undefined) {
    const store = createConsulNodeStore(consulSettings(url, settings), discovery);
    stores.push({ place: `Consul at ${new URL(url).host}`, store });
  }
  if (zookeeper !== undefined) {
    const place = `ZooKeeper at ${zookeeper.servers.map(formatAddress).join(',')}`;
    stores.push({ place, store: createZooKeeperNodeStore(zookeeper, discovery) });
  }
  return stores;
}

/** Returns the health of the connection to Consul or ZooKeeper, as this coordinator sees it. */
export function statusOfNodeStore({ place, store }: ExternalNodeStore): StoreStatus {
  const health = store.health();
  const { reason = '', sinceMs } = health.healthy ? {} : health;
  return { use: 'nodeStore', place, problem: reason, sinceMs };
}

/**
 * Registers the node in each service discovery store, in the background. If a store is unreachable, the registration is
 * retried automatically, and the coordinator serves requests in the meantime.
 */
export function registerNode(stores: readonly NodeStore[], node: NodeRecord, logger: Logger): void {
  for (const store of stores) {
    store.register(node).catch((error: unknown) => {
      logger.warn({ error }, 'this coordinator is not in a node store yet');
    });
  }
}

/**
 * How long a node's registration waits for the cluster to have a leader. After this timeout, the registration is
 * retried.
 */
const PROPOSE_TIMEOUT_MS = 5_000;
const TTL_MS = 10_000;

export function ownNode(id: string, address: string, incarnation: number, version: string): NodeRecord {
  return { nodeId: id, kind: 'coordinator', address, incarnation, labels: {}, capacity: 0, version, ttlMs: TTL_MS };
}
