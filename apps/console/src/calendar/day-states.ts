import type { ScheduleDay } from '../api/types.js';
import { counted, number } from '../text/format.js';

/** The states that the letters of a day's times stand for, most urgent first. */
const STATES = { f: 'failed', m: 'missing', o: 'outdated', r: 'running', u: 'unknown', s: 'succeeded' } as const;

export type TimeState = (typeof STATES)[keyof typeof STATES];
type Counted = Pick<ScheduleDay, 'counts'>;

/** Decodes the letter of one time. Returns undefined if no run is expected for that time. */
export function timeStateOf(letter: string): TimeState | undefined {
  return (STATES as Readonly<Record<string, TimeState>>)[letter];
}

/** Counts the times of some days in each state that occurs, most urgent first. */
export function countTimes(days: readonly Counted[]): { state: TimeState; count: number }[] {
  return Object.entries(STATES)
    .map(([letter, state]) => ({ state, count: days.reduce((sum, { counts }) => sum + (counts[letter] ?? 0), 0) }))
    .filter(({ count }) => count > 0);
}

/** The most urgent state of any time of these days, so that one bad hour is never hidden by the good ones. */
export function worstStateOf(days: readonly Counted[]): TimeState | undefined {
  return countTimes(days)[0]?.state;
}

/** Whether a time in this state stays bad until somebody runs it again. */
export function needsRepair(state: TimeState | undefined): boolean {
  return state === 'failed' || state === 'missing' || state === 'outdated';
}

/** Describes the times of some days, such as `1 failed, 23 succeeded`. */
export function describeTimes(days: readonly Counted[]): string {
  const counts = countTimes(days).map(({ state, count }) => `${number(count)} ${state}`);
  return counts.join(', ') || 'no run expected';
}

/** Describes the runs of some days that have other than the default parameters. Undefined if there are none. */
export function describeOtherValues(days: readonly Pick<ScheduleDay, 'otherValueCounts'>[]): string | undefined {
  const others = days.map(({ otherValueCounts }) => ({ counts: otherValueCounts }));
  const total = countTimes(others).reduce((sum, { count }) => sum + count, 0);
  return total === 0 ? undefined : `${counted(total, 'run')} with other parameters (${describeTimes(others)})`;
}

/** Describes the times of some days, and the runs that don't count for those days. */
export function describeDays(days: readonly Pick<ScheduleDay, 'counts' | 'otherValueCounts'>[]): string {
  const others = describeOtherValues(days);
  if (others === undefined) return describeTimes(days);
  return `${countTimes(days).length === 0 ? '' : `${describeTimes(days)}; `}${others}, not counted`;
}
