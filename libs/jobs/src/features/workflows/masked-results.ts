// A result in which a secret was masked differs from what its job produced, so no later step receives it.
import { MASKED_RESULTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Step } from '../../model/records/jobs/job.js';
import { hasMaskedResult } from '../../model/records/workflows/result-alterations.js';
import { earlierSteps } from '../../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { sendsInputsAsBody } from './inline-readers.js';
import { resultFilesNamedBy } from './result-files.js';

export const MASKING_ADVICE = "keep secrets out of results, or use a secret that doesn't occur in the data";

const NO_STEPS: readonly string[] = [];

/** Returns the names of the earlier steps whose results are withheld from the step at `index`. */
export function maskedResultsBefore(parts: ChildrenEntry, index: number, featureLevel: number): readonly string[] {
  if (parts.maskedResults === 0 || featureLevel < MASKED_RESULTS_LEVEL) return NO_STEPS;
  return [...earlierSteps(parts.steps, index)]
    .filter((earlier) => parts.hasResult(earlier) && hasMaskedResult(parts.noteOf(earlier)))
    .map((earlier) => (parts.steps[earlier] as Step).name);
}

/** Says why the step at `index` must not start, if it is certain to use a withheld result. */
export function problemOfMaskedResults(parts: ChildrenEntry, index: number, featureLevel: number): string | undefined {
  const masked = maskedResultsBefore(parts, index, featureLevel);
  if (masked.length === 0) return undefined;
  const { task } = (parts.steps[index] as Step).job;
  if (task.kind === 'http' && sendsInputsAsBody(task)) {
    return `a secret was masked in the result of ${masked[0]}, so a request can't send it: give this step a body of its own, ${MASKING_ADVICE}`;
  }
  if (task.kind !== 'exec') return undefined;
  // A shell goes on after it fails to read a file, so the command might succeed without the result.
  const files = resultFilesNamedBy(task);
  const named = masked.find((name) => files.has(name));
  return named && `it reads $SYNOD_RESULTS/${named}, but a secret was masked in that result: ${MASKING_ADVICE}`;
}
