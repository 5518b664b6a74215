import { Coverage, RandomRun } from '../testing/random-run.spec-support.js';

/** Set `SYNOD_RANDOM_LOGS` to search longer. */
const SEEDS = Number(process.env['SYNOD_RANDOM_LOGS'] ?? 3);
const ENTRIES = 400;
/** How many more logs may be needed for a command that rarely has an effect. */
const MAX_FURTHER_SEEDS = 20;

describe('random logs with all commands', () => {
  const coverage = new Coverage();

  it.each(Array.from({ length: SEEDS }, (_, index) => index + 1))(
    'keep the invariants, and reach the same state after a restart from a checkpoint or a replay (seed %i)',
    (seed) => {
      const run = new RandomRun(seed);
      run.execute(ENTRIES);
      coverage.add(run.coverage);
    },
  );

  it('run at every feature level, and every type of command is accepted and changes the state', () => {
    for (let further = 1; further <= MAX_FURTHER_SEEDS && coverage.gaps().length > 0; further += 1) {
      new RandomRun(SEEDS + further, coverage).execute(ENTRIES);
    }
    expect(coverage.gaps()).toEqual([]);
  });
});
