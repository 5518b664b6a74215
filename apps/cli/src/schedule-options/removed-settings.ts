import { isDeepStrictEqual } from 'node:util';
import type { ScheduleSpec } from '@synod/client';
import { formatDuration } from '@synod/config';
import { plainName } from '@synod/job-file';
import type { Command } from 'commander';
import { flagName } from '../text/field-names.js';

const PAYLOAD_FLAGS = ['--payload', '--payload-file', '--secret-payload'];

type Fields = Readonly<Record<string, unknown>>;

/**
 * The schedule fields whose values are nested messages with fixed field names. Any other object in a schedule, such as
 * `labels`, is a map with user-defined keys.
 */
const MESSAGES = new Set([
  'timing',
  'job',
  'exec',
  'http',
  'handler',
  'limits',
  'retry',
  'poll',
  'placementOptions',
  'webhook',
]);
/**
 * The schedule fields that say when the schedule is due and what it runs. The CLI warns about settings that an update
 * of a schedule removed. It doesn't warn about these fields, because every update replaces them. The exception is a
 * timing that is replaced by none.
 */
const ALWAYS_REPLACED = new Set([
  'cron',
  'everyMs',
  'onRequest',
  'command',
  'script',
  'args',
  'url',
  'method',
  'handler',
]);
/**
 * Maps a schedule field to the flags that set it. `--unset FLAG` uses this to find the field to remove. A field is
 * listed only if it has several flags, or if its flag has a different name.
 */
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  catchUp: ['--catch-up', '--window'],
  catchUpWindowMs: ['--catch-up', '--window'],
  onDayOff: ['--on-day-off', '--workdays'],
  placementOptions: ['--placement'],
  policy: ['--limits-policy'],
  expectedStatuses: ['--expect-status'],
  files: ['--with'],
  mounts: ['--mount'],
  keyGraceMs: ['--webhook-key-grace'],
  onSkip: ['--webhook-on-skip'],
  retry: ['--retries'],
  poll: ['--poll-every'],
  notRetriedExitCodes: ['--final-exit'],
  secretEnv: ['--env', '--secret-env'],
  secretHeaders: ['--header', '--secret-header'],
  secretBody: ['--body', '--secret-body'],
  secretPayload: PAYLOAD_FLAGS,
  body: ['--body', '--secret-body'],
  payload: PAYLOAD_FLAGS,
  payloadRef: PAYLOAD_FLAGS,
};

/**
 * Maps each field that lists the names of secrets, such as `secretEnv`, to the field that holds their values, such as
 * `env`.
 */
export const SECRET_NAMES: ReadonlyMap<string, string> = new Map([
  ['secretEnv', 'env'],
  ['secretHeaders', 'headers'],
]);

export function isMapping(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}

/** Implements `--unset`: returns the schedule without the settings that the given flags control. */
export function withoutFlags(spec: ScheduleSpec, command: Command, flags: ReadonlySet<string>): ScheduleSpec {
  const isUnset = (path: string, key: string) => (FLAGS[key] ?? [flagName(command, path)]).some((it) => flags.has(it));
  const left = (fields: Fields, path: string): Fields =>
    Object.fromEntries(
      Object.entries(withoutSecretValues(fields, (key) => isUnset(`${path}${key}`, key)))
        .filter(([key]) => !isUnset(`${path}${key}`, key))
        .map(([key, value]) => [key, MESSAGES.has(key) && isMapping(value) ? left(value, `${path}${key}.`) : value]),
    );
  return left(spec as unknown as Fields, '') as unknown as ScheduleSpec;
}

/**
 * Handles `--unset` for secrets. If a field that lists secret names (such as `secretEnv`) is removed, this also removes
 * the environment variables or HTTP headers with those names.
 */
function withoutSecretValues(task: Fields, goes: (key: string) => boolean): Fields {
  for (const [list, mapping] of SECRET_NAMES) {
    const names = task[list];
    const values = task[mapping];
    if (!Array.isArray(names) || !isMapping(values) || !goes(list)) continue;
    return { ...task, [mapping]: Object.fromEntries(Object.entries(values).filter(([name]) => !names.includes(name))) };
  }
  return task;
}

/**
 * Lists the settings that a schedule lost because the update left them out, such as `timeout 5m` or `labels.team`. Map
 * entries are listed without their values, which may be secrets.
 */
export function removedSettings(before: ScheduleSpec, set: ScheduleSpec, after: ScheduleSpec): readonly string[] {
  const lostTiming = 'onRequest' in after.timing;
  const isReplaced = (path: string, key: string) => ALWAYS_REPLACED.has(key) && !(lostTiming && path === 'timing.');
  const lost = (had: Fields, given: unknown, has: unknown, path: string, isMap = false): string[] =>
    Object.entries(had).flatMap(([key, value]) => {
      const [givenValue, now] = [given, has].map((it) => (isMapping(it) ? it[key] : undefined));
      if (isDeepStrictEqual(value, now) || (isReplaced(path, key) && !isMapping(value))) return [];
      if (key === 'payloadRef' && isMapping(given) && (given['payload'] as Uint8Array | undefined)?.length) return [];
      const isMessage = MESSAGES.has(key) && key !== 'retry' && key !== 'poll' && key !== 'webhook';
      if (isMapping(value) && (isMessage || isMapping(givenValue)))
        return lost(value, givenValue, now, `${path}${key}.`, !MESSAGES.has(key));
      if (givenValue !== undefined) return [];
      return [
        `${plainName(`${path}${key}`).replace(/^(?:job\.)?(?:exec\.|http\.)?/, '')}${isMap ? '' : valueText(key, value)}`,
      ];
    });
  return lost(withZoneInTiming(before), withZoneInTiming(set), withZoneInTiming(after), '');
}

/** A time zone that moves between a schedule without a timing and a cron expression is not lost. */
function withZoneInTiming({ timeZone, ...spec }: ScheduleSpec): Fields {
  return timeZone === undefined ? spec : { ...spec, timing: { ...spec.timing, timeZone } };
}

function valueText(key: string, value: unknown): string {
  if (typeof value === 'string') return ` ${value}`;
  if (typeof value !== 'number' || !key.endsWith('Ms')) return '';
  return ` ${key.endsWith('AtMs') ? new Date(value).toISOString() : formatDuration(value)}`;
}
