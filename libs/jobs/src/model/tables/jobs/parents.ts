import { assert } from '@synod/base';
import { failedItemIndexes, failedItemsText, outcomesText } from '../../records/workflows/allowed-failures.js';
import type { JobId, JobState, Step } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { PartState } from '../../records/workflows/child-states.js';
import type { ChildrenEntry } from '../../storage/children-entry.js';
import { MAX_ITEMS, MAX_RESULT_UNITS, namedAncestorsOf } from '../../records/workflows/workflow.js';
import { MAX_UNNEEDED_VALUE_UNITS, unitsOfKeptValues } from '../../records/values/kept-values.js';
import type { ChildPlace } from '../../records/workflows/workflow.js';
import { utf8FromBase64 } from '../../records/encodings.js';
import { asJson } from '../../records/workflows/result-values.js';
import { SKIPPED_ITEM_UNITS, skippedIndexes } from '../../records/workflows/skipped-items.js';
import { resultIndexOf } from '../../records/workflows/nesting.js';
import { graphOf } from '../../records/workflows/step-graph.js';
import { resultOfWait } from '../../records/schedules/awaited-run.js';
import { hasMaskedResult } from '../../records/workflows/result-alterations.js';
import { MASKED_RESULTS_LEVEL, RESULT_COPIES_LEVEL } from '../../records/feature-levels.js';
import { isResultOfChildMasked, onlyOutputs, returnedNote, valuesOfChild } from './child-values.js';
import { storedInputsOf } from './stored-inputs.js';
import { isStopping } from '../../records/jobs/phase.js';

export type ParentEntry = JobEntry & { readonly parts: ChildrenEntry };

const MAX_REASON_CHARACTERS = 200;

/** Whether the job's child jobs are items or array tasks, and not steps. */
function isArray(job: JobEntry): job is ParentEntry {
  return job.parts?.steps.length === 0;
}

export function hasChildren(job: JobEntry): job is ParentEntry {
  return job.parts !== undefined;
}

/**
 * Tracks the running jobs that have child jobs, such as workflows and arrays, and updates them when a child changes
 * state. This index is rebuilt from the jobs, so it is not part of a checkpoint.
 */
export class Parents {
  readonly running = new Map<JobId, ParentEntry>();
  /** The running broadcasts, in an order that may differ between replicas. */
  readonly broadcasts = new Set<ParentEntry>();
  /** The parent jobs that the current command has changed. `advanceParents` processes them and empties the set. */
  readonly changed = new Set<ParentEntry>();

  addRunning(parent: ParentEntry): void {
    this.running.set(parent.jobId, parent);
    if (parent.terms.broadcast) this.broadcasts.add(parent);
  }

  removeRunning(parent: ParentEntry): void {
    this.running.delete(parent.jobId);
    this.broadcasts.delete(parent);
  }

  /** Returns the parent job of a child job. The child must not have finished yet. */
  of({ parent }: ChildPlace): ParentEntry {
    const found = this.running.get(parent);
    assert(found !== undefined, 'W1 a parent outlives its child jobs', () => parent);
    return found;
  }

  /** Returns the definition of the step that this unfinished job runs, as a whole or for one item. */
  stepOf({ part }: JobEntry): Step | undefined {
    if (part === undefined) return undefined;
    const parent = this.of(part);
    return part.step === undefined ? this.stepOf(parent) : parent.parts.steps[part.index];
  }

  /** Whether a later step, here or in a workflow further out, may read the result of the unfinished child at `place`. */
  isResultNeeded(place: ChildPlace): boolean {
    const { parts, spec, part } = this.of(place);
    if (place.step !== undefined) {
      if (graphOf(parts.steps).behind[place.index]?.length !== 0) return true;
      if (resultIndexOf(spec) !== place.index) return false;
    }
    return part !== undefined && this.isResultNeeded(part);
  }

  /** Whether a workflow or array above this unfinished job is going to cancel it. */
  willCancel({ part }: JobEntry): boolean {
    if (part === undefined) return false;
    const parent = this.of(part);
    return !parent.parts.isCleanUp(part.index) && (isStopping(parent) || this.willCancel(parent));
  }

  /** Returns the workflow or array above this unfinished job that is still changing its child jobs, if there is one. */
  changingAncestor({ part }: JobEntry): ParentEntry | undefined {
    if (part === undefined) return undefined;
    const parent = this.of(part);
    return this.changingAncestor(parent) ?? (parent.parts.pendingChange && parent);
  }

  /** Whether this unfinished step, or the step that it is an item of, gets stored results or outputs. */
  hasStoredInputs({ part }: JobEntry): boolean {
    if (part === undefined) return false;
    const parent = this.of(part);
    return part.step === undefined
      ? this.hasStoredInputs(parent)
      : storedInputsOf(parent.parts, part.index) !== undefined;
  }

  /** Whether a workflow or array above this unfinished job may yet move it to another queue. */
  mayMove({ part }: JobEntry): boolean {
    if (part === undefined) return false;
    const parent = this.of(part);
    const change = parent.parts.pendingChange;
    return (change?.queue !== undefined && part.index >= change.nextIndex) || this.mayMove(parent);
  }

  /**
   * Records a child job's new state in its parent (a workflow or array), when the child is assigned to a worker or
   * becomes ready again. Does nothing for a job without a parent.
   */
  childMoved({ part }: JobEntry, state: PartState): void {
    if (part === undefined) return;
    const parent = this.of(part);
    parent.parts.states.set(part.index, state);
    this.changed.add(parent);
  }

  /** Records that a child job waits for an entry of its journal. */
  childSuspended({ part }: JobEntry): void {
    if (part !== undefined) this.of(part).parts.suspended.add(part.index);
  }

  /** Records that a suspended child job is ready again. Its parent doesn't need to advance. */
  childResumed({ part }: JobEntry): void {
    if (part !== undefined) this.of(part).parts.suspended.delete(part.index);
  }

  /** Records that a child job was assigned to a worker. The first assignment starts the parent, and its parent too. */
  childAssigned({ part }: JobEntry, timeMs: number): void {
    if (part === undefined) return;
    const parent = this.of(part);
    if (parent.parts.startedAtMs !== 0) return;
    parent.parts.startedAtMs = timeMs;
    this.changed.add(parent);
    this.childAssigned(parent, timeMs);
  }

  /**
   * Records in the parent job that one of its child jobs is finishing. Returns the child's final state, which is
   * normally `wanted`. It is `failed` instead when later workflow steps need a result that can't be stored, for example
   * because the result is too large, and when a step's items were allowed to fail and all did.
   */
  childEnds(job: JobEntry, part: ChildPlace, wanted: JobState, featureLevel: number): JobState {
    const parent = this.of(part);
    const problem = wanted === 'succeeded' ? this.keepResultAndValues(parent, part, job, featureLevel) : '';
    if (problem !== '') job.cancelReason = problem;
    const final = problem === '' ? wanted : 'failed';
    this.changed.add(parent);
    const { parts } = parent;
    const allowsFailure = parts.steps[part.index]?.allowFailure === true;
    if (final === 'succeeded') {
      const innerFailures = hasChildren(job) ? job.parts.allowedFailures : 0;
      if (innerFailures > 0) parts.note(part.index, { innerFailures });
      if (allowsFailure && isArray(job)) return endStepWithItems(parts, part, job);
      parts.end(part.index, final, '');
      return final;
    }
    // A step that ends while its workflow is being stopped has not had its chance, whatever outcome it reports.
    if (allowsFailure && !isArray(job) && !this.willCancel(job)) parts.note(part.index, { allowedFailures: 1 });
    parts.end(part.index, final === 'cancelled' ? final : 'failed', reasonOf(job, final));
    return final;
  }

  /** Keeps what a step, an item or an array task has produced. Returns an error message, or an empty string on success. */
  private keepResultAndValues(parent: ParentEntry, part: ChildPlace, job: JobEntry, featureLevel: number): string {
    const { parts, part: outer } = parent;
    const isStep = parts.steps.length > 0;
    const stepPlace = isStep ? part : outer;
    const { steps } = stepPlace === undefined ? parts : this.of(stepPlace).parts;
    const isNeeded = stepPlace !== undefined && this.isResultNeeded(stepPlace);
    const isResultListed = isStep || parts.states.size <= MAX_ITEMS;
    const stored = valuesOfChild(job, parts, steps);
    if (!isStep && stored.some(({ item }) => item !== undefined)) return isNeeded ? STORED_LIST_IN_ITEM : '';
    const hasStoredResult = stored[0]?.result !== undefined && stored[0].item === undefined;
    if (hasStoredResult && !isResultListed) this.noteUnkeptValues(parent, featureLevel);
    const values = isResultListed ? stored : onlyOutputs(stored);
    const units = values.length === 0 ? 0 : unitsOfKeptValues(values);
    if (!isNeeded) {
      if (units === 0) return '';
      if (parts.resultUnits + units <= MAX_UNNEEDED_VALUE_UNITS) parts.note(part.index, { values });
      else this.noteUnkeptValues(parent, featureLevel);
      return '';
    }
    if (units > 0 && parts.resultUnits + units > MAX_RESULT_UNITS) return TOO_MANY_VALUES;
    const problem = isResultListed && !hasStoredResult ? keepResult(parts, part, job, units, featureLevel) : '';
    if (problem !== '') return problem;
    if (units > 0) parts.note(part.index, { values });
    if (isResultListed && featureLevel >= MASKED_RESULTS_LEVEL) {
      const resultMasked = isResultOfChildMasked(job);
      if (resultMasked || hasMaskedResult(parts.noteOf(part.index))) parts.note(part.index, { resultMasked });
    }
    return '';
  }

  /** Flags a parent job and its workflow, so that both warn that stored values of child jobs may expire early. */
  private noteUnkeptValues(parent: ParentEntry, featureLevel: number): void {
    if (featureLevel < RESULT_COPIES_LEVEL || parent.parts.hasUnkeptValues) return;
    parent.parts.hasUnkeptValues = true;
    this.changed.add(parent);
    if (parent.part !== undefined) this.noteUnkeptValues(this.of(parent.part), featureLevel);
  }
}

const STORED_LIST_IN_ITEM =
  "its result is a list with results in the value store, which an item can't return: add a step that collects them, and name that step as the result";

const TOO_MANY_VALUES =
  'its workflow would keep too many outputs and stored results: name a directory instead of its files, or use fewer items';

/** Records the end of a step whose items were allowed to fail. Returns `failed` if all did, and otherwise `succeeded`. */
function endStepWithItems(parts: ChildrenEntry, { index }: ChildPlace, { parts: items }: ParentEntry): JobState {
  const { unsuccessful, counts } = items.states;
  if (unsuccessful === 0) {
    parts.end(index, 'succeeded', '');
    return 'succeeded';
  }
  const final = counts.succeeded > 0 ? 'succeeded' : 'failed';
  const reason = failedItemsText(items);
  if (final === 'failed') items.failure = reason;
  parts.note(index, { allowedFailures: unsuccessful });
  parts.end(index, final, reason);
  return final;
}

/**
 * Stores a finished child job's result in its parent, so that later workflow steps can use it. Returns an error
 * message, or an empty string on success. The job's values take `valueUnits` of the same room.
 */
function keepResult(
  parts: ChildrenEntry,
  { index }: ChildPlace,
  job: JobEntry,
  valueUnits: number,
  featureLevel: number,
): string {
  if (lacksDeclaredResult(job)) {
    parts.note(index, { lacksResult: true });
    return '';
  }
  const result = resultOf(job);
  if (result === undefined) return 'its result is not UTF-8: later steps take text or JSON';
  const outcomes = parts.steps[index]?.allowFailure && isArray(job) ? outcomesText(job.parts) : undefined;
  const skippedItems = gapsInResult(parts, job);
  const emptyItems = emptyItemsOf(parts, job);
  const listUnits = SKIPPED_ITEM_UNITS * (skippedItems.length + emptyItems.length);
  const units = result.length + (outcomes?.length ?? 0) + listUnits;
  if (parts.resultUnits + valueUnits + units > MAX_RESULT_UNITS) {
    const advice =
      featureLevel < RESULT_COPIES_LEVEL
        ? 'keep large data in a store, and pass its address'
        : 'return less. What when, forEach or an HTTP step reads stays inline, as does everything without a --value-store or with workers before 0.5';
    return `the results of its workflow would pass ${MAX_RESULT_UNITS} characters: ${advice}`;
  }
  if (result !== '') parts.note(index, { result });
  if (outcomes !== undefined) parts.note(index, { outcomes });
  if (skippedItems.length > 0) parts.note(index, { skippedItems });
  if (emptyItems.length > 0) parts.note(index, { emptyItems });
  return '';
}

/** Returns the positions in a step's list of results that later steps leave out. */
function gapsInResult(parent: ChildrenEntry, job: JobEntry): readonly number[] {
  if (isArray(job)) return skippedIndexes(job.parts.states);
  const returned = parent.steps.length === 0 ? undefined : returnedNote(job);
  return returned === undefined ? [] : [...failedItemIndexes(returned)];
}

/** Returns the positions in a step's list of results whose items are workflows that lack their result. */
function emptyItemsOf(parent: ChildrenEntry, job: JobEntry): readonly number[] {
  if (parent.steps.length === 0) return [];
  if (!isArray(job)) return returnedNote(job)?.emptyItems ?? [];
  const indexes = job.parts.notedIndexes().filter((index) => job.parts.noteOf(index).lacksResult);
  return indexes.sort((left, right) => left - right);
}

/** Whether the job is a nested workflow that returns a step which has no result, for example because it was skipped. */
function lacksDeclaredResult(job: JobEntry): boolean {
  if (job.parts === undefined || job.parts.steps.length === 0) return false;
  return resultIndexOf(job.specWithoutPackedPayload) !== undefined && returnedNote(job) === undefined;
}

/** Returns a finished job's result as text, or undefined if it is not UTF-8. */
function resultOf(job: JobEntry): string | undefined {
  const { part, parts, signal, attempts } = job;
  if (parts !== undefined) return parts.steps.length === 0 ? joined(parts) : (returnedNote(job)?.result ?? '');
  if (part?.awaited !== undefined) return resultOfWait(part.awaited, signal?.data);
  return signal?.data ?? utf8FromBase64(attempts.at(-1)?.end?.result ?? '');
}

function joined(parts: ChildrenEntry): string {
  const { size } = parts.states;
  if (size > MAX_ITEMS) return '';
  return `[${Array.from({ length: size }, (_, index) => asJson(parts.noteOf(index).result)).join()}]`;
}

function reasonOf({ cancelReason, parts, attempts }: JobEntry, final: JobState): string {
  if (final === 'expired') return 'no worker started it in time';
  const end = attempts.at(-1)?.end;
  return (cancelReason || parts?.failure || end?.message || end?.outcome || '').slice(0, MAX_REASON_CHARACTERS);
}

/** Returns the `outerIds` for the children of a job that is a nested workflow, runs one for each item, or is inside one. */
export function outerIdsBelow({ part, spec }: ParentEntry): readonly string[] | undefined {
  if (part === undefined || (spec.task.kind !== 'workflow' && part.outerIds === undefined)) return undefined;
  return namedAncestorsOf(part);
}
