import type { JobEvent, JobState, Step } from '@synod/jobs';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import { DEFAULT_REGION } from './pipelines.js';
import type { Policies } from './pipelines.js';

export interface PipelineRun {
  readonly jobId: string;
  readonly scheduleId: string;
  readonly date: string;
  readonly isBackfilled: boolean;
  readonly hasDefaultParameters: boolean;
  readonly steps: readonly Step[];
  /** The latest job of each step that has had one, by the step's name. */
  readonly stepJobs: Map<string, ChildJob>;
  /** Undefined while the run is unfinished. */
  state: JobState | undefined;
  wasRetried: boolean;
  /** Whether a worker has had one of the run's jobs since the run's last retry. */
  hasBegunWork: boolean;
  /** Whether the run was asked to stop since its last retry. */
  isCancelled: boolean;
}

/** The job of a step, or of one of a step's items. */
export interface ChildJob {
  readonly jobId: string;
  readonly run: PipelineRun;
  readonly step: Step;
  /** The index of the item. Undefined for the step's own job. */
  readonly item: number | undefined;
  /** The latest job of each of the step's items. A retry keeps those that it doesn't run again. */
  readonly items: ChildJob[];
  /** Undefined while the job is unfinished. */
  state: JobState | undefined;
  isCancelled: boolean;
  /** What the job has produced, as later steps must receive it. Undefined unless it has succeeded. */
  result: unknown;
}

/** Follows the pipelines' runs, steps and items through the log's events. It checks nothing. */
export class PipelineRuns {
  readonly runs = new Map<string, PipelineRun>();
  readonly children = new Map<string, ChildJob>();

  constructor(private readonly policies: Policies) {}

  follow(event: JobEvent, specOf: ObservedEntry['specOf']): void {
    if (!('jobId' in event)) return;
    if (event.type === 'jobSubmitted')
      return event.part === undefined ? this.addRun(event, specOf) : this.addChild(event);
    const run = this.runs.get(event.jobId);
    const child = this.children.get(event.jobId);
    const job = run ?? child;
    if (job === undefined) return;
    if (event.type === 'cancelRequested') job.isCancelled = true;
    if (event.type === 'jobFinished') job.state = event.state;
    if (event.type === 'jobReopened') {
      Object.assign(job, { state: undefined, wasRetried: true, hasBegunWork: false, isCancelled: false });
    }
    if (child === undefined) return;
    if (event.type === 'attemptAssigned') child.run.hasBegunWork = true;
    if (event.type === 'attemptFinished' && event.end.outcome === 'succeeded') {
      child.result = Buffer.from(event.end.result, 'base64').toString();
    }
  }

  private addRun(
    { jobId, firing }: Extract<JobEvent, { type: 'jobSubmitted' }>,
    specOf: ObservedEntry['specOf'],
  ): void {
    if (firing?.date === undefined || !this.policies.has(firing.scheduleId)) return;
    const { task, inputs } = specOf(jobId);
    this.runs.set(jobId, {
      jobId,
      scheduleId: firing.scheduleId,
      date: firing.date,
      isBackfilled: firing.origin === 'backfill',
      hasDefaultParameters: (inputs?.params ?? []).every(({ value }) => value === DEFAULT_REGION),
      steps: task.kind === 'workflow' ? task.steps : [],
      stepJobs: new Map(),
      state: undefined,
      wasRetried: false,
      hasBegunWork: false,
      isCancelled: false,
    });
  }

  private addChild({ jobId, part }: Extract<JobEvent, { type: 'jobSubmitted' }>): void {
    if (part === undefined) return;
    const unfinished = { jobId, state: undefined, isCancelled: false, result: undefined };
    const run = this.runs.get(part.parent);
    const step = run?.steps[part.index];
    const stepJob = this.children.get(part.parent);
    if (run !== undefined && step !== undefined) {
      const child = {
        ...unfinished,
        run,
        step,
        item: undefined,
        // Skipped items leave holes in the list, which `slice` keeps.
        items: run.stepJobs.get(step.name)?.items.slice() ?? [],
      };
      run.stepJobs.set(step.name, child);
      this.children.set(jobId, child);
    } else if (stepJob !== undefined) {
      const child = { ...unfinished, run: stepJob.run, step: stepJob.step, item: part.index, items: [] };
      stepJob.items[part.index] = child;
      this.children.set(jobId, child);
    }
  }
}
