import { offerLabels, PLACEMENT_POLICIES } from '@synod/jobs';
import type { WorkerRecord } from '@synod/jobs';
import { Planner } from './planner.js';
import { hypotheticalView } from './preview/hypothetical-view.js';

function worker(workerId: string, gpu: number): WorkerRecord {
  return {
    workerId,
    labels: offerLabels({ gpu }),
    heldResources: { gpu: 1 },
    capacity: 10,
    activeAttempts: 1,
    incarnation: 1,
    runsExec: true,
    handlers: [],
    version: '',
    host: '',
    coordinatorId: '',
    registeredAtMs: 0,
    evictAtMs: undefined,
    schedulingReason: '',
    closedByItself: false,
    lostAtMs: undefined,
    movedJobs: 0,
    state: 'online',
    scheduling: 'active',
  };
}

it.each(PLACEMENT_POLICIES)('%s uses all free GPUs, and no more while its proposals are under way', (placement) => {
  const jobs = Array.from({ length: 9 }, (_, at) => ({
    jobId: `j${at}`,
    revision: 1,
    priority: 0,
    placement,
    placementKey: 'k',
  }));
  const needs = { classKey: 'c', queue: 'q', task: { kind: 'exec' }, workerLabels: {}, resources: { gpu: 1 } } as const;
  const view = hypotheticalView(
    [worker('a', 1), worker('b', 2), worker('c', 5)],
    [{ ...needs, jobs }],
    () => new Map(),
  );
  const planner = new Planner();
  const plan = () => planner.plan(view, () => true, 100);
  const first = plan();
  expect(
    first
      .map(({ workerId }) => workerId)
      .sort()
      .join(''),
  ).toBe('bcccc');
  expect(first[0]?.choice).toMatchObject({ policy: placement, candidates: 2 });
  expect(plan()).toEqual([]);
  planner.settled(first);
  expect(plan()).toHaveLength(5);
});
