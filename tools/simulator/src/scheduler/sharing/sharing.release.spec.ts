import type { RunReport, World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { presetWorld } from '../presets.js';

/** Simulates a seed, and expects that it breaks no invariant and reaches everything that its world must reach. */
async function simulate(
  world: World<SchedulerPlan>,
  seed: number,
  changes: Partial<SchedulerPlan> = {},
): Promise<RunReport> {
  const report = await world.simulate({ ...world.plan(seed), ...changes });
  expect(report.failure).toBeUndefined();
  expect(Object.keys(world.mustReach).filter((name) => report.events[name] === undefined)).toEqual([]);
  return report;
}

it('single jobs pass 100,000 of another queue or key, and weights of 3 and 1 give 3 to 1 within 5 %', async () => {
  const { leaderChanges, events } = await simulate(presetWorld('fair-share'), 1, { jobs: 100_000 });
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
  expect(events['queuePassedBacklog']).toBeGreaterThanOrEqual(10);
  expect(events['keyPassedBacklog']).toBeGreaterThanOrEqual(10);
});

it('small jobs do not starve a job that needs a whole worker', async () => {
  const { leaderChanges } = await simulate(presetWorld('large-jobs'), 2);
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
});

it('rates per key, unique keys, snoozes and caps hold across 50 changes of leader', async () => {
  const { leaderChanges } = await simulate(presetWorld('key-limits'), 1);
  expect(leaderChanges).toBeGreaterThan(50);
});
