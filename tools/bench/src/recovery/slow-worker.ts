import { LocalCluster, WorkerPair } from '@synod/e2e';
import { timed } from '../report.js';
import type { Row } from '../report.js';
import { promisedTime } from './promised-time.js';

/**
 * How many of the most recent attempts are used to measure a worker's share of the jobs. They span three seconds of
 * load, which limits how quickly a change can be detected.
 */
const RECENT_ATTEMPTS = 60;
const STEADY_ATTEMPTS = 120;
/** The time within which a slowed worker's share of the jobs must fall, as promised in docs/internals/placement.md. */
const FALLS_WITHIN_MS = 10_000;
/** The time within which a recovered worker must get an equal share again, as promised in docs/internals/placement.md. */
const RETURNS_WITHIN_MS = 30_000;

/** Slows one of two equal workers fourfold and then restores it. Measures how soon its share of the jobs adapts. */
export async function measureSlowWorker(): Promise<Row[]> {
  const scenario = 'worker slowed fourfold';
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
  const pair = new WorkerPair(cluster.addresses);
  try {
    await pair.start();
    await pair.untilShareBetween(0.4, 0.6, RECENT_ATTEMPTS);
    pair.setSlowdown(4);
    const fall = await timed(() => pair.untilShareBetween(0, 0.3, RECENT_ATTEMPTS));
    const slowShare = await pair.nextShare(STEADY_ATTEMPTS);
    pair.setSlowdown(1);
    const rise = await timed(() => pair.untilShareBetween(0.4, 0.6, RECENT_ATTEMPTS));
    const recoveredShare = await pair.nextShare(STEADY_ATTEMPTS);
    return [
      promisedTime(scenario, 'share below 30 % after', fall.to - fall.from, FALLS_WITHIN_MS),
      { scenario, metric: 'share while slow', value: 100 * slowShare, unit: '%', atMost: 30 },
      promisedTime(scenario, 'equal share again after', rise.to - rise.from, RETURNS_WITHIN_MS),
      { scenario, metric: 'share after its recovery', value: 100 * recoveredShare, unit: '%' },
    ];
  } finally {
    await pair.stop();
    await cluster.stop();
  }
}
