import { stepsReadBy } from '@synod/contracts';
import {
  ChildrenEntry,
  ChildStates,
  decideStep,
  hasAnsweredApproval,
  hasHandlers,
  isNested,
  keepsItems,
  PARAMETERS_ROOT,
  readUnitsOf,
  stepSpec,
  visibleLabels,
} from '@synod/jobs';
import type { ChildrenRecord, JobSpec, PartState, Step } from '@synod/jobs';
import type { SlicedWork } from '../../kernel/slices.js';
import { gatesOfSkippedApprovals } from './skipped-approvals.js';
import { changedParameters, runsUnseenCode, usedParameter } from './changed-parameters.js';

/** Why the outcome of a step doesn't hold for a corrected definition. */
export interface Outdated {
  /**
   * `skipped` means that the step wouldn't run any more, `empty` that it succeeded only because it had no items, and
   * `values` that it ran with other parameters and that the user may keep its result. With `innerApproval`, only the
   * approvals inside a nested step are outdated, and the steps that depend on them.
   */
  readonly kind: 'decision' | 'skipped' | 'empty' | 'items' | 'approval' | 'innerApproval' | 'values';
  /** Continues a sentence about the step, such as `has other items`. */
  readonly reason: string;
}

export const OTHER_INNER_STEPS: Outdated = { kind: 'items', reason: 'has other inner steps, items or parameters' };

/** How many characters of results and parameters count as one unit of sliced work. */
const CHARACTERS_PER_UNIT = 1_000;

/** Compares how the steps of a finished workflow ended with what a corrected definition would make of them. */
export class OutdatedSteps {
  private readonly before: ChildrenEntry;
  private readonly after: ChildrenEntry;
  private readonly changedParams: readonly string[];
  /** The changed parameters that had a value before. No step can have read the others. */
  private readonly replacedParams: readonly string[];

  constructor(
    private readonly spec: JobSpec,
    private readonly corrected: JobSpec,
    parts: ChildrenRecord,
    private readonly featureLevel: number,
  ) {
    this.before = new ChildrenEntry(spec, parts);
    this.after = new ChildrenEntry(corrected, parts);
    this.changedParams = changedParameters(spec, corrected);
    this.replacedParams = this.changedParams.filter((name) => spec.inputs?.params?.some((it) => it.name === name));
  }

  /**
   * Returns the outdated steps among `indexes`. `kept` is what the user's request leaves of a run with nested workflows.
   * With `keepResults`, having used a changed parameter doesn't count.
   */
  *among(
    indexes: readonly number[],
    kept: ChildrenEntry | undefined,
    keepResults: boolean,
  ): SlicedWork<Map<number, Outdated>> {
    const gates = this.changedParams.length > 0 ? yield* this.gates() : new Map<string, string>();
    const found = new Map<number, Outdated>();
    for (const index of indexes) {
      const outdated =
        this.byDecision(index) ??
        this.byOutputs(index) ??
        this.byApproval(index) ??
        this.byGate(index, gates) ??
        (keepResults ? undefined : this.byValues(index)) ??
        (kept && this.byInnerHandler(index, kept, keepResults)) ??
        (kept && this.byInnerApproval(index, kept));
      if (outdated !== undefined) found.set(index, outdated);
      yield 1 + readUnitsOf(this.after, index, this.corrected.inputs) / CHARACTERS_PER_UNIT;
    }
    return found;
  }

  /** The corrected definition says which steps decide about an approval, and the original one what was skipped inside. */
  private gates(): SlicedWork<ReadonlyMap<string, string>> {
    return gatesOfSkippedApprovals({ spec: this.spec, parts: this.before }, this.after.steps);
  }

  /** Decides the step again from its `needs`, `when` and list, and compares that with how it ended. */
  private byDecision(index: number): Outdated | undefined {
    const { before, after, spec, corrected, featureLevel } = this;
    // A step may have been marked because its condition or its list couldn't be read.
    if (before.isMarkedWithoutResult(index)) return undefined;
    const hasSameItemSource = keepsItems(spec, corrected, index) && this.reachesSameWorkers(index);
    if (hasSameItemSource && !mayBeDecidedDifferently(stepAt(before, index), stepAt(after, index))) return undefined;
    const state = before.states.get(index);
    const now = decideStep(after, index, featureLevel, corrected.inputs);
    if (state === 'skipped') {
      return now.state === 'skipped' ? undefined : { kind: 'decision', reason: 'is no longer skipped' };
    }
    const hasOutcome = hasSuccess(before, index) || before.noteOf(index).tasks !== undefined;
    if (now.state === 'skipped' && (hasOutcome || state === 'failed')) {
      return { kind: 'skipped', reason: `is skipped now (${now.reason})` };
    }
    if (!hasOutcome) return undefined;
    if (now.state !== 'ready') return { kind: 'decision', reason: `can't run now (${now.reason})` };
    const then = decideStep(before, index, featureLevel, spec.inputs);
    const hasSameItems = hasSameItemSource && then.state === 'ready' && isSame(then.items, now.items);
    if (hasSameItems || (hasSameItemSource && now.items === undefined)) return undefined;
    if (then.state === 'ready' && then.items?.length === 0) return { kind: 'empty', reason: 'had no items before' };
    return isNested(stepAt(before, index)) ? OTHER_INNER_STEPS : { kind: 'items', reason: 'has other items' };
  }

  /** The items of a broadcast are the workers that meet its requirements. Always true for any other step. */
  private reachesSameWorkers(index: number): boolean {
    const { before, after, spec, corrected } = this;
    if (!stepAt(after, index).job.broadcast) return true;
    const requirementsOf = ({ workerLabels, constraints, resources }: JobSpec) => [
      sortedEntries(visibleLabels(workerLabels)),
      constraints,
      sortedEntries(resources ?? {}),
    ];
    return isSame(
      requirementsOf(stepSpec(spec, stepAt(before, index))),
      requirementsOf(stepSpec(corrected, stepAt(after, index))),
    );
  }

  /** A step that has succeeded has stored only the outputs that it had then. */
  private byOutputs(index: number): Outdated | undefined {
    const { before, after } = this;
    for (const { output, path } of addedOutputs(stepAt(before, index), stepAt(after, index))) {
      if (hasSuccess(before, index, path)) return { kind: 'decision', reason: `has the new output ${output}` };
    }
    return undefined;
  }

  private byApproval(index: number): Outdated | undefined {
    const { before, after } = this;
    const { task } = stepAt(after, index).job;
    const { task: earlier } = stepAt(before, index).job;
    const state = before.states.get(index);
    const wasRejected = state === 'failed' && before.noteOf(index).signal !== undefined;
    if (task.kind !== 'wait' || (state !== 'succeeded' && !wasRejected)) return undefined;
    const isSameDay =
      earlier.kind === 'wait' &&
      earlier.schedule === task.schedule &&
      earlier.daysBefore === task.daysBefore &&
      earlier.throughDaysBefore === task.throughDaysBefore;
    if (task.schedule !== undefined)
      return isSameDay ? undefined : { kind: 'decision', reason: 'waits for another run' };
    if (earlier.kind !== 'wait' || !isSameDay || earlier.prompt !== task.prompt) {
      return { kind: 'approval', reason: 'asks another question' };
    }
    if (this.changedParams.length === 0) return undefined;
    return { kind: 'approval', reason: 'was answered for other parameters' };
  }

  /** An inner approval also guards the outer steps, so it is outdated even by a parameter that its workflow doesn't get. */
  private byInnerApproval(index: number, kept: ChildrenEntry): Outdated | undefined {
    const step = stepAt(kept, index);
    if (this.changedParams.length === 0 || !isNested(step)) return undefined;
    if (!hasAnsweredApproval(step.job, kept.states.get(index), kept.noteOf(index))) return undefined;
    const then = decideStep(this.before, index, this.featureLevel, this.spec.inputs);
    if (then.state === 'ready' && then.items?.length === 0) return undefined;
    return { kind: 'innerApproval', reason: 'has an approval that was answered for other parameters' };
  }

  /**
   * An inner handler may have asked for an approval itself, with `waitForSignal` or `receive`. Like an outer handler, it
   * never resumes with that answer, and its success is kept only on request. A success doesn't show which durable steps
   * led to it, so all of them count.
   */
  private byInnerHandler(index: number, kept: ChildrenEntry, keepResults: boolean): Outdated | undefined {
    const [replaced] = this.replacedParams;
    const step = stepAt(kept, index);
    if (replaced === undefined || !isNested(step) || !hasHandlers(step.job)) return undefined;
    const note = kept.noteOf(index);
    const state = kept.states.get(index);
    const reason = `has a handler that may have had an answer for the earlier value of ${replaced}`;
    if (hasKeptAnswer(note)) return { kind: 'items', reason };
    const isUnknown = note.tasks === undefined && state === 'succeeded';
    return !keepResults && (isUnknown || hasDurableSuccess(state, note)) ? { kind: 'values', reason } : undefined;
  }

  /** A success that made the workflow skip an approval is never kept for other parameters. */
  private byGate(index: number, gates: ReadonlyMap<string, string>): Outdated | undefined {
    const approval = gates.get(stepAt(this.before, index).name);
    if (approval === undefined || !hasSuccess(this.before, index)) return undefined;
    return { kind: 'approval', reason: `ran with other parameters, and decides whether ${approval} is asked for` };
  }

  /** A step's success is outdated if the step is seen to use a changed parameter, or runs code that may have. */
  private byValues(index: number): Outdated | undefined {
    const { before, changedParams, replacedParams } = this;
    if (changedParams.length === 0 || !hasSuccess(before, index)) return undefined;
    const step = stepAt(before, index);
    const used = usedParameter(step, changedParams);
    if (used !== undefined) return { kind: 'values', reason: `ran with another value of ${used}` };
    const [replaced] = replacedParams;
    if (replaced === undefined || !runsUnseenCode(step)) return undefined;
    return { kind: 'values', reason: `may have read the earlier value of ${replaced}` };
  }
}

/**
 * Whether the step has succeeded, or any of its items or inner steps has. `path` limits the question to one inner step,
 * and has an index for each nested workflow on the way to it.
 */
export function hasSuccess(parts: ChildrenEntry, index: number, path: readonly number[] = []): boolean {
  return parts.states.get(index) === 'succeeded' || hasSuccessInside(parts.noteOf(index), path);
}

function hasSuccessInside(
  { tasks, hasLostProgress }: ChildrenRecord['notes'][number],
  path: readonly number[],
): boolean {
  if (tasks === undefined) return hasLostProgress === true;
  const states = new ChildStates(tasks.size, tasks.states);
  const [index, ...rest] = path;
  if (!tasks.isWorkflow || index === undefined) {
    return states.counts.succeeded > 0 || tasks.notes.some((note) => hasSuccessInside(note, path));
  }
  const note = tasks.notes.find((it) => it.index === index);
  return states.get(index) === 'succeeded' || (note !== undefined && hasSuccessInside(note, rest));
}

/** Whether a handler in this child job has succeeded with a journal, which is dropped then. */
function hasDurableSuccess(state: PartState, { missingJournal, tasks }: ChildrenRecord['notes'][number]): boolean {
  if (state === 'succeeded' && missingJournal !== undefined) return true;
  if (tasks === undefined) return false;
  const states = new ChildStates(tasks.size, tasks.states);
  if (tasks.missingJournal !== undefined && states.counts.succeeded > 0) return true;
  return tasks.notes.some((note) => hasDurableSuccess(states.get(note.index), note));
}

/** Whether a handler in this child job has a kept journal with a signal or a message that it has received. */
function hasKeptAnswer({ journal, tasks }: ChildrenRecord['notes'][number]): boolean {
  const isAnswered = journal?.entries.some(({ signal, messages }) => (signal ?? messages) !== undefined);
  return isAnswered === true || (tasks?.notes.some(hasKeptAnswer) ?? false);
}

/** Yields the first new output of the step, or of each of its inner steps. `path` is as for {@link hasSuccess}. */
function* addedOutputs(
  before: Step,
  after: Step,
  path: readonly number[] = [],
): Generator<{ readonly output: string; readonly path: readonly number[] }> {
  const output = outputsOf(after).find((it) => !outputsOf(before).includes(it));
  if (output !== undefined) yield { output, path };
  if (before.job.task.kind !== 'workflow' || after.job.task.kind !== 'workflow') return;
  for (const [index, inner] of before.job.task.steps.entries()) {
    const corrected = after.job.task.steps[index];
    if (corrected !== undefined) yield* addedOutputs(inner, corrected, [...path, index]);
  }
}

function outputsOf({ job: { task } }: Step): readonly string[] {
  return (task.kind === 'exec' && task.outputs) || [];
}

function stepAt({ steps }: ChildrenEntry, index: number): Step {
  return steps[index] as Step;
}

/**
 * A step that reads parameters is always decided again, even if they are the same. Before feature level 13, an earlier
 * retry could change them and keep the step's outcome.
 */
function mayBeDecidedDifferently(before: Step, after: Step): boolean {
  if (before.when !== after.when || !isSame(sortedEntries(before.needs), sortedEntries(after.needs))) return true;
  return stepsReadBy(after.when, after.forEach).includes(PARAMETERS_ROOT);
}

function sortedEntries(map: Readonly<Record<string, unknown>>): readonly unknown[] {
  return Object.entries(map).sort(([left], [right]) => (left < right ? -1 : 1));
}

function isSame(left: unknown, right: unknown): boolean {
  return JSON.stringify(left) === JSON.stringify(right);
}
