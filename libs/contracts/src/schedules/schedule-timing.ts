import { ENUM_NAMES } from '@synod/wire';
import type { WireScheduleSpec, WireTiming } from '@synod/wire';
import { enumCodec } from '../enums.js';
import { enumValue } from '../validation/reader.js';
import { Violations } from '../validation/violations.js';

/** Says when a schedule fires: by a cron expression, or at a fixed interval. The values are as the client sent them. */
export type TimingFields =
  | {
      readonly kind: 'cron';
      readonly expression: string;
      readonly timeZone: string;
      readonly dst: keyof typeof ENUM_NAMES.DstRule;
    }
  | { readonly kind: 'every'; readonly everyMs: number; readonly offsetMs: number };

/**
 * The full paths of the request fields that say when a schedule fires, such as `timing.cron.expression`. Used in error
 * messages.
 */
export type TimingNames = Readonly<Record<'expression' | 'timeZone' | 'dst' | 'everyMs' | 'offsetMs', string>>;

export interface TimingQuery {
  readonly timing: TimingFields;
  readonly names: TimingNames;
}

/**
 * The fields of a request that say when a schedule fires. The cron expression or interval can be given in the nested
 * `timing` message, or directly in fields such as `cron` and `everyMs`.
 */
type Given = Pick<WireScheduleSpec, 'timing' | 'cron' | 'timeZone' | 'dst' | 'everyMs' | 'offsetMs'>;

const UNSPECIFIED = 'DST_RULE_UNSPECIFIED';
const readDst = enumValue(enumCodec(ENUM_NAMES.DstRule), 'cron');

const MAX_EXPRESSION_CHARACTERS = 1_000;
const MAX_ZONE_CHARACTERS = 100;

export function hasTiming({ timing, cron, everyMs, ...given }: Given): boolean {
  return timing !== null || cron !== undefined || everyMs !== undefined || detailOf(given) !== undefined;
}

/** Whether a schedule is to run only on request: it either says so, or has no cron expression and no interval. */
export function isOnRequest({ timing, cron, everyMs }: Given): boolean {
  if (cron !== undefined || everyMs !== undefined) return false;
  return timing === null || (timing.onRequest === true && !timing.cron && !timing.interval);
}

/**
 * Reads the time zone of a schedule that runs only on request. The caller checks that the zone exists. UTC is the
 * default and is left out, so that naming it changes no definition.
 */
export function readOnRequestZone(wire: WireScheduleSpec, violations: Violations): { readonly timeZone?: string } {
  const timeZone = violations.text('spec', 'time_zone', wire.timeZone ?? '', { maxCharacters: MAX_ZONE_CHARACTERS });
  return timeZone === '' || timeZone === 'UTC' ? {} : { timeZone };
}

/** Reports each setting that has no meaning in a schedule that runs only on request. */
export function refuseTimedSettings(wire: WireScheduleSpec, violations: Violations): void {
  const isSet = {
    dst: (wire.dst ?? UNSPECIFIED) !== UNSPECIFIED,
    offset_ms: wire.offsetMs !== undefined,
    // Responses contain the default policy, and must be accepted when they are sent back.
    catch_up: !['CATCH_UP_POLICY_UNSPECIFIED', 'CATCH_UP_POLICY_LATEST', undefined].includes(wire.catchUp),
    jitter_ms: Number(wire.jitterMs) > 0,
    start_at_ms: wire.startAtMs !== undefined,
    end_at_ms: wire.endAtMs !== undefined,
    max_runs: wire.maxRuns !== undefined,
    late_ms: wire.lateMs !== undefined,
    workdays: wire.workdays !== undefined,
  };
  for (const [field, given] of Object.entries(isSet)) {
    if (!given) continue;
    violations.add(
      'spec',
      field,
      'needs a timing, but this schedule runs only on request: remove it, or give cron or every',
    );
  }
}

/**
 * Returns the name of the first of `time_zone`, `offset_ms` and `dst` that is set, or undefined if none is. These
 * fields only make sense together with `cron` or `every_ms`.
 */
function detailOf({ timeZone, dst, offsetMs }: Pick<Given, 'timeZone' | 'dst' | 'offsetMs'>): string | undefined {
  if (timeZone !== undefined) return 'time_zone';
  if (offsetMs !== undefined) return 'offset_ms';
  return (dst ?? UNSPECIFIED) === UNSPECIFIED ? undefined : 'dst';
}

/**
 * Reads a schedule's cron expression or interval, from the nested `timing` message or from fields such as `cron` and
 * `everyMs`. `path` locates `given` within the request, for error messages.
 */
export function readWhen(given: Given, path: string, violations: Violations): TimingQuery {
  const { timing, cron, timeZone, dst, everyMs, offsetMs } = given;
  const at = (field: string) => (path === '' ? field : `${path}.${field}`);
  if (cron === undefined && everyMs === undefined) {
    const detail = timing === null ? undefined : detailOf(given);
    if (detail !== undefined) violations.add('', at(detail), 'belongs inside timing, since timing is given');
    const names = {
      expression: at('timing.cron.expression'),
      timeZone: at('timing.cron.time_zone'),
      dst: at('timing.cron.dst'),
      everyMs: at('timing.interval.every_ms'),
      offsetMs: at('timing.interval.offset_ms'),
    };
    return { timing: readTiming(timing, at('timing'), names, violations), names };
  }
  const own = { expression: at('cron'), timeZone: at('time_zone'), dst: at('dst') };
  const names = { ...own, everyMs: at('every_ms'), offsetMs: at('offset_ms') };
  if (timing !== null) violations.add('', at('timing'), 'is given together with cron or every_ms: leave it out');
  const isCron = cron !== undefined;
  const stray = isCron ? { everyMs, offsetMs } : { timeZone, dst: dst === UNSPECIFIED ? undefined : dst };
  for (const [name, value] of Object.entries(stray)) {
    if (value === undefined) continue;
    violations.add('', names[name as keyof typeof stray], `does not go with ${isCron ? 'cron' : 'every_ms'}: give one`);
  }
  const nested: WireTiming = isCron
    ? { cron: { expression: cron, timeZone: timeZone ?? '', dst }, interval: null }
    : { cron: null, interval: { everyMs: everyMs ?? '0', offsetMs: offsetMs ?? '0' } };
  return { timing: readTiming(nested, path, names, violations), names };
}

/**
 * Reads only the timing of a schedule, so that it can be checked even if other fields are invalid. Returns undefined if
 * the schedule has no cron expression and no interval. Throws `invalidRequest`.
 */
export function scheduleTimingFromWire(spec: Given): TimingQuery | undefined {
  const { timing, cron, everyMs } = spec;
  if (cron === undefined && everyMs === undefined && !timing?.cron && !timing?.interval) return undefined;
  const violations = new Violations();
  const when = readWhen(spec, 'spec', violations);
  violations.throwIfAny();
  return when;
}

function readTiming(wire: WireTiming | null, path: string, names: TimingNames, violations: Violations): TimingFields {
  if (wire?.cron && wire.interval) violations.add('', path, 'has both cron and interval: give one');
  if (wire?.onRequest && (wire.cron || wire.interval)) {
    violations.add('', path, 'has on_request together with cron or interval: give one');
  }
  if (wire?.cron) {
    const dst = readDst(wire.cron.dst, violations, '', names.dst);
    const expression = violations.text('', names.expression, wire.cron.expression, {
      maxCharacters: MAX_EXPRESSION_CHARACTERS,
      required: true,
    });
    const timeZone = violations.text('', names.timeZone, wire.cron.timeZone, { maxCharacters: MAX_ZONE_CHARACTERS });
    return { kind: 'cron', expression, timeZone: timeZone === '' ? 'UTC' : timeZone, dst };
  }
  if (wire?.interval) {
    const everyMs = violations.unsigned('', names.everyMs, wire.interval.everyMs);
    return { kind: 'every', everyMs, offsetMs: violations.unsigned('', names.offsetMs, wire.interval.offsetMs) };
  }
  violations.add('', path, 'is missing: give cron or every_ms');
  return { kind: 'every', everyMs: 0, offsetMs: 0 };
}
