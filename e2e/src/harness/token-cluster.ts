import { randomBytes } from 'node:crypto';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from './cluster.js';

/** A cluster that demands tokens over plain HTTP, not yet started. Its processes know each other by a key. */
export async function tokenCluster(coordinators: number, agents: number): Promise<LocalCluster> {
  const cluster = await LocalCluster.create({
    coordinators,
    agents,
    coordinatorArgs: ['--access', 'tokens'],
    needsTokens: true,
    argsOf: () => ['--cluster-key-file', key],
  });
  const key: string = join(cluster.directory, 'cluster.key');
  writeFileSync(key, randomBytes(32).toString('hex'), { mode: 0o600 });
  // Jobs, which may run as another user, wait for files in it.
  chmodSync(cluster.directory, 0o711);
  return cluster;
}
