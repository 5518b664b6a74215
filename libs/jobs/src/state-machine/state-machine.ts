import { assert } from '@synod/base';
import { accessView } from '../features/access/access-view.js';
import { bundlesView } from '../features/bundles/bundles-view.js';
import { isInOpenCall } from '../features/durable-steps/calls/record-outcomes.js';
import { keysView } from '../features/idempotency-keys/keys-view.js';
import { definitionsView } from '../features/definitions/definitions-view.js';
import { keptRunsView } from '../features/schedules/kept-runs-view.js';
import { redactAlerts } from '../services/notifications/redact-alerts.js';
import type { CalledBy } from '../model/records/journals/journal.js';
import type { DeletionsView } from '../model/tables/deletion-table.js';
import { applyCommand } from './apply-command.js';
import type { BackfillKey, CommandEnvelope } from '../model/commands/commands.js';
import { advanceCalls } from '../features/durable-steps/calls/advance-calls.js';
import { inlineResultShare } from './inline-result-share.js';
import { advanceParents } from '../features/workflows/advance-parents.js';
import { partInput } from '../features/workflows/child-input.js';
import type { PartInput } from '../features/workflows/child-input.js';
import { mayHaveUnrecordedStep } from '../features/durable-steps/unrecorded-steps.js';
import { journalScopeOf } from '../life-cycle/journal-scope.js';
import type { ScopedJob } from '../life-cycle/journal-scope.js';
import type { ChildPlace } from '../model/records/workflows/workflow.js';
import type { CommandRefusal, CommandReply, StoredReply } from '../model/commands/replies.js';
import { COMMAND_VERSION, isCommandType } from '../model/commands/commands.js';
import type { EntryContext } from '../model/entry-context.js';
import type { StateChange, StateRecord } from '../model/rows/state-record.js';
import type { RestoreChecks } from '../checkpoints/restore-jobs.js';
import { StateRestore } from '../checkpoints/restore-state.js';
import { checkInvariants } from './invariants.js';
import { parseJobId } from '../model/records/jobs/job-id.js';
import type { FencingToken, JobId, JobRecord, JobSpec, JobState } from '../model/records/jobs/job.js';
import { levelUnsupported } from '../record-declarations/jobs-error.js';
import type { GroupMembers } from '../model/records/cluster/members.js';
import type { NotificationsView } from '../model/records/cluster/notification.js';
import type { JobsOptions } from '../model/records/options.js';
import { resolveJobsOptions } from '../model/records/options.js';
import { prefetchingView } from '../services/placement/prefetching-view.js';
import { recallAfterCommand } from '../features/recalls/recalls.js';
import type { Placement } from '../model/records/workers/placement.js';
import type { QueueBlock, QueueRecord } from '../model/records/queues/queue.js';
import type { QueueRetention } from '../model/records/queues/retention.js';
import { readyPlace } from '../features/queues/ready-place.js';
import type { SharingView } from '../model/tables/queues/sharing.js';
import type { ScheduleJobs, ScheduleRecord } from '../model/records/schedules/schedule.js';
import { isolationView } from '../services/placement/isolation.js';
import { handlersInTurn } from '../services/placement/queue-turns.js';
import { workerHoldsView } from '../features/worker-holds/worker-holds-view.js';
import { backlogUsage } from '../features/backlog/limits.js';
import { finishedBounds } from '../features/backlog/memory-limits.js';
import { budgetFromLevel14 } from '../model/entry-budget.js';
import { memoryView } from './memory-view.js';
import type { BacklogUsage, MemoryLimit } from '../model/records/queues/backlog.js';
import { assignOnSubmission } from '../features/jobs/assign-on-submission.js';
import { applyRefill, refillsView } from '../features/jobs/refill.js';
import { refuseBackfill } from '../features/schedules/admit-backfill.js';
import type { BackfillDemand } from '../features/schedules/admit-backfill.js';
import { submissionRefusal } from '../features/jobs/submit-jobs.js';
import type { EncryptedValue } from '../model/records/secrets/named-secret.js';
import { secretsView } from '../services/secrets/secrets-view.js';
import type { WorkdaySet } from '../model/records/schedules/workdays.js';
import type { AppliedEntry, Interruption, JobsStateMachine, WriteEffect } from './state-machine-port.js';
import type { ActiveAttempt } from '../model/storage/attempt-entry.js';
import type { FoundJobs } from '../model/tables/jobs/job-index.js';
import { limitsView } from '../features/limits/limits-view.js';
import { queueKeysView } from '../features/queues/queue-keys-view.js';
import type { JobFilter } from '../model/records/jobs/job-filter.js';
import type { ReadyClass, ReadyPlace } from '../model/tables/queues/ready-view.js';
import { JobsState } from '../model/jobs-state.js';
import { holdAfterRecovery, holdAfterRestore } from '../features/backup/begin-hold.js';
import type { Omission } from '../features/backup/begin-hold.js';
import type { Hold } from '../model/tables/hold-row.js';
import type { NodeRecord, WorkerRecord } from '../model/records/workers/worker.js';
import { submittedJobs } from '../features/jobs/submitted-jobs.js';
import type { KeyInQueue } from '../model/tables/jobs/unique-keys.js';
import { needsDayTimes } from '../services/run-days/fix-times.js';
import { openDates, scheduleDay } from '../services/run-days/schedule-day.js';
import { openDatesOfWait, openWaits } from '../features/run-waits/open-waits.js';
import type { OpenWaits } from '../features/run-waits/open-waits.js';
import { isCancelledRepair } from '../model/records/schedules/day-uses.js';
import type { AwaitedRun } from '../model/records/schedules/awaited-run.js';
import type { ScheduleDay } from '../services/run-days/schedule-day.js';
import { backfilledRun, isBackfillKeyReused } from '../features/schedules/backfill-keys.js';
import type { BackfilledTime } from '../features/schedules/backfill-keys.js';
import { isChangingChildren } from '../features/workflows/change-parent.js';
import { heldBackBy } from '../features/outdated-runs/held-back-by.js';
import { OutdatedReads } from '../features/outdated-runs/outdated-reads.js';
import type { DayUser, HeldStep, Outdated, OutdatedRun, UsedDay } from '../features/outdated-runs/outdated.js';
import { valuesView } from '../services/values/values-view.js';
import type { ListedHandler } from '../model/records/workers/stopped-handler.js';
import { awaitedHandler, handlersInTheWay } from '../life-cycle/stopped-handlers.js';
import type { HandlersInTheWay } from '../life-cycle/stopped-handlers.js';
import { keyOf as keyOfWrite } from '../features/writes/apply-write.js';
import { changedJobIdsOf } from '../features/writes/changed-jobs.js';
import type { ScheduledSpec } from '../model/tables/schedules/schedule-table.js';
import { sortedJobsView } from '../features/jobs/sorted-jobs-view.js';
import { keptJobsView } from '../features/deletion/kept-jobs-view.js';
import { TransitionChecker } from '../life-cycle/transition-checker.js';
import type { TransitionListener } from '../life-cycle/transition-checker.js';

/** The state machine, with additional checks for tests and the simulator. */
export interface CheckedJobsStateMachine extends JobsStateMachine {
  /** Computes the state hash from scratch, reading the whole state. The result must equal `stateHash()`. */
  recomputeStateHash(): string;
  /** Throws `InvariantViolation` unless every invariant holds. Reads the whole state. */
  checkInvariants(): void;
  /**
   * Makes `apply` throw `InvariantViolation` from now on if a job's transition is not in the life cycle's table. Only the
   * first call has an effect.
   */
  checkTransitions(listener?: TransitionListener): void;
  /** Applies an entry like `apply`, and also returns the ids of all jobs that it has read, created or changed. */
  measureWork(slot: number, commands: readonly CommandEnvelope[]): MeasuredEntry;
}

export interface MeasuredEntry {
  readonly applied: AppliedEntry;
  readonly jobIds: ReadonlySet<JobId>;
  readonly commandEnds: readonly CommandEnd[];
}

/** The state machine's time, and the number of the entry's events so far, when one of its commands has been applied. */
export interface CommandEnd {
  readonly timeMs: number;
  readonly eventCount: number;
}

/** An empty state machine, before slot 1. `options` must be the same on all members of the group. */
export function createJobsStateMachine(options: Partial<JobsOptions> = {}): CheckedJobsStateMachine {
  const resolved = resolveJobsOptions(options);
  return new StateMachine(resolved, new JobsState(resolved));
}

/** Builds a state machine from the records of a checkpoint, one batch at a time. */
export interface JobsRestore {
  /**
   * Adds checkpoint records. Any order works, but key order is fastest. Throws `imageDamaged` for a damaged record,
   * after which this object must not be used.
   */
  add(records: Iterable<StateRecord>): void;
  /**
   * Does a bounded part of the work of `finish`, so that the caller can yield in between. Returns true while work is
   * left. Call it only after all records were added. Throws like `finish`.
   */
  step(): boolean;
  /**
   * Returns the restored state machine. Call it after all records were added. Throws `imageDamaged` if records are
   * missing or inconsistent, or if the state's hash differs from `stateHash`. Pass undefined to skip the hash check. A
   * mixture of records from different checkpoints then goes undetected.
   */
  finish(stateHash: string | undefined): CheckedJobsStateMachine;
}

/**
 * Starts restoring a state machine from a checkpoint that was taken at log slot `slot`. `options` must equal those of
 * the state machine that wrote the checkpoint. If a newer version of Synod wrote the checkpoint, the result's `add`
 * method throws `featureLevelUnsupported`.
 */
export function beginJobsRestore(
  options: Partial<JobsOptions>,
  slot: number,
  checks: RestoreChecks = { rehashesAllJobs: false },
): JobsRestore {
  const resolved = resolveJobsOptions(options);
  const restore = new StateRestore(resolved, slot, checks);
  return {
    add(records) {
      for (const record of records) restore.add(record);
    },
    step: () => restore.step(),
    finish: (stateHash) => new StateMachine(resolved, restore.finish(stateHash)),
  };
}

/** Restores a state machine in one call. See {@link beginJobsRestore}. */
export function restoreJobsStateMachine(
  options: Partial<JobsOptions>,
  slot: number,
  records: Iterable<StateRecord>,
  stateHash?: string,
): CheckedJobsStateMachine {
  const restore = beginJobsRestore(options, slot);
  restore.add(records);
  return restore.finish(stateHash);
}

class StateMachine implements CheckedJobsStateMachine {
  readonly access = accessView(() => this.state);
  readonly workerHolds = workerHoldsView(() => this.state);
  readonly isolation = isolationView(() => this.state);
  readonly refills = refillsView(() => this.state);
  readonly prefetching = prefetchingView(() => this.state);
  readonly bundles = bundlesView(() => this.state);
  readonly values = valuesView(() => this.state);
  readonly secrets = secretsView(() => this.state);
  readonly keptJobs = keptJobsView(() => this.state);
  readonly sortedJobs = sortedJobsView(() => this.state);
  readonly limits = limitsView(() => this.state);
  readonly queueKeys = queueKeysView(() => this.state);
  readonly keptRuns = keptRunsView(() => this.state);
  readonly idempotencyKeys = keysView(() => this.state);
  readonly memory = memoryView(() => this.state);
  readonly definitions = definitionsView(() => this.state);
  readonly notifications: NotificationsView = {
    get: (name) => this.state.notifications.get(name),
    all: () => this.state.notifications.all(),
    incidents: () => this.state.incidents.all(),
    outbox: () => this.state.outbox.all(),
  };
  /** The entry and the command that are being applied. Both are undefined between entries, unless an entry threw. */
  private currentEntry: EntryContext | undefined;
  private commandIndex: number | undefined;
  private lastOutdatedReads: OutdatedReads | undefined;
  private transitions: TransitionChecker | undefined;

  constructor(
    private readonly options: JobsOptions,
    private state: JobsState,
  ) {}

  become(later: JobsStateMachine): void {
    assert(later instanceof StateMachine, 'a state machine takes over the state of one of its kind');
    assert(later.appliedSlot > this.appliedSlot, 'I5 a state is replaced by a later one only');
    this.state = later.state;
    this.transitions &&= new TransitionChecker(this.transitions.listener);
    this.lastOutdatedReads = undefined;
  }

  get appliedSlot(): number {
    return this.state.appliedSlot;
  }

  get lastFencingToken(): FencingToken {
    return { generation: this.options.generation, counter: this.state.lastTokenCounter };
  }

  get timeMs(): number {
    return this.state.timeMs;
  }

  get timeResetSlot(): number {
    return this.state.timeResets.oldest?.slot ?? 0;
  }

  get featureLevel(): number {
    return this.state.featureLevel;
  }

  get nextDueMs(): number | undefined {
    return this.state.hold === undefined ? this.state.nextDueMs : undefined;
  }

  get members(): GroupMembers | undefined {
    return this.state.members.inForce;
  }

  get hold(): Hold | undefined {
    return this.state.hold;
  }

  get sharing(): SharingView {
    return this.state.queues;
  }

  get handlersInTurn(): ReadonlySet<string> {
    return handlersInTurn(this.state);
  }

  get deletions(): DeletionsView {
    return this.state.deletions;
  }

  get retentions(): ReadonlyMap<string, QueueRetention> {
    return this.state.queues.retentions;
  }

  get changedCount(): number {
    return this.state.changedCount;
  }

  get changedBytes(): number {
    return this.state.changedBytes;
  }

  get hasOutdatedRecords(): boolean {
    return this.state.jobRows.hasOutdatedPages;
  }

  get onlineWorkers(): number {
    return this.state.workers.online;
  }

  get workersRevision(): number {
    return this.state.workers.revision;
  }

  get interruption(): Interruption {
    const subject = this.currentEntry?.subject;
    return { commandIndex: this.commandIndex, subject: typeof subject === 'object' ? `job ${subject.jobId}` : subject };
  }

  apply(slot: number, commands: readonly CommandEnvelope[]): AppliedEntry {
    return this.applyCommands(slot, commands);
  }

  private applyCommands(slot: number, commands: readonly CommandEnvelope[], commandEnds?: CommandEnd[]): AppliedEntry {
    const { state } = this;
    assert(slot === state.appliedSlot + 1, 'I5 slots are applied once, in order', () => `${slot}`);
    // Check all commands before applying any: a replica that can't apply an entry must stop with its state unchanged.
    commands.forEach((envelope, index) => {
      this.commandIndex = index;
      assertApplicable(envelope, this.options);
    });
    const entry: EntryContext = {
      slot,
      timeMs: state.timeMs,
      events: [],
      eventQueues: [],
      transitions: this.transitions,
      nextJobIndex: 0,
      subject: undefined,
    };
    this.currentEntry = entry;
    const replies = commands.map((envelope, index) => {
      this.commandIndex = index;
      entry.commandIndex = index;
      entry.subject = undefined;
      const reply = this.applyOnce(entry, envelope);
      commandEnds?.push({ timeMs: state.timeMs, eventCount: entry.events.length });
      return reply;
    });
    this.commandIndex = undefined;
    assignOnSubmission(state, entry);
    this.transitions?.endEntry();
    this.currentEntry = undefined;
    if (entry.hasDeleted) redactAlerts(state);
    const retired = state.jobs.retire(finishedBounds(state), this.options, () =>
      budgetFromLevel14(state, entry, 'retention'),
    );
    state.countValueUses();
    state.jobRows.repackLoaded();
    state.appliedSlot = slot;
    const { events, eventQueues, droppedObjects, recalls } = entry;
    const applied = { slot, timeMs: state.timeMs, replies, events, eventQueues, retired };
    return Object.assign(applied, droppedObjects && { droppedObjects }, recalls && { recalls });
  }

  measureWork(slot: number, commands: readonly CommandEnvelope[]): MeasuredEntry {
    const jobIds = new Set<JobId>();
    const commandEnds: CommandEnd[] = [];
    const applied = this.state.jobs.store.meter.observe(
      ({ jobId }) => jobIds.add(jobId),
      () => this.applyCommands(slot, commands, commandEnds),
    );
    return { applied, jobIds, commandEnds };
  }

  applyMembers(slot: number, set: GroupMembers): AppliedEntry {
    const { state } = this;
    assert(slot === state.appliedSlot + 1, 'I5 slots are applied once, in order', () => `${slot}`);
    state.members.set(set);
    state.appliedSlot = slot;
    return { slot, timeMs: state.timeMs, replies: [], events: [], retired: [] };
  }

  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void {
    const { state } = this;
    assert(base > state.appliedSlot, 'a restarted group starts above every slot that it used', () => `${base}`);
    state.beginNewGroup(base);
    if (restoredAtMs === undefined) return;
    if (omission === undefined) holdAfterRestore(state, restoredAtMs);
    else holdAfterRecovery(state, restoredAtMs, omission);
  }

  rekeyRestoredSecret(name: string, encrypted: EncryptedValue): void {
    const secret = this.state.secrets.get(name);
    assert(secret !== undefined, 'a secret that is rekeyed exists', () => name);
    this.state.secrets.set({ ...secret, encrypted });
  }

  stateHash(): string {
    return this.state.digest();
  }

  prepareChanges(rowCount: number): boolean {
    return this.state.prepareChanges(rowCount);
  }

  takeChanges(): readonly StateChange[] {
    return this.state.takeChanges();
  }

  rewriteOutdatedRecords(): void {
    this.state.jobRows.rewriteOutdatedPages();
  }

  records(): IterableIterator<StateRecord> {
    return this.state.checkpointRecords();
  }

  recomputeStateHash(): string {
    return this.state.recomputeDigest();
  }

  checkInvariants(): void {
    checkInvariants(this.state);
    this.transitions?.checkPhases(this.state);
  }

  checkTransitions(listener?: TransitionListener): void {
    this.transitions ??= new TransitionChecker(listener);
  }

  job(jobId: JobId): JobRecord | undefined {
    return this.state.jobs.peek(jobId)?.toRecord();
  }

  knowsKey(idempotencyKey: string): boolean {
    return this.state.keys.has(idempotencyKey, this.state.timeMs);
  }

  writeEffect(principal: string, idHash: string): WriteEffect | undefined {
    const write = this.state.writes.get(keyOfWrite(principal, idHash));
    if (write?.effect === undefined) return undefined;
    const { execution, reply } = write.effect;
    const changedJobIds = changedJobIdsOf(this.state.writes, write);
    return { execution, reply: this.expand(reply), slot: write.slot, changedJobIds };
  }

  isStillStaged(jobId: JobId): boolean {
    const id = this.state.staged.acceptedJobCount === 0 ? undefined : parseJobId(jobId);
    return id !== undefined && this.state.staged.awaits(id.slot, id.index);
  }

  listJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): readonly JobRecord[] {
    return this.findJobs(filter, beforeJobId, limit, Infinity).jobs;
  }

  findJobs(filter: JobFilter, beforeJobId: JobId | undefined, limit: number, maxScanned: number): FoundJobs {
    return this.state.jobs.index.find(filter, beforeJobId, limit, maxScanned, this.timeResetSlot);
  }

  counts(): Readonly<Record<JobState, number>> {
    return this.state.jobCounts();
  }

  get retiredCounts(): Readonly<Record<'succeeded' | 'cancelled', number>> {
    return this.state.jobs.left;
  }

  childCounts(): Readonly<Record<JobState, number>> {
    return this.state.jobs.childCounts();
  }

  worker(workerId: string): WorkerRecord | undefined {
    return this.state.workers.get(workerId)?.toRecord();
  }

  workers(): readonly WorkerRecord[] {
    return this.state.workers.records();
  }

  claimedPods(): readonly WorkerRecord[] {
    return this.state.workers.claimedPods();
  }

  activeAttempts(workerId: string): readonly ActiveAttempt[] {
    return this.state.workers.get(workerId)?.activeAttempts() ?? [];
  }

  activeAttempt(jobId: JobId): ActiveAttempt | undefined {
    const job = this.state.jobs.peek(jobId);
    return job?.activeAttempt?.toActive(job);
  }

  partInput(part: ChildPlace): PartInput {
    return partInput(this.state.parents, part, this.state.featureLevel);
  }

  journalScope(job: ScopedJob): string {
    return journalScopeOf(this.state.parents, job);
  }

  mayHaveUnrecordedStep(active: ActiveAttempt): boolean {
    return mayHaveUnrecordedStep(this.state, active);
  }

  inlineResultShare(place: ChildPlace | CalledBy): number | undefined {
    return inlineResultShare(this.state, place);
  }

  isInOpenCall(jobId: JobId, calledBy: CalledBy): boolean {
    return isInOpenCall(this.state, jobId, calledBy);
  }

  liveChild(parent: JobId, index: number): JobRecord | undefined {
    return this.state.parents.running.get(parent)?.parts.live.get(index)?.toRecord();
  }

  isChangingChildren(jobId: JobId): boolean {
    const parent = this.state.parents.running.get(jobId);
    return parent !== undefined && isChangingChildren(parent);
  }

  runningParentIds(limit: number): readonly JobId[] {
    const jobIds: JobId[] = [];
    for (const jobId of this.state.parents.running.keys()) {
      if (jobIds.length >= limit) break;
      jobIds.push(jobId);
    }
    return jobIds;
  }

  get hasStoppedHandlers(): boolean {
    return this.state.workers.stoppedHandlers.size > 0;
  }

  handlersInTheWay(jobId: JobId): HandlersInTheWay | undefined {
    return handlersInTheWay(this.state, jobId);
  }

  awaitedHandler(jobId: JobId): ListedHandler | undefined {
    const job = this.hasStoppedHandlers ? this.state.jobs.peek(jobId) : undefined;
    return job && awaitedHandler(this.state, job);
  }

  activeInQueue(queue: string): ReadonlyMap<string, number> {
    return this.state.activeByQueue.of(queue);
  }

  queuePlacement(queue: string): Placement | undefined {
    return this.state.queues.find(queue)?.setup?.settings.placement;
  }

  queueRoom(queue: string): number {
    return this.state.queues.room(queue, this.state.timeMs);
  }

  queueBlock(queue: string): QueueBlock | undefined {
    return this.state.queues.block(queue, this.state.timeMs);
  }

  readyPlace(jobId: JobId): ReadyPlace | undefined {
    const job = this.state.jobs.peek(jobId);
    if (job === undefined || (job.state !== 'ready' && job.state !== 'waiting')) return undefined;
    return readyPlace(this.state, job);
  }

  uniqueKeyHolder(key: KeyInQueue): JobId | undefined {
    return this.state.jobs.unique.holder(key)?.jobId;
  }

  oldestReady(queue: string): JobRecord | undefined {
    return this.state.queues.find(queue)?.oldestReady()?.toRecord();
  }

  queue(queue: string): QueueRecord | undefined {
    return this.state.queues.find(queue)?.toRecord(this.state.timeMs);
  }

  queues(): readonly QueueRecord[] {
    return this.state.queues.records(this.state.timeMs);
  }

  readyClasses(): IterableIterator<ReadyClass> {
    return this.state.jobs.ready.classes();
  }

  readyCount(): number {
    return this.state.jobs.ready.size;
  }

  schedule(scheduleId: string): ScheduleRecord | undefined {
    return this.state.schedules.get(scheduleId)?.toRecord();
  }

  scheduleIds(): IterableIterator<string> {
    return this.state.schedules.idsInNoOrder();
  }

  listSchedules(afterScheduleId: string, limit: number): readonly ScheduleRecord[] {
    return this.state.schedules.list(afterScheduleId, limit);
  }

  schedulesWithPrefix(prefix: string): readonly ScheduledSpec[] {
    return this.state.schedules.withPrefix(prefix);
  }

  jobOfDelivery(scheduleId: string, fingerprints: readonly string[], nowMs: number): JobId | undefined {
    return this.state.deliveries.jobOf(scheduleId, fingerprints, nowMs);
  }

  scheduleJobs(scheduleId: string, limit?: number): ScheduleJobs {
    return this.state.schedules.jobsOf(scheduleId, limit);
  }

  scheduleDay(scheduleId: string, date: string): ScheduleDay {
    return scheduleDay(this.state, scheduleId, date);
  }

  openDates(scheduleId: string): readonly string[] {
    return openDates(this.state, scheduleId);
  }

  needsDayTimes(scheduleId: string, date: string): boolean {
    return needsDayTimes(this.state, scheduleId, date);
  }

  isCancelledRepair(scheduleId: string, date: string, jobId: JobId): boolean {
    return this.state.runUses.endingsOn(scheduleId, date).some((run) => run.jobId === jobId && isCancelledRepair(run));
  }

  firstRunDate(scheduleId: string): string | undefined {
    return this.state.schedules.get(scheduleId)?.days?.firstDate;
  }

  outdatedRun(run: JobRecord): Outdated | undefined {
    return this.outdatedReads().outdatedRun(run);
  }

  outdatedRuns(scheduleId: string, fromDate?: string, throughDate?: string): readonly OutdatedRun[] {
    return this.outdatedReads().outdatedRuns(scheduleId, fromDate, throughDate);
  }

  possibleUsersOf(scheduleId: string): readonly string[] {
    return this.outdatedReads().possibleUsersOf(scheduleId);
  }

  datesWithRuns(scheduleId: string, fromDate?: string): readonly string[] {
    return this.outdatedReads().datesWithRuns(scheduleId, fromDate);
  }

  usersOn(scheduleId: string, date: string, used: UsedDay): readonly DayUser[] {
    return this.outdatedReads().usersOn(scheduleId, date, used);
  }

  heldBackBy(run: JobRecord, index?: number): HeldStep | undefined {
    return heldBackBy(run, index);
  }

  openDatesOfWait(awaited: AwaitedRun, runId: JobId): readonly string[] {
    return openDatesOfWait(this.state, awaited, this.state.jobs.peek(runId)?.firing?.scheduleId);
  }

  openWaits(upstreamIds: ReadonlySet<string>): OpenWaits {
    return openWaits(this.state, upstreamIds);
  }

  dependentsOf(scheduleId: string): readonly string[] {
    return this.state.schedules.dependentsOf(scheduleId);
  }

  backfilledRun(key: BackfillKey, time: BackfilledTime): JobId | undefined {
    return backfilledRun(this.state, key, time);
  }

  isBackfillKeyReused(key: BackfillKey): boolean {
    return isBackfillKeyReused(this.state, key);
  }

  backlog(memoryLimits?: readonly MemoryLimit[]): BacklogUsage {
    return backlogUsage(this.state, memoryLimits);
  }

  submissionRefusal(specs: readonly JobSpec[]): CommandRefusal | undefined {
    return submissionRefusal(this.state, specs);
  }

  backfillRefusal(demand: BackfillDemand): CommandRefusal | undefined {
    const reply = refuseBackfill(this.state, demand);
    return reply?.type === 'refused' ? reply.refusal : undefined;
  }

  workdaySet(name: string): WorkdaySet | undefined {
    return this.state.workdays.get(name);
  }

  workdaySets(): readonly WorkdaySet[] {
    return this.state.workdays.all();
  }

  nodes(): readonly NodeRecord[] {
    return this.state.nodes.records();
  }

  /** This is a bound function, so that the views that inherit from this object share its cache. */
  private readonly outdatedReads = (): OutdatedReads => {
    if (!this.lastOutdatedReads?.isCurrent) this.lastOutdatedReads = new OutdatedReads(this.state);
    return this.lastOutdatedReads;
  };

  private applyOnce(entry: EntryContext, envelope: CommandEnvelope): CommandReply {
    const { state } = this;
    if (state.hold === undefined && envelope.stampMs > state.timeMs) state.advanceTimeTo(envelope.stampMs);
    entry.timeMs = state.timeMs;
    const admission = state.sessions.admit(envelope.origin, entry.slot);
    switch (admission.kind) {
      case 'evicted':
        return { type: 'refused', refusal: { code: 'sessionEvicted' } };
      case 'repeated':
        return this.expand(admission.reply);
      case 'new': {
        const firstEvent = entry.events.length;
        if (state.jobs.ready.grown.size > 0) state.jobs.ready.grown.clear();
        const reply = applyCommand(state, entry, envelope);
        advanceParentsAndCalls(state, entry);
        const { body } = envelope;
        if (body.type === 'reportAttempts' && body.refill !== undefined && reply.type !== 'refused') {
          applyRefill(state, entry, body.refill);
          advanceParentsAndCalls(state, entry);
        }
        recallAfterCommand(state, entry, body, firstEvent);
        admission.store(reply);
        return this.expand(reply);
      }
    }
  }

  private expand(reply: StoredReply): CommandReply {
    return reply.type === 'submittedRange' ? submittedJobs(this.options.groupId, reply) : reply;
  }
}

function advanceParentsAndCalls(state: JobsState, entry: EntryContext): void {
  // The two can trigger each other: a workflow may cancel a step that has called jobs, and the end of a call may
  // resume a step.
  do {
    advanceParents(state, entry);
    advanceCalls(state, entry);
  } while (state.parents.changed.size > 0);
}

function assertApplicable(envelope: CommandEnvelope, { groupId, maxFeatureLevel }: JobsOptions): void {
  const { body, version } = envelope;
  assert(envelope.groupId === groupId, 'a command belongs to the group of its log', () => `${envelope.groupId}`);
  assert(Number.isSafeInteger(envelope.stampMs) && envelope.stampMs >= 0, 'a stamp is a time');
  const isKnown = isCommandType(body.type) && version === COMMAND_VERSION;
  assert(isKnown, 'command type and version are known', () => `${body.type} version ${version}`);
  if (body.type !== 'setFeatureLevel') return;
  assert(Number.isInteger(body.level) && body.level >= 1, 'a feature level is a number from 1', () => `${body.level}`);
  if (body.level > maxFeatureLevel) throw levelUnsupported(body.level, maxFeatureLevel);
}
