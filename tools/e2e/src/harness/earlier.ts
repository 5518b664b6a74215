import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Client from '@synod/client';
import type * as Backend from '@synod/client/bullmq';
import type * as Bullmq from 'bullmq';
import type { LocalCluster } from './cluster.js';
import { ROOT } from './processes.js';
import { until } from './until.js';

/**
 * Agent flags for an upgrade: a stopping agent leaves its jobs running, and the agent that replaces it has one minute
 * to take them over. The time is generous because an agent may start slowly on a busy machine.
 */
export const KEEP_JOBS = ['--on-stop', 'keep', '--restart-grace', '1m'];

/**
 * Builds the programs of an earlier commit, unless they are cached, and returns their folder. Returns undefined if this
 * clone lacks the commit.
 */
export function earlierApps(commit: string): string | undefined {
  const built = spawnSync(process.execPath, [join(ROOT, 'tools/fetch/earlier.mjs'), commit], { encoding: 'utf8' });
  if (built.status === 0) return built.stdout.trim();
  if (built.status !== 3) throw new Error(`the earlier version can't be built: ${built.stderr}`);
  process.stderr.write(`the upgrade from an earlier version was not run: ${built.stderr}`);
  return undefined;
}

/** Loads the client library from the folder that `earlierApps` has returned. It lacks what was added since. */
export function earlierLibrary(apps: string): typeof Client {
  return createRequire(__filename)(join(apps, 'client.cjs')) as typeof Client;
}

/** Loads the BullMQ backend from the folder that `earlierApps` has returned, with a copy of BullMQ that only it uses. */
export function earlierBullmq(apps: string): typeof Backend & typeof Bullmq {
  return createRequire(__filename)(join(apps, 'bullmq.cjs')) as typeof Backend & typeof Bullmq;
}

/**
 * Restarts a coordinator on its data directory, with the programs in the folder `apps`, or with this repository's build
 * if `apps` is undefined. Resolves when the coordinator has caught up.
 */
export async function restartCoordinator(
  cluster: LocalCluster,
  id: string,
  apps: string | undefined,
  flags: readonly string[] = [],
): Promise<void> {
  await stopCleanly(cluster, id);
  cluster.apps = apps;
  await cluster.startCoordinator(id, flags);
  const appliedSlots = async () => (await cluster.status()).members.map(({ appliedSlot }) => appliedSlot);
  const reached = Math.max(...(await appliedSlots()));
  await until(`${id} to catch up`, async () => (await appliedSlots()).every((slot) => slot >= reached) || undefined);
}

/** Restarts an agent that was started with `KEEP_JOBS`. `apps` is as for `restartCoordinator`. */
export async function restartAgent(cluster: LocalCluster, id: string, apps: string | undefined): Promise<void> {
  await stopCleanly(cluster, id);
  cluster.apps = apps;
  await cluster.startAgent(id, KEEP_JOBS);
}

/** The distinct feature levels that the members report. */
export async function featureLevels(cluster: LocalCluster): Promise<number[]> {
  return [...new Set((await cluster.status()).members.map(({ featureLevel }) => featureLevel))];
}

async function stopCleanly(cluster: LocalCluster, id: string): Promise<void> {
  const { code, signal } = await cluster.process(id).end('SIGTERM');
  if (code !== 0) throw new Error(`${id} did not stop cleanly: ${String(code ?? signal)}`);
}
