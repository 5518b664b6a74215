import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';
import type { Span } from './report.js';

/** The read interval per coordinator. It is long, so that the reads add little to the load. */
const READ_EVERY_MS = 500;
const WARM_UP_MS = 5_000;

/** Starts an open-loop load of `perS` single jobs a second. Resolves after a warm-up. */
export async function loadAt(cluster: LocalCluster, perS: number): Promise<LoadUnderTest> {
  const pace = { intervalMs: 1_000 / perS, maxUnanswered: Infinity, readEveryMs: READ_EVERY_MS };
  const load = await LoadUnderTest.start(cluster, pace);
  await pause(WARM_UP_MS);
  return load;
}

/** The latencies of the submissions that were sent within this span and have been acknowledged. */
export function waitsMs({ load }: LoadUnderTest, { from, to }: Span): number[] {
  return load.acknowledged
    .filter(({ sentAtMs }) => sentAtMs >= from && sentAtMs < to)
    .map(({ sentAtMs, ackedAtMs }) => ackedAtMs - sentAtMs);
}
