import { murmur3 } from '@synod/hashing';
import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import type { PlacedJob } from './strategy.js';

/**
 * Draws free workers uniformly at random. A drawn worker that turns out not to be free is removed for the rest of the
 * plan.
 */
export class DrawList {
  private readonly places: number[];

  constructor(
    private readonly round: PlanRound,
    fitting: readonly number[],
  ) {
    this.places = [...fitting];
  }

  /**
   * Returns the indexes of up to `count` distinct free workers. The draw is deterministic for the same job, revision
   * and workers, so a placement can be reproduced.
   */
  draw(job: PlacedJob, count: number): readonly number[] {
    const { places, round } = this;
    const seed = murmur3(job.jobId, job.revision);
    // Drawn workers are swapped to the front of the list, where they remain available for later draws.
    let drawn = 0;
    for (let attempt = 0; drawn < count && drawn < places.length; attempt += 1) {
      const at = drawn + (murmur3(job.jobId, seed + attempt) % (places.length - drawn));
      const place = places[at] as number;
      if (isFree(round, place)) {
        places[at] = places[drawn] as number;
        places[drawn] = place;
        drawn += 1;
      } else {
        places[at] = places[places.length - 1] as number;
        places.length -= 1;
      }
    }
    return places.slice(0, drawn);
  }
}
