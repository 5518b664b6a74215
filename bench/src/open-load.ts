import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest } from '@synod/e2e';
import type { LocalCluster } from '@synod/e2e';
import type { Span } from './report.js';

/** At each coordinator. Reads come on top of the load, and are to add little to it. */
const READ_EVERY_MS = 500;
const WARM_UP_MS = 5_000;

/** Jobs that are submitted one by one and run, at this rate whatever becomes of those before. Resolves when all is warm. */
export async function loadAt(cluster: LocalCluster, perS: number): Promise<LoadUnderTest> {
  const pace = { intervalMs: 1_000 / perS, maxUnanswered: Infinity, readEveryMs: READ_EVERY_MS };
  const load = await LoadUnderTest.start(cluster, pace);
  await pause(WARM_UP_MS);
  return load;
}

/** Of the submissions that were sent within this time and are answered by now. */
export function waitsMs({ load }: LoadUnderTest, { from, to }: Span): number[] {
  return load.acknowledged
    .filter(({ sentAtMs }) => sentAtMs >= from && sentAtMs < to)
    .map(({ sentAtMs, ackedAtMs }) => ackedAtMs - sentAtMs);
}
