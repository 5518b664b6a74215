// A result in which a secret was masked differs from what its job produced, so no later step receives it.
import { MASKED_RESULTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Step } from '../../model/records/jobs/job.js';
import { hasMaskedResult } from '../../model/records/workflows/result-alterations.js';
import { earlierSteps } from '../../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';

export const MASKING_ADVICE = "keep secrets out of results, or use a secret that doesn't occur in the data";

const NO_STEPS: readonly string[] = [];

/** Returns the names of the earlier steps whose results are withheld from the step at `index`. */
export function maskedResultsBefore(parts: ChildrenEntry, index: number, featureLevel: number): readonly string[] {
  if (parts.maskedResults === 0 || featureLevel < MASKED_RESULTS_LEVEL) return NO_STEPS;
  return [...earlierSteps(parts.steps, index)]
    .filter((earlier) => parts.hasResult(earlier) && hasMaskedResult(parts.noteOf(earlier)))
    .map((earlier) => (parts.steps[earlier] as Step).name);
}
