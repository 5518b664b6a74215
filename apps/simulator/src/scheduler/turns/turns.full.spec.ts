import { RUN_TURNS_LEVEL } from '@synod/jobs';
import type { Command } from '@synod/jobs';
import { altered } from '../broken-modules.spec-support.js';
import { TURN_RULES } from './turn-checker.js';
import { turnsWorld } from './turns-world.js';

/** One seed usually reaches everything. The others are in reserve, because any change gives a seed a new run. */
const SEEDS = [1, 2, 3, 4, 5, 6];

it('regular runs, backfills and retries take turns under every overlap policy and under faults', async () => {
  const world = turnsWorld();
  const reached = new Set<string>();
  const missing = () => Object.keys(world.mustReach).filter((name) => !reached.has(name));
  for (const seed of SEEDS) {
    const { failure, events, leaderChanges } = await world.simulate(world.plan(seed));
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
    if (leaderChanges >= 3) for (const name of Object.keys(events)) reached.add(name);
    if (missing().length === 0) break;
  }
  expect(missing()).toEqual([]);
});

it.each<[string, string, (command: Command) => Command]>([
  [
    'a state machine that decides as it did before there were turns',
    TURN_RULES.skipped,
    (command) => (command.type === 'setFeatureLevel' ? { ...command, level: RUN_TURNS_LEVEL - 1 } : command),
  ],
  [
    'a backfill that ignores its limit',
    TURN_RULES.overlap,
    (command) => (command.type === 'backfillSchedule' ? { ...command, overlap: 'allowAll' } : command),
  ],
])('the simulator finds %s', async (_, rule, alter) => {
  const world = turnsWorld(altered((envelope) => ({ ...envelope, body: alter(envelope.body) })));
  // A run ends at its first violation, which may be of another rule.
  for (let seed = 1; seed <= 20; seed += 1) {
    const { failure } = await world.simulate(world.plan(seed));
    if (failure?.invariant === rule) return;
  }
  throw new Error(`no run broke the rule: ${rule}`);
});
