import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { stoppedHandlersWorld } from './stopped-handlers-world.js';

it('every kind of successor waits for a stopped handler, or says that its wait has ended early', async () => {
  await simulateUntilAllIsReached(stoppedHandlersWorld(), [1, 2, 3, 4, 5, 6, 7, 8]);
});
