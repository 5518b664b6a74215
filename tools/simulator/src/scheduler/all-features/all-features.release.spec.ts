import { COMMAND_TYPES } from '@synod/jobs';
import { simulateUntilAllIsReached } from '../../common/reach.spec-support.js';
import { IMPOSSIBLE_COMMANDS } from './coverage.js';
import { presetWorld } from '../presets.js';

const SEEDS = [3, 6, 15, 9, 12, 18, 21, 24];

// Each seed takes up to a minute of processor time, and other specs share the processors. This limit only ends a hang.
jest.setTimeout(30 * 60_000);

it('all features work together under faults without real timers or I/O, and every command is applied unless it is listed as impossible', async () => {
  const reached = await simulateUntilAllIsReached(presetWorld('all-features', { watchesRealWork: true }), SEEDS);
  const neverApplied = COMMAND_TYPES.filter((type) => !reached.has(`applied ${type}`));
  expect(new Set(neverApplied)).toEqual(new Set(Object.keys(IMPOSSIBLE_COMMANDS)));
});
