import { freeAmount, hasResources, withResources } from '@synod/jobs';
import type { Contender, JobsView, Resources, WorkerRecord } from '@synod/jobs';
import { longestRunMs } from './admission.js';

/** An active attempt that uses a resource which a waiting job needs, or that is in the way of a suspect. */
export interface Occupant {
  /** The counter of the attempt's fencing token, which identifies the attempt. */
  readonly token: number;
  readonly resources: Resources;
  readonly assignedAtMs: number;
  /** Infinity for an attempt without a timeout. */
  readonly endsByMs: number;
}

/** What has to happen on a worker before it has room for a job. */
export interface Forecast {
  readonly workerId: string;
  readonly occupants: readonly Occupant[];
  /** When timeouts will have freed enough. Infinity if they never will. */
  readonly freeAtMs: number;
  /** How much must be released: the missing fraction of each needed resource, summed. For a suspect, the attempts. */
  readonly shortfall: number;
}

type ForecastView = Pick<JobsView, 'activeAttempts' | 'job'>;

/** Whether a hold for the job has to empty the worker. A launcher gives each job a pod, so it needn't be empty. */
export function needsEmptyWorker({ maxNeighbours }: Contender, { launcher }: WorkerRecord): boolean {
  return maxNeighbours !== undefined && launcher === undefined;
}

/** Whether the worker's attempts keep the job from starting there. */
export function isOccupied(worker: WorkerRecord, job: Contender): boolean {
  if (needsEmptyWorker(job, worker)) return worker.activeAttempts > 0;
  return !hasResources(worker.labels, job.spec.resources, worker.heldResources);
}

export function forecast(view: ForecastView, worker: WorkerRecord, job: Contender): Forecast {
  const { workerId, labels, heldResources } = worker;
  if (needsEmptyWorker(job, worker)) {
    const all = occupantsOf(view, workerId);
    return { workerId, occupants: all, freeAtMs: all.at(-1)?.endsByMs ?? Infinity, shortfall: all.length };
  }
  const needed = job.spec.resources ?? {};
  const occupants = occupantsOf(view, workerId, Object.keys(needed));
  let shortfall = 0;
  for (const [name, amount] of Object.entries(needed)) {
    shortfall += Math.max(0, 1 - freeAmount(labels, heldResources, name) / amount);
  }
  return { workerId, occupants, freeAtMs: freeAtMs(worker, occupants, needed), shortfall };
}

/** Sorts the worker that is free soonest first, and otherwise the worker with the least to release. */
export function compareForecasts(left: Forecast, right: Forecast): number {
  if (left.freeAtMs !== right.freeAtMs) return left.freeAtMs - right.freeAtMs;
  return left.shortfall - right.shortfall || left.occupants.length - right.occupants.length;
}

/** Returns the worker's attempts, or only those that use a named resource. Those that must end soonest come first. */
export function occupantsOf(view: ForecastView, workerId: string, names?: readonly string[]): Occupant[] {
  const occupants: Occupant[] = [];
  for (const { jobId, spec, fencingToken } of view.activeAttempts(workerId)) {
    const { resources = {} } = spec;
    if (names !== undefined && !names.some((name) => Object.hasOwn(resources, name))) continue;
    const { assignedAtMs = 0, startedAtMs = 0 } = view.job(jobId)?.attempts.at(-1) ?? {};
    const endsByMs = Math.max(assignedAtMs, startedAtMs) + longestRunMs(spec);
    occupants.push({ token: fencingToken.counter, resources, assignedAtMs, endsByMs });
  }
  return occupants.sort((left, right) => (left.endsByMs === right.endsByMs ? 0 : left.endsByMs - right.endsByMs));
}

function freeAtMs({ labels, heldResources }: WorkerRecord, occupants: readonly Occupant[], needed: Resources): number {
  let used = heldResources;
  for (const { resources, endsByMs } of occupants) {
    used = withResources(used, resources, -1);
    if (hasResources(labels, needed, used)) return endsByMs;
  }
  return Infinity;
}
