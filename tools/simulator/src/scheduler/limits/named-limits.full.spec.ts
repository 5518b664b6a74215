import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('jobs keep to the counts, rates and pauses of named limits, and start when they have room, while leaders change', async () => {
  await simulateUntilAllIsReached(presetWorld('named-limits'), [1, 2, 3, 4, 5, 6, 7, 8]);
});
