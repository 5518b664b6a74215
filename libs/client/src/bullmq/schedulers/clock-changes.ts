// BullMQ fires twice in a repeated hour only if a pattern has all hours. It moves the times of a skipped hour into the
// hour that follows, whereas the cluster can only leave them out, or fire once when the clock jumps.
import type { DstRule } from '../../index.js';
import { refuse } from '../errors.js';
import type { Pattern } from './pattern.js';

const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;
const WEEKS_AHEAD = 53;

/** Returns a zone's offset from UTC at a time, in milliseconds. */
type OffsetAt = (timeMs: number) => number;

interface JumpSearch {
  readonly offsetAt: OffsetAt;
  readonly afterMs: number;
  readonly jumpMs: number | undefined;
}

/** The latest search in each time zone. A search reads over 100 offsets, and programs upsert many schedulers at once. */
const searches = new Map<string, JumpSearch>();

export interface ClockRule {
  readonly dst: DstRule;
  /** The next jump of the clock, if the pattern has several times in the skipped hour that would share one run. */
  readonly mergesAtMs?: number;
}

/** Returns the rule that comes closest to BullMQ's at the zone's next jump after `afterMs`. */
export function clockRuleOf({ hours, firesOncePerHour }: Pattern, timeZone: string, afterMs: number): ClockRule {
  if (hours.size === 24) return { dst: 'both' };
  const { offsetAt, jumpMs } = searchJump(timeZone, afterMs);
  if (jumpMs === undefined) return { dst: 'once' };
  const hasHour = (offsetMs: number) => hours.has(new Date(jumpMs + offsetMs).getUTCHours());
  if (!hasHour(offsetAt(jumpMs - 1))) return { dst: 'once' };
  // The moved times coincide with those of the following hour.
  if (hasHour(offsetAt(jumpMs))) return { dst: 'skip' };
  return { dst: 'once', ...(!firesOncePerHour && { mergesAtMs: jumpMs }) };
}

function searchJump(timeZone: string, afterMs: number): JumpSearch {
  const latest = searches.get(timeZone);
  if (latest && afterMs >= latest.afterMs && afterMs < (latest.jumpMs ?? latest.afterMs + HOUR_MS)) return latest;
  const offsetAt = offsetsOf(timeZone);
  const search = { offsetAt, afterMs, jumpMs: nextJumpMs(offsetAt, afterMs) };
  searches.set(timeZone, search);
  return search;
}

/** Returns when the zone's clock next jumps forward, if it does so within a year. */
function nextJumpMs(offsetAt: OffsetAt, afterMs: number): number | undefined {
  for (let week = 0; week < WEEKS_AHEAD; week += 1) {
    let beforeMs = afterMs + week * WEEK_MS;
    let jumpMs = beforeMs + WEEK_MS;
    const offsetMs = offsetAt(beforeMs);
    if (offsetAt(jumpMs) <= offsetMs) continue;
    while (jumpMs - beforeMs > 1) {
      const middleMs = Math.floor((beforeMs + jumpMs) / 2);
      if (offsetAt(middleMs) > offsetMs) jumpMs = middleMs;
      else beforeMs = middleMs;
    }
    return jumpMs;
  }
  return undefined;
}

function offsetsOf(timeZone: string): OffsetAt {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    refuse(`The time zone ${timeZone}`, 'give an IANA name, such as Europe/Berlin');
  }
  return (timeMs) => {
    const [, sign = '+', hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(timeMs)) ?? [];
    return (sign === '+' ? HOUR_MS : -HOUR_MS) * (Number(hours) + Number(minutes) / 60);
  };
}
