import type { ReadyClass, ReadyJob, WorkerRecord } from '@synod/jobs';
import { isFirst } from '../order/class-merge.js';
import type { PlannerView } from '../planner.js';

/** A group of ready jobs with the same worker requirements, for a plan that is only simulated. */
export interface HypotheticalClass extends Pick<
  ReadyClass,
  'classKey' | 'queue' | 'task' | 'workerLabels' | 'resources' | 'constraints'
> {
  readonly jobs: readonly ReadyJob[];
}

/** Builds an imaginary cluster state for the planner, containing only the given workers and ready jobs. */
export function hypotheticalView(
  workers: readonly WorkerRecord[],
  classes: readonly HypotheticalClass[],
  activeInQueue: (queue: string) => ReadonlyMap<string, number>,
): PlannerView {
  const count = classes.reduce((sum, { jobs }) => sum + jobs.length, 0);
  return {
    workers: () => workers,
    workersRevision: 0,
    readyCount: () => count,
    readyClasses: () =>
      classes
        .filter(({ jobs }) => jobs.length > 0)
        .map(asReadyClass)
        .sort((left, right) => (isFirst(left.first(), right.first()) ? -1 : 1))
        .values(),
    activeInQueue,
    // Ignore queue limits: a simulation asks where jobs would go, not whether they may start now.
    queueRoom: () => Infinity,
    queuePlacement: () => undefined,
  };
}

function asReadyClass({ jobs, ...needs }: HypotheticalClass): ReadyClass {
  return { ...needs, first: () => jobs[0] as ReadyJob, jobs: () => jobs.values() };
}
