import { isFree, relativeLoad, turnOf } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacementStrategy } from './strategy.js';

/** A worker's sort key, compared element by element. Lower is better. */
type Rank = readonly [ofLabel: number, ofWorker: number, relativeLoad: number, turn: number];

/**
 * A placement policy that spreads a queue's jobs, so that losing one zone or worker affects as few of them as possible.
 * If a label such as `zone` is given, workers are grouped by its value, and those without the label form one more
 * group. The policy picks the group that runs the fewest of the queue's jobs, and then the worker in it that runs the
 * fewest. Ties go to the least loaded worker.
 */
export function spread(label: string | undefined): PlacementStrategy {
  return (round, fitting) => {
    const { groups, groupCount } = groupWorkers(round, fitting, label);
    return ({ queue }) => {
      const inQueue = round.queueLoads(queue);
      // Count the queue's attempts in each group of workers, including those on workers that have no room for another
      // job.
      const inGroup = new Float64Array(groupCount);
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
    };
  };
}

/** Numbers the values of the label, and returns each worker's number. Without a label, all workers are in group 0. */
function groupWorkers(round: PlanRound, fitting: readonly number[], label: string | undefined) {
  const groups = new Int32Array(round.workers.length);
  if (label === undefined) return { groups, groupCount: 1 };
  const byValue = new Map<string | undefined, number>();
  for (const workerIndex of fitting) {
    const labels = round.workers[workerIndex]?.labels ?? {};
    const value = Object.hasOwn(labels, label) ? labels[label] : undefined;
    let group = byValue.get(value);
    if (group === undefined) {
      group = byValue.size;
      byValue.set(value, group);
    }
    groups[workerIndex] = group;
  }
  return { groups, groupCount: Math.max(1, byValue.size) };
}

function isBefore(left: Rank, right: Rank): boolean {
  for (let at = 0; at < left.length; at += 1) {
    const one = left[at] as number;
    const other = right[at] as number;
    if (one !== other) return one < other;
  }
  return false;
}
