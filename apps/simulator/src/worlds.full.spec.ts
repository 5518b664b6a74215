import { overridePlan } from './common/world.js';
import { WORLDS } from './worlds.js';

it.each(WORLDS)('the world $name gives the same report twice for one seed', async (world) => {
  const plan = { ...overridePlan(world, 2, { untilMs: 2_000 }), skipsHealing: true };
  const first = await world.simulate(plan);
  expect(first.acknowledged).toBeGreaterThan(0);
  expect(await world.simulate(plan)).toEqual(first);
});
