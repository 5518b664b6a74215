import { presetWorld } from '../presets.js';

it('wait steps end as their signals and timeouts say under several leaders', async () => {
  const world = presetWorld('signals');
  const { failure, leaderChanges, events } = await world.simulate(world.plan(1));
  expect(failure).toBeUndefined();
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
  expect(Object.keys(world.mustReach).filter((name) => events[name] === undefined)).toEqual([]);
});
