import { featureLabels, NO_QUEUE_SETTINGS, shownView } from '@synod/jobs';
import type { JobSpec, ProposedAssignment } from '@synod/jobs';
import { explainJob } from './explain/explain.js';
import { queueShares } from './order/shares.js';
import { Planner } from './planner.js';
import { aSpec, Cluster, everyone } from './planner.spec-support.js';

/** Returns a cluster with a worker of capacity 2 for each entry of `depths`, in which all jobs are short. */
function scene(depths: Readonly<Record<string, number>>, feature = 'prefetch') {
  const cluster = new Cluster();
  cluster.newestLevel();
  for (const name of Object.keys(depths)) cluster.open(name, { labels: { name, ...featureLabels([feature]) } });
  const planner = new Planner({
    prefetch: {
      kindOf: (jobId) => (cluster.machine.prefetching.suits(jobId) ? 'short' : undefined),
      allows: (jobId, workerId) => cluster.machine.prefetching.allows(jobId, workerId),
      kindOfSubmission: () => 'short',
      depths: () => new Map(Object.entries(depths)),
    },
  });
  const propose = (eligible: (workerId: string) => boolean = everyone) => planner.plan(cluster.machine, eligible, 100);
  const assign = (eligible?: (workerId: string) => boolean): ProposedAssignment[] => {
    const plan = propose(eligible);
    expect(cluster.assign(plan)).toBe(0);
    planner.settled(plan);
    return plan;
  };
  const place = (changes: Partial<JobSpec> = {}) => planner.planSubmission(cluster.machine, everyone, aSpec(changes));
  return { cluster, propose, assign, place };
}

function prefetchers(plan: readonly ProposedAssignment[]): string[] {
  return plan.filter(({ prefetch }) => prefetch).map(({ workerId }) => workerId);
}

describe('prefetching', () => {
  it('begins when all free capacity is used, in job order, with the workers taking turns', () => {
    const { cluster, assign } = scene({ w1: 3, w2: 1 });
    const jobIds = cluster.submit(20);
    const plan = assign();
    expect(plan.map(({ jobId }) => jobId)).toEqual(jobIds.slice(0, 8));
    expect(prefetchers(plan.slice(4))).toEqual(['w1', 'w2', 'w1', 'w1']);
  });

  it('replaces only the attempts that have ended, and counts assignments that are not applied yet', () => {
    const { cluster, propose, assign } = scene({ w1: 100 });
    cluster.submit(20);
    expect(assign()).toHaveLength(10);
    cluster.finishAll('w1', 3);
    expect(prefetchers(propose())).toHaveLength(3);
    expect(propose()).toEqual([]);
  });

  it('gives a job that is being submitted to a full worker, up to the worker’s depth', () => {
    const { place } = scene({ w1: 1 });
    const placed = [place(), place(), place(), place()];
    expect(placed.map((assignment) => assignment && assignment.prefetch === true)).toEqual([
      false,
      false,
      true,
      undefined,
    ]);
  });

  it('gives no job that is being submitted to a full worker that a ready job waits for', () => {
    const { cluster, assign, place } = scene({ w1: 2 });
    cluster.submit(2);
    cluster.submit(1, { queue: 'other', mode: 'atMostOnce' });
    expect(assign()).toHaveLength(2);
    expect(place()).toBeUndefined();
  });

  it('leaves out workers that are cordoned, silent or unfit', () => {
    const { cluster, assign } = scene({ w1: 2, w2: 2, w3: 2 });
    cluster.submit(6);
    assign();
    cluster.schedule('w1', 'cordoned');
    cluster.submit(5, { workerLabels: { name: 'w1' } });
    cluster.submit(5, { workerLabels: { name: 'w2' } });
    expect(assign((workerId) => workerId !== 'w2')).toEqual([]);
  });

  it('stops on the workers that a more urgent job waits for, until that job is assigned', () => {
    const { cluster, assign } = scene({ w1: 2, w2: 2 });
    cluster.submit(30);
    assign();
    const [urgent] = cluster.submit(1, { priority: 1, mode: 'atMostOnce', workerLabels: { name: 'w1' } });
    for (const workerId of ['w1', 'w2']) cluster.finishAll(workerId, 2);
    expect(prefetchers(assign())).toEqual(['w2', 'w2']);
    cluster.finishAll('w1', 1);
    const plan = assign();
    expect(plan[0]).toMatchObject({ jobId: urgent, workerId: 'w1' });
    expect(prefetchers(plan)).toEqual(['w1', 'w1']);
  });

  it('does not pass an earlier job of the same class that must not be prefetched', () => {
    const { cluster, assign } = scene({ w1: 2 });
    cluster.submit(3, { mode: 'atMostOnce' });
    cluster.submit(5);
    expect(prefetchers(assign())).toEqual([]);
  });
});

describe('a prefetched job that waits for a slot', () => {
  it('is explained by its worker and its place there', () => {
    const { cluster, assign } = scene({ w1: 2 }, 'recalls');
    const [, , , last = ''] = cluster.submit(4);
    assign();
    expect(explainJob(shownView(cluster.machine), last)).toMatchObject({
      state: 'ready',
      jobsBefore: 1,
      summary: 'it waits for a free slot on w1, which has prefetched it, behind 1 other job',
      hindrances: [{ code: 'workersFull' }],
    });
  });

  it.each(['applied', 'in flight'])("adds nothing to its queue's share while its assignment is %s", (stage) => {
    const { cluster, assign, propose } = scene({ w1: 8 }, 'recalls');
    const settings = { ...NO_QUEUE_SETTINGS, weight: 1 };
    cluster.command({ type: 'setQueue', queue: 'weighted', settings, ifRevision: undefined });
    cluster.submit(20);
    expect(prefetchers(stage === 'applied' ? assign() : propose())).toHaveLength(8);

    cluster.open('w2', { capacity: 6, labels: { name: 'w2' } });
    const weighted = cluster.submit(20, { queue: 'weighted', workerLabels: { name: 'w2' } });
    expect(queueShares(cluster.machine).get('default')?.share).toBe(stage === 'applied' ? 2 / 8 : 0);
    const onSecond = propose().filter(({ workerId }) => workerId === 'w2');
    expect(onSecond.filter(({ jobId }) => weighted.includes(jobId))).toHaveLength(4);
  });
});
