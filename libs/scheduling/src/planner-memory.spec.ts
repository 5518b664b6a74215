import { PLACEMENT_POLICIES } from '@synod/jobs';
import { collectGarbage } from '@synod/testkit';
import { Cluster } from './planner.spec-support.js';
import { Planner } from './planner.js';

/** Plans one job, and returns a weak reference to a function that only the state of that run holds. */
function planOneJob(planner: Planner, cluster: Cluster): WeakRef<object> {
  const eligible = () => true;
  const plan = planner.plan(cluster.machine, eligible, 1);
  expect(plan).toHaveLength(1);
  cluster.assign(plan);
  planner.settled(plan);
  return new WeakRef(eligible);
}

describe('the memory of the planner', () => {
  it.each(PLACEMENT_POLICIES)('a cached strategy of %s does not keep the run that last used it', async (placement) => {
    const cluster = new Cluster();
    cluster.newestLevel();
    cluster.open('w1', { labels: { zone: 'a' } });
    const planner = new Planner();
    cluster.submit(1, { placement, placementKey: 'key', workerLabels: { zone: 'a' } });
    const earlierRun = planOneJob(planner, cluster);
    cluster.submit(1);
    planOneJob(planner, cluster);

    await collectGarbage();

    expect(earlierRun.deref()).toBeUndefined();
    // The planner is still in use, so it can't have been collected together with the run.
    expect(planner.outstandingCount).toBe(0);
  });
});
