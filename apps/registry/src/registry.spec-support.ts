import { createRemoteNodeStore } from '@synod/discovery';
import type { DiscoveryModules, NodeStore } from '@synod/discovery';
import type { NodeRecord } from '@synod/jobs';
import { silentLogger, systemClock, systemRandom, systemTimers } from '@synod/observability';
import type { RunningApp } from '@synod/observability';
import { HANG_LIMIT_MS } from '@synod/testkit';

export const security = { insecure: false };
export const modules: DiscoveryModules = {
  clock: systemClock,
  timers: systemTimers,
  random: systemRandom,
  logger: silentLogger,
};

export const worker = (nodeId: string, changes: Partial<NodeRecord> = {}): NodeRecord => ({
  nodeId,
  kind: 'worker',
  address: '',
  incarnation: 1,
  labels: { zone: 'a' },
  capacity: 4,
  version: '0.1.0',
  ttlMs: 1_000,
  ...changes,
});

/** Resolves when the store lists exactly the wanted nodes. */
export function membersAre(store: NodeStore, wanted: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    let last: readonly string[] = [];
    const late = setTimeout(() => reject(new Error(`wanted ${wanted.join()}, last was ${last.join()}`)), HANG_LIMIT_MS);
    const end = store.watch(undefined, (nodes) => {
      last = nodes.map(({ nodeId }) => nodeId);
      if (last.join() !== wanted.join()) return;
      clearTimeout(late);
      queueMicrotask(() => end());
      resolve();
    });
  });
}

/** The longest deadline that a remote node store accepts. */
const LONGEST_DEADLINE_MS = 60_000;

/** A client of these registries, with a deadline long enough for a slow machine. */
export function remoteStoreOf(apps: readonly RunningApp[]): NodeStore {
  const addresses = apps.map(({ address }) => address ?? '');
  return createRemoteNodeStore(
    { addresses, security, deadlineMs: LONGEST_DEADLINE_MS, attemptDeadlineMs: LONGEST_DEADLINE_MS },
    modules,
  );
}
