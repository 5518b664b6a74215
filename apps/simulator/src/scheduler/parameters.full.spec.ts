import { parametersWorld } from './parameters-world.js';

it('every attempt gets the values and the date of its run, under several leaders', async () => {
  const world = parametersWorld();
  const reached = new Set<string>();
  for (const seed of [1, 2, 3]) {
    const { failure, events } = await world.simulate(world.plan(seed));
    expect(failure).toBeUndefined();
    for (const name of Object.keys(events)) reached.add(name);
  }
  expect(Object.keys(world.mustReach).filter((name) => !reached.has(name))).toEqual([]);
});
