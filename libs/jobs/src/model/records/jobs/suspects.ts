// A job that kills its worker is lost together with the worker's other jobs, and nothing shows which of them is to
// blame. So a job that has lost many attempts is a suspect, and runs in ever smaller groups until it runs alone. An
// innocent job then finishes, and only the culprit loses its last attempt.
//
// The rules in this file decide what a log command does, so changing one needs a new feature level.

/** One loss is an ordinary failure of a host, and must not make a worker's jobs run one after the other. */
const MIN_LOSSES_OF_SUSPECT = 2;
/** A job that allows many losses, as those of Celery and BullMQ do, must not take its neighbours down hundreds of times. */
const MAX_LOSSES_UNTIL_SUSPECT = 10;
/** The most other suspects that a new suspect shares a worker with. */
const MAX_NEIGHBOURS = 8;

/**
 * Returns how many other suspects may share the job's worker, or undefined if the job is no suspect. With a limit of 10
 * lost attempts, the answers after 5, 6, 7, 8 and 9 losses are 8, 4, 2, 1 and 0.
 */
export function maxNeighboursOf(lostAttempts: number, maxLostAttempts: number): number | undefined {
  const halfOfLimit = Math.max(MIN_LOSSES_OF_SUSPECT, Math.ceil(maxLostAttempts / 2));
  const suspectFrom = Math.min(halfOfLimit, MAX_LOSSES_UNTIL_SUSPECT);
  if (lostAttempts < suspectFrom) return undefined;
  const halvedSinceStart = MAX_NEIGHBOURS / 2 ** (lostAttempts - suspectFrom);
  const zeroForLastAttempt = 2 ** (maxLostAttempts - lostAttempts - 2);
  return Math.floor(Math.min(halvedSinceStart, zeroForLastAttempt));
}

/**
 * Whether a job may join a worker that has `load` attempts. `maxNeighbours` is the job's own limit, and `suspects` has
 * the limit of each suspect among those attempts.
 */
export function mayShareWorker(maxNeighbours: number | undefined, load: number, suspects: readonly number[]): boolean {
  if (maxNeighbours === undefined) return suspects.length === 0;
  return load === suspects.length && load <= maxNeighbours && suspects.every((limit) => load <= limit);
}
