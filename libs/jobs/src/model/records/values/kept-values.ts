import type { AttemptEnd } from '../jobs/job.js';
import type { ValueRef } from './value-ref.js';
import { MAX_RESULT_UNITS } from '../workflows/workflow.js';
import type { ChildNote, KeptValues } from '../workflows/workflow.js';

// A workflow keeps references to the stored results and the outputs of its steps, for the steps that follow. The figures
// below decide what a command does, so changing one needs a new feature level.

/** The most that the stored results of earlier steps may take for one step, whose worker loads all of them. */
export const MAX_EARLIER_RESULT_BYTES = 256 * 2 ** 20;

/** What a reference takes in a note or an assignment, with its step's name and its index, in UTF-16 code units. */
export const REFERENCE_UNITS = 128;

/** A parent keeps the values that no later step needs only up to this size, so they leave room for those that one does. */
export const MAX_UNNEEDED_VALUE_UNITS = MAX_RESULT_UNITS / 4;

/** The longest results that an HTTP request gets in a header. */
export const MAX_HEADER_UNITS = 4_096;

export const NO_KEPT_VALUES: readonly KeptValues[] = [];

/** Returns the size that counts towards `MAX_RESULT_UNITS`. */
export function unitsOfKeptValues(values: readonly KeptValues[]): number {
  let units = 0;
  for (const { result, outputs = [] } of values) {
    if (result !== undefined) units += REFERENCE_UNITS;
    for (const { path } of outputs) units += REFERENCE_UNITS + path.length;
  }
  return units;
}

/** Returns what a parent keeps of a successful attempt. The list is empty if the attempt has stored nothing. */
export function keptValuesOfEnd({ resultRef, outputs }: AttemptEnd): readonly KeptValues[] {
  if (resultRef === undefined && outputs === undefined) return NO_KEPT_VALUES;
  return [{ ...(resultRef && { result: resultRef }), ...(outputs && { outputs }) }];
}

/**
 * Returns a stored result that `path` leads to, leads into or contains, in the result of the step with this note. The
 * other items of a list, and its length, can still be read.
 */
export function storedResultAt(
  { values }: Pick<ChildNote, 'values'>,
  [first]: readonly string[],
): ValueRef | undefined {
  const isRead = (item: number | undefined): boolean =>
    item === undefined || first === undefined || item === Number(first);
  return values?.find(({ item, result }) => result !== undefined && isRead(item))?.result;
}
