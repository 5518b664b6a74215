import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { added, text, word } from '../../record-declarations/cells.js';
import type { Levels } from '../../record-declarations/levels.js';
import { choice, list, record } from '../../record-declarations/records.js';
import { since } from '../../record-declarations/since.js';
import { anHttpTask, aScheduleSpec, aSpec } from '../../testing/machine.spec-support.js';
import { commandsOf, readLog, RECORDED_LOGS } from '../../testing/recorded-logs.spec-support.js';
import { releasedFeatureLevel } from '../../testing/released-gate.spec-support.js';
import { command, COMMAND_TYPES, neededFeatureLevel } from './commands.js';

/** The highest feature level of a released version. When it rises, `released-commands.txt` gains that level's lines. */
const RELEASED_LEVEL = 12;

/**
 * Lists the fields, variants and words of a declaration, each with the level that it declares. It leaves out what
 * declares an unreleased level. A shape that is used in several places is listed once.
 */
function outline({ members }: Levels<unknown>, path = '', listed = new Set<unknown>()): string[] {
  if (members === undefined || listed.has(members)) return [];
  listed.add(members);
  const byName = Object.entries(members).sort(([left], [right]) => (left < right ? -1 : 1));
  return byName.flatMap(([name, levels]) => {
    if (levels.since !== undefined && levels.since > RELEASED_LEVEL) return [];
    const line = levels.since === undefined ? path + name : `${path}${name} since ${levels.since}`;
    return [line, ...outline(levels, `${path}${name}.`, listed)];
  });
}

it('everything in a command was released with the level that it has, or declares an unreleased level with since', () => {
  const released = readFileSync(join(__dirname, '../../../testdata/released-commands.txt'), 'utf8');
  expect(outline(command.levels)).toEqual(released.trimEnd().split('\n'));
});

it('a new field, variant or word is noticed at any depth, unless it declares an unreleased level', () => {
  const item = record({ forgotten: added(word('a')), declared: added(since(RELEASED_LEVEL + 1, text)) });
  const declaration = choice('type', { old: since(8, record({ items: list(item) })) });
  expect(outline(declaration.levels)).toEqual([
    'old since 8',
    'old.items',
    'old.items.forgotten',
    'old.items.forgotten.a',
  ]);
});

it('the commands of recorded logs need the feature level that version 0.2 decided for them', () => {
  const released = RECORDED_LOGS.flatMap((file) => readLog(file).entries.flatMap(commandsOf))
    .map(({ body }) => body)
    .filter((body) => neededFeatureLevel(body) <= RELEASED_LEVEL);

  expect(released.find((body) => neededFeatureLevel(body) !== releasedFeatureLevel(body))).toBeUndefined();
  expect(new Set(released.map(neededFeatureLevel))).toEqual(new Set([3, 4, 5, 7, 8, 9, 10, 11, 12]));
  const releasedTypes = COMMAND_TYPES.filter((type) => (command.levels.members?.[type]?.since ?? 0) <= RELEASED_LEVEL);
  expect(new Set(released.map(({ type }) => type))).toEqual(new Set(releasedTypes));
});

// In the recorded logs, a schedule with a secret always has a source or something newer too.
it('a schedule whose job has a secret needs feature level 7, as version 0.2 decided', () => {
  const spec = aScheduleSpec({ job: aSpec({ task: anHttpTask({ secrets: { authorization: 'api-key' } }) }) });
  const body = { type: 'setSchedule', scheduleId: 'backup', spec, paused: false } as const;
  expect([neededFeatureLevel(body), releasedFeatureLevel(body)]).toEqual([7, 7]);
});
