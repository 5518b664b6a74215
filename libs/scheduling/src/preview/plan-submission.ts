import {
  arrayTaskSpec,
  hasItems,
  isNested,
  isParent,
  isSchedulable,
  specToPlace,
  stepSpec,
  supportsFeature,
  timeoutText,
  workerFits,
} from '@synod/jobs';
import type { JobSpec, JobsView, Step, WaitTask, StartBlock, WorkerRecord } from '@synod/jobs';
import { missingNeeds } from '../explain/missing-needs.js';
import { refusalOfLaunchers } from '../explain/pod-reasons.js';
import { rejectionsText, searchWorkers } from '../explain/worker-search.js';
import type { WorkerSearch } from '../explain/worker-search.js';

/** The predicted outcome for one job or workflow step, if it were the only thing submitted now. */
export interface PlannedJob {
  readonly step: string;
  /** How many times the job would run. Undefined if that depends on the result of another step. */
  readonly runs: number | undefined;
  readonly outcome: 'starts' | 'waits' | 'refused';
  readonly message: string;
  /** Undefined for a `wait` step, which needs no worker. */
  readonly workers: WorkerSearch | undefined;
}

/** A job, or one step of a workflow, whose outcome is to be predicted. For a step, `whole` is the entire workflow. */
interface Subject {
  readonly whole: JobSpec;
  readonly spec: JobSpec;
  readonly indexes: readonly number[];
  /** The step, after the nested workflows that contain it. Empty for a job that is no workflow. */
  readonly path: readonly Step[];
}

/** Why a job, or one of its steps, is refused. */
export interface PlanRefusal {
  /** The index of the step at each level. Empty for a job that is no workflow. */
  readonly indexes: readonly number[];
  readonly description: string;
}

/**
 * Predicts what would happen to jobs if they were submitted. Jobs with the same requirements share one search for
 * suitable workers. The methods are generators, so that a caller can pause between jobs of a large submission.
 */
export class SubmissionPlan {
  private readonly workers: readonly WorkerRecord[];
  private readonly searches = new Map<string, WorkerSearch>();
  private readonly holdable = new Set<string>();

  constructor(private readonly view: Pick<JobsView, 'workers' | 'queue' | 'queueRoom' | 'queueKeys'>) {
    this.workers = view.workers();
  }

  /**
   * Yields one value for the job, or one per step of a workflow: the reason to refuse it, or undefined if it is
   * acceptable.
   */
  *refusals(spec: JobSpec): Generator<PlanRefusal | undefined> {
    for (const subject of subjectsOf(spec)) {
      const description = this.refusalOf(subject);
      yield description === undefined ? undefined : { indexes: subject.indexes, description };
    }
  }

  /** Yields the predicted outcome of the job, or of each of its steps. A nested workflow is replaced by its steps. */
  *outcomes(whole: JobSpec, nowMs: number): Generator<PlannedJob> {
    for (const subject of subjectsOf(whole)) {
      const { spec, path } = subject;
      const step = path.at(-1);
      if (spec.task.kind === 'wait') {
        yield plannedWait(path, spec.task);
        continue;
      }
      const key = keyOf(spec);
      const workers = this.searches.get(key) ?? searchWorkers(this.workers, attemptSpec(spec));
      this.searches.set(key, workers);
      const size = spec.broadcast ? this.openWorkers(spec) : (step?.items?.length ?? spec.array?.size ?? 1);
      const planned = { step: nameOf(path), runs: runsOf(path, size), workers };
      const refusal = this.refusalOf(subject);
      const wait = refusal ?? this.waitOf(subject, workers, nowMs);
      const atOnce = Math.min(size, workers.room, this.view.queueRoom(spec.queue), spec.array?.maxRunning || Infinity);
      if (wait !== undefined) yield { ...planned, outcome: refusal === undefined ? 'waits' : 'refused', message: wait };
      else yield { ...planned, outcome: 'starts', message: size === 1 ? 'at once' : `${atOnce} at once` };
    }
  }

  /**
   * Returns a refusal message if no known worker could run the job. Offline workers are considered too, because they
   * may come back.
   */
  private refusalOf({ spec }: Subject): string | undefined {
    if (!hasDemands(spec) || spec.waitForWorker) return undefined;
    const key = keyOf(spec);
    const needs = attemptSpec(spec);
    if (this.holdable.has(key) || this.workers.some((worker) => couldEverRun(worker, needs))) {
      this.holdable.add(key);
      return undefined;
    }
    const rejections = rejectionsText(this.workers, needs) || 'the cluster has none';
    const refusal = refusalOfLaunchers(this.workers, needs);
    const why = refusal === undefined ? rejections : `${rejections}; ${refusal}`;
    return `no worker could ever hold it (${why}): ${missingNeeds(this.workers, needs).remedy}, or let it wait for one with waitForWorker (--wait-for-worker)`;
  }

  private waitOf({ whole, spec, path }: Subject, { fitting, room }: WorkerSearch, nowMs: number): string | undefined {
    const { view, workers } = this;
    if (fitting === 0)
      return missingNeeds(
        workers.filter(({ state }) => state === 'online'),
        attemptSpec(spec),
      ).message;
    const needs = needsText(path);
    if (needs !== undefined) return needs;
    if ([whole, spec].some(({ delayMs, runAtMs = 0 }) => delayMs !== undefined || runAtMs > nowMs))
      return 'for its time';
    if (view.queue(spec.queue)?.jobsToReindex !== undefined) return `queue ${spec.queue} is applying new settings`;
    const block = view.queueKeys.block(spec.queue, spec.limitKey);
    if (block !== undefined && block.code !== 'clusterFrozen') return blockText(spec, block);
    return room === 0 ? 'no worker that fits has room' : undefined;
  }

  private openWorkers(spec: JobSpec): number {
    const needs = attemptSpec(spec);
    return this.workers.filter((it) => isSchedulable(it) && workerFits(it, needs)).length;
  }
}

/**
 * Whether the job or one of its steps uses resources, constraints or broadcast. Such a job is refused if no worker
 * could run it; other jobs just wait.
 */
export function hasDemands({ task, resources, constraints, broadcast }: JobSpec): boolean {
  if (task.kind === 'workflow') return task.steps.some(({ job }) => hasDemands(job));
  return (resources ?? constraints ?? broadcast) !== undefined;
}

/**
 * Says which steps a step waits for, and its condition. An inner step that needs none waits with its nested workflow.
 * Returns undefined if no step on the path needs another.
 */
function needsText(path: readonly Step[]): string | undefined {
  const step = path.findLast(({ needs }) => Object.keys(needs).length > 0);
  if (step === undefined) return undefined;
  const { needs, when } = step;
  const names = Object.keys(needs);
  const condition = when === undefined ? '' : `, and runs if ${when}`;
  return `for ${names.length > 5 ? `${names.length} steps` : names.join(', ')}${condition}`;
}

function plannedWait(path: readonly Step[], { timeoutMs }: WaitTask): PlannedJob {
  const needs = needsText(path);
  const limit = timeoutMs === 0 ? '' : `, at most ${timeoutText(timeoutMs)}`;
  const signal = `for a signal${limit}: synod job signal ID.${nameOf(path)}`;
  const message = needs === undefined ? signal : `${needs}; then ${signal}`;
  return { step: nameOf(path), runs: runsOf(path, 1), outcome: 'waits', message, workers: undefined };
}

/** Returns a name such as `each.INDEX.load`. */
function nameOf(path: readonly Step[]): string {
  return path.map((step) => (isNested(step) && hasItems(step) ? `${step.name}.INDEX` : step.name)).join('.');
}

/** `size` is how often the step runs in one run of its own workflow. */
function runsOf(path: readonly Step[], size: number): number | undefined {
  if (path.some(({ forEach }) => forEach !== undefined)) return undefined;
  return path.slice(0, -1).reduce((runs, { items }) => runs * (items?.length ?? 1), size);
}

function* subjectsOf(
  whole: JobSpec,
  outer: Subject = { whole, spec: whole, indexes: [], path: [] },
): Generator<Subject> {
  const { spec, indexes, path } = outer;
  if (spec.task.kind !== 'workflow') {
    yield outer;
    return;
  }
  for (const [index, step] of spec.task.steps.entries()) {
    yield* subjectsOf(whole, {
      whole,
      spec: stepSpec(spec, step),
      indexes: [...indexes, index],
      path: [...path, step],
    });
  }
}

function attemptSpec(spec: JobSpec): JobSpec {
  return specToPlace({ spec: isParent(spec) ? arrayTaskSpec(spec) : spec });
}

function keyOf(spec: JobSpec): string {
  const { task, queue, workerLabels, resources, constraints } = attemptSpec(spec);
  return JSON.stringify([
    task.kind,
    task.kind === 'handler' && task.handler,
    queue,
    workerLabels,
    resources,
    constraints,
  ]);
}

/** A worker that lists only some of its handlers for now may have the job's handler too. */
function couldEverRun(worker: WorkerRecord, needs: JobSpec): boolean {
  const { task } = needs;
  const mayHaveHandler = task.kind === 'handler' && supportsFeature(worker.labels, 'moreHandlers');
  return workerFits(mayHaveHandler ? { ...worker, handlers: [task.handler] } : worker, needs);
}

function blockText({ queue, limitKey }: JobSpec, { code, limit }: StartBlock): string {
  const limiter = limit === undefined ? `queue ${queue}` : `limit ${limit}`;
  const state = code.endsWith('Paused') ? 'paused' : 'at its limit';
  return code.startsWith('key') ? `the limit key ${limitKey} is ${state} in ${limiter}` : `${limiter} is ${state}`;
}
