import type { ShownJob } from '@synod/contracts';
import {
  childGroupOf,
  ChildStates,
  conditionWarnings,
  FINAL_JOB_STATES,
  graphOf,
  hasEnded,
  isMarkedSucceeded,
  isWorkflow,
  MAX_ITEMS,
  MAX_KEPT_ATTEMPTS,
  childName,
  childSpec,
  revisionWithoutJob,
  scheduleIdOf,
  stepsOf,
} from '@synod/jobs';
import type { ChildrenRecord, JobId, JobRecord, JobState, JobsView, PartState } from '@synod/jobs';
import type { History } from '../../kernel/history/history.js';
import { listJobs } from '../../kernel/history/list-jobs.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { isChildName } from './change-children.js';
import { withEarlierAttempts, withoutProducts } from './earlier-attempts.js';
import { childrenWithoutJob, possibleItems } from './unstarted-children.js';

export interface ChildReaderModules {
  readonly view: Pick<JobsView, 'findJobs' | 'job' | 'liveChild'>;
  /**
   * This coordinator's local history of finished jobs. Child jobs are read from here because it is indexed by parent
   * job, which the external job store (the task store) is not.
   */
  readonly history: Pick<History, 'list' | 'horizon' | 'timeSlices'>;
  readonly findJob: FindJob;
}

/**
 * A workflow or array tracks a simplified state for each of its child jobs. This maps each simplified state to the job
 * states that it can stand for. A child without a job record is shown with the first job state in its list.
 */
export const JOB_STATES: Readonly<Record<PartState, readonly [JobState, ...JobState[]]>> = {
  waiting: ['waiting'],
  ready: ['ready', 'waiting'],
  running: ['running', 'assigned'],
  succeeded: ['succeeded'],
  failed: ['failed', 'expired'],
  cancelled: ['cancelled'],
  skipped: ['cancelled'],
};

const RECORDS_AT_ONCE = 1_000;
/**
 * The most pages without a match to read from the job history when listing one range of an array's child jobs. Pages
 * with matches aren't counted, because a page may hold only one large record.
 */
const MAX_EMPTY_PAGES = 8;

/** Opens the children of a workflow or an array for reading. */
export type ReadChildren = (parent: JobRecord, children: ChildrenRecord) => Pick<ChildReader, 'states' | 'at'>;

/** The attempts of a marked step are those that failed. What they have produced must not pass for the step's result. */
function asMarked(job: JobRecord): ShownJob {
  return { ...job, attempts: job.attempts.map(withoutProducts), markedSucceeded: true };
}

/** Extends `findJob` to also resolve the names of child jobs, such as `ID.load`, `ID.17` and `ID.each.2.load`. */
export function findingChildren(modules: ChildReaderModules): FindJob {
  const find: FindJob = async (jobId) => {
    const dot = jobId.lastIndexOf('.');
    if (dot < 0) {
      const job = await modules.findJob(jobId);
      return job && withEarlierAttempts(modules.findJob, job);
    }
    const parent = await find(jobId.slice(0, dot));
    const parts = parent && (parent.parts ?? possibleItems(parent));
    return parts && new ChildReader(modules, parent, parts).named(jobId.slice(dot + 1));
  };
  return find;
}

/**
 * Reads the children of one workflow or array as job records. Some children have no record, because no job was created
 * for them or their record wasn't kept. For those, a placeholder record is built from the parent's data.
 */
export class ChildReader {
  readonly states: ChildStates;
  private readonly notes: ReadonlyMap<number, ChildrenRecord['notes'][number]>;
  private group: { readonly number: number; readonly ended: ReadonlyMap<number, JobRecord> } | undefined;
  /** The reader for the job that ran the same step before a retry. */
  private previous: Promise<ChildReader | undefined> | undefined;
  private warnings: ReadonlyMap<number, string> | undefined;

  constructor(
    private readonly modules: ChildReaderModules,
    private readonly parent: JobRecord,
    { size, states, notes }: ChildrenRecord,
  ) {
    this.states = new ChildStates(size, states);
    this.notes = new Map(notes.map((note) => [note.index, note]));
  }

  async named(name: string): Promise<JobRecord | undefined> {
    const steps = stepsOf(this.parent.spec);
    const index = steps.length > 0 ? graphOf(steps).indexOf.get(name) : /^\d+$/.test(name) ? Number(name) : undefined;
    return index !== undefined && index < this.states.size ? this.at(index) : undefined;
  }

  async at(index: number): Promise<JobRecord> {
    const { view } = this.modules;
    const job = view.liveChild(this.parent.jobId, index) ?? (await this.recordOf(index)) ?? this.placeholder(index);
    const whole = await withEarlierAttempts(this.modules.findJob, job);
    return this.isMarked(index) ? asMarked(whole) : whole;
  }

  private isMarked(index: number): boolean {
    return isMarkedSucceeded(this.notes.get(index), this.states.get(index));
  }

  private async recordOf(index: number): Promise<JobRecord | undefined> {
    const state = this.states.get(index);
    const jobId = this.notes.get(index)?.jobId;
    if (jobId) return this.adopted(await this.modules.findJob(jobId));
    if (state === 'waiting' || isWorkflow(this.parent.spec)) return undefined;
    const newest = await this.newestEnded(index, MAX_KEPT_ATTEMPTS);
    // The parent job also tracks each child's state. If the child's own record disagrees with the parent, that record
    // dates from before the child was retried, so ignore it.
    return newest !== undefined && hasEnded(state) && JOB_STATES[state].includes(newest.state) ? newest : undefined;
  }

  /**
   * Returns the newest finished job of an array task. A retried step doesn't run all of its tasks again, so the task's
   * job may be a child of one of the step's earlier jobs. At most `maxRetries` of those are searched.
   */
  private async newestEnded(index: number, maxRetries: number): Promise<JobRecord | undefined> {
    const number = childGroupOf(index);
    if (this.group?.number !== number) this.group = { number, ended: await this.endedOf(number) };
    const own = this.group.ended.get(index);
    // A task that was cancelled before its turn has no job, and must not be given that of an earlier run.
    if (own !== undefined || maxRetries === 0 || this.states.get(index) === 'cancelled') return own;
    const previous = await (this.previous ??= this.readPrevious());
    const kept =
      previous && index < previous.states.size ? await previous.newestEnded(index, maxRetries - 1) : undefined;
    return this.adopted(kept);
  }

  /** A child that a retry has kept still names its parent's earlier job. */
  private adopted(job: JobRecord | undefined): JobRecord | undefined {
    const { jobId: parent } = this.parent;
    return job?.part === undefined || job.part.parent === parent ? job : { ...job, part: { ...job.part, parent } };
  }

  private async readPrevious(): Promise<ChildReader | undefined> {
    const jobId = this.parent.part?.previous?.jobId;
    const job = jobId === undefined ? undefined : await this.modules.findJob(jobId);
    return job?.parts && new ChildReader(this.modules, job, job.parts);
  }

  /**
   * Reads the newest finished job of each child from the job history, by the child's index. The history divides a
   * parent's children into groups with consecutive indexes. `partGroup` is the index of the group to read.
   */
  private async endedOf(partGroup: number): Promise<ReadonlyMap<number, JobRecord>> {
    const { jobId: parent, submittedAtMs: sinceMs } = this.parent;
    const filter = { states: [...FINAL_JOB_STATES], queue: '', parent, partGroup, sinceMs };
    const ended = new Map<number, JobRecord>();
    let beforeJobId: JobId | undefined;
    let emptyPages = 0;
    while (emptyPages < MAX_EMPTY_PAGES && beforeJobId !== '') {
      const page = await listJobs(this.modules, { filter, limit: RECORDS_AT_ONCE, summary: false, beforeJobId });
      for (const job of page.jobs) {
        if (job.part !== undefined && !ended.has(job.part.index)) ended.set(job.part.index, job);
      }
      if (page.jobs.length === 0) emptyPages += 1;
      beforeJobId = page.nextPageToken;
    }
    return ended;
  }

  /**
   * Whether a task without a record has succeeded without output or a result. Such tasks of a very large array leave no
   * record. That is the only explanation unless the history has dropped jobs since the array began.
   */
  private leavesNoRecords(): boolean {
    const { part, spec, submittedAtMs } = this.parent;
    if (this.states.size <= MAX_ITEMS) return false;
    // The tasks of a step count against the queue of its workflow, which isn't known here.
    const horizon = this.modules.history.horizon(part === undefined ? { queue: spec.queue } : {});
    return horizon === undefined || horizon.completeFromMs <= submittedAtMs;
  }

  /** Returns why a child didn't run or succeed, with the warning about its condition if it has one. */
  private reasonOf(index: number): string {
    const { reason = '' } = this.notes.get(index) ?? {};
    const { parts, spec } = this.parent;
    if (reason === '' || parts === undefined) return reason;
    this.warnings ??= conditionWarnings(parts, stepsOf(spec), spec.inputs);
    const warning = this.warnings.get(index);
    return warning === undefined ? reason : `${reason}; ${warning}`;
  }

  /** Returns why a child didn't run, if it has no reason of its own. */
  private reasonFromParent(state: PartState): string {
    if (state !== 'cancelled' && state !== 'skipped') return '';
    const { jobId, spec, parts, cancelRequested } = this.parent;
    if (isChildName(jobId) && isWorkflow(spec)) return `${jobId} did not run`;
    if (state === 'skipped') return 'its item has no result in the earlier step';
    return parts?.failure || (cancelRequested ? `${jobId} was cancelled` : '');
  }

  private placeholder(index: number): JobRecord {
    const { jobId: parent, spec, submittedAtMs, principal } = this.parent;
    const step = stepsOf(spec)[index];
    const previous = this.notes.get(index)?.lastRun;
    const signal = this.notes.get(index)?.signal;
    const journal = this.notes.get(index)?.journal;
    const awaited = this.notes.get(index)?.awaited;
    const scheduleId = scheduleIdOf(this.parent);
    const part = {
      parent,
      index,
      ...(step && { step: step.name }),
      ...(previous && { previous }),
      ...(scheduleId && { scheduleId }),
      ...(awaited && { awaited }),
    };
    const state = this.states.get(index);
    // A step can fail without a job, and any child can be cancelled before its turn.
    const hadJob = Boolean(this.notes.get(index)?.jobId) || state === 'succeeded' || (state === 'failed' && !step);
    const isNotKept = hadJob && !this.isMarked(index) && !(state === 'succeeded' && this.leavesNoRecords());
    const ownSpec = childSpec(spec, index);
    const tasks = this.notes.get(index)?.tasks;
    const knowsChildren = ownSpec.task.kind === 'workflow' && (tasks !== undefined || !hadJob);
    const parts = knowsChildren ? childrenWithoutJob({ spec: ownSpec, step, state, tasks }) : undefined;
    return {
      jobId: `${parent}.${childName(part)}`,
      part,
      state: JOB_STATES[state][0],
      submittedAtMs,
      principal,
      spec: ownSpec,
      cancelReason: this.reasonOf(index) || this.reasonFromParent(state),
      revision: revisionWithoutJob(this.parent.revision, state, this.notes.get(index)),
      finishedAtMs: undefined,
      cancelRequested: false,
      lostAttempts: 0,
      drainedAttempts: 0,
      attempts: [],
      ...(parts && { parts }),
      ...(signal && { signal }),
      ...(journal && { journal }),
      ...(state === 'skipped' ? { skipped: true } : {}),
      ...(isNotKept ? { attemptsNotKept: true } : {}),
    };
  }
}
