import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { presetWorld } from '../presets.js';

it('regular runs, backfills and retries take turns under every overlap policy and under faults', async () => {
  await simulateUntilAllIsReached(presetWorld('turns'), [6, 4, 5, 2, 3, 1], ({ leaderChanges }) => leaderChanges >= 3);
});
