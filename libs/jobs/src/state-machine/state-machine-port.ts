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
import type { Placement, PlacementWish } from '../features/placement/placement.js';
import type { QueueRecord } from '../features/queues/queue.js';
import type { Resources } from '../features/placement/resources.js';
import type { Hold } from '../features/backup/hold-row.js';
import type { ScheduleJobs, ScheduleRecord } from '../features/schedules/schedule.js';
import type { NodeRecord, WorkerRecord } from '../features/workers/worker.js';

/** The effect of one log entry: one reply for each command in order, and all events in order. */
export interface AppliedEntry {
  readonly slot: number;
  /** Applied time: the maximum of all stamps so far. */
  readonly timeMs: number;
  readonly replies: readonly CommandReply[];
  readonly events: readonly JobEvent[];
  /** Records of jobs that left the active state with this entry and now belong to history only, oldest first. */
  readonly retired: readonly JobRecord[];
}

/** Ready jobs that need the same of a worker; the planner looks at heads only, so its cost doesn't follow the backlog. */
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
  /** In the order in which they are to be assigned: higher priorities first, then by job id. */
  jobs(): IterableIterator<ReadyJob>;
}

export interface ReadyJob extends PlacementWish {
  readonly jobId: JobId;
  readonly revision: number;
  readonly priority: number;
  readonly placementKey: string;
  /** Workers that lost attempts of it; absent: none did. */
  readonly lostOn?: readonly string[];
}

/** Reads of the applied state. Views are valid until the next apply. */
export interface JobsView {
  readonly appliedSlot: number;
  readonly timeMs: number;
  /** What the replicated behaviour is at, as the log says; see `FEATURE_LEVELS`. */
  readonly featureLevel: number;
  /** The highest that was given out. */
  readonly lastFencingToken: FencingToken;
  /** The members of the group; undefined as long as they are those of its first start. */
  readonly members: GroupMembers | undefined;
  /** There while the group, made from a backup, starts nothing. */
  readonly hold: Hold | undefined;
  readonly access: AccessView;
  readonly notifications: NotificationsView;
  /** When something is due next, in applied time: then `advanceTime` is to be proposed. Undefined: nothing waits for time. */
  readonly nextDueMs: number | undefined;
  job(jobId: JobId): JobRecord | undefined;
  /** Whether a submission was accepted under this idempotency key, and is still remembered. */
  knowsKey(idempotencyKey: string): boolean;
  /** Whether this id belongs to a large submission that is accepted, and whose job is still to be made. */
  isStillStaged(jobId: JobId): boolean;
  /** Newest first, from below `beforeJobId` (exclusive; undefined: from the newest). */
  listJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): readonly JobRecord[];
  /** The same for who lets others get between: it looks at `maxScanned` jobs at the most. */
  findJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number, maxScanned: number): FoundJobs;
  counts(): Readonly<Record<JobState, number>>;
  worker(workerId: string): WorkerRecord | undefined;
  /** Sorted by workerId. */
  workers(): readonly WorkerRecord[];
  readonly onlineWorkers: number;
  /**
   * Rises when a worker comes, goes, describes itself anew or is scheduled otherwise, and not with its load: what is computed of the workers alone
   * may be kept until then. No part of the state: replicas may differ in it.
   */
  readonly workersRevision: number;
  /** Attempts of this worker that have not ended, by rising fencing token. */
  activeAttempts(workerId: string): readonly ActiveAttempt[];
  /** The attempt of this job that has not ended. */
  activeAttempt(jobId: JobId): ActiveAttempt | undefined;
  /** What its worker is told of a part that has not ended. */
  partInput(part: ChildPlace): PartInput;
  /** A part that is a job, and has not ended. */
  livePart(parent: JobId, index: number): JobRecord | undefined;
  /** Workers that have active attempts of this queue, and how many. */
  activeInQueue(queue: string): ReadonlyMap<string, number>;
  /**
   * How many more of this queue's jobs the log would let start at the applied time: 0 for one that is paused, full or out of tokens,
   * Infinity without limits. What is proposed and not applied is not counted.
   */
  queueRoom(queue: string): number;
  /** How jobs of the queue are placed that leave it open; undefined where nothing is set. */
  queuePlacement(queue: string): Placement | undefined;
  /** Where a job stands that is ready, or would stand that waits; undefined for any other. */
  readyPlace(jobId: JobId): ReadyPlace | undefined;
  /** The ready job of this queue that was submitted first; undefined also when it isn't among the queue's oldest 2,000 jobs. */
  oldestReady(queue: string): JobRecord | undefined;
  queue(queue: string): QueueRecord | undefined;
  /** Those that have jobs of the active state, or of which something is set; sorted by name. */
  queues(): readonly QueueRecord[];
  /** In the order of their first jobs. */
  readyClasses(): IterableIterator<ReadyClass>;
  /** Jobs in `readyClasses`: those that wait for another of their key are not among them. */
  readyCount(): number;
  schedule(scheduleId: string): ScheduleRecord | undefined;
  /** All, in no order. */
  scheduleIds(): IterableIterator<string>;
  /** Sorted by scheduleId, from above `afterScheduleId` (exclusive; empty: from the first). */
  listSchedules(afterScheduleId: string, limit: number): readonly ScheduleRecord[];
  /** Unfinished jobs of a schedule, which may have been deleted since. */
  scheduleJobs(scheduleId: string): ScheduleJobs;
  /** Sorted by nodeId. */
  nodes(): readonly NodeRecord[];
}

/** Where a job stands among those that are ready. For people who ask: it looks at all classes. */
export interface ReadyPlace {
  /** Jobs of its queue that may be assigned, and are to be before it. */
  readonly jobsBefore: number;
  /** By class, those of any queue that are to be before it; classes without are left out. */
  readonly classesBefore: readonly ReadyBefore[];
  /** There while it waits for others of its key, or would. */
  readonly key: KeyPlace | undefined;
}

export interface ReadyBefore extends Pick<ReadyClass, 'queue' | 'task' | 'workerLabels' | 'resources' | 'constraints'> {
  readonly count: number;
  /** Of the first of them. */
  readonly highestPriority: number;
}

export interface KeyPlace {
  readonly limitKey: string;
  readonly limit: number;
  /** Attempts under way. */
  readonly active: number;
  /** Ready jobs of the key that are to be before it. */
  readonly before: number;
  /** Of the first of them; undefined when there is none. */
  readonly highestPriority: number | undefined;
  /** Keys whose first waiting job is to be before it: a higher limit would let these start as well. */
  readonly otherKeys: number;
  /** Of the first of those; undefined when there is none. */
  readonly othersHighestPriority: number | undefined;
}

export interface ActiveAttempt extends AttemptRef {
  readonly workerIncarnation: number;
  readonly spec: JobSpec;
  readonly started: boolean;
  readonly cancelRequested: boolean;
  /** Its worker was drained and is to end it; how it ends will say `lost`. */
  readonly evicting: boolean;
  /** There, and true, where a cancellation is to leave it no grace. */
  readonly terminated?: true;
  /** Of the schedule that submitted its job. */
  readonly firing?: Firing;
  readonly part?: ChildPlace;
  readonly gpus?: readonly number[];
}

/** Some jobs of a filter, and below which one to go on; undefined: there are no more. */
export interface FoundJobs {
  readonly jobs: readonly JobRecord[];
  readonly next: JobId | undefined;
}

export interface JobFilter {
  /** Empty: all. */
  readonly states: readonly JobState[];
  /** Empty: all. */
  readonly queue: string;
  /** All of these, with these values; absent: whatever they are. */
  readonly labels?: Readonly<Record<string, string>>;
  /** In lower case: a part of its task, its schedule or the value of a label. */
  readonly text?: string;
  /** Submitted by this schedule; empty or absent: whoever did. */
  readonly schedule?: string;
  /** One of the attempts that are kept was given to this worker; empty or absent: whoever had it. */
  readonly worker?: string;
  /** Parts of this job. Without it, and without `worker`, parts are left out. */
  readonly parent?: string;
  /** With `parent`: only indexes of this `childGroupOf`. */
  readonly partGroup?: number;
  /** Submitted at this time or later. */
  readonly sinceMs?: number;
  /** Submitted before this time. */
  readonly untilMs?: number;
}

/** The replicated state machine. Pure: same entries, same state, same hash, on every machine. */
export interface JobsStateMachine extends JobsView {
  /**
   * Slots come once, in order, without gaps; an entry without commands is a no-op. Throws `featureLevelUnsupported` for an entry with which a
   * level begins that this program doesn't know, and applies nothing of it.
   */
  apply(slot: number, commands: readonly CommandEnvelope[]): AppliedEntry;
  /** Applies an entry that says who is in the group. */
  applyMembers(slot: number, set: GroupMembers): AppliedEntry;
  /**
   * Begins another life of the group with this state, after the slot `base`: above all that an earlier one can have used. `restoredAtMs`: from a
   * backup; then it starts nothing before it is released.
   */
  beginNewGroup(base: number, restoredAtMs?: number): void;
  /** Goes on from the later state of another machine, as a snapshot brings it; that machine is of no more use. */
  become(later: JobsStateMachine): void;
  /** A version, a colon and 16 hexadecimal digits over the whole active state; equal on replicas with equal `appliedSlot` (I11). */
  stateHash(): string;
  /**
   * Does a part of what `stateHash` and `takeChanges` have to do when much has changed: for about this many rows. True when nothing is left. It changes no
   * answer, only how long those two take.
   */
  prepareChanges(rowCount: number): boolean;
  /**
   * What changed since the last call, each key once and in no order, with the record as it is now: applied to a checkpoint of the
   * state at the last call it gives the checkpoint of the state now. On a restored machine: since it was restored. The cost follows
   * what changed, not the state. Values never change afterwards. Who never asks pays one pointer for each record.
   */
  takeChanges(): readonly StateChange[];
  /** Records that changed since changes were last taken; at least as many as `takeChanges` will give. */
  readonly changedCount: number;
  /** The whole state in order of keys: a checkpoint. Valid until the next apply. */
  records(): IterableIterator<StateRecord>;
}
