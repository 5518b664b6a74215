import type { ScheduleDay, ScheduleTime, UncountedRun } from '@synod/client';
import type { Colour, Paint } from './colours.js';
import { timeInZone } from './schedule-text.js';
import type { Column } from './table.js';

const WEEKDAYS = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** The meaning of each letter, in the order in which they are summed up. */
const STATES: Readonly<Record<string, { readonly word: string; readonly colour: Colour }>> = {
  s: { word: 'succeeded', colour: 'green' },
  f: { word: 'failed', colour: 'red' },
  m: { word: 'missing', colour: 'red' },
  o: { word: 'outdated', colour: 'yellow' },
  r: { word: 'running', colour: 'blue' },
  u: { word: 'unknown', colour: 'dim' },
  '-': { word: 'not expected', colour: 'dim' },
};

/** Returns the columns of `schedule days`, which has a row for each day. */
export function dayColumns(days: readonly ScheduleDay[], timeZone: string, paint: Paint): Column<ScheduleDay>[] {
  const letters: Column<ScheduleDay> = {
    title: 'times',
    value: ({ states }) => states.replaceAll(/(.)\1*/g, (run, letter: string) => painted(paint, letter, run)),
  };
  const others: Column<ScheduleDay> = {
    title: 'other parameters, not counted',
    value: ({ otherValueCounts }) => statesText(otherValueCounts),
  };
  return [
    { title: `day (${timeZone})`, value: ({ date }) => `${date} ${WEEKDAYS[new Date(date).getUTCDay()]}` },
    ...(days.some(({ states }) => states.length > 1) ? [letters] : []),
    {
      title: 'state',
      value: ({ states, counts }) => (states.length === 1 ? stateText(paint, states) : statesText(counts)),
    },
    ...(days.some((day) => others.value(day) !== '') ? [others] : []),
  ];
}

/** Returns the columns for the times of one day. */
export function timeColumns(times: readonly ScheduleTime[], timeZone: string, paint: Paint): Column<ScheduleTime>[] {
  const cause: Column<ScheduleTime> = { title: 'cause', value: ({ outdated }) => outdated?.message ?? '' };
  return [
    { title: 'time', value: ({ nominalMs }) => timeInZone(nominalMs, timeZone) },
    { title: 'state', value: ({ state }) => stateText(paint, state) },
    { title: 'job', value: ({ jobId }) => jobId ?? '-' },
    ...(times.some(({ outdated }) => outdated !== undefined) ? [cause] : []),
  ];
}

/** Returns the columns for the runs that don't count for their day. */
export function uncountedColumns(timeZone: string, paint: Paint): Column<UncountedRun>[] {
  return [
    { title: 'time', value: ({ nominalMs }) => timeInZone(nominalMs, timeZone) },
    { title: 'state', value: ({ state }) => stateText(paint, state) },
    { title: 'job', value: ({ jobId }) => jobId },
    { title: 'not counted for the day', value: ({ reason }) => reason, shrinks: true },
  ];
}

/** Sums up a day, such as `23 succeeded, 1 failed`. */
export function statesText(counts: ScheduleDay['counts']): string {
  return [...new Set([...Object.keys(STATES), ...Object.keys(counts)])]
    .filter((letter) => letter in counts)
    .map((letter) => `${counts[letter]} ${STATES[letter]?.word ?? letter}`)
    .join(', ');
}

function stateText(paint: Paint, letter: string): string {
  return painted(paint, letter, STATES[letter]?.word ?? letter);
}

function painted(paint: Paint, letter: string, text: string): string {
  return paint(STATES[letter]?.colour ?? 'dim', text);
}
