import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { useSynod } from '@synod/client/bullmq';
import { installClient } from '../harness/client-package.js';
import { ownEnv } from '../harness/processes.js';
import { tokenCluster } from '../harness/token-cluster.js';
import type { LocalCluster } from '../index.js';

/** Gives a suite a cluster that requires tokens. Each test starts with BullMQ redirected to it, as a submitter. */
export function useBullmqCluster() {
  let cluster: LocalCluster;
  const tokens = { submitter: '', operator: '', worker: '' };
  const opened: { close(force?: boolean): Promise<void> }[] = [];

  function useRole(role: keyof typeof tokens, prefetch?: boolean): void {
    useSynod({ addresses: cluster.addresses, token: tokens[role], workerToken: tokens.worker, prefetch });
  }

  /** Closes a queue, a worker or the like after the test. */
  function open<Closable extends (typeof opened)[number]>(closable: Closable): Closable {
    opened.push(closable);
    return closable;
  }

  /** Returns a directory that has the client's package and BullMQ, and the variables that lead to the cluster. */
  async function programs(): Promise<{ cwd: string; env: NodeJS.ProcessEnv }> {
    const cwd = join(cluster.directory, 'programs');
    if (!existsSync(cwd)) {
      mkdirSync(cwd);
      writeFileSync(join(cwd, 'package.json'), '{}');
      await installClient(cwd);
      symlinkSync(dirname(require.resolve('bullmq/package.json')), join(cwd, 'node_modules/bullmq'));
    }
    const access = { SYNOD_TOKEN: tokens.submitter, SYNOD_WORKER_TOKEN: tokens.worker };
    return { cwd, env: { ...ownEnv(), ...access, SYNOD_ADDRESS: cluster.addresses.join() } };
  }

  beforeAll(async () => {
    cluster = await tokenCluster(1, 0);
    await cluster.startAll();
    for (const role of ['submitter', 'operator', 'worker'] as const) {
      tokens[role] = (await cluster.client.access.createToken({ role })).token;
    }
  });
  beforeEach(() => useRole('submitter'));
  afterEach(() => Promise.all(opened.splice(0).map((closable) => closable.close(true))));
  afterAll(() => cluster.stop());

  return { cluster: () => cluster, tokens, useRole, open, programs };
}
