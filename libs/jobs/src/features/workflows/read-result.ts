import { indexesWithoutResult } from '../../model/records/workflows/allowed-failures.js';
import type { Step } from '../../model/records/jobs/job.js';
import {
  EXIT_STATUS_PATHS_LEVEL,
  MASKED_RESULTS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../../model/records/feature-levels.js';
import { exitStatusProblem, isMissingAfterFailure, looksForExitStatus } from './exit-status-paths.js';
import { MASKING_ADVICE } from './masked-results.js';
import { hasMaskedResult, isMasked } from '../../model/records/workflows/result-alterations.js';
import { readsTruncatedBody, TRUNCATION_ADVICE } from './altered-results.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { pathText } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import { asJson, excerpt, valueAt } from '../../model/records/workflows/result-values.js';
import { storedResultAt } from '../../model/records/values/kept-values.js';
import { hasUnexpectedGaps, resultWithoutGaps } from '../../model/records/workflows/skipped-items.js';
import { graphOf } from '../../model/records/workflows/step-graph.js';

/** The decision that a step doesn't run. */
export interface NotRun {
  readonly state: 'skipped' | 'cancelled' | 'failed';
  readonly reason: string;
}

/**
 * Reads a value from an earlier step's result, as JSON text, for a `when` or `forEach`. A missing field fails the step,
 * so that a typo is not mistaken for a false condition. From feature level 10, a masked or truncated value fails it too.
 */
export function readResult(parts: ChildrenEntry, source: ResultPath, featureLevel: number): string | NotRun {
  const { step, path } = source;
  const index = graphOf(parts.steps).indexOf.get(step) as number;
  const note = parts.noteOf(index);
  const isExact = featureLevel >= WORKFLOW_CORRECTIONS_LEVEL;
  const isExitStatus = featureLevel >= EXIT_STATUS_PATHS_LEVEL && looksForExitStatus(source);
  if (isExitStatus && isMissingAfterFailure(parts, index, source)) {
    return { state: 'failed', reason: exitStatusProblem(source) };
  }
  if (!parts.hasResult(index)) return { state: 'skipped', reason: `${step} has no result` };
  if (path.length > 0 && indexesWithoutResult(note).has(Number(path[0]))) {
    return { state: 'skipped', reason: `${step}.${path[0]} has no result` };
  }
  const stored = storedResultAt(note, path);
  if (stored !== undefined) {
    return {
      state: 'failed',
      reason: `${pathText(source)} can't be used, because a result of ${step} (${stored.sizeBytes} bytes) is in the value store, too large to be read by the cluster: add a step that returns only what is needed`,
    };
  }
  const result = path[0] === 'length' && hasUnexpectedGaps(note) ? resultWithoutGaps(note) : asJson(note.result);
  if (isExact && readsTruncatedBody(parts.steps[index] as Step, result, path)) {
    return {
      state: 'failed',
      reason: `${pathText(source)} can't be used, because the response was truncated: ${TRUNCATION_ADVICE}`,
    };
  }
  const value = valueAt(result, path);
  const knowsOfMasking = featureLevel >= MASKED_RESULTS_LEVEL;
  const wasMasked = knowsOfMasking ? hasMaskedResult(note) : isExact && isMasked(result);
  if (value === undefined) {
    if (isExitStatus && !wasMasked) return { state: 'failed', reason: exitStatusProblem(source) };
    // A mask can replace a key, or make the JSON invalid by replacing a number.
    const cause = wasMasked ? ', perhaps because a secret was masked in it' : '';
    return {
      state: 'failed',
      reason: `the result of ${step} has no ${path.join('.')}${cause}: it is ${excerpt(result)}`,
    };
  }
  if (knowsOfMasking ? wasMasked && mayHoldMask(value, path) : isExact && isMasked(value)) {
    return {
      state: 'failed',
      reason: `a secret was masked in ${pathText(source)}, which is now ${excerpt(value)}: ${MASKING_ADVICE}`,
    };
  }
  return value;
}

/** The other fields of a masked result are intact. A binary response is in base64, where a mask can't be seen. */
function mayHoldMask(value: string, path: readonly string[]): boolean {
  return isMasked(value) || path.includes('bodyBase64') || value.includes('"bodyBase64"');
}
