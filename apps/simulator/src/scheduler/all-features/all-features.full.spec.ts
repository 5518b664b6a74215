import { COMMAND_TYPES } from '@synod/jobs';
import { allFeaturesWorld } from './all-features-world.js';
import { IMPOSSIBLE_COMMANDS } from './coverage.js';

/** Two or three seeds usually reach everything. The others are in reserve, because any change gives a seed a new run. */
const SEEDS = [3, 6, 15, 9, 12, 18, 21, 24];

it('all features work together under faults without real timers or I/O, and every command is applied unless it is listed as impossible', async () => {
  const world = allFeaturesWorld({ watchesRealWork: true });
  const reached = new Set<string>();
  const missing = () => Object.keys(world.mustReach).filter((name) => !reached.has(name));
  for (const seed of SEEDS) {
    const { failure, events } = await world.simulate(world.plan(seed));
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
    for (const name of Object.keys(events)) reached.add(name);
    if (missing().length === 0) break;
  }
  expect(missing()).toEqual([]);
  const neverApplied = COMMAND_TYPES.filter((type) => !reached.has(`applied ${type}`));
  expect(new Set(neverApplied)).toEqual(new Set(Object.keys(IMPOSSIBLE_COMMANDS)));
});
