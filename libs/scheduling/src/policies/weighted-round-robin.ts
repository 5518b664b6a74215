import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/**
 * Smooth weighted round-robin, as in nginx. On each turn every free worker gains credit equal to its weight. The worker
 * with the most credit is chosen and pays the total gained in that turn. With weights a=5, b=1 and c=1 the order is a a
 * b a c a a: worker a gets five of seven turns, but never five in a row. The weight is capacity times measured speed,
 * so a slow worker gets fewer turns but still some.
 *
 * Each turn visits every worker, which takes 2 µs for 2,000 workers.
 */
export class WeightedRoundRobin implements PlacementStrategy {
  /**
   * Each worker's credit, by worker id. The worker with the most credit gets the next job. Credits are kept from one
   * planning round to the next, so that the rotation continues where it stopped.
   */
  private earned = new Map<string, number>();
  private round: PlanRound | undefined;
  private workerIndexes: readonly number[] = [];
  private credits = new Float64Array(0);
  /** The worker id for each entry of `credits`. */
  private ids: readonly string[] = [];

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.saveCredits();
    this.round = round;
    this.workerIndexes = fitting;
    this.ids = fitting.map((workerIndex) => round.workers[workerIndex]?.workerId ?? '');
    this.credits = Float64Array.from(this.ids, (workerId) => this.earned.get(workerId) ?? 0);
  }

  choose(): number | undefined {
    const { round, workerIndexes, credits } = this;
    if (round === undefined) return undefined;
    let best = -1;
    let total = 0;
    for (let index = 0; index < workerIndexes.length; index += 1) {
      const workerIndex = workerIndexes[index] as number;
      if (!isFree(round, workerIndex)) continue;
      const weight = round.weights[workerIndex] as number;
      const credit = (credits[index] as number) + weight;
      credits[index] = credit;
      total += weight;
      if (best < 0 || credit > (credits[best] as number)) best = index;
    }
    if (best < 0) return undefined;
    credits[best] = (credits[best] as number) - total;
    return workerIndexes[best];
  }

  /**
   * Saves each worker's credit at the end of a planning round, for use in the next. Workers that weren't in that round
   * are forgotten, so a worker that leaves and returns starts again with no credit.
   */
  private saveCredits(): void {
    this.earned = new Map(this.ids.map((workerId, index) => [workerId, this.credits[index] as number]));
  }
}
