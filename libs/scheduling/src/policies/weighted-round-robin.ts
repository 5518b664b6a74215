import { isFree } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/**
 * Smooth weighted round-robin, as in nginx. On each turn every free worker gains credit equal to its weight. The worker
 * with the most credit is chosen and pays the total gained in that turn. With weights a=5, b=1 and c=1 the order is a a
 * b a c a a: worker a gets five of seven turns, but never five in a row. The weight is capacity times measured speed,
 * so a slow worker gets fewer turns but still some.
 *
 * Each turn visits every worker, which takes 2 µs for 2,000 workers.
 */
export function weightedRoundRobin(): PlacementStrategy {
  // The credits are kept from one run of the planner to the next, so that the rotation continues where it stopped. A
  // worker that is missing from a run is forgotten, and starts again with no credit.
  let ids: readonly string[] = [];
  let credits = new Float64Array(0);
  return (round, fitting) => {
    const earned = new Map(ids.map((workerId, index) => [workerId, credits[index] as number]));
    ids = fitting.map((workerIndex) => round.workers[workerIndex]?.workerId ?? '');
    credits = Float64Array.from(ids, (workerId) => earned.get(workerId) ?? 0);
    return () => {
      let best = -1;
      let total = 0;
      for (let index = 0; index < fitting.length; index += 1) {
        const workerIndex = fitting[index] as number;
        if (!isFree(round, workerIndex)) continue;
        const weight = round.weights[workerIndex] as number;
        const credit = (credits[index] as number) + weight;
        credits[index] = credit;
        total += weight;
        if (best < 0 || credit > (credits[best] as number)) best = index;
      }
      if (best < 0) return undefined;
      credits[best] = (credits[best] as number) - total;
      return fitting[best];
    };
  };
}
