import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('keys keep to their own limits and pauses, and are served when they have room, while leaders change', async () => {
  await simulateUntilAllIsReached(presetWorld('key-settings'), [1, 2, 3, 4, 5, 6, 7, 8]);
});
