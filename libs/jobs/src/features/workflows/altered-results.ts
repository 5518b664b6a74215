import type { Step } from '../../model/records/jobs/job.js';
import { hasItems, producerOf, resultChainOf } from '../../model/records/workflows/nesting.js';
import { hasMaskedResult, hasTruncatedBody } from '../../model/records/workflows/result-alterations.js';
import type { ChildNote } from '../../model/records/workflows/workflow.js';
import { valueAt } from '../../model/records/workflows/result-values.js';
import { MASKING_ADVICE } from './masked-results.js';

const BODY_FIELDS: readonly string[] = ['body', 'bodyBase64'];

/** Whether `path` leads to a truncated HTTP body in the result of `step`, or into one, or to a value that holds one. */
export function readsTruncatedBody(step: Step, resultJson: string, path: readonly string[]): boolean {
  const { task } = producerOf(step).job;
  if (!hasTruncatedBody(task, resultJson)) return false;
  // The result of a step that runs several times is a list of responses, so its paths begin with an index.
  const responseDepth = resultChainOf(step).filter(hasItems).length;
  const field = path[responseDepth];
  if (field !== undefined && !BODY_FIELDS.includes(field)) return false;
  return hasTruncatedBody(task, valueAt(resultJson, path.slice(0, responseDepth)) ?? '');
}

/** Says how the result in a step's note differs from what `step` produced. Undefined if it is unaltered. */
export function resultWarning(step: Step, note: ChildNote): string | undefined {
  if (hasMaskedResult(note)) return `a secret was masked in its result, so later steps can't use it: ${MASKING_ADVICE}`;
  const isTruncated =
    hasTruncatedBody(producerOf(step).job.task, note.result) ||
    note.values?.some(({ alteration }) => alteration === 'truncated');
  return isTruncated ? 'its response was truncated, so later steps receive only part of the body' : undefined;
}
