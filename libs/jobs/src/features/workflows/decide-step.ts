import { indexesWithoutResult } from '../../model/records/workflows/allowed-failures.js';
import { WHOLE_REQUESTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Step } from '../../model/records/jobs/job.js';
import { parameterAt, readParameter, readsParameter } from './read-parameter.js';
import type { ParameterValue, RunInputs } from '../../model/records/workflows/parameter.js';
import { isNested } from '../../model/records/workflows/nesting.js';
import { parseResultPath } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import { problemOfAlteredResults } from './altered-results.js';
import { evaluateCondition } from './evaluate-condition.js';
import { sendsInputsAsBody } from './inline-readers.js';
import { missingInputOf, missingInputText } from './mark-steps.js';
import { parametersOfStep } from './nested-parameters.js';
import { pathsReadBy } from './step-paths.js';
import { readItems } from './read-items.js';
import { readResult } from './read-result.js';
import type { NotRun } from './read-result.js';
import { MAX_EARLIER_RESULT_BYTES } from '../../model/records/values/kept-values.js';
import { storedInputsOf, unsendableResultsOf } from '../../model/tables/jobs/stored-inputs.js';
import { graphOf } from '../../model/records/workflows/step-graph.js';
import { keyFromParameters } from '../../services/parameters/limit-key-paths.js';
import type { FoundKey } from '../../services/parameters/limit-key-paths.js';

export interface ReadyStep {
  readonly state: 'ready';
  readonly items: readonly string[] | undefined;
  /** The indexes of the items that don't run. */
  readonly skipped?: ReadonlySet<number>;
  /** The parameters of a nested workflow, except for those that come from its item. */
  readonly params?: readonly ParameterValue[];
  /** The key that the step takes from a parameter. */
  readonly key?: FoundKey | undefined;
}

type StepDecision = NotRun | ReadyStep;

/** Decides whether a step whose turn has come runs, or is skipped, cancelled or failed. */
export function decideStep(
  parts: ChildrenEntry,
  index: number,
  featureLevel: number,
  inputs: RunInputs | undefined,
): StepDecision {
  const step = parts.steps[index] as Step;
  const decision =
    byNeeds(parts, step, index) ??
    byMarkedSteps(parts, index) ??
    byCondition(parts, step, featureLevel, inputs) ??
    byItems(parts, step, featureLevel, inputs);
  if (decision.state !== 'ready') return decision;
  if (isNested(step)) {
    const given = parametersOfStep(parts, index, inputs, featureLevel);
    return 'params' in given ? { ...decision, ...given } : given;
  }
  const key = keyFromParameters(step.job, inputs?.params);
  if (key !== undefined && 'problem' in key) return { state: 'failed', reason: key.problem };
  const problem = problemOfAlteredResults(parts, index, featureLevel);
  if (problem !== undefined) return { state: 'failed', reason: problem };
  return byStoredResults(parts, index) ?? byRequestBody(parts, index, featureLevel) ?? { key, ...decision };
}

/** Fails a request whose body would lack a stored result. Only agents with the feature `values` would notice that. */
function byRequestBody(parts: ChildrenEntry, index: number, featureLevel: number): NotRun | undefined {
  const { task } = (parts.steps[index] as Step).job;
  if (featureLevel < WHOLE_REQUESTS_LEVEL || task.kind !== 'http' || !sendsInputsAsBody(task)) return undefined;
  const [stored] = unsendableResultsOf(parts, index);
  if (stored === undefined) return undefined;
  return {
    state: 'failed',
    reason: `the result of ${stored.step} is in the value store, so a request can't send it: return less, or give this step a body of its own`,
  };
}

function byStoredResults(parts: ChildrenEntry, index: number): NotRun | undefined {
  const bytes = storedInputsOf(parts, index)?.storedResults.reduce((sum, { value }) => sum + value.sizeBytes, 0) ?? 0;
  if (bytes <= MAX_EARLIER_RESULT_BYTES) return undefined;
  return {
    state: 'failed',
    reason: `the results of the steps before it take ${bytes} bytes, and a step can receive at most ${MAX_EARLIER_RESULT_BYTES}: return less, or pass the data as the outputs of commands`,
  };
}

/**
 * Estimates the cost of deciding whether a workflow step runs. The estimate is the total length of the earlier steps'
 * results, and of the parameters, that the step's `when`, `forEach` and `with` refer to.
 */
export function readUnitsOf(parts: ChildrenEntry, index: number, inputs: RunInputs | undefined): number {
  const lengthOf = (path: ResultPath): number => {
    if (readsParameter(parts.steps, path)) return parameterAt(inputs, path)?.value.length ?? 0;
    const { result, outcomes = '' } = parts.noteOf(graphOf(parts.steps).indexOf.get(path.step) as number);
    return result.length + outcomes.length;
  };
  return pathsReadBy(parts.steps[index] as Step).reduce((sum, path) => sum + lengthOf(path), 0);
}

/**
 * Decides whether a workflow step must be cancelled or skipped because of how the steps that it depends on ended.
 * Cancelling takes precedence over skipping. An allowed failure cancels nothing. Returns undefined if the step may run.
 */
function byNeeds(parts: ChildrenEntry, { needs }: Step, index: number): NotRun | undefined {
  const { steps, states } = parts;
  const before = graphOf(steps).before[index] ?? [];
  if (before.some((needed) => parts.startsByFailure(index, needed))) return undefined;
  let skipped: NotRun | undefined;
  for (const needed of before) {
    const { name } = steps[needed] as Step;
    const state = states.get(needed);
    const didNotFail = state === 'succeeded' || state === 'skipped';
    if (parts.hasAllowedFailure(needed)) {
      if (needs[name] === 'ran' && !didNotFail) skipped ??= { state: 'skipped', reason: `${name} did not succeed` };
      continue;
    }
    if ((needs[name] === 'succeeded' || needs[name] === 'ran' || needs[name] === 'watched') && !didNotFail) {
      return {
        state: 'cancelled',
        reason: `it needs ${name}, which ${state === 'failed' ? 'failed' : 'was cancelled'}`,
      };
    }
    if (needs[name] === 'failed' && didNotFail) skipped ??= { state: 'skipped', reason: `${name} did not fail` };
    if (needs[name] === 'ran' && state === 'skipped') skipped ??= { state: 'skipped', reason: `${name} was skipped` };
  }
  return skipped;
}

function byMarkedSteps(parts: ChildrenEntry, index: number): NotRun | undefined {
  const missing = missingInputOf(parts, index);
  if (missing === undefined) return undefined;
  return {
    state: 'failed',
    reason: `it ${missingInputText(missing)}, but that step was marked as succeeded and has produced nothing: retry with --from ${missing.marked}, or mark this step too`,
  };
}

function byCondition(
  parts: ChildrenEntry,
  { when }: Step,
  featureLevel: number,
  inputs: RunInputs | undefined,
): NotRun | undefined {
  return when === undefined ? undefined : evaluateCondition(parts, when, featureLevel, inputs);
}

function byItems(
  parts: ChildrenEntry,
  { forEach = '', items: listed }: Step,
  featureLevel: number,
  inputs: RunInputs | undefined,
): StepDecision {
  const path = parseResultPath(forEach);
  if (path === undefined) return { state: 'ready', items: listed };
  const value = readsParameter(parts.steps, path) ? readParameter(inputs, path) : readResult(parts, path, featureLevel);
  if (typeof value !== 'string') return value;
  const items = readItems(forEach, value, featureLevel);
  return 'state' in items ? items : skippingFailedItems(parts, path, items);
}

/** A loop over the results of another step's items skips those that have none. If that leaves none, it has no items. */
function skippingFailedItems(parts: ChildrenEntry, source: ResultPath, items: readonly string[]): ReadyStep {
  const index = graphOf(parts.steps).indexOf.get(source.step);
  if (index === undefined || source.path.length > 0) return { state: 'ready', items };
  const skipped = indexesWithoutResult(parts.noteOf(index));
  return skipped.size < items.length ? { state: 'ready', items, skipped } : { state: 'ready', items: [] };
}
