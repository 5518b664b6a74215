import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { durableStepsWorld } from './durable-steps-world.js';

it('handlers with durable steps keep their rules under faults, in every situation that the world must reach', async () => {
  await simulateUntilAllIsReached(durableStepsWorld(), [1, 2, 3, 4, 5, 6]);
});
