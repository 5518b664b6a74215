import type { Job } from '@synod/client';
import {
  byUrgency,
  consequenceText,
  entryPhaseOf,
  errorText,
  isSelect,
  keptSignalText,
  phaseText,
  signalText,
  sourcesText,
  winnerText,
} from '@synod/wire/display';
import stringWidth from 'string-width';
import { counted } from '../text/counted.js';
import { shortened } from '../text/shortened.js';
import { storedText } from '../values/value-text.js';
import { paintState, type Paint } from './colours.js';
import { messageLines } from './message-text.js';
import { duration, localTime } from './times.js';

type Entry = NonNullable<Job['journal']>['entries'][number];
type CalledJob = Entry['children'][number];

/** A long journal is shown by its first and last entries, and by some of those between them that didn't succeed. */
const FIRST_ENTRIES = 10;
const LAST_ENTRIES = 30;
const MAX_UNSUCCESSFUL_BETWEEN = 20;
const MAX_CHILDREN = 5;
const MAX_VALUE_CHARACTERS = 100;
const MAX_ERROR_CHARACTERS = 300;
/** A longer name doesn't widen the other rows. It is still printed in full, because `job retry --from` needs it. */
const MAX_COLUMN_WIDTH = 32;

/** Formats a job's journal for `job show`, with a row for each entry. Empty if the job has no journal. */
export function journalText(job: Job, paint: Paint): string {
  const { entries = [], hidden = false } = job.journal ?? {};
  if (entries.length === 0) return '';
  const shown = shownIndexes(entries);
  const widths = columnWidths(entries.filter((_, index) => shown.has(index)).map((entry) => cellsOf(job, entry)));
  const lines = [
    `journal, ${counted(entries.length, 'entry', 'entries')}` +
      (hidden ? ' (results and error messages are hidden, because the payload is secret):' : ':'),
  ];
  let omitted = 0;
  for (const [index, entry] of entries.entries()) {
    if (!shown.has(index)) {
      omitted += 1;
      continue;
    }
    if (omitted > 0) lines.push(`  … ${counted(omitted, 'more entry', 'more entries')}; see --output json`);
    omitted = 0;
    const details = [...childLines(entry, paint), ...messageLines(entry.messages)];
    lines.push(rowText(job, entry, widths, paint), ...details.map((line) => `    ${line}`));
  }
  return lines.map((line) => `${line}\n`).join('');
}

function shownIndexes(entries: readonly Entry[]): Set<number> {
  const indexes = [...entries.keys()];
  const between = indexes.slice(FIRST_ENTRIES, -LAST_ENTRIES);
  const unsuccessful = between.filter((index) => entries[index]?.state !== 'succeeded');
  return new Set([
    ...indexes.slice(0, FIRST_ENTRIES),
    ...unsuccessful.slice(-MAX_UNSUCCESSFUL_BETWEEN),
    ...indexes.slice(-LAST_ENTRIES),
  ]);
}

function cellsOf(job: Job, entry: Entry): string[] {
  const { name, kind, state, startedAtMs, finishedAtMs } = entry;
  const isUnselected = kind === 'start' && state === 'waiting';
  const took = state === 'kept' || isUnselected ? '-' : duration(startedAtMs, finishedAtMs);
  return [name, kind, phaseText(entryPhaseOf(job, entry) ?? state), localTime(startedAtMs), took];
}

function columnWidths(rows: readonly (readonly string[])[]): number[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.entries())
      widths[column] = Math.max(widths[column] ?? 0, Math.min(MAX_COLUMN_WIDTH, stringWidth(cell)));
  return widths;
}

function rowText(job: Job, entry: Entry, widths: readonly number[], paint: Paint): string {
  const stateColumn = 2;
  const cells = cellsOf(job, entry).map((cell, column) => {
    const padding = ' '.repeat(Math.max(0, (widths[column] ?? 0) - stringWidth(cell)));
    return (column === stateColumn ? paintState(paint, cell) : cell) + padding;
  });
  return `  ${[...cells, outcomeText(job, entry)].join('  ')}`.trimEnd();
}

function outcomeText(job: Job, entry: Entry): string {
  const { kind, state, value, error, signal, untilMs, children, messages = [], tries = 0 } = entry;
  const texts = [
    state === 'kept' && keptSignalText(job, entry.name),
    isSelect(entry) && (winnerText(entry) ?? sourcesText(entry)),
    state === 'waiting' && untilMs !== undefined && `until ${localTime(untilMs)}`,
    (tries > 1 || (tries === 1 && state !== 'succeeded')) && counted(tries, 'try', 'tries'),
    kind === 'receive' && state === 'succeeded' && counted(messages.length, 'message', 'messages'),
    kind === 'callAll' && countsText(children),
    signal !== undefined && shortened(signalText(signal), MAX_ERROR_CHARACTERS),
    // The error of a rejected signal only repeats who rejected it, and that of a start repeats its job's error.
    error !== undefined && signal === undefined && (kind !== 'start' || children.length === 0) && shortErrorText(error),
    entry.valueRef ? storedText(entry.valueRef) : shortened(value, MAX_VALUE_CHARACTERS),
    consequenceText(job, entry),
  ];
  return texts.filter(Boolean).join('; ');
}

function countsText(children: readonly CalledJob[]): string {
  const count = (wanted: CalledJob['state']) => children.filter(({ state }) => state === wanted).length;
  const others = ([undefined, 'failed', 'cancelled', 'expired'] as const)
    .filter((state) => count(state) > 0)
    .map((state) => `${count(state)} ${state ?? 'unfinished'}`);
  return [`${count('succeeded')} of ${children.length} succeeded`, ...others].join(', ');
}

/** Lists a call's jobs. If there are too many, it prefers those that failed, and then those that are unfinished. */
function childLines({ children }: Entry, paint: Paint): string[] {
  const shown = new Set(byUrgency(children).slice(0, MAX_CHILDREN));
  const lines = children.filter((child) => shown.has(child)).map((child) => childText(child, paint));
  const omitted = children.length - lines.length;
  if (omitted > 0) lines.push(`… ${counted(omitted, 'more job', 'more jobs')}; see --output json`);
  return lines;
}

function childText({ jobId, state, result, resultRef, error }: CalledJob, paint: Paint): string {
  if (jobId === '') return 'a job that the next attempt creates again';
  const value = resultRef ? storedText(resultRef) : Buffer.from(result).toString().replaceAll('\n', ' ');
  const outcome = error === undefined ? shortened(value, MAX_VALUE_CHARACTERS) : shortErrorText(error);
  return `job ${jobId}: ${paintState(paint, state ?? 'unfinished')}${outcome && `, ${outcome}`}`;
}

function shortErrorText(error: NonNullable<Entry['error']>): string {
  return shortened(errorText(error), MAX_ERROR_CHARACTERS);
}
