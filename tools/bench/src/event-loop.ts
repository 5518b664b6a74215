import type { LocalCluster } from '@synod/e2e';

/** The longest time that a coordinator's event loop was blocked since its metrics were last read, in milliseconds. */
export async function longestHoldMs(cluster: LocalCluster, id: string): Promise<number> {
  const metrics = await (await fetch(`${cluster.httpOf(id)}/metrics`)).text();
  return Number(/^nodejs_eventloop_lag_max_seconds (\S+)/m.exec(metrics)?.[1]) * 1_000;
}
