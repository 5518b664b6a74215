import { refuseSurplus } from '../arguments/check-arguments.js';
import { settingsOf } from '../arguments/settings.js';
import type { SynodClient } from '../client.js';
import { fieldNamesOf, fieldsOf, invalid } from '../convert/checks.js';
import type { JobOptions, StepSpec, WaitTaskSpec, WorkflowTaskSpec } from '../generated/api-types.js';
import { JOB_OPTION_NAMES, mergedOptions, snapshotOf } from '../submit/job-options.js';
import { JobFailedError } from '../jobs/job-result.js';
import type { JobSpec, NeededEnd, ParameterValue } from '../types.js';
import { inputText } from '../values/write-json.js';
import type { HandlerContext } from '../worker/handlers/context.js';
import { withNesting, type Nesting } from './nested-step.js';
import { refuseMistakes, type BuiltStep, type IgnoredKey } from './step-mistakes.js';
import { resultOfStep } from './step-result.js';

export type { IgnoredKey } from './step-mistakes.js';

type Names<Results> = keyof Results & string;

/**
 * The union of the dotted property paths in `Value`, such as `a.b`, that lead to a property of type `Wanted`. Paths are
 * at most three levels deep. If `Value` is `unknown`, any path is allowed.
 */
type PathsTo<Wanted, Value, Path extends string, Depth extends readonly 0[] = []> = unknown extends Value
  ? Path | `${Path}.${string}`
  : (Value extends Wanted ? Path : never) | PathsInside<Wanted, Value, Path, Depth>;

type PathsInside<Wanted, Value, Path extends string, Depth extends readonly 0[]> = Value extends readonly unknown[]
  ? PathsTo<Wanted, number, `${Path}.length`>
  : Value extends object
    ? Depth['length'] extends 3
      ? `${Path}.${string}`
      : { [Key in Names<Value>]: PathsTo<Wanted, Value[Key], `${Path}.${Key}`, [...Depth, 0]> }[Names<Value>]
    : never;

type ResultPath<Results, Wanted> = { [Name in Names<Results>]: PathsTo<Wanted, Results[Name], Name> }[Names<Results>];

/** The path of a parameter. Its name and type are checked when the workflow is submitted. */
type ParameterPath<Results> = 'params' extends Names<Results> ? never : `params.${string}`;

type Comparison<Results> =
  | `${ResultPath<Results, string | number | boolean> | ParameterPath<Results>} ${'==' | '!='} ${string}`
  | `${ResultPath<Results, number> | ParameterPath<Results>} ${'<' | '<=' | '>' | '>='} ${number}`;

/** A step's dependencies and conditions. Step names and result paths are type-checked against the earlier steps. */
export interface StepOptions<Results> {
  /** What the step is for, in any language. It becomes the description of the step's job. */
  readonly description?: string;
  readonly needs?: readonly Names<Results>[] | { readonly [Name in Names<Results>]?: NeededEnd };
  /**
   * Comparisons, combined with `and`, `or`, `not` and parentheses. Only a leading comparison is type-checked. The right
   * side is a fixed value, and needs quotes if it looks like a path.
   */
  readonly when?:
    | Comparison<Results>
    | `${Comparison<Results>} ${'and' | 'or'} ${string}`
    | `not ${string}`
    | `${'not' | ''}(${string}`;
  /**
   * Runs the step's job once for each item of a list. Give the list itself, or the path to a list in an earlier step's
   * result or in a parameter. Items that aren't strings are passed to the job as JSON.
   */
  readonly forEach?: ResultPath<Results, readonly unknown[] | string> | ParameterPath<Results> | readonly unknown[];
  /**
   * Runs the step also after the workflow was cancelled or timed out. The steps that `needs` gives as a list then only
   * have to finish, with any outcome. Give it `needs`, or `needs: []` if it is meant to run first.
   */
  readonly always?: boolean;
  /**
   * Lets the workflow go on and succeed although the step fails. If the step runs once for each item, this applies to
   * each item, and the step's result has `null` for those that failed. See {@link Workflow.outcomesIn}.
   */
  readonly allowFailure?: boolean;
  /** The keys that are meant as they stand, although the builder would refuse them as mistakes. */
  readonly ignore?: readonly IgnoredKey[];
}

/** The options of a step that is a workflow. `Inner` has the results of that workflow's steps. */
export interface NestedStepOptions<Results, Inner> extends StepOptions<Results> {
  /**
   * Gives the nested workflow's parameters their values. A string is a path into the step's item, a parameter of this
   * workflow or an earlier result, such as `item.name`. A constant is written `{ value: 'full' }`.
   */
  readonly with?: Readonly<
    Record<
      string,
      | 'item'
      | `item.${string}`
      | ParameterPath<Results>
      | ResultPath<Results, unknown>
      | { readonly value: ParameterValue }
    >
  >;
  /** The inner step whose result and outputs the step returns. Without it, the step has no result. */
  readonly result?: Names<Inner>;
  /** With `forEach`, how many items run at once. */
  readonly maxRunning?: number;
}

/** How one item of a step with `allowFailure` has ended. */
export interface ItemOutcome {
  /** The item's position, also in the step's result. */
  readonly index: number;
  /** The item of a `forEach`, or the worker of a broadcast. Absent in an array, and if the item was skipped. */
  readonly item?: string;
  readonly state: 'succeeded' | 'failed' | 'cancelled' | 'skipped';
}

type OneResult<Spec> = Spec extends { readonly '~result'?: infer Result } ? Result : unknown;
type Repeats = { readonly forEach: unknown } | { readonly array: unknown } | { readonly broadcast: true };
type MaySkip = { readonly when: unknown } | { readonly needs: Readonly<Record<string, unknown>> };
type IfMayFail<Options, Missing> = Options extends { readonly allowFailure: true } ? Missing : never;
type StepResult<Spec, Options> =
  | (Spec & Options extends Repeats
      ? readonly (OneResult<Spec> | IfMayFail<Options, null>)[]
      : OneResult<Spec> | IfMayFail<Options, undefined>)
  | (Options extends MaySkip ? undefined : never);

type InnerResult<Inner, Options> = Options extends { readonly result: infer Name extends keyof Inner }
  ? Inner[Name]
  : undefined;
/** A list of results is JSON, so an item without a result is `null`. */
type InList<Result> = Result extends undefined | void ? null : Result;
type NestedJob<Inner, Options> = {
  readonly '~result': Options extends Repeats ? InList<InnerResult<Inner, Options>> : InnerResult<Inner, Options>;
};

/** The options of a workflow as a whole, and the environment that the commands of its steps inherit. */
export interface WorkflowOptions extends JobOptions, Omit<WorkflowTaskSpec, 'steps' | 'paramPaths' | 'result'> {}

const STEP_OPTION_NAMES = [...fieldNamesOf('Step'), 'ignore', 'with', 'result', 'maxRunning'];

/** An immutable workflow builder. Each call to `step` returns a new builder. */
export class Workflow<Results = object> {
  constructor(
    private readonly options: WorkflowOptions,
    private readonly steps: readonly BuiltStep[],
  ) {}

  /**
   * Returns the workflow with one more step, which runs the workflow `inner` and holds no worker. The options of `inner`,
   * such as its timeout, apply to the step. The step's result has the type of the inner step that `result` names.
   */
  step<Name extends string, Inner, const Options extends NestedStepOptions<Results, Inner> = object>(
    name: Name,
    inner: Workflow<Inner>,
    options?: Options,
  ): Workflow<Results & { readonly [Key in Name]: StepResult<NestedJob<Inner, Options>, Options> }>;
  /** Returns the workflow with one more step. For a job from `defineHandler`, the step's result type is inferred. */
  step<Name extends string, Spec extends JobSpec, const Options extends StepOptions<Results> = object>(
    name: Name,
    job: Spec,
    options?: Options,
  ): Workflow<Results & { readonly [Key in Name]: StepResult<Spec, Options> }>;
  step(name: string, job: JobSpec | Builder, options?: PlainOptions & Nesting, surplus?: unknown): unknown {
    refuseSurplus('step', 3, surplus);
    const {
      with: sources,
      result,
      maxRunning,
      ...stepOptions
    } = settingsOf(options ?? {}, 'options', STEP_OPTION_NAMES);
    const spec = isBuilder(job) ? job.job() : snapshotOf(fieldsOf('JobSpec', job, 'job'));
    const step = stepOf(name, withNesting(name, spec, { with: sources, result, maxRunning }), stepOptions);
    return new Workflow(this.options, [...this.steps, step]);
  }

  /**
   * Returns the workflow as a job spec, for `submit`, `plan` or a schedule.
   * @throws SynodClientError `invalidArgument` for a step that would certainly lose work, or do it wrongly
   */
  job(options?: WorkflowOptions): JobSpec {
    const { env, cwd, secrets, secretEnv, files, image, ...jobOptions } = mergedOptions(this.options, options);
    const inherited = { env, cwd, secrets, secretEnv, files, image };
    const given = Object.entries(inherited).filter(([, value]) => value !== undefined);
    refuseMistakes(this.steps, jobOptions.onFailure);
    const steps = this.steps.map(({ ignore: _ignore, ...step }): StepSpec => ({ ...step, needs: step.needs ?? {} }));
    return { ...jobOptions, workflow: { ...Object.fromEntries(given), steps } };
  }

  /** Returns the typed results of earlier steps. Call it in a step's handler, with the handler's context. */
  resultsIn({ results }: Pick<HandlerContext, 'results'>): Partial<Results> {
    return results as Partial<Results>;
  }

  /**
   * Returns how each item of an earlier step with `allowFailure` has ended, in the order of that step's result. Returns
   * undefined for any other step, and for one that was skipped.
   */
  outcomesIn({ results }: Pick<HandlerContext, 'results'>, name: Names<Results>): readonly ItemOutcome[] | undefined {
    return results[`${name}.outcomes`] as readonly ItemOutcome[] | undefined;
  }

  /**
   * Waits for one step of a submitted workflow, and returns its result. The result is a list if the step ran once per
   * item, with `null` for the items that were allowed to fail, and without the skipped ones. It is undefined if the
   * step was skipped. For a step of a nested workflow, call that workflow's `result` with an id such as `ID.each.2`.
   * @throws JobFailedError if the step failed or was cancelled
   */
  async result<Name extends Names<Results>>(
    client: Pick<SynodClient, 'wait' | 'list'>,
    jobId: string,
    name: Name,
  ): Promise<Results[Name]> {
    const step = await client.wait(`${jobId}.${name}`);
    if (step.skipped) return undefined as Results[Name];
    if (step.state !== 'succeeded') throw new JobFailedError(step);
    return (await resultOfStep(client, step)) as Results[Name];
  }
}

type Builder = Pick<Workflow, 'job'>;

/** A program may hold two copies of this library, so `instanceof` could miss a builder. */
function isBuilder(job: JobSpec | Builder): job is Builder {
  return typeof (job as Partial<Builder> | undefined)?.job === 'function';
}

/** Starts building a workflow. `options` apply to the workflow as a whole. */
export function workflow(options: WorkflowOptions = {}): Workflow {
  return new Workflow(snapshotOf(settingsOf(options, 'options', JOB_OPTION_NAMES)), []);
}

/**
 * Returns the job of a step that waits for {@link SynodClient.signal}. `Data` is the type of the signal's data, which
 * becomes the step's result. It is not checked at run time.
 */
export function waitForSignal<Data = unknown>(wait: WaitTaskSpec = {}): JobSpec & { readonly '~result'?: Data } {
  return { wait };
}

/** The result of a step that has waited for the run of a schedule. */
export interface RunWaitResult {
  readonly schedule: string;
  /** The day that the step has waited for, such as `2026-12-20`. */
  readonly date: string;
  /** It is `first` if the step's own schedule had no run that early, and `overridden` after a signal. */
  readonly outcome: 'succeeded' | 'first' | 'overridden';
  /** The data of that signal, if it had any. */
  readonly data?: unknown;
}

/** The result of a step that has waited for a range of days. Its outcome is `first` if any of them was too early. */
export interface RangeWaitResult extends Omit<RunWaitResult, 'date'> {
  /** The earliest day of the range. */
  readonly firstDate: string;
  /** The latest day of the range. */
  readonly lastDate: string;
}

/**
 * Returns the job of a step that waits until a schedule's run has succeeded. That is the run for the same day as the
 * step's own run, or for `daysBefore` days earlier. With `throughDaysBefore`, the step waits for a range of days, such
 * as the last week for `{ daysBefore: 1, throughDaysBefore: 7 }`. Only a schedule's workflow can have such a step.
 */
export function waitForRun(
  schedule: string,
  options: Pick<WaitTaskSpec, 'daysBefore' | 'timeoutMs'> & { readonly throughDaysBefore: number },
): JobSpec & { readonly '~result'?: RangeWaitResult };
/** Returns the job of a step that waits until a schedule's run for one day has succeeded. */
export function waitForRun(
  schedule: string,
  options?: Pick<WaitTaskSpec, 'daysBefore' | 'timeoutMs'>,
): JobSpec & { readonly '~result'?: RunWaitResult };
export function waitForRun(schedule: string, options: WaitTaskSpec = {}): JobSpec {
  return { wait: { schedule, ...fieldsOf('WaitTask', options, 'options') } };
}

interface PlainOptions {
  readonly description?: string;
  readonly needs?: object;
  readonly when?: string;
  readonly forEach?: string | readonly unknown[];
  readonly always?: boolean;
  readonly allowFailure?: boolean;
  readonly ignore?: readonly IgnoredKey[];
}

function stepOf(name: string, job: JobSpec, { needs, forEach, ...rest }: PlainOptions): BuiltStep {
  const listedEnd: NeededEnd = rest.always ? 'finished' : 'succeeded';
  const ends = Array.isArray(needs)
    ? Object.fromEntries(needs.map((step: string) => [step, listedEnd]))
    : { ...settingsOf(needs ?? {}, 'needs') };
  const step = { ...rest, name, job, needs: needs ? (ends as Record<string, NeededEnd>) : undefined };
  if (forEach === undefined) return step;
  if (typeof forEach === 'string') return { ...step, forEach };
  if (!Array.isArray(forEach)) throw invalid('forEach', `of ${name} must be an array, or the path to a list`);
  if (forEach.length === 0) throw invalid('forEach', `of ${name} is empty: leave the step out`);
  return { ...step, items: Array.from(forEach, (item, index) => itemText(item, `${name}.forEach[${index}]`)) };
}

function itemText(item: unknown, field: string): string {
  return typeof item === 'string' ? item : inputText(item, field);
}
