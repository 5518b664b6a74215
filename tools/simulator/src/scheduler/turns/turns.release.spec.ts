import type { Command } from '@synod/jobs';
import { altered } from '../broken-modules.spec-support.js';
import { TURN_RULES } from '../../checkers/schedules/turns.js';
import { presetWorld } from '../presets.js';

it.each<[string, string, (command: Command) => Command]>([
  [
    'a schedule that skips runs against its policy',
    TURN_RULES.skipped,
    (command) =>
      command.type === 'setSchedule' ? { ...command, spec: { ...command.spec, overlap: 'skip' } } : command,
  ],
  [
    'a backfill that ignores its limit',
    TURN_RULES.overlap,
    (command) => (command.type === 'backfillSchedule' ? { ...command, overlap: 'allowAll' } : command),
  ],
])('the simulator finds %s', async (_, rule, alter) => {
  const world = presetWorld(
    'turns',
    altered((envelope) => ({ ...envelope, body: alter(envelope.body) })),
  );
  // A run ends at its first violation, which may be of another rule.
  for (let seed = 1; seed <= 20; seed += 1) {
    const { failure } = await world.simulate(world.plan(seed));
    if (failure?.invariant === rule) return;
  }
  throw new Error(`no run broke the rule: ${rule}`);
});
