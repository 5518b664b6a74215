import { relativeLoad } from '../plan-round.js';
import { DrawList } from './draw-list.js';
import type { PlacementStrategy } from './strategy.js';

export const DEFAULT_CHOICES = 2;

/**
 * Chooses the least loaded of a few randomly drawn workers (Mitzenmacher, "The Power of Two Choices in Randomized Load
 * Balancing", 2001). This spreads load nearly as evenly as choosing the least loaded of all workers. The randomness
 * helps when several planners work independently, because they don't all pick the same worker.
 */
export function powerOfChoices(choices: number): PlacementStrategy {
  return (round, fitting) => {
    const free = new DrawList(round, fitting);
    return (job) => {
      let best: number | undefined;
      // The first worker drawn wins a tie, which is fair because the draw order is random.
      for (const workerIndex of free.draw(job, choices)) {
        if (best === undefined || relativeLoad(round, workerIndex) < relativeLoad(round, best)) best = workerIndex;
      }
      return best;
    };
  };
}
