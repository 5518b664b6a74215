import { RandomRun } from '../testing/random-run.spec-support.js';
import { GENERATORS } from '../testing/random-log.spec-support.js';
import { COMMAND_TYPES } from '../model/commands/commands.js';
import { MAX_FEATURE_LEVEL } from '../model/records/feature-levels.js';

it('every type of command has a generator', () => {
  expect(Object.keys(GENERATORS).sort()).toEqual([...COMMAND_TYPES].sort());
});

it('a random log that rises to the newest feature level keeps the invariants, and replays to the same state', () => {
  const run = new RandomRun(1);
  run.execute(160);
  expect(run.machine.featureLevel).toBe(MAX_FEATURE_LEVEL);
});
