import { isParent, childName } from '@synod/jobs';
import type { JobEvent, JobSpec, ChildPlace, SignalJob } from '@synod/jobs';
import { isBad, ParentModel } from './parent-model.js';
import type { JobProcess } from '../workers/process-table.js';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../../checkers/jobs/job-model.js';
import { isAcceptedSignal } from '../../checkers/observed-entry.js';
import type { ObservedCommand } from '../../checkers/observed-entry.js';
import type { ParameterChecker } from '../parameters/parameter-checker.js';

/** An attempt that currently has worker resources reserved, according to the replicated log. */
interface Holder {
  readonly workerId: string;
  readonly attempt: number;
  /** The GPUs given to the attempt. Empty until its process starts. */
  gpus: readonly string[];
}

/** Checks workflows and arrays against {@link ParentModel}, which knows the results of the simulated commands. */
export class WorkflowChecker implements LogChecker {
  /** The signals that `wait` steps have accepted. */
  readonly signals: SignalJob[] = [];
  private readonly parents = new Map<string, ParentModel>();
  private readonly specs = new Map<string, JobSpec>();
  /** For each job, the results of earlier steps that its process must receive. */
  private readonly owed = new Map<string, readonly (readonly [step: string, result: string])[]>();
  private readonly holders = new Map<string, Holder>();
  /** The number of each step's last finished attempt, by `WORKFLOW.STEP`. */
  private readonly attempts = new Map<string, number>();

  constructor(
    private readonly jobs: JobModel,
    private readonly parameters: ParameterChecker,
    private readonly count: CountEvent,
  ) {}

  /** Records the data of a signal that a `wait` step has accepted, as the step's result. */
  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type !== 'signalJob' || !isAcceptedSignal(reply)) return;
    const workflow = this.parents.get(body.jobId) as ParentModel;
    workflow.signalData.set(workflow.names[body.part] as string, body.data);
    this.signals.push(body);
  }

  learnEvent(event: JobEvent): void {
    if (!('jobId' in event)) return;
    const { type, jobId, part } = event;
    const parent = this.parents.get(jobId);
    if (type === 'jobSubmitted' && part !== undefined) this.childCreated(jobId, part);
    else if (type === 'jobSubmitted') this.submitted(jobId, this.jobs.get(jobId).spec);
    else if (type === 'attemptAssigned') this.assigned(jobId, event.workerId, event.attempt, part);
    else if (type === 'attemptFinished') this.attemptFinished(jobId, event.attempt, part);
    else if (type === 'jobFinished') this.finished(jobId, event.state, part);
    else if (type === 'cancelRequested') this.cancelRequested(jobId, part);
    else if (type === 'jobReopened' && parent !== undefined) {
      parent.reopen();
      this.count('parentRanAgain');
    }
  }

  /** Whether an item of one of the workflow's steps has succeeded. */
  hasSucceededItem(jobId: string): boolean {
    return this.parents.get(jobId)?.hasSucceededItem ?? false;
  }

  processStarted({ jobId, attempt, workerId, given }: JobProcess): void {
    for (const [step, result] of this.owed.get(jobId) ?? []) {
      expectThat(
        given?.results?.[step] === result,
        'a step is given the results that it needs',
        () => `${jobId}: ${step}`,
      );
    }
    const holder = this.holders.get(jobId);
    if (holder?.attempt !== attempt) return;
    holder.gpus = given?.env['SYNOD_GPUS']?.split(',') ?? [];
    const taken = [...this.holders.values()].flatMap((it) => (it.workerId === workerId ? it.gpus : []));
    const hasItsOwn =
      holder.gpus.length === (this.specs.get(jobId)?.resources?.['gpu'] ?? 0) && new Set(taken).size === taken.length;
    expectThat(hasItsOwn, 'an attempt has GPUs of its own', () => `${jobId} at ${workerId}: ${taken.join()}`);
  }

  private submitted(jobId: string, spec: JobSpec | undefined): void {
    if (spec === undefined || !isParent(spec)) return;
    this.parents.set(jobId, new ParentModel(this.parameters.withValues(jobId, spec), spec.array?.size));
  }

  /** A timeout has no event. It shows when the workflow cancels a step, or starts to clean up ahead of its other steps. */
  private cancelRequested(jobId: string, part: ChildPlace | undefined): void {
    const parent = part && this.parents.get(part.parent);
    if (parent?.mayTimeOut) parent.timeOut();
    this.parents.get(jobId)?.cancel();
  }

  private childCreated(jobId: string, part: ChildPlace): void {
    const parent = this.parents.get(part.parent) as ParentModel;
    const name = childName(part);
    const at = (): string => `${part.parent}.${name} is ${parent.standing(name)}`;
    const isCleanUp = parent.steps.get(name)?.always === true;
    if (isCleanUp && parent.mayTimeOut && parent.standing(name) === 'open') parent.timeOut();
    expectThat(parent.standing(name) === 'due', 'a part runs once, when its needs and its condition allow', at);
    expectThat(!parent.isStopped || isCleanUp, 'only clean-up begins after a cancellation or maxFailed', at);
    if (parent.isStopped) {
      expectThat(!parent.hasOpenUpstream(name), 'clean-up waits until the steps before it have stopped', at);
      this.count(parent.parent === undefined ? 'cleanedUpAfterCancellation' : 'innerStepCleanedUp');
    }
    parent.known.set(name, 'open');
    const { job = parent.spec, needs = {}, forEach } = parent.steps.get(name) ?? {};
    const succeeded = Object.keys(needs).filter((step) => parent.standing(step) === 'succeeded');
    const results = succeeded.map((step) => [step, parent.resultOf(step)] as const);
    this.owed.set(jobId, part.step === undefined ? (this.owed.get(part.parent) ?? []) : results);
    this.specs.set(jobId, job);
    if (forEach !== undefined) this.innerCreated(jobId, parent, name, job, parent.read(forEach).files.length);
    else if (job.task.kind === 'workflow') this.innerCreated(jobId, parent, name, withoutArray(job), undefined);
    this.count(forEach !== undefined ? 'stepLooped' : part.step === undefined ? 'indexMade' : 'stepMade');
  }

  /** Starts to track the items or steps of a child job. Those that succeeded before a retry must not run again. */
  private innerCreated(
    jobId: string,
    parent: ParentModel,
    name: string,
    spec: JobSpec,
    items: number | undefined,
  ): void {
    const inner = parent.inner.get(name) ?? new ParentModel(spec, items, parent);
    if (parent.inner.has(name)) inner.reopen();
    if ([...inner.known.values()].includes('succeeded'))
      this.count(items === undefined ? 'succeededInnerStepsKept' : 'succeededItemsKept');
    parent.inner.set(name, inner);
    this.parents.set(jobId, inner);
  }

  private finished(jobId: string, state: string, part: ChildPlace | undefined): void {
    const own = this.parents.get(jobId);
    if (own !== undefined) this.parentFinished(jobId, own, state);
    const parent = part && this.parents.get(part.parent);
    if (part === undefined || parent === undefined) return;
    parent.known.set(childName(part), state === 'succeeded' || state === 'cancelled' ? state : 'failed');
    // This outcome may cause later steps to be skipped. Mark those steps in the model now. Otherwise a later
    // cancellation of the workflow would make the model wrongly expect them to be cancelled.
    if (parent.steps.size > 0 && !parent.isStopped) parent.settleBehind(childName(part));
  }

  private parentFinished(jobId: string, parent: ParentModel, state: string): void {
    const { isStopped, names, known } = parent;
    // A cancelled workflow has marked its steps already, and must not leave out its clean-up steps.
    if (isStopped && parent.steps.size === 0) for (const name of names) known.set(name, known.get(name) ?? 'cancelled');
    const ends = names.map((name) => parent.standing(name));
    expectThat(
      !ends.includes('due') && !ends.includes('open'),
      'no part is left out',
      () => `${jobId}.${names[ends.indexOf('due')]}`,
    );
    const isComplete = !ends.some(isBad) && (ends.length > 0 || !parent.cancelRequested);
    const wanted = isComplete ? 'succeeded' : parent.cancelRequested && !parent.hasTimedOut ? 'cancelled' : 'failed';
    expectThat(state === wanted, 'a parent ends as its parts did', () => `${jobId} ${state}, not ${wanted}`);
    if (parent.hasTimedOut) this.count('workflowTimedOut');
    if (isStopped) this.count('restOfPartsCancelled');
    else if (ends.includes('cancelled')) this.count('stepCancelledByFailure');
    if (ends.includes('skipped')) this.count('stepSkipped');
  }

  private attemptFinished(jobId: string, attempt: number, part: ChildPlace | undefined): void {
    this.holders.delete(jobId);
    if (part?.step !== undefined) this.attempts.set(`${part.parent}.${part.step}`, attempt);
  }

  private assigned(jobId: string, workerId: string, attempt: number, part: ChildPlace | undefined): void {
    if (part?.step !== undefined && this.parents.get(part.parent)?.parent === undefined) {
      const step = `${part.parent}.${part.step}`;
      expectThat(
        attempt === (this.attempts.get(step) ?? 0) + 1,
        'the attempts of a step continue through a retry',
        () => step,
      );
    }
    const { resources, constraints } = this.specs.get(jobId) ?? {};
    // In this simulation, a job with constraints must run in zone `a`, which consists of the odd-numbered workers.
    expectThat(
      constraints === undefined || Number(workerId.slice(1)) % 2 === 1,
      'constraints are met',
      () => `${jobId} at ${workerId}`,
    );
    if (resources === undefined) return;
    this.holders.set(jobId, { workerId, attempt, gpus: [] });
  }
}

/** The limits of a step's items don't apply to the steps inside one item. */
function withoutArray({ array: _, ...spec }: JobSpec): JobSpec {
  return spec;
}
