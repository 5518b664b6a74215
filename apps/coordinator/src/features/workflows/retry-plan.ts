// A retry keeps the outcomes of the steps that it doesn't run again, and a corrected definition can outdate those. Such
// steps are added to the retry, unless that would repeat work that has succeeded. The user must ask for that, because
// such work may have sent mail or charged a card (ADR 0054).
import { CommandRefusedError, RequestRefusedError } from '@synod/contracts';
import {
  ChildrenEntry,
  ChildStates,
  countAllowedFailures,
  graphOf,
  hasHandlers,
  hasItems,
  INNER_APPROVALS_LEVEL,
  isNested,
  keepsItems,
  reachable,
  resetChildren,
  retriedSteps,
  retriesAllItems,
  stepsOf,
  takesSignalOnly,
} from '@synod/jobs';
import type { JobRecord, Progress, RetryJob, Step } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { runInSlices } from '../../kernel/slices.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { changedParameters } from './changed-parameters.js';
import { invalid } from './corrected-retry.js';
import { countSuccesses, innerStepsOf, keepsOutcomes } from './inner-plan.js';
import type { InnerStep } from './inner-plan.js';
import { checkMarks } from './marked-steps.js';
import { keptProgress } from './retry-scope.js';
import { indexesOf, listed, MAX_NAMED } from './step-names.js';
import { hasSuccess, OTHER_INNER_STEPS, OutdatedSteps } from './outdated-steps.js';
import type { Outdated } from './outdated-steps.js';

export interface PlanOptions {
  readonly alsoFrom: readonly string[];
  readonly keepResults: boolean;
  readonly dryRun: boolean;
  readonly featureLevel: number;
}

/** What a retry runs again and what it keeps. The message of the same name in the API describes the fields. */
export interface RetryPlan {
  readonly steps: string[];
  readonly partialSteps: string[];
  readonly outdatedSteps: { readonly step: string; readonly reason: string }[];
  readonly changedParams: string[];
  readonly keptWithEarlierValues: string[];
  readonly keptApprovals: string[];
  readonly keptFailures: string[];
}

/**
 * What a retry does with a step. `afresh` forgets the step's items. `whole` runs all of them again, and `partial` only
 * some; both need the items to be the same as before.
 */
type Extent = 'kept' | 'partial' | 'whole' | 'afresh';

/** What a command does with each step, and what it leaves of a run with nested workflows. */
interface Outcome {
  readonly extents: readonly Extent[];
  readonly after: Progress | undefined;
}

/**
 * Returns the command that also retries the steps of `alsoFrom` and those that the command's corrected spec outdates.
 * The plan is absent unless the job is a finished workflow. Throws `invalidRequest` if the user must name more steps.
 */
export async function planRetry(
  job: JobRecord | undefined,
  wanted: RetryJob,
  options: PlanOptions,
): Promise<{ readonly command: RetryJob; readonly plan?: RetryPlan }> {
  if (job?.parts === undefined || stepsOf(job.spec).length === 0 || !isFinal(job)) {
    const hasDryRun = job !== undefined && isFinal(job) && (hasHandlers(job.spec) || wanted.corrected !== undefined);
    if ((options.dryRun && !hasDryRun) || options.alsoFrom.length > 0) throw noFinishedWorkflow(job, wanted);
    return { command: wanted };
  }
  if (wanted.ifRevision !== undefined && wanted.ifRevision !== job.revision && options.dryRun) {
    throw new CommandRefusedError({ code: 'revisionMismatch', revision: job.revision });
  }
  const { spec } = job;
  const { corrected } = wanted;
  const parts = new ChildrenEntry(spec, job.parts);
  const { within = [] } = wanted;
  const { steps: namedSteps } = within.length === 0 ? parts : keptProgress(job, within).parts;
  const asked = withExtraSteps(wanted, indexesOf(namedSteps, 'also_from', options.alsoFrom));
  const [outerIndex] = within;
  if (outerIndex !== undefined && corrected !== undefined && !keepsItems(spec, corrected, outerIndex)) {
    throw needsOuterFrom(parts, outerIndex, new Map([[outerIndex, OTHER_INNER_STEPS]]));
  }
  await checkMarks(job, asked);
  const lostItems = problemOfLostItems(job, asked);
  if (lostItems !== undefined) throw apiError('JOB_STATE_UNFIT', lostItems);
  if (corrected === undefined) return { command: asked, plan: planOf(job, parts, asked, new Map(), []) };

  const ofAsked = outcomeOf(job, parts, asked);
  const { extents } = ofAsked;
  const marked = outerMarks(asked);
  const candidates = [...extents.keys()].filter((index) => extents[index] !== 'afresh' && !marked.has(index));
  const judge = new OutdatedSteps(spec, corrected, job.parts, options.featureLevel);
  const outdated = await runInSlices(judge.among(candidates, ofAsked.after?.parts, options.keepResults));
  for (const [index, { kind }] of outdated) {
    // Such a step is decided again anyway. It only has to forget the attempts of items that it no longer has.
    if (extents[index] === 'whole' && kind !== 'items') outdated.delete(index);
  }
  const command = withOutdatedSteps(asked, outdated, options.featureLevel);
  if (outerIndex !== undefined && outdated.size > 0) {
    // The `extraSteps` and `markedSteps` of such a retry are inner steps, so it can only add approvals.
    const onlyAsksAgain = command.reaskedSteps?.length === outdated.size && asked.markedSteps === undefined;
    if (!onlyAsksAgain) throw needsOuterFrom(parts, outerIndex, outdated);
  }
  if (outdated.size > 0) await checkMarks(job, command);
  const repeated = repeatedSteps(parts, ofAsked, outcomeOf(job, parts, command), outdated);
  if (repeated.length > 0) throw needsFrom(parts, outdated, repeated);
  return { command, plan: planOf(job, parts, command, outdated, changedParameters(spec, corrected)) };
}

function noFinishedWorkflow(job: JobRecord | undefined, { jobId }: RetryJob): Error {
  if (job === undefined) return new RequestRefusedError({ code: 'jobUnknown', jobId });
  return apiError(
    'JOB_STATE_UNFIT',
    `${jobId} is not a finished workflow, so its retry has no steps to start from. A dry run needs a finished workflow or handler job.`,
  );
}

/** Returns why a retry is refused, if it is for the items that were allowed to fail and would repeat the others too. */
export function problemOfLostItems(job: JobRecord, command: RetryJob): string | undefined {
  if (countAllowedFailures(job) === 0 || retriesAllItems(command) || !isFinal(job)) return undefined;
  const parts = new ChildrenEntry(job.spec, job.parts);
  const lost = [...retriedSteps(parts, command).first].filter((index) => parts.hasLostItems(index));
  const step = parts.steps[lost[0] ?? -1];
  if (step === undefined) return undefined;
  const { name } = step;
  return `This run had no room to keep the ${hasItems(step) ? 'items' : 'inner steps'} of step ${name}, so the failed ones can't be retried alone. To retry all of them, run: synod workflow retry ${job.jobId} --from ${name}`;
}

function withExtraSteps(command: RetryJob, indexes: readonly number[]): RetryJob {
  if (indexes.length === 0) return command;
  return { ...command, extraSteps: [...new Set([...(command.extraSteps ?? []), ...indexes])] };
}

/** Below feature level 19, a nested step can ask its approvals again only by starting from the top. */
function withOutdatedSteps(asked: RetryJob, outdated: ReadonlyMap<number, Outdated>, featureLevel: number): RetryJob {
  const resumes = (index: number): boolean =>
    outdated.get(index)?.kind === 'innerApproval' && featureLevel >= INNER_APPROVALS_LEVEL;
  const indexes = [...outdated.keys()];
  const command = withExtraSteps(
    asked,
    indexes.filter((index) => !resumes(index)),
  );
  const reaskedSteps = indexes.filter(resumes);
  return reaskedSteps.length === 0 ? command : { ...command, reaskedSteps };
}

/** Returns the marked steps of the outermost workflow. */
function outerMarks({ within, markedSteps }: RetryJob): ReadonlySet<number> {
  return new Set(within === undefined ? markedSteps : []);
}

/** Returns what the retry leaves of a run with nested workflows. The plan of any other run doesn't need that. */
function progressAfter({ spec, parts: record }: JobRecord, command: RetryJob): Progress | undefined {
  if (!stepsOf(spec).some(isNested)) return undefined;
  const parts = new ChildrenEntry(spec, record);
  resetChildren(spec, parts, command);
  return { spec, parts };
}

function outcomeOf(job: JobRecord, parts: ChildrenEntry, command: RetryJob): Outcome {
  const after = progressAfter(job, command);
  return { after, extents: extentsOf(parts, command, after) };
}

function extentsOf(parts: ChildrenEntry, command: RetryJob, after: Progress | undefined): readonly Extent[] {
  const { all, first } = retriedSteps(parts, command);
  return parts.steps.map((step, index) => {
    if (!all.has(index)) return 'kept';
    const { tasks } = parts.noteOf(index);
    if (!first.has(index) || tasks === undefined) return 'afresh';
    if (isNested(step)) return keepsOutcomes(after?.parts.noteOf(index).tasks) ? 'partial' : 'whole';
    if (command.item !== undefined) return 'partial';
    const { succeeded, skipped } = new ChildStates(tasks.size, tasks.states).counts;
    return retriesAllItems(command) || succeeded === 0 || succeeded + skipped === tasks.size ? 'whole' : 'partial';
  });
}

/** Returns the steps with successes that the user's request keeps, and that the planned retry runs again. */
function repeatedSteps(
  parts: ChildrenEntry,
  asked: Outcome,
  { extents, after }: Outcome,
  outdated: ReadonlyMap<number, Outdated>,
): readonly number[] {
  const { before } = graphOf(parts.steps);
  const willBeSkipped = (index: number): boolean =>
    outdated.get(index)?.kind === 'skipped' && (before[index] ?? []).every((needed) => extents[needed] === 'kept');
  const losesSuccess = (index: number): boolean => {
    if (after && asked.after && isNested(parts.steps[index] as Step))
      return countSuccesses(after, index) < countSuccesses(asked.after, index);
    return extents[index] === 'afresh' && hasSuccess(parts, index) && !isWaitStep(parts, index);
  };
  return [...extents.keys()].filter((index) => {
    if (extents[index] === 'kept' || asked.extents[index] === 'afresh' || asked.extents[index] === 'whole')
      return false;
    return losesSuccess(index) && outdated.get(index)?.kind !== 'empty' && !willBeSkipped(index);
  });
}

/** Returns the refusal that names the first outdated steps from which the steps `repeated` are reached. */
function needsFrom(parts: ChildrenEntry, outdated: ReadonlyMap<number, Outdated>, repeated: readonly number[]): Error {
  const { before, behind } = graphOf(parts.steps);
  const upstream = reachable(before, repeated);
  const downstream = reachable(
    behind,
    [...outdated.keys()].flatMap((index) => behind[index] ?? []),
  );
  const starts = [...outdated.keys()].filter((index) => upstream.has(index) && !downstream.has(index));
  const reasons = reasonsOf(parts, outdated).map(({ step, reason }) => `step ${step} ${reason}`);
  const flags = namesOf(parts, starts.slice(0, MAX_NAMED)).map((name) => `--from ${name}`);
  const problem = `would repeat work that has succeeded (${listed(namesOf(parts, repeated))})`;
  const canKeep = starts.some((index) => outdated.get(index)?.kind === 'values');
  const alternative = canKeep ? ', or --keep-results to keep what ran with the earlier values' : '';
  return invalid(
    'spec',
    `${problem}: ${listed(reasons, '; ')}. Add ${flags.join(' ')} to run that again${alternative}`,
  );
}

/** Returns the refusal of a retry from inside the step at `index`, whose corrected definition reaches further. */
function needsOuterFrom(parts: ChildrenEntry, index: number, outdated: ReadonlyMap<number, Outdated>): Error {
  const reasons = reasonsOf(parts, outdated).map(({ step, reason }) => `step ${step} ${reason}`);
  const flags = namesOf(parts, [...new Set([index, ...outdated.keys()])].slice(0, MAX_NAMED)).map(
    (name) => `--from ${name}`,
  );
  return invalid(
    'spec',
    `changes more than a retry from an inner step runs again: ${listed(reasons, '; ')}. Name steps of the outermost workflow instead: ${flags.join(' ')}`,
  );
}

function planOf(
  job: JobRecord,
  parts: ChildrenEntry,
  command: RetryJob,
  outdated: ReadonlyMap<number, Outdated>,
  changedParams: readonly string[],
): RetryPlan {
  const { after, extents } = outcomeOf(job, parts, command);
  const inner =
    after &&
    innerStepsOf(
      after,
      [...extents.keys()].filter((index) => extents[index] === 'partial'),
    );
  const stepsWhere = (holds: (index: number) => boolean, ...fates: readonly InnerStep['fate'][]): string[] =>
    parts.steps.flatMap(({ name }, index) => {
      const inside = inner?.get(index)?.filter(({ fate }) => fates.includes(fate)) ?? [];
      return [...(holds(index) ? [name] : []), ...inside.map((step) => step.name)];
    });
  const marked = outerMarks(command);
  const keepsSuccess = (index: number): boolean =>
    !marked.has(index) && (extents[index] === 'kept' || extents[index] === 'partial') && hasSuccess(parts, index);
  const keepsFailure = (index: number): boolean =>
    extents[index] === 'kept' &&
    !marked.has(index) &&
    ['failed', 'cancelled'].includes(parts.states.get(index)) &&
    !parts.hasAllowedFailure(index);
  return {
    steps: stepsWhere((index) => extents[index] !== 'kept', 'whole', 'partial'),
    partialSteps: stepsWhere((index) => extents[index] === 'partial', 'partial'),
    outdatedSteps: reasonsOf(parts, outdated),
    changedParams: [...changedParams],
    keptWithEarlierValues: changedParams.length === 0 ? [] : stepsWhere(keepsSuccess),
    keptApprovals: stepsWhere((index) => isApproval(parts, index) && keepsSuccess(index), 'keptApproval'),
    keptFailures: stepsWhere(keepsFailure, 'keptFailure'),
  };
}

function reasonsOf({ steps }: ChildrenEntry, outdated: ReadonlyMap<number, Outdated>): RetryPlan['outdatedSteps'] {
  return [...outdated].map(([index, { reason }]) => ({ step: (steps[index] as Step).name, reason }));
}

function isWaitStep({ steps }: ChildrenEntry, index: number): boolean {
  return steps[index]?.job.task.kind === 'wait';
}

function isApproval({ steps }: ChildrenEntry, index: number): boolean {
  return takesSignalOnly((steps[index] as Step).job.task);
}

function namesOf({ steps }: ChildrenEntry, indexes: readonly number[]): string[] {
  return indexes.map((index) => (steps[index] as Step).name);
}
