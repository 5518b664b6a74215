import { presetWorld } from '../presets.js';

// One seed reaches most situations. prefetch.release.spec.ts runs seeds until all of them are reached.
it('a prefetched job behaves as a waiting one, under changes of leader and with silent and lost workers', async () => {
  const world = presetWorld('prefetch');
  const { failure, events } = await world.simulate(world.plan(4));
  expect(failure).toBeUndefined();
  expect(events['prefetchedAttemptGivenBack']).toBeGreaterThan(0);
});
