import { TypedError } from '@synod/base';
import type { CancelTimer, Clock, Logger, Random, Timers } from '@synod/base';
import type { ReplicaStatus } from '@synod/consensus';
import type { JobsOptions, JobsView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import type { DiskLevel, LogIdentity, RecoveredLog } from '@synod/storage';
import type { BatchAmender } from './commands/leader-proposals.js';
import type { Component } from './components/component.js';
import { Components } from './components/components.js';
import { guardedCallbacks } from './components/guarded-callbacks.js';
import { DeletionPurger } from './deletions/deletion-purger.js';
import type { FeatureHooks, FeatureStatus } from './feature-hooks.js';
import type { History } from './history/history.js';
import { addKernelMetrics } from './kernel-metrics.js';
import type { Kernel, KernelInternals, KernelLeadership } from './kernel.js';
import { LeaderTasks } from './leadership/leader-tasks.js';
import type { ReadGate } from './leadership/read-gate.js';
import { NO_LEADERSHIP } from './member-status.js';
import type { OwnStatus } from './member-status.js';
import type { Roster } from './members/roster.js';
import { RecallWaiter } from './commands/recall-waiter.js';
import { MemoryCheck } from './memory/memory-check.js';
import type { ProcessMemory } from './memory/process-memory.js';
import { VoterLimits } from './memory/voter-limits.js';
import { WorkingMemory } from './memory/working-memory.js';
import type { Pacing } from './pacing.js';
import type { Die } from './replica/replica-host.js';
import type { RoomToTrim } from './replica/data-volumes.js';
import { buildReplication } from './replica/replication.js';
import type { Replication } from './replica/replication.js';
import type { TrimOptions } from './replica/trim-policy.js';
import { buildCatchUp, restoreModules } from './snapshots/catch-up.js';
import type { CatchUp } from './snapshots/catch-up.js';
import type { SnapshotInbox, SnapshotSource } from './snapshots/snapshot-source.js';
import { EntryFailure } from './state/entry-failure.js';
import { JobChanges } from './state/job-changes.js';
import type { FindJob } from './state/job-lookup.js';
import { recoverState } from './state/load-state.js';
import { reportLostState } from './state/lost-state.js';
import type { Durable } from './storage/data-directory.js';
import { SteadyClock } from './time/steady-clock.js';
import type { Transport } from './transport/transport.js';

export interface KernelOptions {
  /** The caller opens these stores, and closes them after the kernel has stopped. */
  readonly storage: Pick<Durable, 'log' | 'checkpoint' | 'history' | 'roster' | 'checkpointed'> & {
    readonly snapshots: SnapshotSource & SnapshotInbox;
  };
  readonly transport: Pick<Transport, 'send' | 'openForward' | 'fetchSnapshot' | 'fetchHistory'>;
  /** The highest feature level (version of the replicated commands) that this coordinator supports. */
  readonly featureLevel: number;
  /** Lower limits for the state machine, which must be the same on all members. Only the simulator sets them. */
  readonly stateLimits?: Partial<JobsOptions> | undefined;
  /** How much of the log to keep after a checkpoint, so that lagging members can still catch up from it. */
  readonly trim?: TrimOptions | undefined;
  readonly diskLevel: () => DiskLevel;
  /** Without this, nothing at all is written while the disk is full. */
  readonly roomToTrim?: RoomToTrim | undefined;
  readonly memory: ProcessMemory;
  /** Status fields that exist only in a real process, not in the simulator. */
  readonly processStatus?: () => ProcessStatus;
  readonly die: Die;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
}

export type ProcessStatus = Pick<OwnStatus, 'httpAddress' | 'certificate' | 'diskFreeBytes'>;

/** How long a stopping leader waits for another member to take over. */
const HAND_OVER_MS = 2_000;
/** How long the confirmation of a purge waits for a leader. Further purges wait meanwhile. */
const CONFIRMATION_TIMEOUT_MS = 5_000;
const CLOCK_REVIEW_INTERVAL_MS = 200;

/**
 * The core of a coordinator: it holds one replica of the cluster's state, and starts and stops the features that use
 * the state. It opens no files or sockets itself, so the simulator can run it unchanged.
 *
 * To start it, call `install`, `load`, `prepareFeatures` and `start`. To stop it, call `handOver`, `drain`,
 * `stopReplica` and `stop`.
 */
export class CoordinatorKernel implements Kernel, KernelInternals {
  readonly identity: LogIdentity;
  readonly incarnation: number;
  readonly components: Components;
  /** The component for the listeners and timers of code that belongs to no feature, such as the access check. */
  readonly component: Component;
  readonly onApplied: Kernel['onApplied'];
  readonly onReplaced: Kernel['onReplaced'];
  readonly view: JobsView;
  readonly reads: ReadGate;
  readonly history: History;
  readonly deletions: DeletionPurger;
  readonly findJob: FindJob;
  readonly propose: Kernel['propose'];
  readonly proposeAsLeader: Kernel['proposeAsLeader'];
  readonly jobChanges: JobChanges;
  readonly memory: ProcessMemory;
  readonly memoryLimits: VoterLimits;
  readonly memoryCheck: MemoryCheck;
  readonly workingMemory: WorkingMemory;
  readonly members: Roster;
  readonly leadership: KernelLeadership;
  readonly clock: SteadyClock;
  readonly stampClock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly pacing: Pacing;
  readonly logger: Logger;
  readonly replication: Replication;
  readonly catchUp: CatchUp;
  readonly snapshots: SnapshotSource;
  private readonly leaderTasks: LeaderTasks;
  private features: readonly FeatureHooks[] = [];
  private stopLostStateReports: CancelTimer | undefined;
  private stopClockReviews: CancelTimer | undefined;
  /** The timestamp of the last applied command. Unlike the state's time, it also moves while the cluster is on hold. */
  private lastStampMs = 0;

  constructor(private readonly options: KernelOptions) {
    const { storage, transport, featureLevel, stateLimits, diskLevel, die, timers, logger } = options;
    const { log, checkpoint, history, roster } = storage;
    const clock = new SteadyClock({
      clock: options.clock,
      logger,
      clusterTimeMs: () => Math.max(this.view.timeMs, this.lastStampMs),
      isVoter: () => roster.get(roster.selfId)?.votes === true,
      peers: () => this.replicaStatus()?.peers,
    });
    const components = new Components({ clock, logger });
    components.add(history.component);
    const replication = buildReplication({
      components,
      log,
      checkpoint,
      roster,
      featureLevel,
      stateLimits,
      trim: options.trim,
      diskLevel,
      roomToTrim: options.roomToTrim,
      die,
      clock,
      timers,
      logger,
      historySecured: async () => {
        await Promise.all([history.secured(), this.deletions.secured()]);
      },
      send: (message) => transport.send(message),
      openForward: (leader) => transport.openForward(leader),
      snapshots: {
        fetch: (peer, aboveSlot) => this.catchUp.fetcher.fetch(peer, aboveSlot),
        install: (slot) => this.catchUp.fetcher.install(slot),
        discard: (slot) => this.catchUp.fetcher.discard(slot),
      },
      servedSlots: () => this.catchUp.server.servedSlots(),
    });
    const diskHasRoom = () => diskLevel() === 'ok';
    this.catchUp = buildCatchUp({
      durable: storage,
      replication,
      transport,
      featureLevel,
      stateLimits,
      diskHasRoom,
      die,
      clock,
      timers,
      logger,
    });
    this.replication = replication;
    this.snapshots = storage.snapshots;

    const callbacks = guardedCallbacks(components.get('api'), replication, timers);
    this.components = components;
    this.component = callbacks.component;
    this.onApplied = callbacks.onApplied;
    this.onReplaced = callbacks.onReplaced;
    this.identity = log.identity;
    this.incarnation = log.incarnation;
    this.view = replication.state.view;
    this.reads = replication.reads;
    this.history = history;
    history.view = this.view;
    history.agingClock = clock.aging;
    this.findJob = this.catchUp.findJob;
    const { view, reads } = this;
    const limits = new VoterLimits(view, roster);
    this.memory = options.memory;
    this.memoryLimits = limits;
    this.memoryCheck = new MemoryCheck({ view, limits, reads, propose: replication.propose });
    const pendingBytes = () => replication.gateway.depth.bytes;
    const checkpointSetback = () => replication.checkpointWriter.setback;
    this.workingMemory = new WorkingMemory({ view, limits, pendingBytes, checkpointSetback, timers });
    const recalls = new RecallWaiter({
      view,
      clock,
      timers,
      propose: (command, proposeOptions) => this.memoryCheck.propose(command, proposeOptions),
    });
    this.propose = (command, proposeOptions) => recalls.propose(command, proposeOptions);
    this.proposeAsLeader = (command) => this.propose(command, { sheddable: false, once: true });
    this.jobChanges = new JobChanges(timers);
    this.members = roster;
    this.leadership = callbacks.leadership;
    this.clock = clock;
    this.stampClock = replication.stampClock;
    this.timers = callbacks.timers;
    this.random = options.random;
    this.pacing = replication.pacing;
    this.logger = logger;
    this.leaderTasks = new LeaderTasks(
      {
        isServing: () => replication.host.serving,
        isHeld: () => this.view.hold !== undefined,
        hasServingLevel: () => replication.levelGate.isOpen,
      },
      timers,
    );

    replication.state.onApplied((_applied, envelopes) => {
      this.lastStampMs = envelopes.at(-1)?.stampMs ?? this.lastStampMs;
    });
    replication.state.onApplied(history.component.guard(({ slot, retired }) => history.retired(slot, retired)));
    this.deletions = new DeletionPurger({
      memberId: this.identity.nodeId,
      view,
      history,
      propose: (command) => this.propose(command, { sheddable: false, timeoutMs: CONFIRMATION_TIMEOUT_MS }),
      component: components.get('deletions'),
      timers,
    });
    history.isDeleted = (job) => this.deletions.covers(job);
    this.onApplied((applied) => recalls.applied(applied));
    this.onApplied(() => this.deletions.notice());
    this.onReplaced(() => this.deletions.repeatAll());
    this.onApplied((applied) => this.jobChanges.applied(applied));
    this.onReplaced(() => this.jobChanges.replaced());
  }

  /**
   * Creates a feature as the component `name`. The feature gets this kernel with listeners and timers of its own, so
   * that its errors degrade only that component.
   */
  createFeature<Options extends readonly unknown[], Feature extends object>(
    name: string,
    create: (kernel: Kernel & KernelInternals, ...options: Options) => Feature,
    ...options: Options
  ): Feature {
    const component = this.components.get(name);
    const callbacks = guardedCallbacks(component, this.replication, this.options.timers);
    const kernel = Object.assign(Object.create(this) as Kernel & KernelInternals, callbacks);
    return { ...create(kernel, ...options), component };
  }

  sendWaitingCommands(): void {
    this.replication.gateway.sendWaiting();
  }

  amendProposals(amend: BatchAmender): void {
    this.replication.proposals.amendWith(amend);
  }

  hasHistoryGap(): boolean {
    return this.catchUp.gap.isOpen;
  }

  clusterTimeMs(): number {
    const nowMs = this.replication.host.serving ? this.stampClock.wallMs() : this.clock.majorityMs();
    return Math.max(nowMs, this.view.timeMs);
  }

  replicaStatus(): ReplicaStatus | undefined {
    return this.replication.host.status();
  }

  status(): OwnStatus {
    const { state, host, board, health } = this.replication;
    const { role, leader, ballot } = board.current ?? NO_LEADERSHIP;
    const diskLevel = this.options.diskLevel();
    const { httpAddress, certificate, diskFreeBytes = 0 } = this.options.processStatus?.() ?? {};
    const reports = this.features.map((feature) => this.statusOf(feature));
    return {
      role,
      leader,
      ballot,
      httpAddress,
      certificate,
      appliedSlot: state.appliedSlot,
      // Computed on demand: hashing takes time, and most callers don't need it.
      get stateHash() {
        return state.stateHash();
      },
      logBytes: this.options.storage.log.stats().bytesOnDisk,
      featureLevel: state.view.featureLevel,
      maxFeatureLevel: this.options.featureLevel,
      disk: diskLevel === 'ok' && health.diskIsSlow ? 'slow' : diskLevel,
      diskFreeBytes,
      snapshot: this.catchUp.fetcher.progress,
      historyGap: this.catchUp.gap.isOpen,
      outputGap: reports.some(({ outputGap }) => outputGap),
      lostJobRecords: this.history.losses?.jobs ?? 0,
      degraded: this.components.degraded(),
      replica: host.status(),
      outdated: reports.find(({ outdated }) => outdated)?.outdated,
      memoryBytes: reports.find(({ memoryBytes }) => memoryBytes)?.memoryBytes,
      heapLimitBytes: reports.find(({ heapLimitBytes }) => heapLimitBytes)?.heapLimitBytes,
      secretsKeys: reports.find(({ secretsKeys }) => secretsKeys)?.secretsKeys,
      valueStore: reports.find(({ valueStore }) => valueStore)?.valueStore,
      warnings: reports.flatMap(({ warnings = [] }) => warnings),
      stores: reports.flatMap(({ stores = [] }) => stores),
      backup: reports.find(({ backup }) => backup)?.backup ?? null,
      nowMs: this.clock.monotonicMs(),
      time: {
        hostMs: this.clock.hostMs(),
        heldJumpMs: this.clock.heldJumpMs(),
        clusterMs: host.serving ? this.clusterTimeMs() : undefined,
      },
    };
  }

  /** Registers the features that this kernel starts and stops. Call it once, before `load`. */
  install(features: readonly FeatureHooks[]): void {
    this.features = features;
    this.leaderTasks.add([this.replication.featureLevels], this.components.get('cluster'));
    for (const feature of features) this.leaderTasks.add(feature.leaderTasks ?? [], this.componentOf(feature));
    this.leadership.onChange(() => this.leaderTasks.update());
    // Leader tasks wait for the feature level to rise, and after a restore some wait for `synod cluster release`. Both
    // arrive as log entries, so check after each entry whether the tasks can start.
    this.onApplied(() => this.leaderTasks.update());
  }

  /** Registers the metrics of the kernel and of the installed features. */
  registerMetrics(metrics: ExposedMetrics): void {
    const { log } = this.options.storage;
    addKernelMetrics({ metrics, log, own: () => this.status(), gateway: () => this.replication.gateway.depth });
    for (const feature of this.features) {
      try {
        feature.metrics?.(metrics);
      } catch (error) {
        this.components.get('metrics').failUntilRestart(error);
      }
    }
  }

  /** Loads the checkpoint and replays the chosen entries after it. An entry that throws ends the process. */
  load(): Promise<RecoveredLog> {
    const { log, checkpoint, checkpointed, history } = this.options.storage;
    const { state, checkpointWriter } = this.replication;
    this.catchUp.gap.startFilling();
    return recoverState({
      log,
      checkpoint,
      checkpointed,
      state,
      logger: this.logger,
      restoring: restoreModules(this.clock, this.options.featureLevel, this.options.stateLimits),
      written: async () => {
        await Promise.all([history.written(), checkpointWriter.written()]);
      },
    }).catch((error: unknown) => {
      if (error instanceof EntryFailure) this.replication.host.fail(error);
      throw error;
    });
  }

  async prepareFeatures(): Promise<void> {
    for (const feature of this.features) {
      try {
        await feature.prepare?.();
      } catch (error) {
        if (error instanceof TypedError) throw error;
        this.componentOf(feature).failUntilRestart(error, 'could not start');
      }
    }
  }

  /** Starts the replica and then the features. `recovered` is the result of `load`. */
  start(recovered: RecoveredLog): void {
    this.clock.start();
    this.stopClockReviews = this.timers.every(CLOCK_REVIEW_INTERVAL_MS, () => this.clock.review());
    this.replication.start(recovered);
    this.deletions.start();
    this.stopLostStateReports = reportLostState({
      status: () => this.replicaStatus(),
      checkpoint: this.options.storage.checkpoint,
      clock: this.clock,
      timers: this.timers,
      logger: this.logger,
    });
    for (const feature of this.features) {
      try {
        feature.start?.();
      } catch (error) {
        this.componentOf(feature).failUntilRestart(error, 'could not start');
      }
    }
    this.members.onChange(() => {
      if (this.members.get(this.members.selfId) === undefined) this.refuseRequests();
    });
  }

  /** Transfers leadership before a shutdown, which spares the group an election timeout. Does nothing on a follower. */
  async handOver(): Promise<void> {
    const { host } = this.replication;
    if (!host.serving || this.members.voters.length === 1) return;
    const timeout = new Promise<'timedOut'>((resolve) => {
      this.timers.after(HAND_OVER_MS, () => resolve('timedOut'));
    });
    const outcome = await Promise.race([host.transferLeadership(undefined), timeout]);
    this.logger.info({ outcome }, 'this leader stops and asked another member to take over');
  }

  /**
   * Stops the background tasks that run on the leader, and makes the features refuse new work. Resolves when the
   * features have finished their work in progress.
   */
  async drain(): Promise<void> {
    this.stopLeaderTasks();
    await logFailures(
      this.features.toReversed().map(async (feature) => feature.drain?.()),
      this.logger,
    );
  }

  stopLeaderTasks(): void {
    this.leaderTasks.stop();
  }

  /** Fails the waiting reads and commands, and then stops the replica. */
  stopReplica(): void {
    const { levelGate, reads, gateway, comparison, link, host } = this.replication;
    levelGate.stop();
    reads.stop();
    gateway.stop();
    comparison.stop();
    link.stop();
    this.stopLostStateReports?.();
    this.stopClockReviews?.();
    this.catchUp.fetcher.stop();
    this.catchUp.gap.stop();
    this.deletions.stop();
    host.stop();
  }

  /** Stops the features, and then the checkpoint writer. Never rejects. Nothing writes to the storage afterwards. */
  async stop(): Promise<void> {
    await logFailures(
      this.features.toReversed().map(async (feature) => feature.stop?.()),
      this.logger,
    );
    await logFailures([this.replication.checkpointWriter.stop()], this.logger);
  }

  private componentOf(feature: FeatureHooks): Component {
    return feature.component ?? this.component;
  }

  private statusOf(feature: FeatureHooks): FeatureStatus {
    try {
      return feature.status?.() ?? {};
    } catch (error) {
      this.componentOf(feature).fail(error, 'status');
      return {};
    }
  }

  /**
   * Refuses all further requests, because this member was removed from the cluster. A removed member applies no new
   * commands, so callers must use another member. The process keeps running only until the other members no longer need
   * its log.
   */
  private refuseRequests(): void {
    for (const feature of this.features) this.componentOf(feature).run(() => feature.removed?.());
    this.replication.levelGate.stop();
    this.replication.reads.stop();
    this.replication.gateway.stop();
  }
}

/** Waits for all steps of a shutdown. A step that fails is logged, and doesn't hold up the others. */
export async function logFailures(steps: readonly Promise<unknown>[], logger: Logger): Promise<void> {
  for (const result of await Promise.allSettled(steps)) {
    if (result.status === 'rejected')
      logger.error({ error: result.reason as unknown }, 'a component did not stop cleanly');
  }
}
