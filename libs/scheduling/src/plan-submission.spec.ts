import { NO_QUEUE_SETTINGS, offerLabels } from '@synod/jobs';
import type { JobSpec } from '@synod/jobs';
import { Planner } from './planner.js';
import { aSpec, Cluster, counting, everyone } from './planner.spec-support.js';

const MAIL = { task: { kind: 'handler', handler: 'mail', payload: '' } } as const;

describe('the worker for a job that is being submitted', () => {
  let cluster: Cluster;
  let planner: Planner;

  beforeEach(() => {
    cluster = new Cluster();
    planner = new Planner();
    cluster.newestLevel();
    cluster.open('w1', { capacity: 1 });
    cluster.open('w2', { capacity: 1, labels: offerLabels({ cpu: 2 }) });
  });

  const place = (changes: Partial<JobSpec> = {}) => planner.planSubmission(cluster.machine, everyone, aSpec(changes));

  it('is reserved against other submissions and plans until it is settled', () => {
    const placed = [place(), place(), place()];
    expect(placed.map((assignment) => assignment?.workerId)).toEqual(['w1', 'w2', undefined]);
    cluster.submit(1);
    expect(planner.plan(cluster.machine, everyone, 10)).toEqual([]);
    planner.settled(placed.filter((assignment) => assignment !== undefined));
    expect(planner.plan(cluster.machine, everyone, 10)).toHaveLength(1);
  });

  it('loses its turn only if it has got the job', () => {
    const placeAndSettle = () => {
      const assignment = place();
      planner.settled(assignment === undefined ? [] : [assignment]);
      return assignment?.workerId;
    };
    expect([placeAndSettle(), placeAndSettle()]).toEqual(['w1', 'w1']);
    planner.passTurn('w1');
    expect(placeAndSettle()).toBe('w2');
  });

  it('sends heartbeats', () => {
    const isEligible = (workerId: string) => workerId === 'w2';
    expect(planner.planSubmission(cluster.machine, isEligible, aSpec({}))?.workerId).toBe('w2');
  });

  it('has the job’s resources, and comes with the scores that explain the choice', () => {
    expect(place({ resources: { cpu: 1 } })).toMatchObject({ workerId: 'w2', choice: { candidates: 1 } });
  });

  it.each<[string, Partial<JobSpec>]>([
    ['a delay', { delayMs: 1 }],
    ['array tasks', { array: { size: 2, maxRunning: 0, maxFailed: 0 } }],
    ['another policy', { placement: 'roundRobin' }],
    ['a handler that no worker has', MAIL],
  ])('is not chosen for a job with %s', (_case, changes) => {
    expect(place(changes)).toBeUndefined();
  });

  it('is not chosen beyond the limit of the queue', () => {
    const settings = { ...NO_QUEUE_SETTINGS, maxRunning: 1 };
    cluster.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    expect([place()?.workerId, place()]).toEqual(['w1', undefined]);
  });

  it('is not chosen while a ready job could use it, unless a plan in flight has placed that job', () => {
    cluster.submit(1, { queue: 'other' });
    cluster.submit(1, { ...MAIL, queue: 'mail' });
    expect(place()).toBeUndefined();
    planner.plan(cluster.machine, everyone, 10);
    expect(place()?.workerId).toBe('w2');
  });

  it('is chosen without reading the backlog', () => {
    for (let queue = 0; queue < 100; queue += 1) cluster.submit(10, { ...MAIL, queue: `q${queue}` });
    const { view, steps } = counting(cluster.machine);
    planner.planSubmission(view, everyone, aSpec({}));
    expect(steps()).toBeLessThan(40);
  });
});
