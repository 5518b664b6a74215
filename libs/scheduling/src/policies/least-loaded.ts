import type { Chooser, PlanRound } from '../plan-round.js';
import { LoadHeap } from './load-heap.js';

/**
 * Chooses the worker with the lowest fraction of its capacity in use, adjusted for measured speed. Tied workers take
 * turns.
 */
export function leastLoaded(round: PlanRound, fitting: readonly number[]): Chooser {
  const heap = new LoadHeap(round, fitting);
  return () => heap.top();
}
