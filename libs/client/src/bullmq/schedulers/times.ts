import type { Schedule, ScheduleSpec, ScheduleTiming } from '../../index.js';
import { refuse } from '../errors.js';
import type { Scope } from '../scope.js';
import { clockRuleOf } from './clock-changes.js';
import { translatePattern } from './pattern.js';

const SECOND_MS = 1_000;

/** A scheduler's options as BullMQ passes them, with its dates in Unix milliseconds. */
export interface Repeat {
  readonly pattern?: string;
  readonly tz?: string;
  readonly every?: number;
  readonly offset?: number;
  readonly limit?: number;
  readonly startDate?: number;
  readonly endDate?: number;
}

export interface Times {
  readonly timing: ScheduleTiming;
  readonly startAtMs: number;
  /** Infinity if the scheduler has no end. */
  readonly endAtMs: number;
}

/** Whether an upsert leaves the times as they are. As on Redis, an unchanged interval ignores a new start or offset. */
export function hasSameTiming(stored: object = {}, given: object = {}): boolean {
  const before: Repeat = stored;
  const after: Repeat = given;
  if (after.every) return Number(before.every) === Number(after.every);
  const hasSameStart =
    before.startDate === after.startDate || Math.max(before.startDate ?? 0, after.startDate ?? 0) <= Date.now();
  return before.pattern === after.pattern && before.tz === after.tz && hasSameStart;
}

/**
 * Returns the times at which the cluster fires. With `startsNow`, the first run is a triggered one. `kept` is the stored
 * schedule if it has the same timing.
 */
export async function timesOf(scope: Scope, repeat: Repeat, startsNow: boolean, kept?: Schedule): Promise<Times> {
  const times = repeat.every ? intervalTimes(repeat, startsNow) : await patternTimes(scope, repeat);
  if (kept?.spec.startAtMs === undefined) return times;
  // A schedule that had ended must not catch up on the times since then.
  const startAtMs = Math.max(kept.spec.startAtMs, kept.nextNominalMs === undefined ? Date.now() : 0);
  return { ...times, startAtMs, ...('everyMs' in kept.spec.timing && { timing: kept.spec.timing }) };
}

function intervalTimes({ every, offset, startDate = 0, endDate = Infinity }: Repeat, startsNow: boolean): Times {
  const everyMs = Number(every);
  if (everyMs % SECOND_MS !== 0) refuse('An interval that is not a whole number of seconds', 'round the option every');
  let startAtMs = Math.max(Date.now(), startDate);
  if (startsNow) startAtMs += everyMs;
  else if (offset && !startDate) startAtMs = Math.ceil((startAtMs - offset) / everyMs) * everyMs + offset;
  startAtMs = Math.ceil(startAtMs / SECOND_MS) * SECOND_MS;
  // In BullMQ, each run that starts by the end date adds another.
  return { timing: { everyMs, offsetMs: startAtMs % everyMs }, startAtMs, endAtMs: endDate + everyMs };
}

async function patternTimes({ client }: Scope, repeat: Repeat): Promise<Times> {
  const { pattern = '', tz, startDate = 0, endDate = Infinity } = repeat;
  const startAtMs = Math.max(Date.now(), startDate) + 1;
  const timeZone = tz ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  const translated = translatePattern(pattern);
  const { dst, mergesAtMs } = clockRuleOf(translated, timeZone, startAtMs);
  const timing = { cron: translated.cron, timeZone, dst };
  if (mergesAtMs !== undefined && mergesAtMs <= endDate) {
    const [firstMs] = await client.schedules.preview(timing, { afterMs: mergesAtMs - 1, count: 1 });
    if (firstMs === mergesAtMs) {
      refuse(
        `The pattern "${pattern}", which has several times in the hour that daylight saving time skips in ${timeZone},`,
        "they would share one run. Choose another hour, or tz: 'UTC'",
      );
    }
  }
  return { timing, startAtMs, endAtMs: endDate };
}

/** Returns the fields of a schedule that fires at these times. */
export function timeFields({
  timing,
  startAtMs,
  endAtMs,
}: Times): Pick<ScheduleSpec, 'timing' | 'startAtMs' | 'endAtMs'> {
  if (endAtMs < startAtMs) return { timing: { onRequest: true } };
  return { timing, startAtMs, ...(endAtMs < Infinity && { endAtMs }) };
}
