import { TRUNCATED_RESULTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Step } from '../../model/records/jobs/job.js';
import { hasItems, producerOf, resultChainOf } from '../../model/records/workflows/nesting.js';
import { hasMaskedResult, hasTruncatedBody } from '../../model/records/workflows/result-alterations.js';
import type { ChildNote } from '../../model/records/workflows/workflow.js';
import { valueAt } from '../../model/records/workflows/result-values.js';
import { earlierSteps } from '../../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { sendsInputsAsBody } from './inline-readers.js';
import { MASKING_ADVICE, maskedResultsBefore } from './masked-results.js';
import { resultFilesNamedBy } from './result-files.js';

export const TRUNCATION_ADVICE = 'request less, or fetch it in a command';

const BODY_FIELDS: readonly string[] = ['body', 'bodyBase64'];

interface AlteredResult {
  readonly name: string;
  readonly cause: string;
  readonly advice: string;
}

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
  return isTruncated(step, note)
    ? 'its response was truncated, so later steps receive only part of the body'
    : undefined;
}

/** Says why the step at `index` must not start, if it is certain to use a result that was masked or truncated. */
export function problemOfAlteredResults(parts: ChildrenEntry, index: number, featureLevel: number): string | undefined {
  const { task } = (parts.steps[index] as Step).job;
  if (task.kind === 'http' && sendsInputsAsBody(task)) {
    const [sent] = alteredResultsBefore(parts, index, featureLevel);
    return sent && `${sent.cause}, so a request can't send it: give this step a body of its own, ${sent.advice}`;
  }
  if (task.kind !== 'exec') return undefined;
  // A shell goes on after it fails to read a file, so the command might succeed without the result.
  const files = resultFilesNamedBy(task);
  if (files.size === 0) return undefined;
  const named = alteredResultsBefore(parts, index, featureLevel).find(({ name }) => files.has(name));
  return named && `it reads $SYNOD_RESULTS/${named.name}, but ${named.cause}: ${named.advice}`;
}

function alteredResultsBefore(parts: ChildrenEntry, index: number, featureLevel: number): AlteredResult[] {
  const altered = maskedResultsBefore(parts, index, featureLevel).map((name) => ({
    name,
    cause: `a secret was masked in the result of ${name}`,
    advice: MASKING_ADVICE,
  }));
  if (featureLevel < TRUNCATED_RESULTS_LEVEL) return altered;
  for (const earlier of earlierSteps(parts.steps, index)) {
    const step = parts.steps[earlier] as Step;
    if (!parts.hasResult(earlier) || !isTruncated(step, parts.noteOf(earlier))) continue;
    altered.push({ name: step.name, cause: `the response of ${step.name} was truncated`, advice: TRUNCATION_ADVICE });
  }
  return altered;
}

function isTruncated(step: Step, { result, values = [] }: ChildNote): boolean {
  const { task } = producerOf(step).job;
  return hasTruncatedBody(task, result) || values.some(({ alteration }) => alteration === 'truncated');
}
