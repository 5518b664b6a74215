import { presetWorld } from '../presets.js';

it('every attempt gets the values and the date of its run, under several leaders', async () => {
  const world = presetWorld('parameters');
  const { failure, leaderChanges, events } = await world.simulate(world.plan(1));
  expect(failure).toBeUndefined();
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
  expect(Object.keys(world.mustReach).filter((name) => events[name] === undefined)).toEqual([]);
});
