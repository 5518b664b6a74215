import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('every kind of successor waits for a stopped handler, or says that its wait has ended early', async () => {
  await simulateUntilAllIsReached(presetWorld('stopped-handlers'), [1, 2, 3, 4, 5, 6, 7, 8]);
});
