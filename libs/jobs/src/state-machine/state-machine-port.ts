import type { BackfillDemand } from '../features/schedules/admit-backfill.js';
import type { BundlesView } from '../features/bundles/bundles-view.js';
import type { AccessView } from '../features/access/access-view.js';
import type { BackfilledTime } from '../features/schedules/backfill-keys.js';
import type { BackfillKey, CommandEnvelope } from '../model/commands/commands.js';
import type { PartInput } from '../features/workflows/child-input.js';
import type { ScopedJob } from '../life-cycle/journal-scope.js';
import type { CalledBy } from '../model/records/journals/journal.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import type { CommandRefusal, CommandReply } from '../model/commands/replies.js';
import type { StateChange, StateRecord } from '../model/rows/state-record.js';
import type { JobEvent } from '../model/commands/events.js';
import type { FencingToken, JobId, JobRecord, JobSpec, JobState } from '../model/records/jobs/job.js';
import type { GroupMembers } from '../model/records/cluster/members.js';
import type { NotificationsView } from '../model/records/cluster/notification.js';
import type { EncryptedValue } from '../model/records/secrets/named-secret.js';
import type { Placement } from '../model/records/workers/placement.js';
import type { QueueBlock, QueueRecord } from '../model/records/queues/queue.js';
import type { QueueRetention } from '../model/records/queues/retention.js';
import type { SharingView } from '../model/tables/queues/sharing.js';
import type { DefinitionsView } from '../features/definitions/definitions-view.js';
import type { KeptRunsView } from '../features/schedules/kept-runs-view.js';
import type { SecretsView } from '../services/secrets/secrets-view.js';
import type { Omission } from '../features/backup/begin-hold.js';
import type { DeletionsView } from '../model/tables/deletion-table.js';
import type { Hold } from '../model/tables/hold-row.js';
import type { ScheduleJobs, ScheduleRecord } from '../model/records/schedules/schedule.js';
import type { ScheduledSpec } from '../model/tables/schedules/schedule-table.js';
import type { IsolationView } from '../services/placement/isolation.js';
import type { WorkerHoldsView } from '../features/worker-holds/worker-holds-view.js';
import type { RefillsView } from '../features/jobs/refill.js';
import type { PrefetchingView } from '../services/placement/prefetching-view.js';
import type { Recall } from '../model/entry-context.js';
import type { KeysView } from '../features/idempotency-keys/keys-view.js';
import type { MemoryView } from './memory-view.js';
import type { BacklogUsage, MemoryLimit } from '../model/records/queues/backlog.js';
import type { WorkdaySet } from '../model/records/schedules/workdays.js';
import type { NodeRecord, WorkerRecord } from '../model/records/workers/worker.js';
import type { KeyInQueue } from '../model/tables/jobs/unique-keys.js';
import type { ReadyClass, ReadyPlace } from '../model/tables/queues/ready-view.js';
import type { LimitsView } from '../features/limits/limits-view.js';
import type { QueueKeysView } from '../features/queues/queue-keys-view.js';
import type { JobFilter } from '../model/records/jobs/job-filter.js';
import type { FoundJobs } from '../model/tables/jobs/job-index.js';
import type { ActiveAttempt } from '../model/storage/attempt-entry.js';
import type { ScheduleDay } from '../services/run-days/schedule-day.js';
import type { DayUser, HeldStep, Outdated, OutdatedRun, UsedDay } from '../features/outdated-runs/outdated.js';
import type { OpenWaits } from '../features/run-waits/open-waits.js';
import type { AwaitedRun } from '../model/records/schedules/awaited-run.js';
import type { ValuesView } from '../services/values/values-view.js';
import type { HandlersInTheWay } from '../life-cycle/stopped-handlers.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import type { SortedJobsView } from '../features/jobs/sorted-jobs-view.js';
import type { KeptJobsView } from '../features/deletion/kept-jobs-view.js';
import type { Execution } from '../model/records/cluster/write-try.js';

/** The execution of a write that has had an effect, and the reply to its first command that had one. */
export interface WriteEffect {
  readonly execution: Execution;
  readonly reply: CommandReply;
  /** The slot in which the cluster first remembered the write. */
  readonly slot: number;
  /** The jobs that the tries of a bulk action have changed so far. */
  readonly changedJobIds: readonly string[];
}

/**
 * The result of applying one log entry. It has one reply for each of the entry's commands, and the events that the
 * commands caused. Both lists are in order.
 */
export interface AppliedEntry {
  readonly slot: number;
  /** The state machine's clock: the highest command timestamp since the last reset. */
  readonly timeMs: number;
  readonly replies: readonly CommandReply[];
  readonly events: readonly JobEvent[];
  /** For each event about a job, at the event's index: the queue that the job was in at that moment. */
  readonly eventQueues?: readonly (string | undefined)[];
  /**
   * The finished jobs that this log entry removed from the state, oldest first. The caller stores them in the job
   * history.
   */
  readonly retired: readonly JobRecord[];
  /** The objects that the leader may now delete from the value store. Absent if there are none. */
  readonly droppedObjects?: readonly string[];
  /** Absent if there are none. Their order differs between replicas. */
  readonly recalls?: readonly Recall[];
}

/** Read-only access to the state machine. Results are valid only until the next log entry is applied. */
export interface JobsView {
  readonly appliedSlot: number;
  readonly timeMs: number;
  /** The slot of the last entry that set the time back, or 0. The ids of later jobs rise with their submission times. */
  readonly timeResetSlot: number;
  /**
   * The cluster's current feature level: a version number that determines which commands may be written to the log. See
   * `FEATURE_LEVELS`.
   */
  readonly featureLevel: number;
  /** The highest fencing token issued so far. */
  readonly lastFencingToken: FencingToken;
  /** The coordinators in the cluster, or undefined if the membership has not changed since the cluster was created. */
  readonly members: GroupMembers | undefined;
  /**
   * Set while the cluster is paused because it was restored from a backup. The cluster starts no jobs until an operator
   * runs `synod cluster release`.
   */
  readonly hold: Hold | undefined;
  readonly definitions: DefinitionsView;
  readonly deletions: DeletionsView;
  readonly keptJobs: KeptJobsView;
  readonly sortedJobs: SortedJobsView;
  readonly sharing: SharingView;
  /** The handlers whose jobs are taken from their queues in turn, instead of oldest first. */
  readonly handlersInTurn: ReadonlySet<string>;
  readonly queueKeys: QueueKeysView;
  readonly limits: LimitsView;
  readonly access: AccessView;
  readonly bundles: BundlesView;
  readonly values: ValuesView;
  readonly secrets: SecretsView;
  readonly keptRuns: KeptRunsView;
  readonly notifications: NotificationsView;
  /** Returns the job that an earlier webhook delivery with one of these fingerprints started, if it is remembered. */
  jobOfDelivery(scheduleId: string, fingerprints: readonly string[], nowMs: number): JobId | undefined;
  /** By default, the memory limits are those in the log. */
  backlog(memoryLimits?: readonly MemoryLimit[]): BacklogUsage;
  /** Returns why the backlog or a queue has no room for these jobs, or undefined if they fit. */
  submissionRefusal(specs: readonly JobSpec[]): CommandRefusal | undefined;
  /** Returns why a backfill can't fire all of its runs, or undefined if it can. */
  backfillRefusal(demand: BackfillDemand): CommandRefusal | undefined;
  readonly memory: MemoryView;
  workdaySet(name: string): WorkdaySet | undefined;
  /** All sets of working days, oldest first. */
  workdaySets(): readonly WorkdaySet[];
  /**
   * The time at which the state machine's earliest timer is due, or undefined if no timer is set. At that time, the
   * leader must propose the command `advanceTime`, which fires the timer.
   */
  readonly nextDueMs: number | undefined;
  /** How many rows and records the next checkpoint has to write, at most. The value differs between replicas. */
  readonly changedCount: number;
  /** About how many bytes of packed jobs the next checkpoint has to write. The value differs between replicas. */
  readonly changedBytes: number;
  job(jobId: JobId): JobRecord | undefined;
  /** Whether the cluster still remembers a submission that it accepted with this idempotency key. */
  knowsKey(idempotencyKey: string): boolean;
  readonly idempotencyKeys: KeysView;
  /** Returns the effect of a write, if a try has had one and the cluster still remembers the write. */
  writeEffect(principal: string, idHash: string): WriteEffect | undefined;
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
  /** How many of the jobs in `counts` have moved to the history. */
  readonly retiredCounts: Readonly<Record<'succeeded' | 'cancelled', number>>;
  /** How many of the jobs in `counts` are child jobs that are still in the state. */
  childCounts(): Readonly<Record<JobState, number>>;
  worker(workerId: string): WorkerRecord | undefined;
  /** Returns all known workers except pods, sorted by `workerId`. */
  workers(): readonly WorkerRecord[];
  /** Returns the pods that have claimed their attempts. */
  claimedPods(): readonly WorkerRecord[];
  readonly onlineWorkers: number;
  /** The workers that are held for large jobs and suspects. */
  readonly workerHolds: WorkerHoldsView;
  readonly isolation: IsolationView;
  /** Whether any worker lists a handler that is still running after it was told to stop. */
  readonly hasStoppedHandlers: boolean;
  /** The stopped handlers that restrict the job's next attempt, or undefined if none does. */
  handlersInTheWay(jobId: JobId): HandlersInTheWay | undefined;
  /** The stopped handler that the job undoes or replaces, apart from a clean-up. Of several, the one that is awaited longest. */
  awaitedHandler(jobId: JobId): ListedHandler | undefined;
  readonly refills: RefillsView;
  /**
   * A counter for invalidating caches of data about workers. It increases when a worker joins, leaves, changes its
   * description, or is cordoned, drained or reactivated. It ignores changes of a worker's load. The value is local, so
   * it may differ between replicas.
   */
  readonly workersRevision: number;
  /**
   * Returns this worker's unfinished attempts, in the order in which they were assigned (ascending fencing token). It
   * leaves out those that are about to be lost, because the worker is offline or has restarted without them.
   */
  activeAttempts(workerId: string): readonly ActiveAttempt[];
  /** Returns this job's unfinished attempt, or undefined if the job has none. */
  activeAttempt(jobId: JobId): ActiveAttempt | undefined;
  /**
   * Returns the extra input for an unfinished workflow step or array task, such as its index or earlier steps' results.
   */
  partInput(part: ChildPlace): PartInput;
  /** Returns the text from which the keys of an unfinished handler job's steps derive. */
  journalScope(job: ScopedJob): string;
  /** Whether an earlier attempt may have run a step after the last outcome that the job's journal has recorded. */
  mayHaveUnrecordedStep(active: ActiveAttempt): boolean;
  /** Whether the call that has created this job is not over, so that its caller would get the outcome of a retry. */
  isInOpenCall(jobId: JobId, calledBy: CalledBy): boolean;
  /** Returns how many bytes of a job's result its workflow or caller keeps inline, or undefined if it sets no limit. */
  inlineResultShare(place: ChildPlace | CalledBy): number | undefined;
  /** Returns the child job at this index if it has been created and has not finished. */
  liveChild(parent: JobId, index: number): JobRecord | undefined;
  /** Whether a new priority or queue of this workflow or array has yet to reach some of its child jobs. */
  isChangingChildren(jobId: JobId): boolean;
  /** The ids of up to `limit` running workflows and arrays, including workflow steps that have tasks. */
  runningParentIds(limit: number): readonly JobId[];
  /** Counts this queue's active attempts per worker id. Workers without any are left out. */
  activeInQueue(queue: string): ReadonlyMap<string, number>;
  /**
   * How many more of the queue's jobs may start right now. It is 0 if the queue is paused or has reached its
   * concurrency or rate limit, and Infinity if it has no limits. Assignments that are still being replicated are not
   * subtracted.
   */
  queueRoom(queue: string): number;
  /** Says why `queueRoom` is 0. */
  queueBlock(queue: string): QueueBlock | undefined;
  readonly prefetching: PrefetchingView;
  /** The queue's default placement for jobs that specify none, or undefined if the queue has no default. */
  queuePlacement(queue: string): Placement | undefined;
  /**
   * Returns a job's position in the line of jobs that are ready to run. For a job in the state `waiting`, returns the
   * position that it would have if it were ready. Undefined for jobs in any other state.
   */
  readyPlace(jobId: JobId): ReadyPlace | undefined;
  /** Returns the queue's oldest job that is ready to run. The search gives up after 2,000 older running jobs. */
  oldestReady(queue: string): JobRecord | undefined;
  /** The queues that have `keepSucceededMs` or `keepFailedMs`. Each change of these settings gives a new map. */
  readonly retentions: ReadonlyMap<string, QueueRetention>;
  queue(queue: string): QueueRecord | undefined;
  /**
   * Returns the queues, sorted by name. A queue is listed if it has settings, or has jobs that have not moved to the
   * on-disk history.
   */
  queues(): readonly QueueRecord[];
  /**
   * Yields the jobs that are ready to run, in groups that have the same requirements for a worker. The groups are
   * ordered by their first jobs, so the group with the next job to assign comes first.
   */
  readyClasses(): IterableIterator<ReadyClass>;
  /**
   * The number of jobs that are ready to be assigned. A job is not counted while the concurrency limit for its
   * `limitKey` blocks it.
   */
  readyCount(): number;
  /** Returns the unfinished job that has this unique key. Of two such jobs, returns the one that has started. */
  uniqueKeyHolder(key: KeyInQueue): JobId | undefined;
  schedule(scheduleId: string): ScheduleRecord | undefined;
  /** The ids of all schedules, in no particular order. */
  scheduleIds(): IterableIterator<string>;
  /** Lists schedules sorted by id, starting after `afterScheduleId`. An empty id starts at the first schedule. */
  listSchedules(afterScheduleId: string, limit: number): readonly ScheduleRecord[];
  /** Returns the schedules whose id starts with `prefix`, sorted by id. That costs much less than their records. */
  schedulesWithPrefix(prefix: string): readonly ScheduledSpec[];
  /**
   * Returns the unfinished jobs that a schedule created. Works even if the schedule has been deleted. Each list has
   * the oldest `limit` jobs, or by default as many as fit into a reply.
   */
  scheduleJobs(scheduleId: string, limit?: number): ScheduleJobs;
  /** Says how a day of a schedule stands, as a step that waits for that day sees it. */
  scheduleDay(scheduleId: string, date: string): ScheduleDay;
  /** The days of a schedule that have several times, of which some are open. In ascending order. */
  openDates(scheduleId: string): readonly string[];
  /** Whether a command that creates a run for this date has to name the day's times. */
  needsDayTimes(scheduleId: string, date: string): boolean;
  /** The earliest day for which the schedule has had a run that counts, since feature level 13. */
  firstRunDate(scheduleId: string): string | undefined;
  /** Whether this cancelled run has left a repair of its day undone. */
  isCancelledRepair(scheduleId: string, date: string, jobId: JobId): boolean;
  /**
   * Says why a run from the state or the history is outdated (ADR 0092), or returns undefined if it isn't. The record
   * must have its spec and its `parts.notes`. A run that has ended without success is never outdated.
   */
  outdatedRun(run: JobRecord): Outdated | undefined;
  /** Returns those of a schedule's remembered latest runs that are outdated, earliest first. Both dates are inclusive. */
  outdatedRuns(scheduleId: string, fromDate?: string, throughDate?: string): readonly OutdatedRun[];
  /** Returns the sorted ids of the schedules that wait for this one, or whose remembered runs have done so. */
  possibleUsersOf(scheduleId: string): readonly string[];
  /** Returns the sorted dates, from `fromDate` on, for which a schedule has remembered or unfinished runs. */
  datesWithRuns(scheduleId: string, fromDate?: string): readonly string[];
  /**
   * Returns a schedule's runs for `date` that have used the day `used` or gone on without it, sorted by time. They are the
   * remembered latest runs that have succeeded, and the unfinished runs. Runs that don't count for their day are left out.
   */
  usersOn(scheduleId: string, date: string, used: UsedDay): readonly DayUser[];
  /** Says which day keeps the step at `index` from getting its job. By default, that is the run's first such step. */
  heldBackBy(run: JobRecord, index?: number): HeldStep | undefined;
  /** Returns the days that hold up a wait of the run `runId`, earliest first. */
  openDatesOfWait(awaited: AwaitedRun, runId: JobId): readonly string[];
  /** Returns the steps of unfinished runs that still need any of these schedules. The search is bounded. */
  openWaits(upstreamIds: ReadonlySet<string>): OpenWaits;
  /** The sorted ids of the schedules whose steps wait for this schedule, which may be among them. */
  dependentsOf(scheduleId: string): readonly string[];
  /** Returns the run that a backfill with this idempotency key has created for a time, if the key is remembered. */
  backfilledRun(key: BackfillKey, time: BackfilledTime): JobId | undefined;
  /** Whether a backfill with another request has used this idempotency key. */
  isBackfillKeyReused(key: BackfillKey): boolean;
  /** The nodes registered for service discovery, sorted by nodeId. */
  nodes(): readonly NodeRecord[];
}

/** How far the state machine got with a log entry that threw. */
export interface Interruption {
  /** The index of the command that threw, or undefined if the entry threw after its last command. */
  readonly commandIndex: number | undefined;
  /** What that command had last worked on, such as `job ID` or `schedule nightly`. Undefined if that isn't known. */
  readonly subject: string | undefined;
}

/**
 * The replicated state machine. It is deterministic: applying the same log entries gives the same state and the same
 * state hash on every machine.
 */
export interface JobsStateMachine extends JobsView {
  /**
   * Applies one log entry. Slots must come once, in order and without gaps. An entry without commands is a no-op. If
   * the entry enables a feature level that this program does not know, throws `featureLevelUnsupported` and applies
   * nothing.
   */
  apply(slot: number, commands: readonly CommandEnvelope[]): AppliedEntry;
  /** Says where `apply` was when it threw. The state may then be half changed, and must not be stored. */
  readonly interruption: Interruption;
  /** Applies a log entry that changes the group's members. */
  applyMembers(slot: number, set: GroupMembers): AppliedEntry;
  /**
   * Prepares this state for a new cluster that replaces the old one. The new cluster's log starts after slot `base`,
   * which must be higher than any slot that the old cluster may have used. If the state comes from a backup, pass
   * `restoredAtMs`. The new cluster is then paused, and starts no jobs until an operator runs `synod cluster release`.
   * If the state is the one before a log entry that was left out, pass `omission` too.
   */
  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void;
  /** Replaces a named secret's ciphertext outside the log. Call it only on a backup's state, before `beginNewGroup`. */
  rekeyRestoredSecret(name: string, encrypted: EncryptedValue): void;
  /**
   * Replaces this state machine's state with the state of `later`, another state machine that was restored from a newer
   * snapshot. Don't use `later` afterwards.
   */
  become(later: JobsStateMachine): void;
  /**
   * A hash of the whole state, as a format version, a colon and 16 hex digits. Replicas with the same `appliedSlot`
   * must have the same hash (invariant I11).
   */
  stateHash(): string;
  /**
   * Does part of the work of `stateHash` and `takeChanges` in advance, so that those calls later return quickly. Each
   * call processes about `rowCount` changed records, and never affects any result. Returns true when no changed record
   * is left to process.
   */
  prepareChanges(rowCount: number): boolean;
  /**
   * Returns the records that changed since the previous call, or since the state was restored. Writing them over the
   * previous checkpoint brings it up to date. Each key appears once, in no particular order, and the values are
   * immutable. The cost depends on the size of the changes, not of the state. It is safe never to call this: tracking
   * changes takes at most one pointer per record.
   */
  takeChanges(): readonly StateChange[];
  /** Whether the checkpoint may have records in an older form, which takes longer to load. */
  readonly hasOutdatedRecords: boolean;
  /** Adds a bounded number of the outdated records to the next changes. The state itself doesn't change. */
  rewriteOutdatedRecords(): void;
  /**
   * Yields all records of the state in key order, which together form a full checkpoint. The iterator is valid only
   * until the next log entry is applied.
   */
  records(): IterableIterator<StateRecord>;
}
