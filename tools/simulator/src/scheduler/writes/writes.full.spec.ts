import { writesWorld } from './writes-world.js';

// writes.release.spec.ts runs seeds until every kind of write has taken effect and has arrived late.
it.each([3, 7])(
  'a write takes effect at most once, and never after a definite answer, while old tries arrive late (seed %i)',
  async (seed) => {
    const world = writesWorld();
    const { failure, acknowledged } = await world.simulate(world.plan(seed));
    expect(failure).toBeUndefined();
    expect(acknowledged).toBeGreaterThan(100);
  },
);
