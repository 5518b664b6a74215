import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('handlers with durable steps keep their rules under faults, in every situation that the world must reach', async () => {
  await simulateUntilAllIsReached(presetWorld('durable-steps'), [6, 2, 4, 3, 5, 1]);
});
