// A step that has failed has no result, and a comparison that reads it is unknown. But a comparison such as
// `a.status != 200` asks about that very failure, so skipping its step would take the wrong branch.
// Changing how this file decides such comparisons needs a new feature level.
import type { HttpTask, Step } from '../../model/records/jobs/job.js';
import { isOrdering, signHolds } from '../../model/records/workflows/comparison.js';
import type { Comparison } from '../../model/records/workflows/conditions.js';
import { isDecimal } from '../../model/records/workflows/decimals.js';
import { producerOf } from '../../model/records/workflows/nesting.js';
import { excerpt } from '../../model/records/workflows/result-values.js';
import { graphOf } from '../../model/records/workflows/step-graph.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { isMissingAfterFailure } from './exit-status-paths.js';
import type { NotRun } from './read-result.js';

/** Matches the fields in which other tools have a step's state. */
export const STATE_FIELD = /^(?:status|state|phase|outcome|conclusion|result)$/;
const SUCCESS = /^(?:succeeded|success)$/i;
const FAILURE = /^(?:failed|failure|error|errored)$/i;

/** Stands for a request that got no response. No request expects it. */
const NO_STATUS = 600;
const ERROR_STATUSES = Array.from({ length: NO_STATUS - 399 }, (_, index) => 400 + index);

/** Decides a comparison that asks how a failed step has ended. Returns undefined for any other comparison. */
export function compareWithFailure(parts: ChildrenEntry, comparison: Comparison): boolean | NotRun | undefined {
  const { step, path, sign, literal } = comparison;
  const field = path.filter((name) => !/^\d+$/.test(name)).join('.');
  if (field !== '' && !STATE_FIELD.test(field)) return undefined;
  const index = graphOf(parts.steps).indexOf.get(step) as number;
  if (!isMissingAfterFailure(parts, index, comparison)) return undefined;

  const { task } = producerOf(parts.steps[index] as Step).job;
  if (task.kind === 'http' && field === 'status' && isDecimal(literal)) return compareErrorStatus(task, comparison);
  if (SUCCESS.test(literal)) return sign === '!=';
  if (!FAILURE.test(literal)) return undefined;
  return {
    state: 'failed',
    reason: `${excerpt(comparison.text)} reads the result of ${step}, not its state, and a failure leaves no result: to run after a failure, write needs: {${step}: failed}`,
  };
}

/** The workflow doesn't keep the status of a failed request, so every status that can fail it must give the same answer. */
function compareErrorStatus({ expectedStatuses }: HttpTask, comparison: Comparison): boolean | NotRun {
  const { step, sign, literal, text } = comparison;
  const named = Number(literal);
  const statuses = isOrdering(sign) ? ERROR_STATUSES : [named, NO_STATUS];
  const answers = statuses
    .filter((status) => !expectedStatuses.some(({ from, to }) => from <= status && status <= to))
    .map((status) => signHolds(sign, status - named));
  if (!answers.includes(true)) return false;
  if (!answers.includes(false)) return true;
  return {
    state: 'failed',
    reason: `${excerpt(text)} can't be decided, because the request has failed and left no result: add the statuses that you ask about to the expectStatus of ${step}, or write needs: {${step}: failed}`,
  };
}
