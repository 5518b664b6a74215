import type { Contender, HoldInForce, JobSpec, Resources } from '@synod/jobs';

/** The longest that an attempt can run, including the time to stop it. Infinity for a job without a timeout. */
export function longestRunMs({ startToCloseTimeoutMs, killGraceMs }: JobSpec): number {
  return startToCloseTimeoutMs === 0 ? Infinity : startToCloseTimeoutMs + killGraceMs;
}

/**
 * Whether a hold keeps `job` off the held worker. `hasFree` tells whether that worker has some resources free. The
 * planner and `explain` both use this rule.
 */
export function keepsOff(
  { hold, job: holder }: HoldInForce,
  job: Contender,
  nowMs: number,
  hasFree: (wanted: Resources) => boolean,
): boolean {
  if (job.priority > holder.priority) return false;
  const needsFewerNeighbours = (holder.maxNeighbours ?? Infinity) < (job.maxNeighbours ?? Infinity);
  if (!needsFewerNeighbours && !takesResourcesOf(holder, job, hasFree)) return false;
  return hold.freeAtMs === undefined || nowMs + longestRunMs(job.spec) > hold.freeAtMs;
}

function takesResourcesOf(holder: Contender, job: Contender, hasFree: (wanted: Resources) => boolean): boolean {
  const needed = Object.entries(holder.spec.resources ?? {});
  const wanted = new Map(Object.entries(job.spec.resources ?? {}));
  // A job that is at least as large fits no sooner than the holder, so the ordinary order decides between the two.
  if (needed.every(([name, amount]) => (wanted.get(name) ?? 0) >= amount)) return false;
  const leavesEnough = needed.every(([name, amount]) => {
    const taken = wanted.get(name);
    return taken === undefined || hasFree({ [name]: amount + taken });
  });
  return !leavesEnough;
}
