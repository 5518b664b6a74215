import { presetWorld } from '../presets.js';

it('a workflow of 200 steps, arrays and resources keep their rules under several leaders', async () => {
  const world = presetWorld('workflows');
  const { failure, leaderChanges, events } = await world.simulate({
    ...world.plan(1),
    workflowSteps: 200,
    faultPhaseMs: 10_000,
  });
  expect(failure).toBeUndefined();
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
  expect(events['stepMade']).toBeGreaterThan(100);
  expect(Object.keys(world.mustReach).filter((name) => events[name] === undefined)).toEqual([]);
});
