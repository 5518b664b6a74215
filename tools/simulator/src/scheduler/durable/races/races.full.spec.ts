import { simulateUntilAllIsReached } from '../../../common/reach.spec-support.js';
import { racesWorld } from './races-world.js';

it('handlers that race keep their rules under faults, in every situation that the world must reach', async () => {
  await simulateUntilAllIsReached(racesWorld(), [1, 2, 3, 4, 5, 6]);
});
