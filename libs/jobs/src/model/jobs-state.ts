import {
  FIRST_FEATURE_LEVEL,
  REVISIONS_RISE_LEVEL,
  SETTLED_JOBS_LEAVE_LEVEL,
  STORED_PACKS_LEVEL,
  VALUE_RETENTION_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
  WRITE_IDENTITIES_LEVEL,
} from './records/feature-levels.js';
import { MAX_AGING_STEP_MS } from './records/values/value-store.js';
import type { StateChange, StateRecord } from './rows/state-record.js';
import type { FencingToken, JobState } from './records/jobs/job.js';
import {
  incidentRecord,
  notificationRecord,
  outboxMessage,
  placeOfIncident,
  userOfIncident,
  userOfMessage,
} from './records/cluster/notification.js';
import { namedSecret } from './records/secrets/named-secret.js';
import type { JobsOptions } from './records/options.js';
import { Parents } from './tables/jobs/parents.js';
import { added, count } from '../record-declarations/cells.js';
import { record } from '../record-declarations/records.js';
import { writeOne } from '../record-declarations/shape.js';
import type { ValueOf } from '../record-declarations/shape.js';
import { ACCESS_ROWS, AccessTable, SSO_ROWS, TOKEN_ROWS } from './tables/access-table.js';
import { appliedRecord, definitionKey } from './records/cluster/definition.js';
import { ActiveByQueue } from './tables/workers/active-by-queue.js';
import { AUDIT_ROWS, AuditTable } from './tables/audit-table.js';
import { BACKLOG_ROWS, BacklogAccount } from './tables/backlog/backlog-account.js';
import { ARCHIVE_ROWS, BundleTable, CHUNK_ROWS } from './tables/bundle-table.js';
import { ClientSessions, SESSION_ROWS } from './tables/client-sessions.js';
import { IncidentTable } from './tables/incident-table.js';
import { HOLD_ROWS, HoldRow } from './tables/hold-row.js';
import type { Hold } from './tables/hold-row.js';
import { keyDrops, keyDropsId } from './records/jobs/idempotency-key.js';
import { orphanedJob } from './records/workers/stopped-handler.js';
import { OrphanedJobs } from './tables/jobs/orphaned-jobs.js';
import { KEY_ROWS } from './tables/keys/earlier-keys.js';
import { IdempotencyKeys } from './tables/keys/idempotency-keys.js';
import { KEY_BLOCK_ROWS } from './tables/keys/key-blocks.js';
import { reservationsDueMs, userKeysDueMs } from './key-capacity.js';
import { KEY_RESERVATION_ROWS, KeyReservations } from './tables/keys/key-reservations.js';
import { COUNTERS_KEY } from './rows/checkpoint-keys.js';
import { JobRows } from './storage/job-rows.js';
import { JobStore } from './storage/job-store.js';
import { JobTable } from './tables/jobs/job-table.js';
import { keyedRowKind, KeyedRows } from './rows/keyed-rows.js';
import { MEMBERS_ROWS, MembersRow } from './tables/members-row.js';
import { NODE_ROWS, NodeTable } from './tables/workers/node-table.js';
import { KEY_BUCKET_ROWS } from './tables/queues/key-rates.js';
import { KEY_SETUP_ROWS } from './tables/queues/key-setup.js';
import { KeySetupTable } from './tables/queues/key-setup-table.js';
import { LimitTable } from './tables/queues/limit-table.js';
import type { Limiter } from './tables/queues/limiter.js';
import { QUEUE_ROWS } from './tables/queues/queue-setup.js';
import type { QueueSetup } from './tables/queues/queue-setup.js';
import { QueueTable } from './tables/queues/queue-table.js';
import { ReadyIndex } from './tables/queues/ready-index.js';
import { ReadyLists } from './tables/queues/ready-list.js';
import { SetupTable } from './tables/queues/setup-table.js';
import { HashSum } from './rows/hash-sum.js';
import { RowTable } from './rows/rows.js';
import type { CheckpointedRows } from './rows/rows.js';
import { dayRevisions, rememberedDay } from './records/schedules/day-uses.js';
import { RunUses } from './tables/schedules/run-uses.js';
import { SCHEDULE_ROWS } from './tables/schedules/schedule-entry.js';
import { ScheduleTable } from './tables/schedules/schedule-table.js';
import { SharedRows } from './rows/shared-rows.js';
import { SharedSpecs } from './storage/shared-specs.js';
import { STAGED_ROWS, StagedJobs } from './tables/jobs/staged-jobs.js';
import { compareText } from '../collections/compare.js';
import { TimerIndex } from '../collections/timer-index.js';
import { DELIVERY_ROWS, DeliveryTable } from './tables/delivery-table.js';
import { DELETION_ROWS, DeletionTable, PURGE_ROWS } from './tables/deletion-table.js';
import { workdaySet } from './records/schedules/workdays.js';
import { WORKER_ROWS } from './tables/workers/worker-entry.js';
import { WorkerTable } from './tables/workers/worker-table.js';
import { timeReset } from './records/cluster/time-reset.js';
import { sweepKey, sweepRecord } from './records/jobs/sweep.js';
import { ValueUses } from './storage/value-uses.js';
import { RUN_VALUES_ROWS, RunValues } from './tables/values/run-values.js';
import { VALUE_STORE_ROWS, ValueStoreRow } from './tables/values/value-store-row.js';
import { VALUE_BLOCK_ROWS, ValueTable } from './tables/values/value-table.js';
import { VALUE_UPLOAD_ROWS, ValueUploads } from './tables/values/value-uploads.js';
import { stampFloor, StampFloors } from './tables/keys/stamp-floors.js';
import { rememberedWrite, WriteTable } from './tables/write-table.js';
import { KEPT_JOB_ROWS, KeptJobs } from './tables/jobs/kept-jobs.js';

/** The state's global counters, which are not part of any job, worker or other record. */
export const stateCounters = record({
  /**
   * The last applied log slot. Storing it makes checkpoints of different slots differ, even if the log entries between
   * them changed nothing else.
   */
  slot: count,
  groupId: count,
  generation: count,
  timeMs: count,
  tokenCounter: count,
  orderCounter: count,
  featureLevel: count,
  /** How many succeeded jobs have been removed from the replicated state since the cluster reached feature level 4. */
  leftSucceeded: count,
  leftCancelled: count,
  /** The slot in which the cluster left feature level 14. Absent if it never has. */
  lastSlotOfLevel14: added(count),
});
export type StateCounters = ValueOf<typeof stateCounters>;

/** The whole replicated state, and the hash over it. */
export class JobsState {
  private readonly hash = new HashSum();
  readonly rows = {
    orphanedJobs: new RowTable(keyedRowKind('wa', orphanedJob), this.hash),
    sweeps: new RowTable(keyedRowKind('c', sweepRecord), this.hash),
    workdays: new RowTable(keyedRowKind('d', workdaySet), this.hash),
    deletions: new RowTable(DELETION_ROWS, this.hash),
    purges: new RowTable(PURGE_ROWS, this.hash),
    backlog: new RowTable(BACKLOG_ROWS, this.hash),
    archives: new RowTable(ARCHIVE_ROWS, this.hash),
    chunks: new RowTable(CHUNK_ROWS, this.hash),
    incidents: new RowTable(keyedRowKind('i', incidentRecord), this.hash),
    keys: new RowTable(KEY_ROWS, this.hash),
    keyBlocks: new RowTable(KEY_BLOCK_ROWS, this.hash),
    keyReservations: new RowTable(KEY_RESERVATION_ROWS, this.hash),
    keptJobs: new RowTable(KEPT_JOB_ROWS, this.hash),
    keyDrops: new RowTable(keyedRowKind('kd', keyDrops), this.hash),
    keyBuckets: new RowTable(KEY_BUCKET_ROWS, this.hash),
    hold: new RowTable(HOLD_ROWS, this.hash),
    members: new RowTable(MEMBERS_ROWS, this.hash),
    nodes: new RowTable(NODE_ROWS, this.hash),
    outbox: new RowTable(keyedRowKind('o', outboxMessage), this.hash),
    staged: new RowTable(STAGED_ROWS, this.hash),
    queues: new RowTable(QUEUE_ROWS, this.hash),
    keySetups: new RowTable(KEY_SETUP_ROWS, this.hash),
    applied: new RowTable(keyedRowKind('r', appliedRecord), this.hash),
    deliveries: new RowTable(DELIVERY_ROWS, this.hash),
    sessions: new RowTable(SESSION_ROWS, this.hash),
    secrets: new RowTable(keyedRowKind('se', namedSecret), this.hash),
    schedules: new RowTable(SCHEDULE_ROWS, this.hash),
    dayRevisions: new RowTable(keyedRowKind('td', dayRevisions), this.hash),
    timeResets: new RowTable(keyedRowKind('tr', timeReset), this.hash),
    runUses: new RowTable(keyedRowKind('tu', rememberedDay), this.hash),
    audit: new RowTable(AUDIT_ROWS, this.hash),
    notifications: new RowTable(keyedRowKind('v', notificationRecord), this.hash),
    valueBlocks: new RowTable(VALUE_BLOCK_ROWS, this.hash),
    runValues: new RowTable(RUN_VALUES_ROWS, this.hash),
    valueStore: new RowTable(VALUE_STORE_ROWS, this.hash),
    valueUploads: new RowTable(VALUE_UPLOAD_ROWS, this.hash),
    workers: new RowTable(WORKER_ROWS, this.hash),
    stampFloors: new RowTable(keyedRowKind('wf', stampFloor), this.hash),
    writes: new RowTable(keyedRowKind('wr', rememberedWrite), this.hash),
    access: new RowTable(ACCESS_ROWS, this.hash),
    tokens: new RowTable(TOKEN_ROWS, this.hash),
    sso: new RowTable(SSO_ROWS, this.hash),
  };
  readonly jobRows: JobRows;
  private readonly allRows: readonly CheckpointedRows[];

  readonly specs = new SharedSpecs();
  readonly bundles = new BundleTable(this.rows.archives, this.rows.chunks, this);
  readonly backlog = new BacklogAccount(this.rows.backlog);
  readonly valueUses = new ValueUses();
  readonly valueStore = new ValueStoreRow(this.rows.valueStore);
  readonly valueUploads = new ValueUploads(this.rows.valueUploads);
  readonly values = new ValueTable(this.rows.valueBlocks);
  readonly runValues = new RunValues(this.rows.runValues, this.valueUses, (id) => this.schedules.get(id)?.kept);
  readonly staged = new StagedJobs(this.rows.staged, this.bundles, this.valueUses, this.backlog);
  /** The timers of queues, of named limits and of their keys. Jobs have their own, in `jobs.timers`. */
  readonly timers = new TimerIndex();
  readonly ready: ReadyIndex;
  readonly setups = new SetupTable(this.rows.queues, this.rows.keyBuckets, this.timers, (revision) =>
    this.revisionAfter(revision),
  );
  readonly queues: QueueTable;
  readonly limits: LimitTable;
  readonly keySetups = new KeySetupTable(this.rows.keySetups, this.timers);
  readonly schedules: ScheduleTable;
  readonly jobs: JobTable;
  readonly workers: WorkerTable;
  readonly orphanedJobs: OrphanedJobs;
  readonly nodes: NodeTable;
  readonly sessions: ClientSessions;
  readonly keys: IdempotencyKeys;
  readonly keyReservations: KeyReservations;
  readonly keptJobs = new KeptJobs(this.rows.keptJobs);
  readonly keyDrops = new KeyedRows(this.rows.keyDrops, (drops) => keyDropsId(drops));
  readonly writes = new WriteTable(this.rows.writes);
  readonly stampFloors = new StampFloors(this.rows.stampFloors);
  readonly activeByQueue = new ActiveByQueue();
  readonly parents = new Parents();
  readonly members: MembersRow;
  readonly held: HoldRow;
  readonly deletions = new DeletionTable(this.rows.deletions, this.rows.purges);
  readonly access = new AccessTable(this.rows.access, this.rows.tokens, this.rows.sso);
  readonly deliveries = new DeliveryTable(this.rows.deliveries);
  readonly audit = new AuditTable(this.rows.audit);
  readonly applied = new KeyedRows(this.rows.applied, (applied) => definitionKey(applied));
  readonly notifications = new KeyedRows(this.rows.notifications, ({ name }) => name);
  readonly workdays = new KeyedRows(this.rows.workdays, ({ name }) => name);
  readonly secrets = new KeyedRows(this.rows.secrets, ({ name }) => name);
  readonly incidents = new IncidentTable(
    this.rows.incidents,
    (incident) => placeOfIncident(incident),
    (incident) => userOfIncident(incident),
  );
  readonly dayRevisions = new KeyedRows(this.rows.dayRevisions, ({ scheduleId }) => scheduleId);
  readonly runUses = new RunUses(this.rows.runUses);
  readonly sweeps = new KeyedRows(this.rows.sweeps, (sweep) => sweepKey(sweep));
  /** Holds at most one record. */
  readonly timeResets = new KeyedRows(this.rows.timeResets, () => 'last');
  readonly outbox = new SharedRows(this.rows.outbox, ({ order }) => order, userOfMessage);

  /**
   * The last applied log slot. Before any entry is applied, it is `options.base`, the slot just before this cluster's
   * first log entry.
   */
  appliedSlot: number;
  timeMs = 0;
  /** The feature level in force. A command can raise it, and it never falls. */
  featureLevel = FIRST_FEATURE_LEVEL;
  /** The jobs that were submitted up to this slot still restart if they return with unread messages. */
  lastSlotOfLevel14: number | undefined = undefined;
  private tokenCounter: number;
  /**
   * A counter that only rises. It numbers events whose order matters: a job finishing, a worker leaving, a node
   * registering. It also supplies the revision numbers of queues and schedules.
   */
  private orderCounter = 0;
  /**
   * The log slot at which the state's global counters were last written to a checkpoint. It starts at `options.base`,
   * because a state that has applied nothing needs no checkpoint.
   */
  private checkpointedSlot: number;

  constructor(readonly options: JobsOptions) {
    this.appliedSlot = options.base;
    this.checkpointedSlot = options.base;
    this.tokenCounter = options.base;
    const store = new JobStore(options.groupId, this.specs);
    this.jobRows = new JobRows(store, this.hash, this.valueUses);
    this.allRows = [this.jobRows, ...Object.values(this.rows)].sort((left, right) =>
      compareText(left.letter, right.letter),
    );
    this.ready = new ReadyIndex(new ReadyLists(store));
    const { rows, ready } = this;
    this.queues = new QueueTable(ready, this.setups);
    this.limits = new LimitTable(this.queues, this.setups);
    this.schedules = new ScheduleTable(rows.schedules, store);
    this.jobs = new JobTable(options.groupId, this.jobRows, ready, this.queues, this.schedules, this.bundles);
    this.workers = new WorkerTable(options.maxOfflineWorkers, rows.workers);
    this.orphanedJobs = new OrphanedJobs(rows.orphanedJobs, this.workers.stoppedHandlers);
    this.nodes = new NodeTable(options.maxNodes, rows.nodes);
    this.sessions = new ClientSessions(rows.sessions);
    this.members = new MembersRow(rows.members);
    this.held = new HoldRow(rows.hold);
    this.keys = new IdempotencyKeys(options, rows.keys, rows.keyBlocks, (key, cause) => {
      if (this.featureLevel >= WRITE_IDENTITIES_LEVEL) this.stampFloors.keyForgotten(key, cause);
    });
    this.keyReservations = new KeyReservations(rows.keyReservations, options.maxQueues);
  }

  /**
   * Defined while a cluster that was restored from a backup is paused. Such a cluster starts no jobs until an operator
   * releases it.
   */
  get hold(): Hold | undefined {
    return this.held.hold;
  }

  /**
   * The number of unfinished jobs. A large submission creates its jobs in batches, and the jobs that it has yet to
   * create count too.
   */
  get unfinishedCount(): number {
    return this.jobs.unfinishedCount + this.staged.acceptedJobCount;
  }

  /** Finds the queue or named limit that a stored row, a timer or a sweep refers to. */
  limiterOf(setupId: string): Limiter | undefined {
    return this.limits.findBySetupId(setupId) ?? this.queues.find(setupId);
  }

  /** Returns the settings of all named limits, and of all queues that have any, in no particular order. */
  allSetups(): QueueSetup[] {
    return [...this.queues.setupRecords(), ...this.limits.all().map(({ setup }) => setup)];
  }

  /** When the earliest timer of a job, a queue or a key is due, or Infinity. */
  get nextTimerMs(): number {
    return Math.min(this.jobs.timers.nextDueMs ?? Infinity, this.timers.nextDueMs ?? Infinity);
  }

  /**
   * The earliest time at which a timer fires, a large submission creates its next batch of jobs, or a bundle, a
   * value, a finished job or a key expires. Undefined if none of these is pending. The next slice of a sweep is always due.
   */
  get nextDueMs(): number | undefined {
    if (this.sweeps.size > 0) return this.timeMs;
    const { nextTimerMs, staged, bundles } = this;
    const dueMs = Math.min(
      nextTimerMs,
      staged.nextDueMs ?? Infinity,
      bundles.nextDueMs,
      this.valuesDueMs,
      this.jobs.retentionEnds.nextDueMs,
      this.keptJobs.nextDueMs,
      reservationsDueMs(this),
      userKeysDueMs(this),
    );
    return dueMs === Infinity ? undefined : dueMs;
  }

  /**
   * When the time must advance next for uploads, values and adopted folders to age and expire, or Infinity. The values
   * of runs that are no longer kept are due at once.
   */
  get valuesDueMs(): number {
    if (this.runValues.hasOutdated) return this.timeMs;
    const store = this.valueStore.record;
    if (store === undefined) return Infinity;
    const { valueTimeMs } = this;
    const { adoptedKeptUntilMs } = this.valueStore;
    const dueMs = Math.min(
      this.valueUploads.nextDueMs,
      this.values.nextDueMs(store.keepForMs),
      adoptedKeptUntilMs > valueTimeMs ? adoptedKeptUntilMs : Infinity,
    );
    if (dueMs === Infinity) return Infinity;
    const longestWaitMs = this.featureLevel < VALUE_RETENTION_LEVEL ? Infinity : MAX_AGING_STEP_MS / 2;
    return this.timeMs + Math.min(dueMs - valueTimeMs, longestWaitMs);
  }

  /** The time by which values and uploads expire. Unlike `timeMs`, it neither falls nor jumps ahead. */
  get valueTimeMs(): number {
    const store = this.valueStore.record;
    return this.timeMs + (store?.clockOffsetMs ?? 0) - (store?.skippedMs ?? 0);
  }

  /** Moves the time forward. Values don't age by a long step. */
  advanceTimeTo(timeMs: number): void {
    const stepMs = timeMs - this.timeMs;
    if (stepMs > MAX_AGING_STEP_MS && this.featureLevel >= VALUE_RETENTION_LEVEL) this.valueStore.skipTime(stepMs);
    this.timeMs = timeMs;
  }

  /** Brings the values' counts of uses up to date with the records that name them. */
  countValueUses(): void {
    for (const [sha256, change] of this.valueUses.takeChanges()) this.values.addUses(sha256, change, this.valueTimeMs);
  }

  /**
   * Prepares this state to be the starting state of a restored or recovered cluster, whose log starts after slot
   * `base`.
   */
  beginNewGroup(base: number): void {
    // `orderCounter` supplies revision numbers, which must not be reused. The old cluster may have kept running after
    // this state was saved, and issued more of them. So advance the counter by one for each log entry that the old
    // cluster may have written since.
    this.orderCounter += base - this.appliedSlot;
    this.appliedSlot = base;
    this.tokenCounter = Math.max(this.tokenCounter, base);
    this.members.clear();
    this.sessions.clear();
    // The old cluster may still use its folders of the value store, and may have issued further object ids in them.
    this.valueStore.giveUpFolders();
    this.valueUploads.clear();
    for (const job of this.workers.beginNewGroup()) this.jobs.touch(job);
  }

  get lastTokenCounter(): number {
    return this.tokenCounter;
  }

  /** Returns a new fencing token that is higher than all earlier ones, so that no two assignments share a token. */
  mintFencingToken(): FencingToken {
    this.tokenCounter += 1;
    return { generation: this.options.generation, counter: this.tokenCounter };
  }

  nextOrder(): number {
    this.orderCounter += 1;
    return this.orderCounter;
  }

  /**
   * Returns the new revision number for a queue whose settings have changed. From feature level 7, the number comes
   * from a counter that all queues share, so it never repeats. Below level 7, it is the queue's old `revision` plus
   * one, and it starts over when the queue is reset.
   */
  private revisionAfter(revision: number): number {
    return this.featureLevel < REVISIONS_RISE_LEVEL ? revision + 1 : this.nextOrder();
  }

  /**
   * Raises `orderCounter` to the highest revision number of any queue. Called when the cluster reaches feature level
   * 7. Below that level, each queue counts its own revisions. From that level on, all queues take their revisions from
   * `orderCounter`. Without this step, a queue's next revision could be lower than its current one.
   *
   * A queue whose settings were reset may have had a higher revision before the reset, and that number is forgotten.
   * `orderCounter` has very likely passed that number anyway, because the counter also rises with every finished job.
   */
  passOwnRevisions(): void {
    for (const { revision } of this.queues.setupRecords()) this.orderCounter = Math.max(this.orderCounter, revision);
  }

  get lastOrder(): number {
    return this.orderCounter;
  }

  /**
   * Restores the state's global counters from a checkpoint. `counters.slot` is the last log slot that the checkpoint
   * includes.
   */
  restoreCounters(counters: StateCounters): void {
    this.appliedSlot = counters.slot;
    this.checkpointedSlot = counters.slot;
    this.timeMs = counters.timeMs;
    this.tokenCounter = counters.tokenCounter;
    this.orderCounter = counters.orderCounter;
    this.jobs.left = { succeeded: counters.leftSucceeded, cancelled: counters.leftCancelled };
    this.lastSlotOfLevel14 = counters.lastSlotOfLevel14;
    this.raiseLevel(counters.featureLevel);
  }

  /** Raises the feature level and enables its behaviour. A lower level changes nothing. */
  raiseLevel(level: number): void {
    this.featureLevel = Math.max(this.featureLevel, level);
    if (this.featureLevel >= SETTLED_JOBS_LEAVE_LEVEL) this.jobs.letSettledLeave();
    if (this.featureLevel >= STORED_PACKS_LEVEL) this.jobRows.beginStoringPacks();
    this.jobs.leftHasChildren = this.featureLevel < WORKFLOW_CORRECTIONS_LEVEL;
  }

  /**
   * Counts jobs by job state. The succeeded and cancelled counts include jobs that were already removed from memory.
   */
  jobCounts(): Readonly<Record<JobState, number>> {
    const counts = this.jobs.counts();
    const { succeeded, cancelled } = this.jobs.left;
    return { ...counts, succeeded: counts.succeeded + succeeded, cancelled: counts.cancelled + cancelled };
  }

  get changedCount(): number {
    let count = this.checkpointedSlot === this.appliedSlot ? 0 : 1;
    for (const { changedCount } of this.allRows) count += changedCount;
    return count;
  }

  get changedBytes(): number {
    return this.jobRows.changedPackBytes + this.backlog.memory.unwrittenBytes;
  }

  prepareChanges(rowCount: number): boolean {
    let left = rowCount;
    for (const rows of this.allRows) left -= rows.prepare(left);
    return left > 0;
  }

  takeChanges(): readonly StateChange[] {
    const changes: StateChange[] = [];
    for (const rows of this.allRows) {
      rows.settle();
      rows.take(changes);
    }
    if (this.checkpointedSlot !== this.appliedSlot) changes.push(this.countersRecord());
    this.checkpointedSlot = this.appliedSlot;
    this.backlog.memory.unwrittenBytes = 0;
    return changes;
  }

  /** Yields all records of a full checkpoint, in key order. */
  *checkpointRecords(): IterableIterator<StateRecord> {
    if (this.appliedSlot === 0) return;
    yield this.countersRecord();
    for (const rows of this.allRows) yield* rows.records();
  }

  digest(): string {
    for (const rows of this.allRows) rows.settle();
    return this.hash.digest(Object.values(this.counters()));
  }

  /**
   * Computes the hash of the whole state from scratch, by hashing every record again. The result should equal `digest`,
   * which is updated incrementally.
   */
  recomputeDigest(): string {
    const hash = new HashSum();
    for (const rows of this.allRows) rows.addAllTo(hash);
    return hash.digest(Object.values(this.counters()));
  }

  /**
   * Returns the global counters that are part of the state hash. The applied log slot is left out, so that equal states
   * have equal hashes even at different slots.
   */
  private counters(): Omit<StateCounters, 'slot'> {
    const { groupId, generation } = this.options;
    const { timeMs, tokenCounter, orderCounter, featureLevel, lastSlotOfLevel14 } = this;
    const { succeeded: leftSucceeded, cancelled: leftCancelled } = this.jobs.left;
    const counters = { groupId, generation, timeMs, tokenCounter, orderCounter, featureLevel };
    return { ...counters, leftSucceeded, leftCancelled, ...(lastSlotOfLevel14 !== undefined && { lastSlotOfLevel14 }) };
  }

  private countersRecord(): StateRecord {
    return { key: COUNTERS_KEY, value: writeOne(stateCounters, { slot: this.appliedSlot, ...this.counters() }) };
  }
}
