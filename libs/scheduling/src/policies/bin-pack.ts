import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/**
 * Chooses the fullest worker that still has room, with ties going to the lowest id. This lets the other workers become
 * idle so that they can be stopped.
 */
export class BinPack implements PlacementStrategy {
  private round: PlanRound | undefined;
  private fitting: readonly number[] = [];

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.round = round;
    this.fitting = fitting;
  }

  choose(): number | undefined {
    const { round, fitting } = this;
    if (round === undefined) return undefined;
    const { loads, capacities } = round;
    let best: number | undefined;
    let most = -1;
    for (const workerIndex of fitting) {
      const used = (loads[workerIndex] as number) / (capacities[workerIndex] as number);
      if (used <= most || !isFree(round, workerIndex)) continue;
      best = workerIndex;
      most = used;
    }
    return best;
  }
}
