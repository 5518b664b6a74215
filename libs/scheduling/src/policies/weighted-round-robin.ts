import { isFree } from '../plan-round.js';
import { MAX_ROTATIONS, Rotations } from './rotations.js';
import type { PlacementStrategy } from './strategy.js';

/** The most credits that one strategy keeps in all its rotations, which take 8 MB. */
const MAX_CREDITS = 1_048_576;

/** The position of a rotation: the credit of each worker. */
interface Credits {
  readonly workerIds: readonly string[];
  readonly amounts: Float64Array;
}

/**
 * Smooth weighted round-robin, as in nginx. On each turn every free worker gains credit equal to its weight. The worker
 * with the most credit is chosen and pays the total gained in that turn. With weights a=5, b=1 and c=1 the order is a a
 * b a c a a: worker a gets five of seven turns, but never five in a row. The weight is capacity times measured speed,
 * so a slow worker gets fewer turns but still some.
 *
 * Each turn visits every worker, which takes a few microseconds for 2,000 workers.
 */
export function weightedRoundRobin(): PlacementStrategy {
  const rotations = new Rotations<Credits>({ workerIds: [], amounts: new Float64Array(0) });
  let workerIds: readonly string[] = [];
  return (round, fitting) => {
    const currentIds = fitting.map((workerIndex) => round.workers[workerIndex]?.workerId ?? '');
    // All rotations share one list for as long as the workers stay the same.
    const isSame = currentIds.length === workerIds.length && currentIds.every((id, index) => id === workerIds[index]);
    if (!isSame) workerIds = currentIds;
    const maxRotations = Math.min(MAX_ROTATIONS, Math.ceil(MAX_CREDITS / fitting.length));
    return (job) => {
      const amounts = copyAmounts(rotations.positionOf(job), workerIds);
      let best = -1;
      let total = 0;
      for (let index = 0; index < fitting.length; index += 1) {
        const workerIndex = fitting[index] as number;
        if (!isFree(round, workerIndex)) continue;
        const weight = round.weights[workerIndex] as number;
        const credit = (amounts[index] as number) + weight;
        amounts[index] = credit;
        total += weight;
        if (best < 0 || credit > (amounts[best] as number)) best = index;
      }
      if (best < 0) return undefined;
      amounts[best] = (amounts[best] as number) - total;
      rotations.advance(job, { workerIds, amounts }, maxRotations);
      return fitting[best];
    };
  };
}

/** Returns the credits of `workerIds`. A worker that was missing at the rotation's last turn has none. */
function copyAmounts(credits: Credits, workerIds: readonly string[]): Float64Array {
  if (credits.workerIds === workerIds) return credits.amounts.slice();
  const earned = new Map(credits.workerIds.map((workerId, index) => [workerId, credits.amounts[index] as number]));
  return Float64Array.from(workerIds, (workerId) => earned.get(workerId) ?? 0);
}
