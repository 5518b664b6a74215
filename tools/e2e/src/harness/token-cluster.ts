import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from './cluster.js';

/**
 * Creates, but doesn't start, a cluster that requires tokens and has no TLS. Its processes authenticate with a cluster
 * key.
 */
export async function tokenCluster(
  coordinators: number,
  agents: number,
  coordinatorArgs: readonly string[] = [],
): Promise<LocalCluster> {
  const cluster = await LocalCluster.create({
    coordinators,
    agents,
    coordinatorArgs: ['--access', 'tokens', ...coordinatorArgs],
    needsTokens: true,
    argsOf: () => ['--cluster-key-file', key],
  });
  const key: string = join(cluster.directory, 'cluster.key');
  writeFileSync(key, randomBytes(32).toString('hex'), { mode: 0o600 });
  // Jobs may run as another user, and need to reach files in this directory.
  chmodSync(cluster.directory, 0o711);
  return cluster;
}
