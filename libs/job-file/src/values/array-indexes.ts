import type { ArraySpec } from '@synod/client';
import { ARRAY_MAX_SIZE } from '@synod/wire';

/** Thrown for indexes that an array can't run. The message continues a sentence that starts with those indexes. */
export class UnsupportedIndexes extends Error {}

/** Where the indexes were written, so that advice uses the same notation. */
export type Notation = 'flag' | 'file';

/** The indexes `first`, `first + step` and so on, `count` in all. */
interface Progression {
  readonly first: number;
  readonly step: number;
  readonly count: number;
}

const RANGE = String.raw`\d{1,15}(?:-\d{1,15}(?::\d{1,15})?)?`;
const INDEXES = new RegExp(String.raw`^(${RANGE}(?:,${RANGE})*)(?:%(\d{1,15}))?$`);
/** The most indexes that an error message spells out. */
const MAX_LISTED = 100;

/**
 * Parses array indexes in Slurm's notation, such as `0-14`, `1-10:2`, `1,3,5` or `0-99%10`. Returns undefined for any
 * other text, and for a plain number, which is an array's size.
 *
 * @throws UnsupportedIndexes unless the indexes count from 0 without gaps, as those of an array do
 */
export function parseIndexes(text: string, notation: Notation): ArraySpec | undefined {
  const [, list, limit] = INDEXES.exec(text.trim().replaceAll(/, +/g, ',')) ?? [];
  if (list === undefined) return undefined;
  const maxRunning = limit === undefined ? undefined : Number(limit);
  if (maxRunning !== undefined && (maxRunning < 1 || maxRunning > ARRAY_MAX_SIZE))
    throw new UnsupportedIndexes(`needs a number from 1 to ${ARRAY_MAX_SIZE} after %: how many tasks run at once`);
  if (/^\d+$/.test(list)) {
    if (maxRunning === undefined) return undefined;
    const sized = arrayText(Number(list), maxRunning, notation);
    throw new UnsupportedIndexes(`could be one index or a size; for ${list} tasks, write ${sized}`);
  }
  const indexes = indexesOf(list.split(',').map(parseRange));
  const progression = progressionOf(indexes);
  if (progression?.first === 0 && progression.step === 1)
    return { size: indexes.length, ...(maxRunning && { maxRunning }) };
  const advice =
    progression === undefined ? listAdvice(indexes, maxRunning) : formulaAdvice(progression, maxRunning, notation);
  throw new UnsupportedIndexes(`can't run, because an array's indexes count from 0 without gaps; ${advice}`);
}

function parseRange(text: string): Progression {
  const [first = 0, last = first, step = 1] = text.split(/[-:]/).map(Number);
  if (last < first) throw new UnsupportedIndexes(`has a range that descends: write ${last}-${first}`);
  if (step === 0) throw new UnsupportedIndexes('has the step 0: write a step from 1 on, or none');
  return { first, step, count: Math.floor((last - first) / step) + 1 };
}

/** Returns the distinct indexes of the ranges, in ascending order. */
function indexesOf(ranges: readonly Progression[]): number[] {
  const total = ranges.reduce((sum, { count }) => sum + count, 0);
  if (total > ARRAY_MAX_SIZE)
    throw new UnsupportedIndexes(`has ${total} indexes; at most ${ARRAY_MAX_SIZE} are allowed: submit several arrays`);
  const all = ranges.flatMap(({ first, step, count }) => Array.from({ length: count }, (_, at) => first + at * step));
  return all.sort((left, right) => left - right).filter((index, at) => index !== all[at - 1]);
}

/** Returns undefined unless the indexes are evenly spaced. */
function progressionOf(indexes: readonly number[]): Progression | undefined {
  const [first = 0, second = first + 1] = indexes;
  const step = second - first;
  return indexes.every((index, at) => index === first + at * step) ? { first, step, count: indexes.length } : undefined;
}

function formulaAdvice(
  { first, step, count }: Progression,
  maxRunning: number | undefined,
  notation: Notation,
): string {
  const scaled = step === 1 ? 'SYNOD_ARRAY_INDEX' : `${step} * SYNOD_ARRAY_INDEX`;
  const formula = first === 0 ? scaled : `${first} + ${scaled}`;
  return `write ${arrayText(count, maxRunning, notation)}, and use $((${formula})) as the index in a shell command`;
}

function listAdvice(indexes: readonly number[], maxRunning: number | undefined): string {
  const items = indexes.length > MAX_LISTED ? [...indexes.slice(0, MAX_LISTED), '…'] : indexes;
  const limit = maxRunning === undefined ? '' : ` and array: {maxRunning: ${maxRunning}}`;
  return `in a step of a job file, write forEach: [${items.join(', ')}]${limit}, and use $SYNOD_ITEM as the index`;
}

function arrayText(size: number, maxRunning: number | undefined, notation: Notation): string {
  if (maxRunning === undefined) return notation === 'flag' ? `--array ${size}` : `array: ${size}`;
  return notation === 'flag'
    ? `--array ${size} --max-running ${maxRunning}`
    : `array: {size: ${size}, maxRunning: ${maxRunning}}`;
}
