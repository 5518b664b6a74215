// Deliberate bugs in the limits and pauses of single limit keys.
import { edit, mutant } from '../mutant.mjs';
import { KEY_SETTINGS, testsNamed } from '../places.mjs';

const queues = (file) => `libs/jobs/src/model/tables/queues/${file}`;
const HANDLERS = 'libs/jobs/src/features/queues/key-handlers.ts';

function keyMutant(name, title, change) {
  return mutant({
    id: `p22-${name}`,
    title,
    quietBecause: 'no key has settings of its own',
    edits: [change],
    dies: [KEY_SETTINGS],
    quiet: [testsNamed('libs/jobs', 'limit jobs without a key', 'key-rates.spec')],
  });
}

export const KEY_SETTINGS_MUTANTS = [
  keyMutant(
    'own-limit-only-raises',
    "a key's own limit is ignored if it is below the queue's",
    edit(
      queues('queue-setup.ts'),
      'this.settingsOfKey(key).limits.maxRunning ?? (this.settings.maxRunningPerKey || Infinity)',
      'Math.max(this.settingsOfKey(key).limits.maxRunning ?? 0, this.settings.maxRunningPerKey || Infinity)',
    ),
  ),
  keyMutant(
    'own-limit-only-lowers',
    "a key's own limit is ignored if it is above the queue's",
    edit(
      queues('queue-setup.ts'),
      'this.settingsOfKey(key).limits.maxRunning ?? (this.settings.maxRunningPerKey || Infinity)',
      'Math.min(this.settingsOfKey(key).limits.maxRunning ?? Infinity, this.settings.maxRunningPerKey || Infinity)',
    ),
  ),
  keyMutant(
    'own-rate-not-charged',
    'an assignment takes no token from a key with its own rate, unless the queue has a rate per key',
    edit(
      queues('key-rates.ts'),
      'if (rate === undefined) return;',
      'if (rate === undefined || this.setup.settings.ratePerKey === undefined) return;',
    ),
  ),
  keyMutant(
    'paused-key-has-room',
    'the jobs of a paused key are assigned',
    edit(queues('limiter.ts'), 'if (isKeyPaused(setup.settingsOfKey(key))) return 0;', ''),
  ),
  keyMutant(
    'paused-key-stops-queue',
    'the planner passes over a queue while one of its keys has a timed pause',
    edit(
      'libs/jobs/src/state-machine/state-machine.ts',
      'return this.state.queues.room(queue, this.state.timeMs);',
      `const keys = [...(this.state.queues.find(queue)?.setup?.keys.ascending() ?? [])];
       return keys.some(({ settings }) => settings.timedPause) ? 0 : this.state.queues.room(queue, this.state.timeMs);`,
    ),
  ),
  keyMutant(
    'key-change-moves-no-jobs',
    "a change to a key's settings takes effect only when one of its jobs next changes",
    edit('libs/jobs/src/features/queues/key-handlers.ts', 'settleKey(state, entry, limiter, limitKey);', ''),
  ),
  keyMutant(
    'key-pause-without-timer',
    'the timed pause of a key that already has settings never ends',
    edit(queues('key-setup-table.ts'), 'this.timers.set(known, settings.timedPause?.untilMs);', ''),
  ),
  keyMutant(
    'key-pause-shortened',
    'a shorter timed pause of a key replaces a longer one',
    edit(HANDLERS, 'untilMs > (before.timedPause?.untilMs ?? 0) ?', 'untilMs > 0 ?'),
  ),
  keyMutant(
    'key-timer-ends-manual-pause',
    "the end of a key's timed pause also ends its manual pause",
    edit(HANDLERS, '{ timedPause: _timedPause, ...others }', '{ timedPause: _timedPause, manualPause, ...others }'),
  ),
  keyMutant(
    'key-limits-end-pause',
    "setting a key's limits resumes the key",
    edit(HANDLERS, '{ ...before, limits, revision:', '{ limits, revision:'),
  ),
  keyMutant(
    'key-settings-lost-at-restart',
    'a restored state applies no settings of keys',
    edit('libs/jobs/src/checkpoints/restore-state.ts', 'this.keySetups.push(keySetup);', ''),
  ),
];
