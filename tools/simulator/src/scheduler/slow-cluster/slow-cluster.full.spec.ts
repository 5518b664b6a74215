import { slowClusterWorld } from './slow-cluster-world.js';

it('a cluster whose members all pause irregularly keeps its leader and finishes its jobs', async () => {
  const world = slowClusterWorld();
  const { failure, faults, events } = await world.simulate(world.plan(4));
  expect(failure).toBeUndefined();
  expect([faults['irregularPauses'], events['jobsFinishedWhileSlow']]).toEqual([1, 1]);
});
