import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { writesWorld } from './writes-world.js';

it('every kind of write takes effect at most once, and never after a definite answer, while old tries arrive late', async () => {
  await simulateUntilAllIsReached(writesWorld(), [3, 7, 8, 1, 2, 4, 5, 6, 9, 10]);
});
