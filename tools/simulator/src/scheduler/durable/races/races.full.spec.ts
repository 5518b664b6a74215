import { simulateUntilAllIsReached } from '../../../common/reach.spec-support.js';
import { presetWorld } from '../../presets.js';

it('handlers that race keep their rules under faults, in every situation that the world must reach', async () => {
  await simulateUntilAllIsReached(presetWorld('races'), [1, 2, 3, 4, 5, 6]);
});
