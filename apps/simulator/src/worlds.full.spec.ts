import { overridePlan } from './common/world.js';
import { WORLDS } from './worlds.js';

it.each(WORLDS)('the world $name gives the same report twice for one seed', async (world) => {
  const run = () => world.simulate(overridePlan(world, 2, { untilMs: 2_000 }));
  expect(await run()).toEqual(await run());
});
