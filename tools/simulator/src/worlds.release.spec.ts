import { overridePlan } from './common/world.js';
import { WORLDS } from './worlds.js';

const { stackTraceLimit } = Error;

afterEach(() => {
  Error.stackTraceLimit = stackTraceLimit;
});

it.each(WORLDS)(
  'the world $name gives the same report twice for one seed, whatever its stack traces hold',
  async (world) => {
    const plan = {
      ...overridePlan(world, 2, { untilMs: 2_000 }),
      skipsHealing: true,
    };
    const first = await world.simulate(plan);
    expect(first.acknowledged).toBeGreaterThan(0);
    // Other stack traces stand for another process, which has other paths and callers.
    Error.stackTraceLimit = 0;
    expect(await world.simulate(plan)).toEqual(first);
  },
);
