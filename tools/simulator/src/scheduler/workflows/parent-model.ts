import type { JobSpec, Step } from '@synod/jobs';
import { CONDITIONS, FILES_PATH, valuesOf } from '../parameters/parameter-model.js';
import type { SimulatedResult } from './workflow-shapes.js';

/**
 * The state of a workflow step or array task. `due` means that its job should be created now. `open` means that it is
 * still waiting for an earlier step, or that its own job has not finished.
 */
export type Standing = 'open' | 'due' | 'succeeded' | 'failed' | 'cancelled' | 'skipped';

/**
 * An independent model of the rules for workflows and arrays, computed recursively from job events. It shares no code
 * with the state machine that it checks.
 */
export class ParentModel {
  readonly steps: ReadonlyMap<string, Step>;
  /**
   * The state of each child job whose state the model has determined so far, keyed by workflow step name or array
   * index.
   */
  readonly known = new Map<string, Standing>();
  /** The model of each child that has had a job with children: a step with `forEach`, or a nested workflow. */
  readonly inner = new Map<string, ParentModel>();
  /** For each `wait` step, the data of its latest signal. */
  readonly signalData = new Map<string, string>();
  cancelRequested = false;
  hasTimedOut = false;

  /** `size` is the number of array tasks. It is undefined for a broadcast or a workflow. */
  constructor(
    readonly spec: JobSpec,
    private readonly size: number | undefined,
    readonly parent?: ParentModel,
  ) {
    const steps = spec.task.kind === 'workflow' && size === undefined ? spec.task.steps : [];
    this.steps = new Map(steps.map((step) => [step.name, step]));
  }

  /** Whether this is a workflow that its timeout may still stop. */
  get mayTimeOut(): boolean {
    return this.steps.size > 0 && this.spec.startToCloseTimeoutMs > 0 && !this.isStopped;
  }

  /** Whether an item of a loop has succeeded, at any depth. */
  get hasSucceededItem(): boolean {
    if (this.steps.size === 0 && [...this.known.values()].includes('succeeded')) return true;
    return [...this.inner.values()].some(({ hasSucceededItem }) => hasSucceededItem);
  }

  get names(): readonly string[] {
    if (this.steps.size > 0) return [...this.steps.keys()];
    return this.size === undefined
      ? [...this.known.keys()]
      : Array.from({ length: this.size }, (_, index) => String(index));
  }

  /**
   * True if the workflow or array may create no more child jobs, because it was cancelled, has timed out, or
   * `maxFailed` of its child jobs have failed.
   */
  get isStopped(): boolean {
    const maxFailed = this.spec.array?.maxFailed ?? 0;
    return (
      this.cancelRequested ||
      this.hasTimedOut ||
      (maxFailed > 0 && [...this.known.values()].filter((it) => it === 'failed').length >= maxFailed)
    );
  }

  cancel(): void {
    this.cancelRequested = true;
    this.stop();
  }

  timeOut(): void {
    this.hasTimedOut = true;
    this.stop();
  }

  /** No step may start any more, except those with `always`. */
  private stop(): void {
    for (const { name, always } of this.steps.values()) {
      if (!always && !this.known.has(name)) this.known.set(name, 'cancelled');
    }
  }

  /** Whether a step that the step `name` depends on, directly or indirectly, has an unfinished job. */
  hasOpenUpstream(name: string): boolean {
    const upstream = new Set(Object.keys(this.steps.get(name)?.needs ?? {}));
    for (const step of upstream) for (const next of Object.keys(this.steps.get(step)?.needs ?? {})) upstream.add(next);
    return [...upstream].some((step) => this.known.get(step) === 'open');
  }

  standing(name: string): Standing {
    const step = this.steps.get(name);
    const standing = this.known.get(name) ?? (step === undefined ? 'due' : this.judge(step));
    if (standing === 'skipped' || standing === 'cancelled') this.known.set(name, standing);
    return standing;
  }

  /**
   * Called when the step `name` has ended. Finds the steps that depend on it, directly or indirectly, and can now never
   * run, and records their final state.
   */
  settleBehind(name: string): void {
    for (const step of this.steps.values()) {
      if (
        !(name in step.needs) ||
        !Object.keys(step.needs).every((needed) => this.known.has(needed)) ||
        this.known.has(step.name)
      )
        continue;
      this.standing(step.name);
      if (this.known.has(step.name)) this.settleBehind(step.name);
    }
  }

  /** Returns the result of a succeeded step, as JSON. */
  resultOf(name: string): string {
    const { job, forEach } = this.steps.get(name) as Step;
    const own = job.task.kind === 'wait' ? (this.signalData.get(name) ?? '') : resultOfJob(job);
    return forEach === undefined
      ? own
      : `[${this.read(forEach)
          .files.map(() => own)
          .join()}]`;
  }

  read(expression: string): SimulatedResult {
    if (expression === FILES_PATH) {
      return { rows: 0, files: JSON.parse(valuesOf(this.spec.inputs)['files'] ?? '') as string[] };
    }
    return JSON.parse(this.resultOf(stepIn(expression))) as SimulatedResult;
  }

  /**
   * Models a retry: failed and cancelled steps run again, and so do all steps that depend on them. If no step failed or
   * was cancelled, every step runs again. A step with `forEach` and a nested workflow keep their progress, unless
   * a step that they depend on runs again.
   */
  reopen(): void {
    this.cancelRequested = false;
    this.hasTimedOut = false;
    const again = new Set(this.names.filter((name) => isBad(this.standing(name))));
    if (again.size === 0) {
      this.known.clear();
      this.inner.clear();
    }
    for (const name of again) {
      this.known.delete(name);
      for (const step of this.steps.values()) {
        if (!(name in step.needs)) continue;
        again.add(step.name);
        this.inner.delete(step.name);
      }
    }
  }

  private judge({ needs, when, forEach }: Step): Standing {
    const wanted = Object.entries(needs);
    if (wanted.some(([name]) => ['open', 'due'].includes(this.standing(name)))) return 'open';
    if (wanted.some(([name, end]) => ['succeeded', 'ran'].includes(end) && isBad(this.standing(name))))
      return 'cancelled';
    if (wanted.some(([name, end]) => end === 'ran' && this.standing(name) === 'skipped')) return 'skipped';
    if (wanted.some(([name, end]) => end === 'failed' && !isBad(this.standing(name)))) return 'skipped';
    const onParameters = CONDITIONS[when ?? ''];
    if (onParameters !== undefined) return onParameters(valuesOf(this.spec.inputs)) ? 'due' : 'skipped';
    if (forEach === FILES_PATH) return 'due';
    const expression = when ?? forEach;
    if (expression !== undefined && this.standing(stepIn(expression)) !== 'succeeded') return 'skipped';
    return when === undefined || this.read(when).rows > 1 ? 'due' : 'skipped';
  }
}

export function isBad(standing: Standing): boolean {
  return standing === 'failed' || standing === 'cancelled';
}

function resultOfJob(job: JobSpec): string {
  const { task } = job;
  if (task.kind === 'exec') return task.args[3] ?? '';
  return task.kind === 'workflow' && task.result ? new ParentModel(job, undefined).resultOf(task.result) : '';
}

function stepIn(expression: string): string {
  return expression.slice(0, expression.indexOf('.'));
}
