import { prefetchWorld } from './prefetch-world.js';

it('workers prefetch and give back attempts under several leaders, and keep to their capacity', async () => {
  const world = prefetchWorld();
  const { failure, leaderChanges, events } = await world.simulate(world.plan(1));
  expect(failure).toBeUndefined();
  expect(leaderChanges).toBeGreaterThanOrEqual(3);
  expect(Object.keys(world.mustReach).filter((name) => events[name] === undefined)).toEqual([]);
});
