import { OUTCOMES_SUFFIX } from '../../model/records/workflows/allowed-failures.js';
import type { Step } from '../../model/records/jobs/job.js';
import type { RunInputs } from '../../model/records/workflows/parameter.js';
import { inputsOf } from '../../services/parameters/run-inputs.js';
import type { Parents } from '../../model/tables/jobs/parents.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { resultWithoutGaps } from '../../model/records/workflows/skipped-items.js';
import { earlierSteps } from '../../model/records/workflows/step-graph.js';
import { closesGaps, storedInputsOf, unsendableResultsOf } from '../../model/tables/jobs/stored-inputs.js';
import type { StoredInputs } from '../../model/tables/jobs/stored-inputs.js';
import { maskedResultsBefore } from './masked-results.js';

/** The input that a child job of a workflow or job array receives, in addition to its job spec. */
export interface PartInput extends Partial<StoredInputs> {
  /**
   * The id of the nearest workflow, or of an array that is no step. A workflow step with `forEach` runs one job per item;
   * for those jobs, this is the id of the workflow, not of the step.
   */
  readonly parent: string;
  /** The id of the outermost workflow, if `parent` is a nested one. */
  readonly outermost?: string;
  readonly step?: string | undefined;
  /** For an array task: its index in the array. */
  readonly index?: number | undefined;
  readonly size?: number | undefined;
  readonly item?: string | undefined;
  /** The results of earlier steps by step name, and the outcomes of the items that were allowed to fail. */
  readonly results?: Readonly<Record<string, string>> | undefined;
  /** The earlier steps that are left out of `results` and `storedResults`, because a secret was masked in their results. */
  readonly maskedResults?: readonly string[];
  /** The inputs of the run, with the parameters of the nearest workflow. */
  readonly inputs?: RunInputs | undefined;
}

/**
 * Returns what an unfinished child job of a workflow or array receives as input, such as its index or the results of
 * earlier steps.
 */
export function partInput(parents: Parents, place: ChildPlace, featureLevel: number): PartInput {
  const job = parents.of(place);
  const { parts, part: outer } = job;
  const inputs = inputsOf(job, (jobId) => parents.running.get(jobId));
  const { parent, index, step } = place;
  if (step !== undefined) {
    const nested = outer && { outermost: outermostId(parents, outer) };
    const input = {
      parent,
      step,
      results: resultsBefore(parts, index),
      inputs,
      ...storedBefore(parts, index),
      ...nested,
    };
    const masked = maskedResultsBefore(parts, index, featureLevel);
    return masked.length === 0 ? input : withoutResults(input, masked);
  }
  const own = { parent, index, size: parts.states.size, item: parts.items[index], inputs };
  return outer === undefined ? own : { ...own, ...partInput(parents, outer, featureLevel) };
}

/** The results are left out here, so that a worker which doesn't know `maskedResults` can't hand them on either. */
function withoutResults(input: PartInput, maskedResults: readonly string[]): PartInput {
  const masked = new Set(maskedResults);
  return {
    ...input,
    results: Object.fromEntries(Object.entries(input.results ?? {}).filter(([step]) => !masked.has(step))),
    storedResults: input.storedResults?.filter(({ step }) => !masked.has(step)) ?? [],
    maskedResults,
  };
}

function outermostId(parents: Parents, place: ChildPlace): string {
  const { part } = parents.of(place);
  return part === undefined ? place.parent : outermostId(parents, part);
}

/** A request downloads nothing, but its agent must know that results are stored, or it would send only the others. */
function storedBefore(parts: ChildrenEntry, index: number): StoredInputs | undefined {
  const storedResults = unsendableResultsOf(parts, index);
  return storedResults.length > 0 ? { storedResults, outputs: [] } : storedInputsOf(parts, index);
}

function resultsBefore(parts: ChildrenEntry, index: number): Readonly<Record<string, string>> {
  const isRequest = parts.steps[index]?.job.task.kind === 'http';
  const results: [name: string, text: string][] = [];
  for (const at of earlierSteps(parts.steps, index)) {
    if (!parts.hasResult(at)) continue;
    const { name } = parts.steps[at] as Step;
    const note = parts.noteOf(at);
    const { outcomes, values } = note;
    const result = closesGaps(parts, at, index) ? resultWithoutGaps(note) : note.result;
    // An agent without the feature `values` would send the empty placeholders of stored results.
    if (!isRequest || !values?.some((kept) => kept.result !== undefined)) results.push([name, result]);
    if (outcomes !== undefined) results.push([name + OUTCOMES_SUFFIX, outcomes]);
  }
  return Object.fromEntries(results);
}
