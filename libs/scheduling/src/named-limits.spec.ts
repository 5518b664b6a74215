import type { LimitSettings } from '@synod/jobs';
import { Scene } from './explain/scene.spec-support.js';
import { Planner } from './planner.js';

let scene: Scene;
let planner: Planner;

beforeEach(() => {
  scene = new Scene(false);
  scene.open('w1', { capacity: 20 });
  planner = new Planner();
});

function setLimit(changes: Partial<LimitSettings>): void {
  scene.setLimit('customer', { queues: ['mail', 'webhooks'], ...changes });
}

function plan() {
  return planner.plan(scene.machine, () => true, 100);
}

function jobIdsOf(assignments: ReturnType<typeof plan>): string[] {
  return assignments.map(({ jobId }) => jobId);
}

describe('the planner under a named limit', () => {
  it.each([{ maxRunning: 2 }, { maxRunningPerKey: 2 }, { ratePerKey: { tokens: 2, perMs: 60_000, burst: 2 } }])(
    'with %j gives each place to one job, the oldest, also while its plan is in flight',
    (settings) => {
      setLimit(settings);
      const oldest = [scene.submitOne({ queue: 'webhooks', limitKey: 'a' })];
      oldest.push(...scene.submit(3, { queue: 'mail', limitKey: 'a' }).slice(0, 1));
      scene.submit(3, { queue: 'webhooks', limitKey: 'a' });
      expect(jobIdsOf(plan())).toEqual(oldest);
      expect(plan()).toEqual([]);
    },
  );

  it('goes on to the jobs of other keys behind a key whose places are taken', () => {
    setLimit({ maxRunningPerKey: 1 });
    const first = scene.submitOne({ queue: 'mail', limitKey: 'a' });
    scene.submitOne({ queue: 'webhooks', limitKey: 'a' });
    const other = scene.submitOne({ queue: 'webhooks', limitKey: 'b' });
    expect(jobIdsOf(plan())).toEqual([first, other]);
  });

  it('gives the place to a later job if the earlier one has no worker', () => {
    setLimit({ maxRunning: 1, maxRunningPerKey: 1 });
    scene.submitOne({ queue: 'mail', limitKey: 'a', workerLabels: { zone: 'none' } });
    const later = scene.submitOne({ queue: 'webhooks', limitKey: 'a' });
    expect(jobIdsOf(plan())).toEqual([later]);
  });

  it('frees the places of a plan that was refused', () => {
    setLimit({ maxRunningPerKey: 1 });
    const jobId = scene.submitOne({ queue: 'mail', limitKey: 'a' });
    planner.settled(plan());
    expect(jobIdsOf(plan())).toEqual([jobId]);
  });
});
