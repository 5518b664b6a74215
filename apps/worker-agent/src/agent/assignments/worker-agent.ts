import { assert, type Clock, type Logger, type Timers } from '@synod/base';
import { attemptReportToWire, compareFencingTokens } from '@synod/contracts';
import type { AttemptRef, AttemptReport, FencingToken } from '@synod/jobs';
import { ReportOutbox, WorkerLease } from '@synod/rpc';
import { MAX_PREFETCH_WAIT_MS } from '@synod/wire';
import type {
  AgentMessage,
  AttemptEnding,
  AttemptProcess,
  AttemptSnapshot,
  StartOrder,
  StopOrder,
} from '../../shared/protocol/guard-protocol.js';
import { attemptKey } from '../../shared/storage/data-directory.js';
import type { ContainerHost } from '../containers/container-host.js';
import { endReport, startReport, type ReportedEnding } from '../../shared/reports/attempt-report.js';
import type { AssignedSpec } from './assigned-spec.js';
import { withBlankedVariables } from './blanked-variables.js';
import type { AttemptFiles } from '../storage/attempt-files.js';
import { endingWithoutGuard, heldAttempt, leaseOf, spooled, type HeldAttempt } from './held-attempt.js';
import { HeldAttempts } from './held-attempts.js';
import type { HostHealth } from '../health/host-health.js';
import type { Orphan } from '../guard-link/orphans.js';
import { Preparations } from './preparations.js';
import { ReportBatcher } from './report-batcher.js';
import { scriptCommand, type ScriptRefusal } from './script-command.js';
import type { AttemptSpool } from '../storage/spool-records.js';
import { hasFiles, NO_RULES, refFromProcess, refusalOf, startOrder, tokenText } from './start-order.js';
import type { WorkerRules } from '../config/worker-rules.js';
import { Uploads, type UploadsModules } from './uploads.js';
import type { DirectoryPreparer } from '../preparation/directory-preparer.js';

export interface WorkerAgentOptions {
  readonly workerId: string;
  /** Changes whenever the host restarts. Without it, a restart looks like the death of a guard. */
  readonly bootId?: string;
  /** How many attempts may run at once. Further assignments wait until an attempt ends. */
  readonly capacity: number;
  /**
   * The restrictions on what jobs may do on this host. By default, the only restriction is that HTTP jobs may not
   * follow redirects into private networks.
   */
  readonly rules?: WorkerRules;
}

export interface WorkerAgentModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly files: AttemptFiles;
  readonly spool: Pick<AttemptSpool, 'recover' | 'put' | 'delete'>;
  /**
   * The connection to the guard, the helper process that runs the jobs. Messages sent while the guard is disconnected
   * are dropped. When a guard connects, the agent sends it whatever it still needs to know.
   */
  readonly guard: {
    isConnected(): boolean;
    send(message: AgentMessage): void;
    /** Whether the guard passes its whole environment on to jobs, as a guard of version 0.8 does. */
    leaksEnvironment?(): boolean;
  };
  /** Asks for the starts of these attempts to be passed to {@link WorkerAgent.guardStarted} without any delay. */
  hurryStarts?(keys: readonly string[]): void;
  /** Puts the `files`, `fetch` and stored inputs of a job in place. */
  readonly preparer: Pick<DirectoryPreparer, 'prepare' | 'removeInputs'>;
  /** Uploads the outputs and the large result of an attempt. */
  readonly storer: UploadsModules['storer'];
  /** Tracks whether this host can run jobs. If absent, the host counts as healthy. */
  readonly health?: Pick<HostHealth, 'problem' | 'failed'>;
  /**
   * Tells the cluster why this host can't run jobs. An undefined `reason` means that the host has recovered. The
   * cluster receives this message before any attempt report that is sent later.
   */
  reportUnhealthy?(reason: string | undefined): void;
  /** The container engine. Absent if the agent runs no containers. */
  readonly containers?: Pick<ContainerHost, 'problem' | 'gpuProblem' | 'failed' | 'welcomed' | 'orderFor'> | undefined;
  endOrphans(orphans: readonly Orphan[]): Promise<void>;
  /** Removes the container and the temporary files of an attempt whose guard is gone. */
  removeLeftovers?(key: string): Promise<void>;
  /**
   * Called when the agent can't be sure that its unstarted attempts are still assigned to it. The callback must open a
   * new session, because the coordinator's Welcome message lists the attempts that are no longer valid.
   */
  onDoubt(): void;
  /** Called when there are new attempt reports to send to the coordinator. */
  onReports(): void;
  onEnded(attempt: Pick<HeldAttempt, 'ref' | 'isCheck'>): void;
}

export interface Assignment {
  readonly ref: AttemptRef;
  /** The job to run. Undefined if this agent is too old to decode the job's spec. */
  readonly spec: AssignedSpec | undefined;
  /** True if the attempt was assigned beyond the worker's capacity. */
  readonly prefetched?: boolean;
  /** True if the cluster may recall this prefetched attempt. */
  readonly recallable?: boolean;
}

/**
 * The least time that must remain of an attempt's lease for the attempt to start. An attempt is killed when its lease
 * expires, so with less time it would be killed right after starting.
 */
const MIN_LEASE_LEFT_MS = 500;

const GIVEN_BACK = 'given back before it started, because the worker stayed full';
const RECALLED = 'given back before it started, because the cluster recalled it';

const NOT_STARTED = { errorType: 'notStarted' } as const;
const HOST_CANNOT_START = { ...NOT_STARTED, causedByHost: true } as const;

const CANCELLED: StopOrder = { outcome: 'cancelled', message: 'cancelled', immediate: false };
const TERMINATED: StopOrder = { outcome: 'cancelled', message: 'cancelled without grace', immediate: true };
const OUTDATED: StopOrder = { outcome: 'lost', message: 'no longer current', immediate: true };
const DRAINED: StopOrder = { outcome: 'lost', message: 'drained', immediate: false };
const STOPPING: StopOrder = { outcome: 'lost', message: 'its agent stopped', immediate: false };

/**
 * The agent's decision logic. It receives assignments from a coordinator and tells the guard process to run them. It
 * then turns the guard's events into reports for the coordinator. Either connection can be replaced at any time, so on
 * each new connection it reconciles its list of attempts with the peer's.
 */
export class WorkerAgent {
  readonly outbox: ReportOutbox;
  readonly #held = new HeldAttempts();
  /**
   * The attempts that have not been sent to the guard (the helper process that runs jobs) yet, in the order in which
   * they were assigned.
   */
  readonly #waiting = new Set<HeldAttempt>();
  readonly #batcher: ReportBatcher;
  readonly #preparations: Preparations;
  readonly #uploads: Uploads;
  #highestToken: FencingToken = { generation: 0, counter: 0 };
  readonly #lease = new WorkerLease();
  #inDoubt = false;
  #clusterId = '';
  #stopping = false;
  #draining = false;

  constructor(
    readonly options: WorkerAgentOptions,
    readonly modules: WorkerAgentModules,
  ) {
    this.outbox = new ReportOutbox((key) => this.#acknowledged(key));
    this.#batcher = new ReportBatcher(this.outbox, modules.timers, () => modules.onReports());
    const { clock, timers, spool, preparer } = modules;
    this.#preparations = new Preparations({
      clock,
      timers,
      spool,
      preparer,
      onPrepared: () => this.#startWaiting(),
      onFailed: (held, ending) => this.#ended(held, ending),
    });
    this.#uploads = new Uploads({ storer: modules.storer, onEnded: (held, ending) => this.#ended(held, ending) });
  }

  /** Loads the attempts that an earlier agent process left on disk. Must be called before any other method. */
  recover(): void {
    for (const record of this.modules.spool.recover().values()) {
      const phase = record.report === undefined ? 'ordered' : 'ended';
      const held = heldAttempt(record.ref, record.leaseMs, phase, undefined, record.atMostOnce === true);
      held.bootId = record.bootId;
      this.#held.add(held);
      if (record.report !== undefined) this.#report(held, record.report);
    }
    for (const started of this.modules.files.unfinished()) {
      this.#dropGivenBack(refFromProcess(started));
      if (!this.#held.has(started.key)) this.#held.adopt(refFromProcess(started), started.leaseMs);
    }
  }

  /**
   * Lists the attempts that are running, waiting to start, or not yet fully reported. The list goes into the Hello
   * message that opens a session. Don't call this for anything else, because it also records that a Hello was sent now.
   */
  held(): AttemptRef[] {
    this.#lease.helloSent(this.modules.clock.monotonicMs());
    return this.#held
      .all()
      .filter((it) => !it.outdated)
      .map((it) => it.ref);
  }

  /** Whether the attempt may still produce output. */
  isActive(key: string): boolean {
    const phase = this.#held.get(key)?.phase;
    return phase !== undefined && phase !== 'ended';
  }

  /** The number of unfinished attempts that were sent to the guard, the helper process that runs jobs. */
  get running(): number {
    return this.#held.withGuard().length;
  }

  /** The processes of the attempts that are running and still count for the cluster. */
  processes(): AttemptProcess[] {
    return this.#held.withGuard().flatMap(({ process, outdated }) => (process === null || outdated ? [] : [process]));
  }

  /**
   * The shortest lease among the unfinished attempts. A lease is how long an attempt may keep running without an
   * acknowledged heartbeat. An attempt without a lease counts as 0. The result is Infinity if no attempt is unfinished.
   */
  get shortestLeaseMs(): number {
    const active = this.#held.all().filter(({ phase }) => phase !== 'ended');
    return Math.min(...active.map(({ leaseMs }) => leaseMs));
  }

  isHeld(key: string): boolean {
    return this.#held.has(key);
  }

  /**
   * Called when a session opens. Drops or stops the attempts in `outdated`, which are no longer assigned to this
   * worker.
   */
  welcomed(clusterId: string, outdated: readonly AttemptRef[]): void {
    if (this.#clusterId !== '' && clusterId !== this.#clusterId) {
      // A new cluster id means that the cluster was restored from a backup. Its fencing tokens may be lower than those
      // seen so far, so forget the highest token.
      this.modules.log.warn({ clusterId, previous: this.#clusterId }, 'the cluster id has changed');
      this.#highestToken = { generation: 0, counter: 0 };
    }
    this.#clusterId = clusterId;
    this.modules.containers?.welcomed(clusterId);
    this.#lease.welcomed();
    this.#inDoubt = false;
    for (const ref of outdated) {
      const held = this.#held.find(ref);
      if (held === undefined) continue;
      held.outdated = true;
      this.outbox.drop(held.key);
      this.#waiting.delete(held);
      this.#preparations.stop(held);
      if (held.phase === 'waiting' || held.phase === 'ended') this.#forget(held.key);
      else this.#stop(held, OUTDATED);
    }
    this.modules.onReports();
    this.#startWaiting();
  }

  assigned(assignments: readonly Assignment[]): void {
    const batch: HeldAttempt[] = [];
    for (const { ref, spec, prefetched = false, recallable = false } of assignments) {
      if (compareFencingTokens(ref.fencingToken, this.#highestToken) <= 0) continue;
      this.#highestToken = ref.fencingToken;
      const held = heldAttempt(ref, spec === undefined ? 0 : leaseOf(spec), 'waiting', spec);
      // The guard would ignore the order to start an attempt whose key it still knows.
      if (this.#dropGivenBack(ref)) this.modules.guard.send({ type: 'forget', keys: [held.key] });
      if (this.#held.has(held.key)) continue;
      this.#held.add(held);
      held.prefetched = prefetched;
      held.recallable = recallable;
      if (prefetched) batch.push(held);
      const refusal = spec && refusalOf(spec, this.options.rules ?? NO_RULES);
      if (spec === undefined) this.#endWithoutGuard(held, 'lost', 'this agent is too old to understand the job');
      else if (refusal !== undefined) this.#endWithoutGuard(held, 'failed', refusal);
      else if (this.#givesBack(held)) this.#endWithoutGuard(held, 'lost', DRAINED.message);
      else this.#waiting.add(held);
    }
    if (batch.length > 0) this.modules.timers.after(MAX_PREFETCH_WAIT_MS, () => this.#giveBackOverdue(batch));
    this.#startWaiting();
  }

  /**
   * Gives back all waiting prefetched attempts if one of `batch` still waits. Keeping the later ones would let them
   * start before the jobs that were given back.
   */
  #giveBackOverdue(batch: readonly HeldAttempt[]): void {
    if (!batch.some((held) => held.prefetched && this.#waiting.has(held))) return;
    this.#giveBackWaiting((held) => held.prefetched, GIVEN_BACK);
  }

  /**
   * Gives back the recallable attempts that wait, even for their files. The guard already has the others, so their starts
   * are reported as soon as it confirms them.
   */
  recalled(): void {
    this.#giveBackWaiting((held) => held.recallable, RECALLED);
    this.modules.hurryStarts?.(this.#held.withGuard().map(({ key }) => key));
    this.#batcher.sendNow();
  }

  /**
   * Drops the ended attempt that has the key of `next` and an older fencing token, and returns whether there was one. The
   * cluster reuses a number only after it has recorded that the attempt was given back. `next` inherits the record in the
   * spool and the directory.
   */
  #dropGivenBack(next: AttemptRef): boolean {
    const held = this.#held.get(attemptKey(next.jobId, next.attempt));
    if (held?.phase !== 'ended' || compareFencingTokens(held.ref.fencingToken, next.fencingToken) >= 0) return false;
    this.outbox.drop(held.key);
    this.#held.remove(held.key);
    return true;
  }

  /** Cancels attempts. Those also listed in `withoutGrace` are killed at once. */
  cancelled(refs: readonly AttemptRef[], withoutGrace: readonly AttemptRef[] = []): void {
    // Don't also send a graceful stop to the attempts that must be killed at once. A graceful stop sends SIGTERM, which
    // would give their processes a chance to react.
    const atOnce = new Set(withoutGrace.map(({ fencingToken }) => tokenText(fencingToken)));
    for (const ref of withoutGrace) this.#cancel(ref, TERMINATED);
    for (const ref of refs) if (!atOnce.has(tokenText(ref.fencingToken))) this.#cancel(ref, CANCELLED);
  }

  #cancel(ref: AttemptRef, stop: StopOrder): void {
    const held = this.#held.find(ref);
    if (held === undefined || held.phase === 'ended') return;
    if (held.phase === 'waiting') this.#endWithoutGuard(held, 'cancelled', 'cancelled before it started');
    else this.#stop(held, stop);
  }

  /**
   * Stops these attempts so that they can run again elsewhere. The cluster requests this when the worker is being
   * drained (emptied of jobs) and the drain's deadline has passed.
   */
  evicted(refs: readonly AttemptRef[]): void {
    for (const ref of refs) {
      const held = this.#held.find(ref);
      if (held === undefined || held.phase === 'ended') continue;
      if (held.phase === 'waiting') this.#endWithoutGuard(held, 'lost', DRAINED.message);
      else this.#stop(held, DRAINED);
    }
  }

  /** Stops all attempts, because the host is stopping. They are lost, and those that haven't started say so. */
  interrupt(message: string): void {
    for (const held of this.#held.all()) {
      if (held.phase === 'waiting') this.#endWithoutGuard(held, 'lost', message, HOST_CANNOT_START);
      else if (held.phase !== 'ended')
        this.#stop(held, { outcome: 'lost', message, immediate: false, causedByHost: true });
    }
  }

  /** Stops taking work and gives back attempts that have not started. Running attempts continue. */
  drain(): void {
    this.#draining = true;
    for (const held of [...this.#waiting]) {
      if (this.#givesBack(held)) this.#endWithoutGuard(held, 'lost', DRAINED.message);
    }
  }

  /**
   * Whether to return this unstarted attempt to the cluster by reporting it as lost. A worker that is being drained
   * does that so that the job runs elsewhere. An at-most-once attempt is not returned this way, because the cluster
   * would not retry a lost one. Such an attempt either runs here, or is returned when the agent closes its session
   * cleanly.
   */
  #givesBack({ atMostOnce }: HeldAttempt): boolean {
    return this.#draining && !atMostOnce;
  }

  /**
   * Called when the cluster acknowledges a heartbeat. Extends the lease, which is the time for which this worker may
   * keep running its attempts. The new lease counts from `sentAtMs`, when the heartbeat was sent.
   */
  heard(sentAtMs: number): void {
    if (!this.#lease.heard(sentAtMs, this.modules.clock.monotonicMs())) return;
    this.modules.guard.send({ type: 'heard', heardAtMs: sentAtMs });
    this.#startWaiting();
  }

  /**
   * Called when a guard (the helper process that runs jobs) connects. `snapshots` lists the attempts that this guard
   * knows, and the agent updates its own attempts to match. If a started attempt is missing from the list, it was run
   * by an earlier guard that has died.
   */
  async guardWelcomed(snapshots: readonly AttemptSnapshot[]): Promise<void> {
    const known = new Set(snapshots.map((it) => it.key));
    for (const snapshot of snapshots) this.#reconcile(snapshot);
    const orphans = this.#held.withGuard().filter((it) => !known.has(it.key) && !this.#uploads.isRunning(it));
    this.modules.guard.send({ type: 'heard', heardAtMs: this.#lease.heardAtMs });
    this.#startWaiting();
    // After a power cut, the spool may know nothing of an attempt whose directory exists.
    for (const key of this.modules.files.keys()) {
      if (!this.isActive(key) && this.modules.files.process(key) === null) void this.modules.removeLeftovers?.(key);
    }
    if (orphans.length > 0) await this.#endOrphans(orphans);
  }

  guardStarted(process: AttemptProcess): void {
    const held = this.#held.get(process.key);
    if (held === undefined || held.phase === 'ended') return;
    held.phase = 'running';
    held.process = process;
    if (!held.outdated) this.#report(held, startReport(held.ref, process));
    this.#sendReports();
  }

  guardEnded(key: string, ending: AttemptEnding): void {
    const held = this.#held.get(key);
    // A worker whose proxy is unusable can still run commands.
    const isHostFaulty = ending.errorType !== undefined && ending.errorType !== 'notSent' && !ending.passedTrial;
    if (ending.engineProblem !== undefined) this.modules.containers?.failed(ending.engineProblem, ending.failedTrial);
    else if (isHostFaulty) this.modules.health?.failed(ending.message);
    if (held !== undefined) this.#endedInGuard(held, ending);
    else this.modules.guard.send({ type: 'forget', keys: [key] });
  }

  /**
   * Stops accepting assignments, and stops the running attempts. If `immediate` is true, the attempts get no grace
   * period. On a worker that is being drained, at-most-once attempts keep running. Attempts that haven't started are
   * left alone: the cluster takes those back when the agent closes its session cleanly.
   */
  endAll(immediate: boolean): void {
    this.#stopping = true;
    const stop = this.#draining ? DRAINED : STOPPING;
    for (const held of this.#endable()) this.#stop(held, { ...stop, immediate });
  }

  /**
   * Called when the host becomes unable to run jobs, with the reason in `problem`. Called with undefined when the host
   * recovers.
   */
  hostChanged(problem: string | undefined): void {
    this.#reportUnhealthy(problem);
    this.#startWaiting();
  }

  #reportUnhealthy(problem: string | undefined): void {
    this.modules.reportUnhealthy?.(problem === undefined ? undefined : `can't run jobs: ${problem}`);
  }

  /** Aborts all downloads and uploads, and starts no more attempts. Call it before the spool is closed. */
  close(): void {
    this.#stopping = true;
    this.#preparations.stopAll();
    this.#uploads.close();
  }

  /** Resolves when every assigned attempt has been sent to the guard, the helper process that runs jobs. */
  untilAllOrdered(): Promise<void> {
    return this.#held.until(() => this.#waiting.size === 0);
  }

  /** Resolves when all attempts that {@link endAll} stops have ended. */
  untilAllEnded(): Promise<void> {
    return this.#held.until(() => this.#endable().length === 0);
  }

  /** Resolves when no attempt is running. */
  untilEnded(): Promise<void> {
    return this.#held.until(() => this.#held.withGuard().length === 0);
  }

  /** Resolves when no attempt is running and the cluster has acknowledged every end report. */
  untilAcknowledged(): Promise<void> {
    return this.#held.until(() => this.#held.all().every((it) => it.phase === 'waiting'));
  }

  /**
   * Returns the attempts that shutdown may stop. A draining worker lets at-most-once attempts finish, because they
   * can't be retried elsewhere.
   */
  #endable(): HeldAttempt[] {
    return this.#held.withGuard().filter((it) => !(this.#draining && it.atMostOnce));
  }

  #reconcile(snapshot: AttemptSnapshot): void {
    this.#dropGivenBack(refFromProcess(snapshot));
    const held = this.#held.get(snapshot.key) ?? this.#held.adopt(refFromProcess(snapshot), snapshot.leaseMs);
    if (held.phase === 'ended') {
      if (snapshot.ending !== null) this.modules.guard.send({ type: 'forget', keys: [held.key] });
      return;
    }
    if (snapshot.process !== null) this.guardStarted(snapshot.process);
    if (snapshot.ending !== null) this.#endedInGuard(held, snapshot.ending);
    else if (held.stop !== undefined) this.modules.guard.send({ type: 'stop', key: held.key, stop: held.stop });
  }

  #startWaiting(): void {
    if (this.#waiting.size === 0 || this.#stopping) return;
    const problem = this.modules.health?.problem;
    if (problem !== undefined) {
      this.#reportUnhealthy(problem);
      return this.#giveBackWaiting(() => true, `the host can't run jobs: ${problem}`);
    }
    if (!this.modules.guard.isConnected()) return;
    let free = this.options.capacity - this.#held.withGuard().length;
    const nowMs = this.modules.clock.monotonicMs();
    for (const it of this.#waiting) {
      if (free <= 0) return;
      if (!this.#preparations.isRunning(it)) {
        if (it.spec === undefined || !this.#mayStart(it, nowMs)) continue;
        this.#order(it, it.spec);
      }
      // An attempt that was refused has ended, and its end has already filled the free capacity.
      if (it.phase === 'ended') return;
      free -= 1;
    }
  }

  #giveBackWaiting(matches: (held: HeldAttempt) => boolean, message: string): void {
    const attempts = [...this.#waiting].filter(matches);
    // Ending one attempt starts the next waiting one, so all of them must leave the queue first.
    for (const held of attempts) this.#waiting.delete(held);
    for (const held of attempts) this.#endWithoutGuard(held, 'lost', message, NOT_STARTED);
  }

  #mayStart({ leaseMs }: HeldAttempt, nowMs: number): boolean {
    if (leaseMs === 0) return true;
    if (!this.#lease.isSure(leaseMs, nowMs)) {
      if (!this.#inDoubt) this.modules.onDoubt();
      this.#inDoubt = true;
      return false;
    }
    return this.#lease.heardAtMs + leaseMs >= nowMs + MIN_LEASE_LEFT_MS;
  }

  /** Sends an attempt to the guard. If it has files, they are prepared first, and the attempt keeps waiting. */
  #order(held: HeldAttempt, spec: AssignedSpec): void {
    const { task } = spec;
    const engineProblem = this.#engineProblem(spec);
    if (engineProblem !== undefined) return this.#endWithoutGuard(held, 'lost', engineProblem, HOST_CANNOT_START);
    if (!held.prepared && task.kind === 'exec' && (hasFiles(task) || spec.storedInputs !== undefined)) {
      // The attempt now takes its share of the capacity, so it is not given back however long its files take.
      held.prefetched = false;
      return this.#preparations.start(held, task, spec);
    }
    const order = this.#orderFor(held, spec);
    if ('exitCode' in order) {
      const times = { startedAtMs: null, finishedAtMs: this.modules.clock.wallMs() };
      return this.#ended(held, { ...endingWithoutGuard('failed', order.message, times), exitCode: order.exitCode });
    }
    held.phase = 'ordered';
    this.#waiting.delete(held);
    held.spec = undefined;
    void this.modules.spool.put(held.key, { bootId: this.options.bootId, report: undefined, ...spooled(held) });
    this.modules.guard.send({ type: 'start', order, heardAtMs: this.#lease.heardAtMs });
    this.#held.changed();
  }

  /** Returns why the job's container can't run here right now. Returns undefined for a job without an image. */
  #engineProblem({ task, gpus }: AssignedSpec): string | undefined {
    if (task.kind !== 'exec' || task.image === undefined) return undefined;
    const { containers } = this.modules;
    if (containers === undefined) return 'this agent has no --containers';
    return containers.problem ?? (gpus === undefined ? undefined : containers.gpuProblem);
  }

  #orderFor(held: HeldAttempt, spec: AssignedSpec): StartOrder | ScriptRefusal {
    const { task, gpus = [] } = spec;
    const order = startOrder(held, spec, this.options.workerId, this.options.rules ?? NO_RULES);
    if (task.kind !== 'exec') return order;
    if (task.image === undefined) {
      const withheld = this.options.rules?.withheld;
      const needsBlanks = withheld !== undefined && this.modules.guard.leaksEnvironment?.() === true;
      const command = needsBlanks ? withBlankedVariables(order, withheld) : order;
      return task.script === undefined ? command : scriptCommand(command, task.script);
    }
    assert(this.modules.containers !== undefined, 'a job with an image is given back where there is no engine');
    return { ...order, container: this.modules.containers.orderFor(order, task, gpus) };
  }

  #stop(held: HeldAttempt, stop: StopOrder): void {
    if (held.stop === undefined || stop.immediate) held.stop = stop;
    if (this.#uploads.isRunning(held)) this.#uploads.stop(held, stop);
    else this.modules.guard.send({ type: 'stop', key: held.key, stop });
  }

  async #endOrphans(orphans: readonly HeldAttempt[]): Promise<void> {
    this.modules.log.error({ attempts: orphans.map((it) => it.key) }, 'attempts have lost their guard: ending them');
    await this.modules.endOrphans(orphans.map(({ key }) => ({ key, process: this.modules.files.process(key) })));
    // End the attempts concurrently, so that a slow container engine doesn't delay the attempts without a container.
    await Promise.all(orphans.map((held) => this.#endOrphan(held)));
  }

  async #endOrphan(held: HeldAttempt): Promise<void> {
    await this.modules.removeLeftovers?.(held.key);
    const written = this.modules.files.ending(held.key);
    const started = this.modules.files.process(held.key);
    const times = { startedAtMs: started?.startedAtMs ?? null, finishedAtMs: this.modules.clock.wallMs() };
    // A power cut may have taken either of the two records that name the attempt's boot.
    const bootId = held.bootId ?? started?.identity.match(/^(.*)\//)?.[1];
    const hasRestarted = bootId && this.options.bootId && bootId !== this.options.bootId;
    const ending = written ?? endingWithoutGuard('lost', hasRestarted ? 'its host restarted' : 'its guard died', times);
    if (written === undefined) this.modules.files.keepEnding(held.key, ending);
    // An ending with values to store stays lost. The host may have crashed, and the outputs were never flushed.
    this.#ended(held, ending);
  }

  #endWithoutGuard(
    held: HeldAttempt,
    outcome: AttemptEnding['outcome'],
    message: string,
    why: Pick<AttemptEnding, 'errorType' | 'causedByHost'> = {},
  ): void {
    const times = { startedAtMs: null, finishedAtMs: this.modules.clock.wallMs() };
    // A recallable attempt is given back, so that it leaves no trace in its job's record.
    const givesBack = held.recallable && outcome !== 'failed';
    const facts = { ...times, ...why, ...(givesBack && NOT_STARTED) };
    this.#ended(held, endingWithoutGuard(givesBack ? 'lost' : outcome, message, facts));
  }

  #endedInGuard(held: HeldAttempt, ending: AttemptEnding): void {
    if (ending.toStore === undefined) return this.#ended(held, ending);
    if (held.phase === 'ended' || this.#held.get(held.key) !== held) return;
    // The start of a short attempt is not reported at once, but its uploads may take long.
    const process = held.process === null ? this.modules.files.process(held.key) : null;
    if (process !== null) this.guardStarted(process);
    this.#uploads.start(held, ending, ending.toStore);
  }

  #ended(held: HeldAttempt, ending: ReportedEnding): void {
    if (held.phase === 'ended' || this.#held.get(held.key) !== held) return;
    held.phase = 'ended';
    this.#waiting.delete(held);
    this.#preparations.stop(held);
    held.spec = undefined;
    if (held.outdated) {
      this.#forget(held.key);
    } else {
      const report = endReport(held.ref, ending, this.modules.files.tails(held.key));
      this.#report(held, report);
      // Tell the guard (the helper process that runs jobs) to forget the attempt only after the report is on disk.
      // Until then, the guard has the only record of how the attempt ended that survives an agent crash.
      void this.modules.spool.put(held.key, { ...spooled(held), report }).then((kept) => {
        if (kept && this.#held.get(held.key) === held) this.modules.guard.send({ type: 'forget', keys: [held.key] });
      });
      this.#sendReports();
    }
    this.modules.onEnded(held);
    this.#startWaiting();
    this.#held.changed();
  }

  #report({ key }: HeldAttempt, report: AttemptReport): void {
    this.outbox.add(key, attemptReportToWire(report));
  }

  #sendReports(): void {
    if (this.#waiting.size > this.options.capacity) this.#batcher.sendSoon();
    else this.#batcher.sendNow();
  }

  #acknowledged(key: string): void {
    if (this.#held.get(key)?.phase === 'ended') this.#forget(key);
  }

  #forget(key: string): void {
    if (this.#held.get(key)?.mayHaveInputs) void this.modules.preparer.removeInputs(key);
    this.modules.spool.delete(key);
    this.modules.guard.send({ type: 'forget', keys: [key] });
    this.#held.remove(key);
  }
}
