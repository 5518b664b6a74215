import { logFailures } from '../../kernel/coordinator-kernel.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { buildNodeStore, externalNodeStores, ownNode, registerNode, statusOfNodeStore } from './node-stores.js';
import type { DiscoverySettings } from './node-stores.js';
import { registryRpcs } from './registry-rpcs.js';

export interface DiscoveryOptions {
  readonly settings: DiscoverySettings;
  /** The address at which others reach this coordinator. */
  readonly address: string;
  readonly version: string;
}

/**
 * Implements service discovery, which lets Synod's processes find each other. This feature serves the built-in registry
 * of processes, which is stored in the replicated log. It also registers this coordinator in that registry, and in
 * Consul or ZooKeeper if configured.
 */
export function discoveryFeature(kernel: Kernel, { settings, address, version }: DiscoveryOptions) {
  const embedded = buildNodeStore(kernel);
  const external = externalNodeStores(settings, kernel);
  const stores = [embedded, ...external.map(({ store }) => store)];
  const nodesRenewed = (renewals: readonly { nodeId: string; incarnation: number }[]): void => embedded.heard(renewals);
  return {
    rpcs: registryRpcs(embedded),
    exports: { nodesRenewed },
    status: () => ({ stores: external.map(statusOfNodeStore) }),
    start: () =>
      registerNode(stores, ownNode(kernel.identity.nodeId, address, kernel.incarnation, version), kernel.logger),
    stop: () =>
      logFailures(
        stores.map((store) => store.close()),
        kernel.logger,
      ),
  } satisfies Feature;
}
