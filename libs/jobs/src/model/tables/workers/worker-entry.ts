import { added, count, orUndefined, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { withResources } from '../../records/workers/resources.js';
import type { Resources } from '../../records/workers/resources.js';
import { podWorker } from '../../records/workers/pod.js';
import type { PodWorker } from '../../records/workers/pod.js';
import { workerHold } from '../../records/workers/worker-hold.js';
import type { WorkerHold } from '../../records/workers/worker-hold.js';
import { workerDescription, workerLoss, workerScheduling, workerState } from '../../records/workers/worker.js';
import type { WorkerDescription, WorkerLoss, WorkerRecord, WorkerState } from '../../records/workers/worker.js';
import type { ActiveAttempt, AttemptEntry } from '../../storage/attempt-entry.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { Row } from '../../rows/rows.js';
import type { RowKind } from '../../rows/rows.js';
import { listedHandler } from '../../records/workers/stopped-handler.js';
import type { ListedHandler } from '../../records/workers/stopped-handler.js';

const schedulingEntry = record({
  scheduling: workerScheduling,
  evictAtMs: orUndefined(count),
  /**
   * Set if the worker asked for its own scheduling state, such as draining. The value is the incarnation (restart
   * number) of the worker process that asked, and the state ends when the worker restarts. If undefined, the state
   * survives restarts.
   */
  incarnation: orUndefined(count),
  reason: text,
});
/** Whether a worker is active, cordoned (gets no new jobs) or draining (is being emptied of jobs), and why. */
export type SchedulingEntry = ValueOf<typeof schedulingEntry>;

const workerRow = record({
  description: workerDescription,
  state: workerState,
  coordinatorId: text,
  registeredAtMs: count,
  offlineOrder: count,
  scheduled: schedulingEntry,
  loss: added(workerLoss),
  hold: added(workerHold),
  stoppedHandlers: added(list(listedHandler), 'stoppedHandlers'),
  pod: added(podWorker, 'pod'),
  recalledThrough: added(count, 'recalledThrough'),
});
/** The replicated data of a worker. Its active attempts are stored with their jobs instead. */
export type WorkerRow = ValueOf<typeof workerRow>;

export const ACTIVE_SCHEDULING: SchedulingEntry = Object.freeze({
  scheduling: 'active',
  evictAtMs: undefined,
  incarnation: undefined,
  reason: '',
});

/**
 * The mutable form of a worker, used inside the state machine. Queries get an immutable {@link WorkerRecord} instead.
 */
export class WorkerEntry extends Row {
  state: WorkerState = 'online';
  coordinatorId = '';
  registeredAtMs = 0;
  /**
   * A sequence number that the worker gets when it goes offline; 0 while it is online. When the cluster has too many
   * offline workers on record, it forgets those with low numbers first.
   */
  offlineOrder = 0;
  scheduled = ACTIVE_SCHEDULING;
  /**
   * Describes the jobs whose attempts were declared lost because this worker became unreachable. It is set when the
   * first such attempt is declared lost, and cleared when the worker comes online again.
   */
  loss: WorkerLoss | undefined = undefined;
  /** Set while the leader holds this worker for a large job or a suspect. */
  hold: WorkerHold | undefined = undefined;
  /** Change this with `WorkerTable.setStoppedHandlers`. */
  stoppedHandlers: readonly ListedHandler[] = [];
  /** Set if the worker is a pod. Change it with `WorkerTable.setPod`. */
  pod: PodWorker | undefined = undefined;
  /** The fencing token's counter of the last attempt that was recalled. Change it with `WorkerTable.setRecalledThrough`. */
  recalledThrough: number | undefined = undefined;
  /** How many attempts of this launcher are active in their pods. They count towards its capacity. */
  attemptsInPods = 0;
  /** The jobs with an active attempt on this worker, in fencing token order (a Set keeps insertion order). */
  readonly activeJobs = new Set<JobEntry>();
  /**
   * The most attempts that may be active on this worker, apart from prefetched ones. Normally this is its capacity. It
   * is higher if the worker restarted with a smaller capacity while it still ran more attempts than that.
   */
  allowance = 0;
  /** The total resources that the worker's active jobs reserve. */
  held: Resources | undefined = undefined;
  /** How many of the active attempts were assigned while the worker was full. */
  prefetchedCount = 0;
  /** The change that `countAttempt` has made to the worker's load. It is 0 whenever a command is applied. */
  private loadChange = 0;
  private record: WorkerRecord | undefined = undefined;

  constructor(public description: WorkerDescription) {
    super();
    this.describe(description);
  }

  get workerId(): string {
    return this.description.workerId;
  }

  get incarnation(): number {
    return this.description.incarnation;
  }

  /** Whether an operator has cordoned or drained the worker, rather than the worker itself. */
  get isClosedByOperator(): boolean {
    return this.scheduled.scheduling !== 'active' && this.scheduled.incarnation === undefined;
  }

  describe(description: WorkerDescription): void {
    this.description = description;
    this.allowance = Math.max(description.capacity, this.activeJobs.size);
    this.forgetRecord();
  }

  addActive(job: JobEntry): void {
    this.activeJobs.add(job);
    if (job.activeAttempt?.prefetched) this.prefetchedCount += 1;
    this.held = withResources(this.held, job.spec.resources, 1);
    this.forgetRecord();
  }

  /**
   * Adds a job with an active attempt while the state is loaded from a checkpoint. Add the jobs in the order of their
   * fencing tokens. The number of jobs may exceed the worker's capacity, because the worker may have restarted with a
   * lower capacity.
   */
  restoreActive(job: JobEntry): void {
    this.activeJobs.add(job);
    if (job.activeAttempt?.prefetched) this.prefetchedCount += 1;
    this.held = withResources(this.held, job.spec.resources, 1);
    this.allowance = Math.max(this.allowance, this.activeJobs.size);
  }

  removeActive(job: JobEntry): boolean {
    this.forgetRecord();
    this.held = withResources(this.held, job.spec.resources, -1);
    if (job.activeAttempt?.prefetched) this.prefetchedCount -= 1;
    return this.activeJobs.delete(job);
  }

  /** Takes an active attempt out of the load that the planner sees, or puts it back. */
  countAttempt(job: JobEntry, sign: 1 | -1): void {
    this.loadChange += sign;
    this.held = withResources(this.held, job.spec.resources, sign);
    this.forgetRecord();
  }

  /** Returns the lowest `count` GPU indexes that no active attempt uses. */
  freeGpus(count: number | undefined): readonly number[] | undefined {
    if (count === undefined) return undefined;
    const taken = new Set([...this.activeJobs].flatMap((job) => job.activeAttempt?.gpus ?? []));
    const free: number[] = [];
    for (let index = 0; free.length < count; index += 1) if (!taken.has(index)) free.push(index);
    return free;
  }

  /** Clears the cached `WorkerRecord`. Call this after changing any field that the record contains. */
  forgetRecord(): void {
    this.record = undefined;
  }

  toRecord(): WorkerRecord {
    if (this.record !== undefined) return this.record;
    const described = this.description;
    const load = this.activeJobs.size + this.attemptsInPods + this.loadChange;
    const surplusAttempts = Math.min(this.prefetchedCount, Math.max(0, load - described.capacity));
    const record: { -readonly [Field in keyof WorkerRecord]: WorkerRecord[Field] } = {
      workerId: described.workerId,
      incarnation: described.incarnation,
      labels: described.labels,
      capacity: described.capacity,
      runsExec: described.runsExec,
      runsHttp: described.runsHttp === true,
      handlers: described.handlers,
      version: described.version,
      host: described.host,
      state: this.state,
      coordinatorId: this.coordinatorId,
      registeredAtMs: this.registeredAtMs,
      scheduling: this.scheduled.scheduling,
      evictAtMs: this.scheduled.evictAtMs,
      schedulingReason: this.scheduled.reason,
      closedByItself: this.scheduled.incarnation !== undefined,
      activeAttempts: load - surplusAttempts,
      lostAtMs: this.state === 'lost' ? this.loss?.lostAtMs : undefined,
      movedJobs: this.state === 'lost' ? (this.loss?.movedJobs ?? 0) : 0,
    };
    if (described.token !== undefined) record.token = described.token;
    if (described.launcher !== undefined) record.launcher = described.launcher;
    if (this.pod !== undefined) record.pod = this.pod;
    if (this.held !== undefined) record.heldResources = this.held;
    if (surplusAttempts > 0) record.surplusAttempts = surplusAttempts;
    this.record = record;
    return record;
  }

  /** Whether the job's active attempt belongs to an earlier process of this worker, and is about to be lost. */
  hasRestartedWithout(job: JobEntry): boolean {
    return (job.activeAttempt as AttemptEntry).workerIncarnation !== this.incarnation;
  }

  /** Leaves out the attempts that the worker has abandoned, which stay active only until a sweep loses them. */
  activeAttempts(): readonly ActiveAttempt[] {
    if (this.state !== 'online') return [];
    const held = [...this.activeJobs].filter((job) => !this.hasRestartedWithout(job));
    return held.map((job) => (job.activeAttempt as AttemptEntry).toActive(job));
  }

  toRow(): WorkerRow {
    const { description, state, coordinatorId, registeredAtMs, offlineOrder, scheduled, loss, hold, stoppedHandlers } =
      this;
    const row = { description, state, coordinatorId, registeredAtMs, offlineOrder, scheduled };
    return {
      ...row,
      ...(loss && { loss }),
      ...(hold && { hold }),
      ...(stoppedHandlers.length > 0 && { stoppedHandlers }),
      ...(this.pod && { pod: this.pod }),
      ...(this.recalledThrough !== undefined && { recalledThrough: this.recalledThrough }),
    };
  }

  /** The inverse of `toRow`. The caller restores the active attempts afterwards. */
  static of(row: WorkerRow): WorkerEntry {
    const worker = new WorkerEntry(row.description);
    worker.state = row.state;
    worker.coordinatorId = row.coordinatorId;
    worker.registeredAtMs = row.registeredAtMs;
    worker.offlineOrder = row.offlineOrder;
    worker.loss = row.loss;
    worker.hold = row.hold;
    worker.pod = row.pod;
    worker.recalledThrough = row.recalledThrough;
    worker.stoppedHandlers = row.stoppedHandlers ?? [];
    worker.scheduled = row.scheduled.scheduling === 'active' ? ACTIVE_SCHEDULING : row.scheduled;
    return worker;
  }
}

export const WORKER_ROWS: RowKind<WorkerEntry, WorkerRow> = {
  letter: 'w',
  shape: workerRow,
  valueOf: (worker) => worker.toRow(),
  rowsPerPage: 16,
};
