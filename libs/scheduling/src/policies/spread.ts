import { isFree, relativeLoad, turnOf } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacedJob, PlacementStrategy } from './strategy.js';

/** A worker's sort key, compared element by element. Lower is better. */
type Rank = readonly [ofLabel: number, ofWorker: number, relativeLoad: number, turn: number];

/**
 * A placement policy that spreads a queue's jobs, so that losing one zone or worker affects as few of them as possible.
 * If a label such as `zone` is given, workers are grouped by its value, and those without the label form one more
 * group. The policy picks the group that runs the fewest of the queue's jobs, and then the worker in it that runs the
 * fewest. Ties go to the least loaded worker.
 */
export class Spread implements PlacementStrategy {
  private round: PlanRound | undefined;
  private fitting: readonly number[] = [];
  /**
   * For each worker, the index of the group that it belongs to. Workers are grouped by their value of the label that
   * jobs are spread over, such as `zone`.
   */
  private groups = new Int32Array(0);
  private groupCount = 1;

  constructor(private readonly label: string | undefined) {}

  begin(round: PlanRound, fitting: readonly number[]): void {
    this.round = round;
    this.fitting = fitting;
    this.groups = new Int32Array(round.workers.length);
    this.groupCount = 1;
    if (this.label !== undefined) this.group(round, this.label);
  }

  choose({ queue }: PlacedJob): number | undefined {
    const { round, fitting, groups } = this;
    if (round === undefined) return undefined;
    const inQueue = round.queueLoads(queue);
    // Count the queue's attempts in each group of workers, including those on workers that have no room for another
    // job.
    const inGroup = new Float64Array(this.groupCount);
    for (const workerIndex of fitting) {
      const group = groups[workerIndex] as number;
      inGroup[group] = (inGroup[group] as number) + (inQueue[workerIndex] as number);
    }
    let best: number | undefined;
    let bestRank: Rank | undefined;
    for (const workerIndex of fitting) {
      const ofLabel = inGroup[groups[workerIndex] as number] as number;
      const ofWorker = inQueue[workerIndex] as number;
      if (bestRank !== undefined && (ofLabel > bestRank[0] || (ofLabel === bestRank[0] && ofWorker > bestRank[1])))
        continue;
      if (!isFree(round, workerIndex)) continue;
      const rank: Rank = [ofLabel, ofWorker, relativeLoad(round, workerIndex), turnOf(round, workerIndex)];
      if (bestRank !== undefined && !isBefore(rank, bestRank)) continue;
      best = workerIndex;
      bestRank = rank;
    }
    return best;
  }

  private group(round: PlanRound, label: string): void {
    const byValue = new Map<string | undefined, number>();
    for (const workerIndex of this.fitting) {
      const labels = round.workers[workerIndex]?.labels ?? {};
      const value = Object.hasOwn(labels, label) ? labels[label] : undefined;
      let group = byValue.get(value);
      if (group === undefined) {
        group = byValue.size;
        byValue.set(value, group);
      }
      this.groups[workerIndex] = group;
    }
    this.groupCount = Math.max(1, byValue.size);
  }
}

function isBefore(left: Rank, right: Rank): boolean {
  for (let at = 0; at < left.length; at += 1) {
    const one = left[at] as number;
    const other = right[at] as number;
    if (one !== other) return one < other;
  }
  return false;
}
