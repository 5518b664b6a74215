import { COMMAND_TYPES } from '@synod/jobs';
import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { allFeaturesWorld } from './all-features-world.js';
import { IMPOSSIBLE_COMMANDS } from './coverage.js';

/** Two or three seeds usually reach everything. */
const SEEDS = [3, 6, 15, 9, 12, 18, 21, 24];

it('all features work together under faults without real timers or I/O, and every command is applied unless it is listed as impossible', async () => {
  const reached = await simulateUntilAllIsReached(allFeaturesWorld({ watchesRealWork: true }), SEEDS);
  const neverApplied = COMMAND_TYPES.filter((type) => !reached.has(`applied ${type}`));
  expect(new Set(neverApplied)).toEqual(new Set(Object.keys(IMPOSSIBLE_COMMANDS)));
});
