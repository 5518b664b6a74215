import type { Step } from '../../records/jobs/job.js';
import {
  keptValuesOfEnd,
  MAX_HEADER_UNITS,
  NO_KEPT_VALUES,
  REFERENCE_UNITS,
} from '../../records/values/kept-values.js';
import { alterationOf, hasMaskedResult } from '../../records/workflows/result-alterations.js';
import { utf8FromBase64 } from '../../records/encodings.js';
import { resultIndexOf } from '../../records/workflows/nesting.js';
import type { ChildNote, KeptValues } from '../../records/workflows/workflow.js';
import type { ChildrenEntry } from '../../storage/children-entry.js';
import type { JobEntry } from '../../storage/job-entry.js';

/**
 * Returns the stored result and the outputs of a job that has succeeded, or those of a step's items. `steps` are those of
 * the job's workflow.
 */
export function valuesOfChild(job: JobEntry, parent: ChildrenEntry, steps: readonly Step[]): readonly KeptValues[] {
  const { parts, attempts } = job;
  if (parts === undefined) {
    const end = attempts.at(-1)?.end;
    if (end === undefined) return NO_KEPT_VALUES;
    const values = keptValuesOfEnd(end);
    if (end.resultRef === undefined || end.result === '') return values;
    const text = utf8FromBase64(end.result);
    if (text === undefined || staysInline(text, parent, steps)) return onlyOutputs(values);
    const alteration = alterationOf(job.specWithoutPackedPayload.task, text);
    return alteration === undefined ? values : values.map((kept) => ({ ...kept, alteration }));
  }
  if (parts.valueUnits === 0) return NO_KEPT_VALUES;
  if (parts.steps.length > 0) return returnedNote(job)?.values ?? NO_KEPT_VALUES;
  const items = parts.notedIndexes().toSorted((left, right) => left - right);
  return items.flatMap((item) => parts.noteOf(item).values?.map((values) => ({ item, ...values })) ?? []);
}

/** Returns the note of the step that a nested workflow names as its result, if that step has a result. */
export function returnedNote({ parts, specWithoutPackedPayload }: JobEntry): ChildNote | undefined {
  const index = resultIndexOf(specWithoutPackedPayload);
  return index !== undefined && parts?.hasResult(index) ? parts.noteOf(index) : undefined;
}

/** Whether a secret was masked in the result of a job that has succeeded, or in a result that the job passes on. */
export function isResultOfChildMasked(job: JobEntry): boolean {
  const { parts, attempts } = job;
  if (parts === undefined) return attempts.at(-1)?.end?.resultMasked === true;
  if (parts.steps.length === 0) return parts.maskedResults > 0;
  const returned = returnedNote(job);
  return returned !== undefined && hasMaskedResult(returned);
}

export function onlyOutputs(values: readonly KeptValues[]): readonly KeptValues[] {
  return values.flatMap(({ outputs }) => (outputs ? { outputs } : []));
}

/**
 * Whether the parent keeps a result itself although it has a stored copy. It does if that takes no more room, or if its
 * results may still fit into the header of an HTTP request.
 */
function staysInline({ length }: string, parent: ChildrenEntry, steps: readonly Step[]): boolean {
  if (length <= REFERENCE_UNITS) return true;
  const fitsHeader = parent.resultUnits - parent.valueUnits + length <= MAX_HEADER_UNITS;
  return fitsHeader && steps.some(({ job }) => job.task.kind === 'http');
}
