import type { PlanRound } from '../plan-round.js';
import { LoadHeap } from './load-heap.js';
import type { PlacementStrategy } from './strategy.js';

/**
 * Chooses the worker with the lowest fraction of its capacity in use, adjusted for measured speed. Tied workers take
 * turns.
 */
export class LeastLoaded implements PlacementStrategy {
  private heap: LoadHeap | undefined;

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.heap = new LoadHeap(round, fitting);
  }

  choose(): number | undefined {
    return this.heap?.top();
  }
}
