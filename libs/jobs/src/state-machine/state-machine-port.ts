import type { AccessView } from '../features/access/access-view.js';
import type { AttemptRef, CommandEnvelope } from './commands.js';
import type { PartInput } from '../features/workflows/child-input.js';
import type { ChildPlace } from '../features/workflows/records.js';
import type { CommandReply } from './replies.js';
import type { StateChange, StateRecord } from '../checkpoints/state-record.js';
import type { JobEvent } from './events.js';
import type { FencingToken, Firing, JobId, JobRecord, JobSpec, JobState } from '../features/jobs/job.js';
import type { GroupMembers } from './members.js';
import type { NotificationsView } from '../features/notifications/records.js';
import type { Placement, PlacementRequest } from '../features/placement/placement.js';
import type { QueueRecord } from '../features/queues/queue.js';
import type { Resources } from '../features/placement/resources.js';
import type { Hold } from '../features/backup/hold-row.js';
import type { ScheduleJobs, ScheduleRecord } from '../features/schedules/schedule.js';
import type { NodeRecord, WorkerRecord } from '../features/workers/worker.js';

/** The effect of one log entry: one reply for each command in order, and all events in order. */
export interface AppliedEntry {
  readonly slot: number;
  /** The state machine's clock: the highest command timestamp so far. */
  readonly timeMs: number;
  readonly replies: readonly CommandReply[];
  readonly events: readonly JobEvent[];
  /** Records of jobs that left the active state with this entry and now belong to history only, oldest first. */
  readonly retired: readonly JobRecord[];
}

/**
 * Ready jobs with the same requirements for a worker. The planner reads only the first jobs of each class, so its cost
 * does not grow with the backlog.
 */
export interface ReadyClass {
  readonly classKey: string;
  readonly queue: string;
  readonly task:
    | { readonly kind: 'exec' }
    | { readonly kind: 'http' | 'workflow' }
    | { readonly kind: 'handler'; readonly handler: string };
  readonly workerLabels: Readonly<Record<string, string>>;
  readonly resources?: Resources | undefined;
  readonly constraints?: readonly string[] | undefined;
  first(): ReadyJob;
  /** The jobs in assignment order: higher priorities first, then by job id. */
  jobs(): IterableIterator<ReadyJob>;
}

export interface ReadyJob extends PlacementRequest {
  readonly jobId: JobId;
  readonly revision: number;
  readonly priority: number;
  readonly placementKey: string;
  /** The workers that lost attempts of this job. Absent if there are none. */
  readonly lostOn?: readonly string[];
}

/** Reads of the applied state. Views are valid until the next apply. */
export interface JobsView {
  readonly appliedSlot: number;
  readonly timeMs: number;
  /** The feature level that the log has enabled. See `FEATURE_LEVELS`. */
  readonly featureLevel: number;
  /** The highest fencing token issued so far. */
  readonly lastFencingToken: FencingToken;
  /** The members of the group, or undefined while they are still the founding members. */
  readonly members: GroupMembers | undefined;
  /** Set after a restore from a backup, while the cluster may not start jobs. */
  readonly hold: Hold | undefined;
  readonly access: AccessView;
  readonly notifications: NotificationsView;
  /** The applied time at which the leader should next propose `advanceTime`. Undefined if no timer is pending. */
  readonly nextDueMs: number | undefined;
  job(jobId: JobId): JobRecord | undefined;
  /** Whether a submission was accepted under this idempotency key, and is still remembered. */
  knowsKey(idempotencyKey: string): boolean;
  /** Whether this id belongs to a job of an accepted large submission that has not been created yet. */
  isStillStaged(jobId: JobId): boolean;
  /** Lists matching jobs, newest first, starting below `beforeJobId` (exclusive) or at the newest job. */
  listJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): readonly JobRecord[];
  /** Like `listJobs`, but scans at most `maxScanned` jobs, so that the caller can yield to other work between calls. */
  findJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number, maxScanned: number): FoundJobs;
  counts(): Readonly<Record<JobState, number>>;
  worker(workerId: string): WorkerRecord | undefined;
  /** Sorted by workerId. */
  workers(): readonly WorkerRecord[];
  readonly onlineWorkers: number;
  /**
   * Increases when a worker joins, leaves, or changes its description or scheduling, but not when its load changes.
   * Anything computed from the workers alone can be cached until then. Not replicated: replicas may have different
   * values.
   */
  readonly workersRevision: number;
  /** Attempts of this worker that have not ended, by rising fencing token. */
  activeAttempts(workerId: string): readonly ActiveAttempt[];
  /** The attempt of this job that has not ended. */
  activeAttempt(jobId: JobId): ActiveAttempt | undefined;
  /** Returns the input that a worker receives with an unfinished child job. */
  partInput(part: ChildPlace): PartInput;
  /** Returns the child job at this index if it has been created and has not finished. */
  liveChild(parent: JobId, index: number): JobRecord | undefined;
  /** Workers that have active attempts of this queue, and how many. */
  activeInQueue(queue: string): ReadonlyMap<string, number>;
  /**
   * How many more of the queue's jobs may start at the applied time: 0 if the queue is paused, full or rate limited,
   * and Infinity if it has no limits. Assignments that are proposed but not yet applied are not counted.
   */
  queueRoom(queue: string): number;
  /** The queue's default placement for jobs that specify none, or undefined if the queue has no default. */
  queuePlacement(queue: string): Placement | undefined;
  /**
   * A ready job's position among the ready jobs, or the position that a waiting job would have. Undefined for other
   * jobs.
   */
  readyPlace(jobId: JobId): ReadyPlace | undefined;
  /** The queue's oldest ready job. Only the queue's oldest 2,000 jobs are searched. */
  oldestReady(queue: string): JobRecord | undefined;
  queue(queue: string): QueueRecord | undefined;
  /** All queues that have settings or jobs in the active state, sorted by name. */
  queues(): readonly QueueRecord[];
  /** The ready jobs, grouped by their requirements. The groups are in the assignment order of their first jobs. */
  readyClasses(): IterableIterator<ReadyClass>;
  /** The number of jobs in `readyClasses`. Jobs held back by a per-key limit are not included. */
  readyCount(): number;
  schedule(scheduleId: string): ScheduleRecord | undefined;
  /** The ids of all schedules, in no particular order. */
  scheduleIds(): IterableIterator<string>;
  /** Lists schedules sorted by id, starting after `afterScheduleId`. An empty id starts at the first schedule. */
  listSchedules(afterScheduleId: string, limit: number): readonly ScheduleRecord[];
  /** Unfinished jobs of a schedule, which may have been deleted since. */
  scheduleJobs(scheduleId: string): ScheduleJobs;
  /** Sorted by nodeId. */
  nodes(): readonly NodeRecord[];
}

/** A job's position among the ready jobs. It is expensive to compute, so it is meant for user queries only. */
export interface ReadyPlace {
  /** The number of assignable jobs of the same queue that are ahead of this job. */
  readonly jobsBefore: number;
  /** The jobs of any queue that are ahead of this job, grouped by their requirements. Empty groups are left out. */
  readonly classesBefore: readonly ReadyBefore[];
  /** Set if the limit on running jobs with the same `limitKey` blocks this job, or would once the job is ready. */
  readonly key: KeyPlace | undefined;
}

export interface ReadyBefore extends Pick<ReadyClass, 'queue' | 'task' | 'workerLabels' | 'resources' | 'constraints'> {
  readonly count: number;
  /** The highest priority among these jobs. */
  readonly highestPriority: number;
}

export interface KeyPlace {
  readonly limitKey: string;
  readonly limit: number;
  /** The number of active attempts with this key. */
  readonly active: number;
  /** The number of ready jobs with this key that are ahead of the job. */
  readonly before: number;
  /** The highest priority among the jobs counted in `before`, or undefined if there are none. */
  readonly highestPriority: number | undefined;
  /**
   * The number of other limit keys that have a blocked job ahead of this job. All keys of a queue share one limit, so
   * raising it would start those jobs too.
   */
  readonly otherKeys: number;
  /** The highest priority among the held-back jobs of `otherKeys`, or undefined if there are none. */
  readonly othersHighestPriority: number | undefined;
}

export interface ActiveAttempt extends AttemptRef {
  readonly workerIncarnation: number;
  readonly spec: JobSpec;
  readonly started: boolean;
  readonly cancelRequested: boolean;
  /** True if the worker is draining and must stop the attempt. The attempt's outcome will be `lost`. */
  readonly evicting: boolean;
  /** Set if the cancellation allows no grace period. */
  readonly terminated?: true;
  /** The schedule and the scheduled time that the job was submitted for, if any. */
  readonly firing?: Firing;
  readonly part?: ChildPlace;
  readonly gpus?: readonly number[];
}

/** One page of matching jobs. The search continues below the id `next`, which is undefined after the last page. */
export interface FoundJobs {
  readonly jobs: readonly JobRecord[];
  readonly next: JobId | undefined;
}

export interface JobFilter {
  /** The states to match. Empty matches all states. */
  readonly states: readonly JobState[];
  /** The queue to match. Empty matches all queues. */
  readonly queue: string;
  /** Labels that the job must have, with exactly these values. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Lower-case text to find in the job's task, schedule id or label values. */
  readonly text?: string;
  /** Matches jobs submitted by this schedule. Empty or absent matches any job. */
  readonly schedule?: string;
  /** Matches jobs whose record lists an attempt on this worker. Empty or absent matches any job. */
  readonly worker?: string;
  /** Matches the children of this job. Child jobs are only listed if `parent` or `worker` is set. */
  readonly parent?: string;
  /** With `parent`: matches only the children for which `childGroupOf(index)` has this value. */
  readonly partGroup?: number;
  /** Submitted at this time or later. */
  readonly sinceMs?: number;
  /** Submitted before this time. */
  readonly untilMs?: number;
}

/** The replicated state machine. Pure: same entries, same state, same hash, on every machine. */
export interface JobsStateMachine extends JobsView {
  /**
   * Applies one log entry. Slots must come once, in order and without gaps. An entry without commands is a no-op. If
   * the entry enables a feature level that this program does not know, throws `featureLevelUnsupported` and applies
   * nothing.
   */
  apply(slot: number, commands: readonly CommandEnvelope[]): AppliedEntry;
  /** Applies a log entry that changes the group's members. */
  applyMembers(slot: number, set: GroupMembers): AppliedEntry;
  /**
   * Reuses this state for a new group whose log starts after slot `base`, which must exceed every slot that the
   * previous group can have used. Pass `restoredAtMs` for a state from a backup: the group then starts nothing until it
   * is released.
   */
  beginNewGroup(base: number, restoredAtMs?: number): void;
  /** Takes over the later state of another state machine, restored from a snapshot. Do not use `later` afterwards. */
  become(later: JobsStateMachine): void;
  /** A version, a colon and 16 hexadecimal digits over the whole active state; equal on replicas with equal `appliedSlot` (I11). */
  stateHash(): string;
  /**
   * Does pending work of `stateHash` and `takeChanges` in advance, for about `rowCount` changed records. Returns true
   * when no work is left. This only makes those two calls faster and never changes their results.
   */
  prepareChanges(rowCount: number): boolean;
  /**
   * Returns the records that changed since the last call or the restore, each key once and in no particular order.
   * Applying them to the previous checkpoint gives a checkpoint of the current state. The cost depends on the size of
   * the changes, not of the state. Returned values are immutable. Never calling this method costs one pointer per
   * record.
   */
  takeChanges(): readonly StateChange[];
  /** An upper bound on the number of records that `takeChanges` would return now. */
  readonly changedCount: number;
  /** Returns a full checkpoint: all records of the state, in key order. Valid until the next apply. */
  records(): IterableIterator<StateRecord>;
}
