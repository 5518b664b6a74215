import { murmur3 } from '@synod/hashing';
import { isFree } from '../plan-round.js';
import type { PlacedJob, PlanRound } from '../plan-round.js';

/**
 * Picks workers that have room for a job, uniformly at random. A worker that turns out to be full or unavailable is
 * removed from the list for the rest of the current planner run.
 */
export class DrawList {
  private readonly workerIndexes: number[];

  constructor(
    private readonly round: PlanRound,
    fitting: readonly number[],
  ) {
    this.workerIndexes = [...fitting];
  }

  /**
   * Returns the indexes of up to `count` distinct free workers. The draw is deterministic for the same job, revision
   * and workers, so a placement can be reproduced.
   */
  draw(job: PlacedJob, count: number): readonly number[] {
    const { workerIndexes, round } = this;
    const seed = murmur3(job.jobId, job.revision);
    // Do the first steps of a Fisher-Yates shuffle. Each picked worker is swapped to the front of the list, and later
    // picks come from the rest, so this call can't pick a worker twice. Picked workers stay in the list for later
    // calls.
    let drawn = 0;
    for (let attempt = 0; drawn < count && drawn < workerIndexes.length; attempt += 1) {
      const at = drawn + (murmur3(job.jobId, seed + attempt) % (workerIndexes.length - drawn));
      const workerIndex = workerIndexes[at] as number;
      if (isFree(round, workerIndex)) {
        workerIndexes[at] = workerIndexes[drawn] as number;
        workerIndexes[drawn] = workerIndex;
        drawn += 1;
      } else {
        workerIndexes[at] = workerIndexes[workerIndexes.length - 1] as number;
        workerIndexes.length -= 1;
      }
    }
    return workerIndexes.slice(0, drawn);
  }
}
