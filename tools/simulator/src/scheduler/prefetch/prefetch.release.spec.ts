import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('a prefetched job behaves as a waiting one, under changes of leader and with silent and lost workers', async () => {
  await simulateUntilAllIsReached(presetWorld('prefetch'), [4, 3, 1, 6, 5, 2]);
});
