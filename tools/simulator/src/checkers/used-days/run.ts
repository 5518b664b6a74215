import { addDays } from '@synod/jobs';
import type { Firing, JobRecord, Step } from '@synod/jobs';
import type { Outcome, Reading } from './day.js';

/** A wait for days of a schedule that has let its run go on. */
export interface EndedWait {
  readonly scheduleId: string;
  readonly dates: readonly string[];
  /** The dates for which the wait went on as the first. */
  readonly firstDates: ReadonlySet<string>;
  /** What stood when the first step behind the wait was created, or until then when the wait ended. */
  firstReadings: readonly Reading[];
  /** The awaited days as they were when the latest step behind the wait was created, or else when the wait ended. */
  lastReadings: readonly Reading[];
  isRead: boolean;
  /** Set if the wait has not succeeded, so that it holds nothing back. */
  readonly unmet?: 'failed' | 'withoutJob';
}

/** The latest job of a step. */
export interface StepJob {
  readonly jobId: string;
  /** What stood when the job was created, by the name of each wait that the step is behind. */
  readonly readings: ReadonlyMap<string, readonly Reading[]>;
  /** Maps an item's index to the step job that last created the item. After a retry, that can be an earlier job. */
  readonly itemCreators: Map<number, StepJob>;
  /** The number of the job's items if the job has succeeded, and otherwise 0. */
  succeededItems: number;
  /** False once a retry has discarded the step's outcome. */
  isKept: boolean;
}

/** A run of a schedule. Its steps are identified by their names, which no retry changes. */
export class Run {
  readonly stepJobs = new Map<string, StepJob>();
  readonly waits = new Map<string, EndedWait>();
  readonly signalled = new Set<string>();
  /** The steps that a retry has marked as succeeded. */
  readonly marked = new Set<string>();
  /** Whether a worker has had one of the run's jobs since its last retry. */
  hasBegunWork = false;
  wasRetried = false;
  /** Set while the run stands as succeeded. */
  success: { readonly outcome: Outcome; readonly record: JobRecord } | undefined = undefined;

  constructor(
    readonly jobId: string,
    /** Undefined once a duplicate with the same unique key has replaced the run. */
    public firing: Firing | undefined,
    public steps: readonly Step[],
  ) {}

  /** Returns the days that a step waits for, or undefined if it is no wait for a schedule. */
  awaitedBy({ job: { task } }: Step): Pick<EndedWait, 'scheduleId' | 'dates'> | undefined {
    const ownDate = this.firing?.date;
    if (task.kind !== 'wait' || task.schedule === undefined || ownDate === undefined) return undefined;
    const { daysBefore = 0, throughDaysBefore = daysBefore } = task;
    const length = throughDaysBefore - daysBefore + 1;
    const dates = Array.from({ length }, (_, index) => addDays(ownDate, index - throughDaysBefore));
    return { scheduleId: task.schedule, dates };
  }

  /** Whether a person has let the run go on without the days of this wait. */
  isOverridden(wait: string): boolean {
    return this.signalled.has(wait) || this.marked.has(wait);
  }

  /** Returns the names of the steps that a step depends on, directly or not. */
  stepsBefore(step: Step): ReadonlySet<string> {
    const names = new Set(Object.keys(step.needs));
    for (const name of names) {
      for (const needed of Object.keys(this.steps.find((other) => other.name === name)?.needs ?? {})) names.add(needed);
    }
    return names;
  }

  /** Returns each reading of this wait's days by a step's job that no retry has discarded. */
  keptReadings(wait: string): readonly Reading[] {
    const kept = [...this.stepJobs.values()].filter(({ isKept }) => isKept);
    const creators = kept.flatMap(({ itemCreators, succeededItems }) =>
      [...itemCreators].filter(([index]) => index < succeededItems).map(([, creator]) => creator),
    );
    return [...new Set([...kept, ...creators])].flatMap(({ readings }) => readings.get(wait) ?? []);
  }

  /** Follows a retry. The run's record says which steps have kept their jobs. */
  reopen({ parts }: JobRecord): void {
    this.hasBegunWork = false;
    this.wasRetried = true;
    this.success = undefined;
    for (const [index, { name }] of this.steps.entries()) {
      const job = this.stepJobs.get(name);
      const note = parts?.notes.find((other) => other.index === index);
      if (note?.markedSucceeded) this.marked.add(name);
      else this.marked.delete(name);
      if (job?.isKept && job.jobId === note?.jobId) continue;
      if (job !== undefined) job.isKept = false;
      // A wait without a job stays as it is, unless the retry has removed its note.
      if (this.waits.get(name)?.unmet === 'withoutJob' && note?.awaited !== undefined && note.jobId === '') continue;
      this.waits.delete(name);
      this.signalled.delete(name);
    }
    for (const [name, wait] of this.waits) {
      wait.isRead &&= this.steps.some((step) => this.mayKeepWork(step) && this.stepsBefore(step).has(name));
    }
  }

  /** A step that runs again may keep some of its items, or the journal of its handler. */
  private mayKeepWork({ name, job: { task } }: Step): boolean {
    if (this.marked.has(name)) return true;
    const job = this.stepJobs.get(name);
    return job !== undefined && (job.isKept || job.itemCreators.size > 0 || task.kind === 'handler');
  }
}
