import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { namedLimitsWorld } from './named-limits-world.js';

it('jobs keep to the counts, rates and pauses of named limits, and start when they have room, while leaders change', async () => {
  await simulateUntilAllIsReached(namedLimitsWorld(), [1, 2, 3, 4, 5, 6, 7, 8]);
});
