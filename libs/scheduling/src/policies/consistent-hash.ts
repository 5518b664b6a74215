import { hasRoom } from '../plan-round.js';
import type { Chooser, PlacedJob, PlanRound } from '../plan-round.js';

/**
 * Returns the text that is hashed to choose a job's worker: the job's placement key, or its id if it has none. A job
 * may lack a placement key when it inherits consistent hashing from its queue's settings.
 */
export function keyOf({ placementKey, jobId }: PlacedJob): string {
  return placementKey === '' ? jobId : placementKey;
}

/** Walks the hash ring from the job's placement key, and chooses the first worker that has room. */
export function consistentHash(round: PlanRound, fitting: readonly number[]): Chooser {
  // The index of each worker that may still have room, by its id. A worker is removed once it turns out to be full.
  const free = new Map<string, number>();
  for (const workerIndex of fitting) {
    if (hasRoom(round, workerIndex)) free.set(round.workers[workerIndex]?.workerId ?? '', workerIndex);
  }
  return (job) => {
    const key = keyOf(job);
    const ring = round.ring();
    while (free.size > 0) {
      // There are two ways to find the next worker on the hash ring that has room. Walking along the ring takes about
      // `ring.size / free.size` steps. Comparing the ring positions of all free workers takes `free.size` steps. Use
      // the cheaper way, which takes at most about sqrt(ring.size) steps.
      const owner =
        free.size * free.size > ring.size
          ? ring.firstAccepted(key, (workerId) => free.has(workerId))
          : ring.firstOf(key, free.keys());
      const workerIndex = owner === undefined ? undefined : free.get(owner);
      if (owner === undefined || workerIndex === undefined) return undefined;
      if (hasRoom(round, workerIndex) && round.accepts(workerIndex)) return workerIndex;
      free.delete(owner);
    }
    return undefined;
  };
}
