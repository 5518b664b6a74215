import type { Chooser, PlanRound } from '../plan-round.js';
import { DrawList } from './draw-list.js';

/** Chooses uniformly at random among the workers with room, regardless of their capacity. */
export function random(round: PlanRound, fitting: readonly number[]): Chooser {
  const free = new DrawList(round, fitting);
  return (job) => free.draw(job, 1)[0];
}
