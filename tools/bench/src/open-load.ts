import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';
import type { Span } from './report.js';

/**
 * How often the benchmark sends a read request to each coordinator. The interval is long, so that the reads add little
 * load.
 */
const READ_EVERY_MS = 500;
const WARM_UP_MS = 5_000;

/**
 * Starts submitting `perS` jobs per second, one job per request, without waiting for earlier requests to be answered.
 * Resolves after a warm-up period.
 */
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
