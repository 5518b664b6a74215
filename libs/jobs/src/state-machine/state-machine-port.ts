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
  /**
   * The finished jobs that this log entry removed from the state, oldest first. The caller stores them in the job
   * history.
   */
  readonly retired: readonly JobRecord[];
}

/**
 * A group of ready jobs that have the same requirements for a worker. The planner looks only at the first few jobs of
 * each group, so planning doesn't get slower as more jobs wait.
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
  /** The ids of the workers on which an earlier attempt of this job was lost. Absent if there are none. */
  readonly lostOn?: readonly string[];
}

/** Read-only access to the state machine. Results are valid only until the next log entry is applied. */
export interface JobsView {
  readonly appliedSlot: number;
  readonly timeMs: number;
  /** The cluster's current feature level, which determines the commands that may be used. See `FEATURE_LEVELS`. */
  readonly featureLevel: number;
  /** The highest fencing token issued so far. */
  readonly lastFencingToken: FencingToken;
  /** The coordinators in the cluster, or undefined if the membership has not changed since the cluster was created. */
  readonly members: GroupMembers | undefined;
  /** Set while a cluster that was restored from a backup is paused. It starts no jobs until an operator releases it. */
  readonly hold: Hold | undefined;
  readonly access: AccessView;
  readonly notifications: NotificationsView;
  /**
   * When the earliest timer is due, or undefined if there is none. The leader must then propose `advanceTime` to fire
   * it.
   */
  readonly nextDueMs: number | undefined;
  job(jobId: JobId): JobRecord | undefined;
  /** Whether a submission was accepted under this idempotency key, and is still remembered. */
  knowsKey(idempotencyKey: string): boolean;
  /**
   * Whether this job was accepted but doesn't exist yet. That happens because a large submission's jobs are created
   * gradually.
   */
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
   * A counter for invalidating caches of data about workers. It increases when a worker joins, leaves, changes its
   * description, or is cordoned, drained or reactivated. It ignores changes of a worker's load. The value is local, so
   * it may differ between replicas.
   */
  readonly workersRevision: number;
  /** Attempts of this worker that have not ended, by rising fencing token. */
  activeAttempts(workerId: string): readonly ActiveAttempt[];
  /** The attempt of this job that has not ended. */
  activeAttempt(jobId: JobId): ActiveAttempt | undefined;
  /**
   * Returns the extra input for an unfinished workflow step or array task, such as its index or earlier steps' results.
   */
  partInput(part: ChildPlace): PartInput;
  /** Returns the child job at this index if it has been created and has not finished. */
  liveChild(parent: JobId, index: number): JobRecord | undefined;
  /** Counts this queue's active attempts per worker id. Workers without any are left out. */
  activeInQueue(queue: string): ReadonlyMap<string, number>;
  /**
   * How many more of the queue's jobs may start right now. It is 0 if the queue is paused or has reached its
   * concurrency or rate limit, and Infinity if it has no limits. Assignments that are still being replicated are not
   * subtracted.
   */
  queueRoom(queue: string): number;
  /** The queue's default placement for jobs that specify none, or undefined if the queue has no default. */
  queuePlacement(queue: string): Placement | undefined;
  /**
   * Returns a job's position in the line of jobs that are ready to run. For a job in the state `waiting`, returns the
   * position that it would have if it were ready. Undefined for jobs in any other state.
   */
  readyPlace(jobId: JobId): ReadyPlace | undefined;
  /** The queue's oldest ready job. Only the queue's oldest 2,000 jobs are searched. */
  oldestReady(queue: string): JobRecord | undefined;
  queue(queue: string): QueueRecord | undefined;
  /** All queues that have settings or whose jobs are still in the state machine, sorted by name. */
  queues(): readonly QueueRecord[];
  /**
   * The ready jobs, grouped by what they require of a worker. The group whose first job is next in line comes first.
   */
  readyClasses(): IterableIterator<ReadyClass>;
  /** The number of jobs in `readyClasses`. It excludes jobs blocked by the concurrency limit of their `limitKey`. */
  readyCount(): number;
  schedule(scheduleId: string): ScheduleRecord | undefined;
  /** The ids of all schedules, in no particular order. */
  scheduleIds(): IterableIterator<string>;
  /** Lists schedules sorted by id, starting after `afterScheduleId`. An empty id starts at the first schedule. */
  listSchedules(afterScheduleId: string, limit: number): readonly ScheduleRecord[];
  /** Returns the unfinished jobs that a schedule created. Works even if the schedule has been deleted. */
  scheduleJobs(scheduleId: string): ScheduleJobs;
  /** The nodes registered for service discovery, sorted by nodeId. */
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
   * How many other `limitKey` values have a blocked job that is ahead of this job. This matters because one limit
   * applies to every key in the queue: raising it for this job would unblock those jobs too.
   */
  readonly otherKeys: number;
  /** The highest priority among the blocked jobs of the keys counted in `otherKeys`, or undefined if there are none. */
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

/** One page of matching jobs. To get the next page, pass `next` as `beforeJobId`. It is undefined on the last page. */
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
  /** Narrows `parent` to one block of 64 consecutive children. The value is the block's number, from `childGroupOf`. */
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
   * Prepares this state for a new cluster that replaces the old one. The new log starts after slot `base`, which must
   * be higher than any slot that the old cluster may have used. If the state comes from a backup, pass `restoredAtMs`.
   * The new cluster then starts no jobs until an operator releases it.
   */
  beginNewGroup(base: number, restoredAtMs?: number): void;
  /**
   * Replaces this machine's state with that of `later`, which was restored from a newer snapshot. Don't use `later`
   * afterwards.
   */
  become(later: JobsStateMachine): void;
  /**
   * A hash of the whole state, as a format version, a colon and 16 hex digits. Replicas with the same `appliedSlot`
   * must have the same hash (invariant I11).
   */
  stateHash(): string;
  /**
   * Precomputes hashes and checkpoint data for about `rowCount` changed records, so that `stateHash` and `takeChanges`
   * later return quickly. It never affects their results. Returns true when all changed records are done.
   */
  prepareChanges(rowCount: number): boolean;
  /**
   * Returns the records that changed since the previous call, or since the state was restored. Writing them over the
   * previous checkpoint brings it up to date. Each key appears once, in no particular order, and the values are
   * immutable. The cost depends on the size of the changes, not of the state. It is safe never to call this: tracking
   * changes takes at most one pointer per record.
   */
  takeChanges(): readonly StateChange[];
  /** An upper bound on the number of records that `takeChanges` would return now. */
  readonly changedCount: number;
  /** Returns a full checkpoint: all records of the state, in key order. Valid until the next apply. */
  records(): IterableIterator<StateRecord>;
}
