import { presetWorld } from '../presets.js';

// One seed reaches most situations. all-features.release.spec.ts runs seeds until all of them are reached.
it('all features work together under faults without real timers or I/O', async () => {
  const world = presetWorld('all-features', { watchesRealWork: true });
  const { failure, acknowledged } = await world.simulate(world.plan(3));
  expect(failure).toBeUndefined();
  expect(acknowledged).toBeGreaterThan(100);
});
