import { ENUM_NAMES, type WireJobSpec, type WirePartsInput, type WireStep } from '@synod/wire';
import type { PartState } from '../generated/api-types.js';
import { allowedFailuresOf, allowsFailedItems, hasSucceeded } from './allowed-failures.js';
import { earlierSteps, nameOf, neededSteps, readItems, type NotRun } from './child-inputs.js';
import { EXPIRY_REASON } from './test-expiry.js';
import { hasFinished, hasStarted, type ChildPlace, type FinalState, type TestJob } from './test-job.js';
import { takeLimitKey } from './test-limit-keys.js';
import { testTime } from './test-time.js';

/** What workflows and arrays need from the store of jobs. */
export interface ChildJobs {
  add(spec: WireJobSpec): TestJob;
  /** Starts an attempt of a handler job. */
  start(jobId: string): void;
  /** Makes a step wait for the stopped handlers that it undoes, and returns whether it waits. */
  hold(child: TestJob): boolean;
  cancel(jobId: string, reason: string, force?: boolean): void;
  finish(jobId: string, state: FinalState): void;
}

/** How far an unfinished parent has come. With this, the end of one task needs no look at all other tasks of its array. */
interface Progress {
  readonly unfinished: Set<TestJob>;
  /** Those of the unfinished child jobs that have not started. */
  readonly waiting: Set<TestJob>;
  failed: number;
}

/** Runs the workflows and arrays of a test client, by the rules of a cluster. */
export class TestParents {
  private readonly progress = new Map<TestJob, Progress>();
  /** The parents to look at. A handler that doesn't await finishes at once, so recursion could get too deep. */
  private readonly changed = new Set<TestJob>();
  private isAdvancing = false;

  constructor(private readonly jobs: ChildJobs) {}

  /** Starts a workflow, an array, or a step that has `items`. An item that is undefined is skipped. */
  start(parent: TestJob, items?: readonly (string | undefined)[]): void {
    const { spec, job } = parent;
    Object.assign(job, { state: 'JOB_STATE_RUNNING', startedAtMs: testTime.wallMs() });
    parent.children = spec.workflow
      ? spec.workflow.steps.map((step, index) => this.addChild(stepSpec(spec, step), { parent, index, step }))
      : Array.from({ length: items?.length ?? spec.array?.size ?? 0 }, (_, index) =>
          this.addChild(taskSpec(spec), { parent, index, item: items?.[index] }),
        );
    this.progress.set(parent, { unfinished: new Set(parent.children), waiting: new Set(parent.children), failed: 0 });
    for (const child of parent.children) {
      if (items === undefined || child.place?.item !== undefined) continue;
      this.finishWithoutRunning(child, { state: 'skipped', reason: 'its item has no result in the earlier step' });
    }
    this.advance(parent);
  }

  childFinished(parent: TestJob, child: TestJob): void {
    const progress = this.progress.get(parent);
    if (progress === undefined) return;
    progress.unfinished.delete(child);
    progress.waiting.delete(child);
    if (stateOf(child) === 'failed') progress.failed += 1;
    this.advance(parent);
  }

  /** Starts or cancels the child jobs that are due, and finishes the parent after its last child. */
  advance(parent: TestJob): void {
    this.changed.add(parent);
    if (this.isAdvancing) return;
    this.isAdvancing = true;
    try {
      for (const next of this.changed) {
        this.changed.delete(next);
        const progress = this.progress.get(next);
        if (progress !== undefined) this.advanceOnce(next, progress);
      }
    } finally {
      this.isAdvancing = false;
    }
  }

  private addChild(spec: WireJobSpec, place: ChildPlace): TestJob {
    const child = this.jobs.add(spec);
    const part = place.step?.name ?? String(place.index);
    child.place = place;
    Object.assign(child.job, { state: 'JOB_STATE_WAITING', parent: place.parent.job.jobId, part });
    return child;
  }

  private advanceOnce(parent: TestJob, { unfinished, waiting, failed }: Progress): void {
    const { spec, job } = parent;
    const maxRunning = spec.array?.maxRunning || Infinity;
    const hasFailed = failed >= (spec.array?.maxFailed || Infinity);
    if (hasFailed) this.cancelChildren(parent, unfinished, `${job.jobId} has failed`);
    else if (job.cancelRequested) this.cancelChildren(parent, unfinished, `${job.jobId} was cancelled`);
    let running = unfinished.size - waiting.size;
    for (const child of waiting) {
      if (running >= maxRunning) break;
      running += 1;
      this.startIfDue(child);
      if (hasStarted(child)) waiting.delete(child);
    }
    if (unfinished.size > 0) return;
    this.progress.delete(parent);
    this.jobs.finish(job.jobId, finalStateOf(parent));
  }

  private cancelChildren({ isForced }: TestJob, children: Iterable<TestJob>, reason: string): void {
    for (const child of children) {
      const isCancelled = isForced ? child.isForced : child.job.cancelRequested;
      if (!isCancelled && !child.place?.step?.always) this.jobs.cancel(child.job.jobId, reason, isForced);
    }
  }

  private startIfDue(child: TestJob): void {
    if (!neededSteps(child).every(([needed]) => hasFinished(needed))) return;
    // A step that was cancelled before its turn may itself need a step that is still stopping.
    if (child.place?.step?.always && [...earlierSteps(child)].some((it) => it !== child && !hasFinished(it))) return;
    const { forEach = '', items = [] } = child.place?.step ?? {};
    const decision = decideByNeeds(child) ?? (forEach === '' ? items : readItems(child, forEach));
    if ('state' in decision) return this.finishWithoutRunning(child, decision);
    const problem = takeLimitKey(child);
    if (problem !== undefined) return this.finishWithoutRunning(child, { state: 'failed', reason: problem });
    if (this.jobs.hold(child)) return;
    if (forEach !== '' || items.length > 0) this.start(child, decision);
    else if (child.spec.array) this.start(child);
    else this.jobs.start(child.job.jobId);
  }

  private finishWithoutRunning({ job }: TestJob, { state, reason }: NotRun): void {
    job.cancelReason = reason;
    if (state === 'skipped') job.skipped = true;
    this.jobs.finish(job.jobId, state === 'failed' ? 'JOB_STATE_FAILED' : 'JOB_STATE_CANCELLED');
  }
}

/** Returns the counts and the steps that the record of a workflow or an array shows. */
export function partsOf(parent: TestJob): WirePartsInput {
  const { spec, children = [] } = parent;
  const counts = { waiting: 0, ready: 0, running: 0, succeeded: 0, failed: 0, cancelled: 0, skipped: 0 };
  for (const child of children) counts[stateOf(child)] += 1;
  const steps = (spec.workflow ? children : []).map((step) => ({
    name: nameOf(step),
    state: ENUM_NAMES.PartState[stateOf(step)],
    needs: Object.fromEntries(neededSteps(step).map(([needed, end]) => [nameOf(needed), end])),
    jobId: step.job.jobId,
    reason: reasonOf(step),
    description: step.spec.description || undefined,
    allowedFailures: allowedFailuresOf(step) || undefined,
  }));
  const ofSteps = steps.reduce((sum, { allowedFailures = 0 }) => sum + allowedFailures, 0);
  const ofItems = hasSucceeded(parent) ? allowedFailuresOf(parent) : 0;
  const allowedFailures = ofSteps + ofItems || undefined;
  return { size: children.length, ...counts, failure: failureOf(parent), steps, allowedFailures };
}

function stepSpec(workflow: WireJobSpec, step: WireStep): WireJobSpec {
  const job = step.job as WireJobSpec;
  return {
    ...job,
    ...(step.description && { description: step.description }),
    priority: job.priority || workflow.priority,
    labels: { ...workflow.labels, ...job.labels },
  };
}

function taskSpec(array: WireJobSpec): WireJobSpec {
  return { ...array, array: null, onFailure: null, uniqueKey: '', uniqueForMs: '0' };
}

/** Cancelling takes precedence over skipping. Returns undefined if the step may run. */
function decideByNeeds(step: TestJob): NotRun | undefined {
  let skipped: NotRun | undefined;
  for (const [needed, end] of neededSteps(step)) {
    const name = nameOf(needed);
    const state = stateOf(needed);
    const didNotFail = state === 'succeeded' || state === 'skipped';
    if (allowedFailuresOf(needed) > 0) {
      if (end === 'ran' && !didNotFail) skipped ??= { state: 'skipped', reason: `${name} did not succeed` };
      continue;
    }
    if ((end === 'succeeded' || end === 'ran') && !didNotFail) {
      const what = state === 'failed' ? 'failed' : 'was cancelled';
      return { state: 'cancelled', reason: `it needs ${name}, which ${what}` };
    }
    if (end === 'failed' && didNotFail) skipped ??= { state: 'skipped', reason: `${name} did not fail` };
    if (end === 'ran' && state === 'skipped') skipped ??= { state: 'skipped', reason: `${name} was skipped` };
  }
  return skipped;
}

function stateOf(child: TestJob): PartState {
  const { state, skipped } = child.job;
  if (state === 'JOB_STATE_SUCCEEDED') return 'succeeded';
  if (state === 'JOB_STATE_FAILED' || state === 'JOB_STATE_EXPIRED') return 'failed';
  if (state === 'JOB_STATE_CANCELLED') return skipped ? 'skipped' : 'cancelled';
  return hasStarted(child) ? 'running' : 'waiting';
}

function finalStateOf(parent: TestJob): FinalState {
  const { job, children = [] } = parent;
  if (fatalFailures(parent).length === 0) return 'JOB_STATE_SUCCEEDED';
  if (allowsFailedItems(parent) && children.some(hasSucceeded)) return 'JOB_STATE_SUCCEEDED';
  return job.cancelRequested ? 'JOB_STATE_CANCELLED' : 'JOB_STATE_FAILED';
}

/** Returns the child jobs that failed or were cancelled, except for the steps that were allowed to. */
function fatalFailures({ children = [] }: TestJob): readonly TestJob[] {
  return children.filter((child) => ['failed', 'cancelled'].includes(stateOf(child)) && allowedFailuresOf(child) === 0);
}

function failureOf(parent: TestJob): string {
  const { spec, job, children = [] } = parent;
  if (job.state !== 'JOB_STATE_FAILED') return '';
  const fatal = fatalFailures(parent);
  const worst = fatal.some((child) => stateOf(child) === 'failed') ? 'failed' : 'cancelled';
  const culprits = fatal.filter((child) => stateOf(child) === worst);
  const [first] = culprits;
  if (!spec.workflow || first === undefined) return `${culprits.length} of ${children.length} ${worst}`;
  const reason = reasonOf(first);
  return `step ${nameOf(first)} ${worst}${reason === '' ? '' : `: ${reason}`}`;
}

function reasonOf(child: TestJob): string {
  const { job, children } = child;
  if (children && allowedFailuresOf(child) > 0) return `${allowedFailuresOf(child)} of ${children.length} items failed`;
  if (!hasFinished(child) || stateOf(child) === 'succeeded') return '';
  if (job.state === 'JOB_STATE_EXPIRED') return EXPIRY_REASON;
  return job.cancelReason || (children ? failureOf(child) : job.attempts.at(-1)?.message) || '';
}
