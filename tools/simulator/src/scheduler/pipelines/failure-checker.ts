import { isDeepStrictEqual } from 'node:util';
import { fencingTokenToString } from '@synod/contracts';
import type { JobEvent } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { JobProcess } from '../workers/process-table.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { ChildJob, PipelineRun, PipelineRuns } from './pipeline-runs.js';

const RULES = {
  allowed: 'an allowed failure never fails its workflow',
  fatal: 'a failure that is not allowed always fails its workflow',
  starts: 'a step starts only after the steps that it needs have succeeded or were allowed to fail',
  items: 'a step has a job for each of its items, and succeeds if one did and the others were allowed to fail',
  inputs: 'a later step gets exactly the results of the steps and items that succeeded',
} as const;

/** What a process must be given. A result that is undefined must be missing. */
interface Inputs {
  readonly results: Readonly<Record<string, unknown>>;
  readonly item: unknown;
}

/**
 * Checks `allowFailure` in the pipelines against "Allowed failures" in docs/reference/workflows.md. Their steps have
 * only plain `needs`, so none is skipped.
 */
export class FailureChecker {
  /** The jobs of steps that have ended with failures that were allowed. */
  private readonly allowed = new Set<ChildJob>();
  /** The runs in which a cancellation, or a day that held it back, may have ended a step that had no job, which causes no event. */
  private readonly interrupted = new Set<string>();
  private readonly inputsByToken = new Map<string, Inputs>();

  constructor(
    private readonly model: PipelineRuns,
    private readonly count: CountEvent,
    private readonly mayBeHeldBack: (runId: string) => boolean,
  ) {}

  beginEntry({ commands }: ObservedEntry): void {
    for (const { body } of commands) {
      if (body.type === 'cancelJob' && body.part !== undefined) this.interrupted.add(body.jobId);
    }
    for (const { jobId, state } of this.model.runs.values()) {
      if (state === undefined && this.mayBeHeldBack(jobId)) this.interrupted.add(jobId);
    }
  }

  follow(event: JobEvent): void {
    if (!('jobId' in event)) return;
    const run = this.model.runs.get(event.jobId);
    if (run !== undefined && event.type === 'cancelRequested') this.interrupted.add(run.jobId);
    if (run !== undefined && event.type === 'jobFinished') this.checkRun(run);
    const job = this.model.children.get(event.jobId);
    if (job === undefined) return;
    if (event.type === 'attemptAssigned')
      this.inputsByToken.set(fencingTokenToString(event.fencingToken), inputsOf(job));
    if (job.item !== undefined) return;
    if (event.type === 'jobSubmitted') this.checkStart(job);
    if (event.type === 'jobFinished') this.endStep(job);
  }

  processStarted({ jobId, fencingToken, given }: JobProcess): void {
    const inputs = this.inputsByToken.get(fencingToken);
    if (inputs === undefined) return;
    const expect = (name: string, text: string | undefined, expected: unknown): void => {
      const actual: unknown = typeof expected === 'object' && text !== undefined ? JSON.parse(text) : text;
      if (isDeepStrictEqual(actual, expected)) return;
      throw new Violation(RULES.inputs, `${jobId} got ${text} as ${name}, and not ${JSON.stringify(expected)}`);
    };
    expect('its item', given?.env['SYNOD_ITEM'], inputs.item);
    for (const [name, result] of Object.entries(inputs.results)) expect(name, given?.results?.[name], result);
    const lists = Object.values(inputs.results).filter((result) => Array.isArray(result));
    if (lists.some((list) => list.includes(null))) this.count('stepGotPartialResults');
  }

  private checkStart({ jobId, run, step }: ChildJob): void {
    const unmet = Object.keys(step.needs).find((name) => !this.isSatisfied(run.stepJobs.get(name)));
    if (unmet !== undefined) throw new Violation(RULES.starts, `${jobId} of ${run.jobId} needs ${unmet}`);
  }

  private endStep(job: ChildJob): void {
    const { run, step, state } = job;
    const items = itemsOf(job);
    // What a stop cuts short is never allowed. Cancelling a step without items is a way to go on without it.
    if (run.isCancelled || (items !== undefined && job.isCancelled)) return;
    if (items !== undefined) return this.endStepWithItems(job, items);
    if (state === 'succeeded' || !step.allowFailure) return;
    this.allowed.add(job);
    this.count(step.job.task.kind === 'wait' ? 'allowedFailure wait' : 'allowedFailure step');
  }

  private endStepWithItems(job: ChildJob, items: ReadonlyMap<number, unknown>): void {
    const { jobId, step, state } = job;
    const { size } = items;
    const succeeded = job.items.filter((item, index) => items.has(index) && item.state === 'succeeded').length;
    const unsuccessful = size - succeeded;
    const isAllowed = step.allowFailure === true && unsuccessful < (step.job.array?.maxFailed || Infinity);
    const mustSucceed = unsuccessful === 0 || (isAllowed && succeeded > 0);
    const hasExtraItem = job.items.some((item, index) => !items.has(index) && item.jobId > jobId);
    if (hasExtraItem || mustSucceed !== (state === 'succeeded')) {
      throw new Violation(RULES.items, `${jobId} is ${state}, and ${succeeded} of ${size} items succeeded`);
    }
    if (unsuccessful === 0 || !isAllowed) return;
    this.allowed.add(job);
    this.count('allowedFailure item');
  }

  private checkRun(run: PipelineRun): void {
    const { jobId, state, steps, stepJobs } = run;
    const jobs = [...stepJobs.values()];
    if (state === 'succeeded') {
      const unmet = steps.find(({ name }) => !this.isSatisfied(stepJobs.get(name)));
      if (unmet !== undefined) throw new Violation(RULES.fatal, `${jobId} succeeded without ${unmet.name}`);
      if (jobs.some((job) => this.allowed.has(job))) this.count('runSucceededWithFailures');
    } else if (!this.interrupted.has(jobId)) {
      if (jobs.every((job) => this.isSatisfied(job))) throw new Violation(RULES.allowed, `${jobId} is ${state}`);
      this.count('runFailedByStep');
    }
  }

  private isSatisfied(job: ChildJob | undefined): boolean {
    return job !== undefined && (job.state === 'succeeded' || this.allowed.has(job));
  }
}

/** Returns a loop's items by index, without those that failed in the step it loops over. Undefined for other steps. */
function itemsOf({ run, step }: ChildJob): ReadonlyMap<number, unknown> | undefined {
  const source = step.forEach === undefined ? undefined : run.stepJobs.get(step.forEach);
  if (source === undefined) return step.items && new Map(step.items.entries());
  return new Map(source.items.flatMap(({ state, result }, index) => (state === 'succeeded' ? [[index, result]] : [])));
}

function inputsOf(job: ChildJob): Inputs {
  const results: Record<string, unknown> = {};
  for (const name of Object.keys(job.step.needs)) {
    const needed = job.run.stepJobs.get(name) as ChildJob;
    const byIndex = itemsOf(needed);
    const items = byIndex && [...byIndex];
    results[name] = items === undefined ? needed.result : items.map(([index]) => needed.items[index]?.result ?? null);
    const outcomes = items?.map(([index, item]) => ({ index, item, state: needed.items[index]?.state }));
    results[`${name}.outcomes`] = needed.step.allowFailure ? outcomes : undefined;
  }
  return { results, item: job.item === undefined ? undefined : itemsOf(job)?.get(job.item) };
}
