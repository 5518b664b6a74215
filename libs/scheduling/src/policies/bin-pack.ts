import { isFree } from '../plan-round.js';
import type { Chooser, PlanRound } from '../plan-round.js';

/**
 * Chooses the fullest worker that still has room, with ties going to the lowest id. This lets the other workers become
 * idle so that they can be stopped.
 */
export function binPack(round: PlanRound, fitting: readonly number[]): Chooser {
  const { loads, capacities } = round;
  return () => {
    let best: number | undefined;
    let most = -1;
    for (const workerIndex of fitting) {
      const used = (loads[workerIndex] as number) / (capacities[workerIndex] as number);
      if (used <= most || !isFree(round, workerIndex)) continue;
      best = workerIndex;
      most = used;
    }
    return best;
  };
}
