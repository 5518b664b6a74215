import { storedInputsOf } from '../../model/tables/jobs/stored-inputs.js';
import { specToPlace, withValuesNeeded } from '../../model/records/journals/journal-needs.js';
import { maxUnfinishedJobs, throttlesArrays } from '../backlog/limits.js';
import { createJob, beginJob } from '../../life-cycle/create-job.js';
import type { EntryContext } from '../../model/entry-context.js';
import {
  CHILD_REVISIONS_LEVEL,
  LARGE_BACKLOG_LEVEL,
  OUTDATED_RUNS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../../model/records/feature-levels.js';
import { scheduleIdOf } from '../../model/records/jobs/job-filter.js';
import type { JobSpec, Step } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { SharedSpec } from '../../model/storage/shared-specs.js';
import { inheritJournal } from '../durable-steps/inherit-journal.js';
import { workerFits } from '../../services/placement/worker-fit.js';
import { isSchedulable } from '../../model/records/workers/worker.js';
import { beginWait } from '../signals/wait-step.js';
import { parametersOfItem, withParameters } from './nested-parameters.js';
import { beginItems, resumeTasks } from './begin-items.js';
import { parameterPathsOf } from './step-paths.js';
import { decideStep, readUnitsOf } from './decide-step.js';
import { outerIdsBelow } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { budgetFor } from '../../model/entry-budget.js';
import type { WorkBudget } from '../../model/tables/backlog/work-budget.js';
import { arrayTaskSpec, pinnedSpec, stepSpec } from '../../model/records/workflows/child-specs.js';
import { hasItems } from '../../model/records/workflows/nesting.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { MAX_ITEMS } from '../../model/records/workflows/workflow.js';
import { beginRunWait, claimTurn } from '../run-waits/run-wait-step.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import { StepGate } from '../../services/used-days/step-gate.js';
import { forgetKeptJob } from '../../life-cycle/keep-jobs.js';
import { reserveAliases } from '../../life-cycle/aliases.js';
import { failParent } from '../../life-cycle/end-parent.js';
import { failJob } from '../../life-cycle/finish-job.js';
import { specCharge } from '../../model/storage/charges.js';
import { withFoundKey } from '../../services/parameters/limit-key-paths.js';
import { givePlacesBack, holdsPlace, mayGainPlace } from './item-places.js';
import { keyedItemsInOrder } from './keyed-item-order.js';

// The constants below affect what log commands do, and all replicas must apply a command in the same way. Changing one
// therefore needs a new feature level.

/**
 * The lower bound on the number of tasks that an array job keeps ready to run. An array aims to have as many ready
 * tasks as running tasks, but at least this many and at most `MAX_READY_TASKS`.
 */
const MIN_READY_TASKS = 256;
const MAX_READY_TASKS = 2_048;
/**
 * How many tasks of an array job are created up front, before any task is assigned to a worker. The other tasks are
 * created later. A low number keeps submissions fast, and saves memory while array jobs wait for workers.
 */
const INITIAL_TASKS = 32;
/**
 * The most jobs that one log entry creates before it postpones the creation of further child jobs. The limit keeps each
 * entry quick to apply.
 */
const MAX_JOBS_BEFORE_DEFERRING = 10_000;
/**
 * From feature level 10, the most workflow steps that get their jobs in one log entry. Each step has a spec of its own
 * to build and hash, so a step costs several times as much as a task of an array. Later entries create the other steps.
 */
export const MAX_STEPS_PER_ENTRY = 1_000;
/**
 * Limits the work of applying one log entry. Creating a workflow step's job may require reading the results of earlier
 * steps. After one entry has read this many characters of results, the creation of further child jobs is postponed.
 */
const MAX_READ_UNITS = 2 ** 19;
/** Collecting a step's stored inputs reads no text, so it is much faster than reading results of the same size. */
const VALUE_UNITS_PER_READ_UNIT = 32;
/**
 * Limits the memory that a workflow's running `forEach` steps use. Each such step copies its list of items from the
 * result of an earlier step. This is the maximum total length of those results, in characters. Above the limit, the
 * next `forEach` step waits until a running one finishes.
 */
const MAX_LOOP_UNITS = 2 ** 22;
/**
 * How long a parent job waits before it tries again to create child jobs. It has to wait when the cluster is at its
 * limit of unfinished jobs below feature level 12, when a broadcast job has no matching worker yet, or when its next
 * items wait for their keys.
 */
export const RETRY_INTERVAL_MS = 1_000;

/**
 * Starts the workflow steps whose dependencies have finished. A step that should run gets a child job. Any other step
 * is marked as skipped, cancelled or failed, and gets no job. A step stays as it is while an awaited day holds it back.
 */
export function createSteps(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const usesDays = state.featureLevel >= OUTDATED_RUNS_LEVEL && upstreamsOf(parent.spec).length > 0;
  const gate = usesDays ? new StepGate(state, entry, parent) : undefined;
  createDueSteps(state, entry, parent, gate);
  gate?.close();
}

function createDueSteps(state: JobsState, entry: EntryContext, parent: ParentEntry, gate: StepGate | undefined): void {
  const { parts, jobId } = parent;
  let loopUnits: number | undefined;
  while (canCreateChildOrDefer(state, entry, parent)) {
    const index = parts.dueStep();
    if (index === undefined) return;
    if (gate?.stillHolds(index)) {
      gate.holdBack(index);
      continue;
    }
    if (state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL && (entry.createdSteps ?? 0) >= MAX_STEPS_PER_ENTRY) {
      parts.resumeAtMs = entry.timeMs + 1;
      return;
    }
    const step = parts.steps[index] as Step;
    if (step.forEach !== undefined && (loopUnits ??= unitsOfLoops(parent)) > MAX_LOOP_UNITS) return;
    const units = readUnitsOf(parts, index, parent.spec.inputs);
    entry.readUnits = (entry.readUnits ?? 0) + units + Math.floor(parts.valueUnits / VALUE_UNITS_PER_READ_UNIT);
    const decision = decideStep(parts, index, state.featureLevel, parent.spec.inputs);
    if (decision.state !== 'ready') {
      const isAllowed = decision.state === 'failed' && step.allowFailure && !hasItems(step);
      if (isAllowed) parts.note(index, { allowedFailures: 1 });
      parts.end(index, decision.state, decision.reason);
      continue;
    }
    if (gate?.holds(index)) {
      gate.holdBack(index);
      continue;
    }
    if (!claimTurn(state, entry, parent)) return;
    gate?.noteCreated(index);
    if (step.forEach !== undefined) loopUnits = (loopUnits ?? 0) + units;
    const ofRun = forThisRun(state, parent, stepSpec(parent.spec, step));
    const defined = withFoundKey(withParameters(ofRun, decision.params), decision.key);
    const spec = state.specs.share(storedInputsOf(parts, index) ? withValuesNeeded(defined, true) : defined);
    const job = createChild(state, entry, parent, spec, { parent: jobId, index, step: step.name });
    entry.createdSteps = (entry.createdSteps ?? 0) + 1;
    parts.note(index, { jobId: job.jobId });
    beginItems(parts, index, job, decision, state.featureLevel);
    const { task } = step.job;
    if (task.kind !== 'wait') beginJob(state, entry, job);
    else if (task.schedule === undefined) beginWait(state, entry, parent, index, task);
    else beginRunWait(state, entry, parent, index, task);
  }
}

function unitsOfLoops({ parts, spec }: ParentEntry): number {
  const loops = [...parts.live.keys()].filter((index) => parts.steps[index]?.forEach !== undefined);
  return loops.reduce((sum, index) => sum + readUnitsOf(parts, index, spec.inputs), 0);
}

/**
 * Returns the spec for a new child job. If the parent job was retried manually, `expiresAtMs` is removed from the spec,
 * because a manual retry lifts a job's expiry time.
 */
function forThisRun(state: JobsState, parent: ParentEntry, spec: JobSpec): JobSpec {
  if (spec.expiresAtMs === undefined || !isRetried(state, parent)) return spec;
  const { expiresAtMs: _, ...lasting } = spec;
  return lasting;
}

/** Whether the workflow or array is part of a manual retry. A retry gives a nested workflow a new job. */
function isRetried(state: JobsState, { retriedAtMs, part, spec }: ParentEntry): boolean {
  if (part === undefined || spec.task.kind !== 'workflow') return retriedAtMs > 0;
  return isRetried(state, state.parents.of(part));
}

/** Starts the next items of a step that runs a workflow for each. Such an item is running as soon as it exists. */
export function createWorkflowItems(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec, jobId } = parent;
  const step = state.parents.stepOf(parent) as Step;
  const maxLive = spec.array?.maxRunning || Infinity;
  while (parts.live.size < maxLive && canCreateChildOrDefer(state, entry, parent)) {
    // The step advances again when one of its items ends.
    if (parts.live.size > 0 && throttlesArrays(state, parent)) return;
    const index = parts.states.firstWaiting();
    const item = parts.items[index] ?? '';
    entry.readUnits = (entry.readUnits ?? 0) + item.length * parameterPathsOf(step).length;
    const given = parametersOfItem(step, spec.inputs, item);
    const itemSpec = withParameters(arrayTaskSpec(spec), 'params' in given ? given.params : []);
    const job = createChild(state, entry, parent, state.specs.share(itemSpec), { parent: jobId, index });
    resumeTasks(parts, index, job);
    if ('params' in given) beginJob(state, entry, job);
    else failJob(state, entry, job, given.reason);
  }
}

/**
 * Creates the next jobs of a step whose items have keys of their own. The step has no window of ready items, because
 * the queue can take turns only among the keys that it sees. An item without a usable key fails.
 */
export function createKeyedItems(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec, jobId } = parent;
  // While the queue is re-indexed, it doesn't know which keys are paused or have room.
  if (state.queues.find(spec.queue)?.unindexed !== undefined) {
    if (parts.states.counts.waiting + parts.live.size > 0) tryAgainLater(entry, parent);
    return;
  }
  let places = givePlacesBack(state, entry, parent);
  const taskSpec = forThisRun(state, parent, arrayTaskSpec(spec));
  const items = keyedItemsInOrder(state, parent);
  while (places > 0 && canCreateChildOrDefer(state, entry, parent)) {
    const hasReadyItem = parts.states.counts.ready > 0;
    // A ready item may wait for its key for days, so a timer checks whether the backlog has room again.
    if (hasReadyItem && throttlesArrays(state, parent)) return tryAgainLater(entry, parent);
    const next = items.next();
    if (next.done) return next.value ? tryAgainLater(entry, parent) : undefined;
    const { index, key } = next.value;
    // Each item has a spec of its own to hash, which counts like reading a result of that size.
    entry.readUnits = (entry.readUnits ?? 0) + specCharge(taskSpec);
    const shared = state.specs.share(withFoundKey(taskSpec, key));
    const job = createChild(state, entry, parent, shared, { parent: jobId, index });
    if ('problem' in key) failJob(state, entry, job, key.problem);
    else beginJob(state, entry, job);
    if (parts.live.has(index) && holdsPlace(state, parent, job)) places -= 1;
  }
  if (places <= 0 && mayGainPlace(state, parent)) tryAgainLater(entry, parent);
}

function tryAgainLater({ timeMs }: EntryContext, { parts }: ParentEntry): void {
  parts.resumeAtMs = timeMs + RETRY_INTERVAL_MS;
}

/** Creates the next child jobs (tasks) of an array job, or of a broadcast job, which runs one task on each worker. */
export function createArrayTasks(state: JobsState, entry: EntryContext, parent: ParentEntry): void {
  const { parts, spec, jobId } = parent;
  if (spec.broadcast && parts.items.length === 0) findWorkers(state, entry, parent);
  const { counts } = parts.states;
  const maxLive = spec.array?.maxRunning || Infinity;
  const maxReady = spec.broadcast ? Infinity : wantedReady(spec, parts);
  while (parts.live.size < maxLive && counts.ready < maxReady && canCreateChildOrDefer(state, entry, parent)) {
    if (counts.ready > 0 && throttlesArrays(state, parent)) {
      // The array advances again when a ready task is assigned or ends. Suspended tasks may do neither for days.
      if (counts.ready === parts.suspended.size) parts.resumeAtMs = entry.timeMs + RETRY_INTERVAL_MS;
      return;
    }
    const index = parts.states.firstWaiting();
    const workerId = spec.broadcast && parts.items[index];
    parts.arrayTaskSpec ??= state.specs.share(forThisRun(state, parent, arrayTaskSpec(spec)));
    const shared =
      workerId === undefined ? parts.arrayTaskSpec : state.specs.share(pinnedSpec(parts.arrayTaskSpec.spec, workerId));
    const place: ChildPlace =
      parts.states.size > MAX_ITEMS ? { parent: jobId, index, quiet: true } : { parent: jobId, index };
    const job = createChild(state, entry, parent, shared, place);
    beginJob(state, entry, job);
    if (workerId !== undefined && state.workers.get(workerId)?.state !== 'online')
      failJob(state, entry, job, gone(workerId));
  }
}

function wantedReady({ poll }: JobSpec, { states, suspended }: ChildrenEntry): number {
  const { waiting, ready, running, skipped } = states.counts;
  // Tasks count as ready between their checks. They must not keep the later items of a list from being checked.
  if (poll !== undefined) return MAX_ITEMS;
  if (waiting + ready + skipped === states.size && suspended.size === 0) return INITIAL_TASKS;
  // Suspended tasks count as ready too, and may sleep for days.
  return suspended.size + Math.min(MAX_READY_TASKS, Math.max(MIN_READY_TASKS, running));
}

/**
 * Fails the broadcast tasks that belong to a worker that has gone offline. A broadcast job runs one task on each
 * worker, so no other worker can run these tasks. Call this only when the worker has no active attempts. Returns false
 * if the budget was spent before all had failed.
 */
export function failBroadcastsTo(state: JobsState, entry: EntryContext, workerId: string, budget: WorkBudget): boolean {
  const pinned = [...state.parents.broadcasts].flatMap(
    ({ parts }) => parts.live.get(parts.items.indexOf(workerId)) ?? [],
  );
  pinned.sort((left, right) => (isOlder(left, right) ? -1 : 1));
  for (const job of pinned) {
    if (budget.isSpent) return false;
    budget.spend(job, () => failJob(state, entry, job, gone(workerId)));
  }
  return true;
}

function gone(workerId: string): string {
  return `its worker ${workerId} is gone`;
}

function findWorkers(state: JobsState, entry: EntryContext, broadcast: ParentEntry): void {
  const { spec, parts } = broadcast;
  const needs = specToPlace({ spec: arrayTaskSpec(spec) });
  const hosts = state.workers.records().filter(({ launcher }) => launcher === undefined);
  const workers = hosts.filter((worker) => isSchedulable(worker) && workerFits(worker, needs));
  if (workers.length > 0) parts.setItems(workers.map(({ workerId }) => workerId));
  else if (spec.waitForWorker) parts.resumeAtMs = entry.timeMs + RETRY_INTERVAL_MS;
  else failParent(entry, broadcast, 'no worker that takes work matches it');
}

/**
 * Whether the parent job has a child left to create, and may create it now. If a limit forbids that for now, this also
 * sets the time at which the parent tries again.
 */
function canCreateChildOrDefer(state: JobsState, entry: EntryContext, { parts }: ParentEntry): boolean {
  if (parts.states.counts.waiting === 0) return false;
  const lacksRoom = state.featureLevel < LARGE_BACKLOG_LEVEL && state.unfinishedCount >= maxUnfinishedJobs(state);
  if (lacksRoom) parts.resumeAtMs = entry.timeMs + RETRY_INTERVAL_MS;
  else if (isEntryFull(state, entry)) parts.resumeAtMs = entry.timeMs + 1;
  return parts.resumeAtMs === 0;
}

function isEntryFull(state: JobsState, entry: EntryContext): boolean {
  return (
    entry.nextJobIndex >= MAX_JOBS_BEFORE_DEFERRING ||
    (entry.readUnits ?? 0) >= MAX_READ_UNITS ||
    budgetFor(state, entry, 'children').isSpent
  );
}

function createChild(
  state: JobsState,
  entry: EntryContext,
  parent: ParentEntry,
  spec: SharedSpec,
  place: ChildPlace,
): JobEntry {
  const { parts, submittedBy } = parent;
  const { lastRun: previous } = parts.noteOf(place.index);
  if (previous !== undefined) forgetKeptJob(state, entry, previous.jobId);
  const scheduleId = state.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL ? scheduleIdOf(parent) : undefined;
  const outerIds = outerIdsBelow(parent);
  const part = Object.assign({}, place, previous && { previous }, scheduleId ? { scheduleId } : undefined);
  if (outerIds !== undefined) Object.assign(part, { outerIds });
  const { principal, source } = submittedBy;
  const job = createJob(state, entry, spec, { principal, source, firing: undefined, part });
  if (spec.spec.alias !== undefined) reserveAliases(state, job);
  if (spec.spec.expiresAtMs !== undefined) job.postponedMs = parent.postponedMs;
  if (state.featureLevel >= CHILD_REVISIONS_LEVEL) job.revision = parent.revision;
  inheritJournal(state, entry, parent, place.index, job);
  budgetFor(state, entry, 'children').spendOn(job);
  parts.states.set(part.index, 'ready');
  parts.live.set(part.index, job);
  return job;
}
