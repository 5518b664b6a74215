import type { Logger } from '@synod/base';
import {
  attemptRefToWire,
  attemptReportsFromWire,
  CommandRefusedError,
  compareFencingTokens,
  fencingTokenFromString,
  heldFromHello,
  stoppedHandlersFromHello,
  workerDescriptionFromHello,
} from '@synod/contracts';
import { answersRecalls, RACED_WAITS_LEVEL, supportsFeature } from '@synod/jobs';
import type {
  ActiveAttempt,
  AttemptRef,
  AttemptReport,
  Command,
  CommandReply,
  JobsView,
  WorkerDescription,
} from '@synod/jobs';
import { apiError, clusterOutdated, invalidArgument, RpcError, rpcError } from '@synod/rpc';
import type {
  WireHello,
  WireJournalWrites,
  WireReports,
  WireSessionRequest,
  WireSessionResponseInput,
} from '@synod/wire';
import { CAPACITY_MAX, WELCOME_TIMEOUT_MAX_MS, WELCOME_TIMEOUT_MIN_MS } from '@synod/wire';
import type { Adviser, LeaderHints } from '../../api/leader-hints.js';
import type { Component } from '../../kernel/components/component.js';
import type { OutdatedCluster } from '../../kernel/member-status.js';
import { HEARTBEAT_INTERVAL_MS } from './heartbeat-pace.js';
import { JournalWriter } from './journal-writer.js';
import { recordedOutcomes } from './recorded-outcomes.js';
import type { OutcomeSources } from './recorded-outcomes.js';
import { ReportAcknowledger } from './report-acknowledger.js';
import type { AcknowledgerTime } from './report-acknowledger.js';
import { assignmentMessages, MAX_DECODED_BYTES, reportChunks } from './session-messages.js';
import type { SessionJournals, WithSecretValues } from './session-messages.js';
import { supportedReports } from './supported-reports.js';
import { undeliveredReport } from './undelivered-attempts.js';
import type { WorkerMoves } from './undelivered-attempts.js';
import { annotatorFor } from './watched-queue.js';
import type { Annotate } from './watched-queue.js';

/** The stream that connects a session to its worker. */
export interface SessionStream {
  /** The number of messages that were written but not yet taken by the transport. */
  readonly unsent: number;
  /** Returns false if the stream is full. Call the session's `drained` when it has room again. */
  write(response: WireSessionResponseInput): boolean;
  end(): void;
  /** Ends the stream with an error status. */
  fail(error: unknown): void;
}

/** Copies the output of attempts from their workers. */
export interface OutputCopier {
  /** Called when a worker names attempts whose output should be copied from now on. */
  outputWritten(workerId: string, attempts: readonly Pick<AttemptRef, 'jobId' | 'attempt'>[]): void;
  /** Resolves when the output of the worker's finished attempts is copied, or when no copy was finished in `waitMs`. */
  untilCopied(workerId: string, waitMs?: number): Promise<void>;
}

/** The dependencies that all sessions of a coordinator share. */
export interface AgentSessionModules {
  readonly coordinatorId: string;
  readonly clusterId: string;
  /** The id that the cluster had before it was first restored or recovered. Defaults to `clusterId`. */
  readonly firstClusterId?: string | undefined;
  /**
   * The number from which this cluster's log slots and fencing tokens count up. A cluster that was restored from a
   * backup starts from a higher number than the original.
   */
  readonly base: number;
  readonly view: JobsView;
  readonly logger: Logger;
  readonly component: Component;
  /**
   * Proposes a command to the replicated log. Gives up after `timeoutMs`, so that proposals don't pile up while there
   * is no leader.
   */
  readonly propose: (command: Command, timeoutMs: number) => Promise<CommandReply>;
  /** Resolves once this replica has applied every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<void>;
  /**
   * Called when a worker reveals that this coordinator is out of date. The worker has seen either a newer state of this
   * cluster, or a restored cluster that replaced this one.
   */
  readonly foundOutdated: (workerId: string, found: OutdatedCluster) => void;
  /**
   * Called when a worker's session opens. The callback makes it the worker's current session, and ends any older
   * session of that worker.
   */
  readonly opened: (session: AgentSession) => void;
  /** Returns undefined if this coordinator keeps no copies of output. */
  readonly outputCopier?: (() => OutputCopier | undefined) | undefined;
  /** Whether a command may wait for the next log entry. By default, none may. */
  readonly mayWait?: (command: Command) => boolean;
  /** Whether the worker may see a queue's jobs. By default, it sees all queues. */
  readonly maySee?: (queue: string) => boolean;
  /** Keeps a command from waiting for the next log entry. Call it before the command is proposed. */
  readonly markAwaited?: (command: Command) => void;
  /** Without these, no worker learns the recorded outcomes of its attempts. */
  readonly outcomeSources?: OutcomeSources | undefined;
  readonly leaderHints?: Pick<LeaderHints, 'adviser'> | undefined;
  /** Without this, each batch of reports is acknowledged in a message of its own. */
  readonly time?: AcknowledgerTime;
  readonly withSecretValues?: WithSecretValues | undefined;
  /** Without this, a worker stays even if this coordinator can't decrypt the secrets of its jobs. */
  readonly moves?: Pick<WorkerMoves, 'tryMove'>;
}

/** How much earlier than the worker the coordinator gives up opening a session, so that the worker gets its error. */
const OPEN_MARGIN_MS = 500;
/** A worker's reason for draining is cut to this length. */
const MAX_REASON_CHARACTERS = 200;
const CLOSE_TIMEOUT_MS = 5_000;
/**
 * How long a worker's reports about its attempts may take to be applied to the replicated state. After that, the
 * session ends, and the worker resends the reports in a new session.
 */
const REPORT_TIMEOUT_MS = 30_000;
/**
 * The most messages that may be queued for a worker that isn't reading them. At this limit, the worker's session is
 * ended. The worker then opens a new session, and the first message of that session brings the worker up to date.
 */
const MAX_UNSENT_MESSAGES = 1_024;
/**
 * How many batches of a worker's reports and journal writes may be waiting to be applied. At this limit, the session
 * stops reading from the worker.
 */
const MAX_REPORTS_IN_FLIGHT = 64;
/**
 * In a cluster with more workers than this, none is sent to the leader. Their heartbeats would add to its load, and all
 * of them would have to reconnect when it fails.
 */
const MAX_WORKERS_AT_LEADER = 100;

/** One message may cancel thousands of attempts, and longer reasons could make it too large. */
const MAX_SENT_REASON_CHARACTERS = 64;

/** The phase of a worker's session. The comment on AgentService in the proto file describes each phase. */
type SessionState = 'opening' | 'open' | 'closing' | 'ended';

/** An attempt that the worker must stop. If `terminated` is set, it stops without a grace period. */
export type CancelledAttempt = AttemptRef & Pick<ActiveAttempt, 'terminated'> & { readonly isLost?: true };

/**
 * One worker's session with this coordinator.
 *
 * The session opens by writing the worker's first message (Hello) to the replicated log, and waiting until it is
 * applied here. Entries are applied in order, so this coordinator then knows everything that any coordinator told the
 * worker before. The session therefore never sends the worker outdated state.
 */
export class AgentSession {
  /** The queue whose unique keys the worker has asked for, if it may see them. */
  watchedQueue: string | undefined;
  private state: SessionState = 'opening';
  private description: WorkerDescription | undefined;
  private stoppedHandlers: ReturnType<typeof stoppedHandlersFromHello> = [];
  /** Set if this coordinator copies output, and the worker assists with that. */
  private copier: OutputCopier | undefined;
  private readonly endListeners = new Set<() => void>();
  /** True if the worker has the feature `values`. */
  private readsValues = false;
  /** True if the worker has the feature `resultCopies`. */
  private copiesResults = false;
  private reportsInFlight = 0;
  private resume: (() => void) | undefined;
  /**
   * What waits for room in the stream, in order. Messages are built only when their turn comes, because a worker's
   * assignments can take gigabytes together.
   */
  private readonly waiting: Iterator<WireSessionResponseInput>[] = [];
  private isStreamFull = false;
  private readonly advise: Adviser | undefined;
  private readonly journals: JournalWriter;
  private readonly acknowledger: ReportAcknowledger;

  constructor(
    private readonly stream: SessionStream,
    private readonly modules: AgentSessionModules,
  ) {
    this.advise = modules.leaderHints?.adviser(() => modules.view.onlineWorkers <= MAX_WORKERS_AT_LEADER);
    this.acknowledger = new ReportAcknowledger(modules.time, (reportsAcknowledged) =>
      this.write({ reportsAcknowledged }),
    );
    this.journals = new JournalWriter({
      view: modules.view,
      propose: (command) => modules.propose(command, REPORT_TIMEOUT_MS),
    });
  }

  get worker(): WorkerDescription | undefined {
    return this.description;
  }

  get isOpen(): boolean {
    return this.state === 'open' || this.state === 'closing';
  }

  /** True if the worker says which attempts to copy, and serves their output until its session has ended. */
  get assistsCopies(): boolean {
    return this.copier !== undefined;
  }

  /** Handles one message from the worker. Wait for the result before passing the next message. */
  async receive(request: WireSessionRequest): Promise<void> {
    if (this.state === 'ended') return;
    if (isSet(request.hello)) return this.hello(request.hello);
    if (!this.isOpen) throw invalidArgument([{ field: 'hello', description: 'the first message must be Hello' }]);
    if (isSet(request.reports)) return this.reports(request.reports);
    if (isSet(request.journalWrites)) return this.journalWrites(request.journalWrites);
    if (isSet(request.goodbye)) return this.goodbye();
    if (isSet(request.draining)) return this.schedule('draining', request.draining.reason);
    if (isSet(request.ready)) return this.schedule('active', '');
    if (isSet(request.resize)) return this.resize(request.resize.capacity);
    if (isSet(request.outputWritten)) return this.outputWritten(request.outputWritten.attempts);
    const description = 'set one of hello, reports, goodbye, draining, ready, resize, output_written, journal_writes';
    throw invalidArgument([{ field: 'message', description }]);
  }

  /** Sends assignments. One that can't be put into a message is taken back, and its job is assigned again later. */
  assign(attempts: readonly ActiveAttempt[]): void {
    if (attempts.length === 0) return;
    // A launcher must not see a job's secrets. It asks for what it needs with SyncPods.
    if (this.description?.launcher !== undefined) return this.send([{ assignments: { assignments: [] } }]);
    const { view, withSecretValues } = this.modules;
    const leftOut = (jobId: string, error: unknown): void => this.takeBack(jobId, error);
    const readsStoredMessages = supportsFeature(this.description?.labels ?? {}, 'storedMessages');
    const values = this.readsValues
      ? { hasStore: view.values.store() !== undefined, copiesResults: this.copiesResults, readsStoredMessages, view }
      : undefined;
    const annotateKeys = this.watchedQueue === undefined ? undefined : annotatorFor(this.watchedQueue, view);
    const withRecalls = this.description !== undefined && answersRecalls(view.featureLevel, this.description);
    const annotate: Annotate = (wire, active) => {
      if (withRecalls && active.prefetched) wire.recallable = true;
      annotateKeys?.(wire, active);
    };
    this.send(
      assignmentMessages(
        this.stillActive(attempts),
        view,
        leftOut,
        withSecretValues,
        this.journalSupport(),
        values,
        annotate,
      ),
    );
  }

  /** Called when the stream has room again. */
  drained(): void {
    this.isStreamFull = false;
    this.writeWaiting();
  }

  /** Asks the worker to cancel attempts. Attempts marked `terminated` get no grace period. */
  cancel(attempts: readonly CancelledAttempt[]): void {
    if (attempts.length === 0) return;
    const withoutGrace = attempts.filter(({ terminated }) => terminated === true).map(attemptRefToWire);
    const lost = attempts.filter(({ isLost }) => isLost).map(attemptRefToWire);
    const reasons: Record<string, string> = {};
    for (const { jobId } of attempts) {
      const reason = this.modules.view.job(jobId)?.cancelReason;
      if (reason && reason.length <= MAX_SENT_REASON_CHARACTERS) reasons[jobId] = reason;
    }
    this.send([{ cancellations: { attempts: attempts.map(attemptRefToWire), withoutGrace, lost, reasons } }]);
  }

  /**
   * Asks the worker to stop these attempts so that they can run elsewhere. Used when the worker is being drained
   * (emptied of jobs).
   */
  evict(attempts: readonly AttemptRef[]): void {
    if (attempts.length > 0) this.send([{ evictions: { attempts: attempts.map(attemptRefToWire) } }]);
  }

  /** Asks the worker to give back its prefetched attempts, or to report their starts. */
  recall(): void {
    this.send([{ recall: {} }]);
  }

  keysTaken(keys: readonly string[]): void {
    this.send([{ keysTaken: { keys } }]);
  }

  /** Asks the worker for a log. `onEnded` is called if the session ends before the returned function is called. */
  tail(request: NonNullable<WireSessionResponseInput['tailLogs']>, onEnded: () => void): () => void {
    this.endListeners.add(onEnded);
    this.send([{ tailLogs: request }]);
    return () => this.endListeners.delete(onEnded);
  }

  /**
   * Called when a log entry has marked this worker as offline. Ends the session with an error, which makes the worker
   * open a new session. Does nothing if the worker is shutting down.
   */
  workerClosed(): void {
    if (this.state === 'closing') return;
    this.end(apiError('WORKER_CLOSED', 'this worker sent no heartbeat for too long: open another session'));
  }

  /** Called when a frozen cluster was released. Continues with the reports that have waited for the release. */
  released(): void {
    this.resume?.();
  }

  /** Ends the session and its stream, with an error status if `error` is given. Later calls do nothing. */
  end(error?: unknown): void {
    this.acknowledger.flush();
    if (this.state === 'ended') return;
    this.state = 'ended';
    this.waiting.length = 0;
    this.resume?.();
    for (const onEnded of this.endListeners) onEnded();
    if (error === undefined) this.stream.end();
    else this.stream.fail(error);
  }

  private async hello(hello: WireHello): Promise<void> {
    if (this.state !== 'opening' || this.description !== undefined) {
      throw invalidArgument([{ field: 'hello', description: 'Hello comes once, as the first message of a session' }]);
    }
    const worker = workerDescriptionFromHello(hello);
    const held = heldFromHello(hello);
    const stoppedHandlers = stoppedHandlersFromHello(hello);
    this.description = worker;
    this.stoppedHandlers = stoppedHandlers;
    const { watchedQueue } = hello;
    if (watchedQueue && (this.modules.maySee?.(watchedQueue) ?? true)) this.watchedQueue = watchedQueue;
    this.readsValues = supportsFeature(worker.labels, 'values');
    this.copiesResults = supportsFeature(worker.labels, 'resultCopies');
    this.copier = hello.assistsCopies ? this.modules.outputCopier?.() : undefined;
    // Reject a worker that has already worked for a restored cluster that replaced this one, because the worker would
    // refuse our jobs. Do so before the session opens and jobs are assigned. To detect the case, compare `base`, the
    // number from which a cluster's log slots count up. A restored cluster always has a higher `base`.
    if (Number(hello.servedBase) > this.modules.base) {
      this.modules.foundOutdated(worker.workerId, 'leftBehind');
      throw clusterOutdated();
    }
    if (this.knowsLaterToken(hello)) await this.refuseOldCopies(hello, worker);
    const waitMs = Math.min(Math.max(hello.welcomeTimeoutMs, WELCOME_TIMEOUT_MIN_MS), WELCOME_TIMEOUT_MAX_MS);
    const { draining } = hello;
    const reply = await this.modules.propose(
      {
        type: 'openAgentSession',
        worker,
        held,
        ...(stoppedHandlers.length > 0 && { stoppedHandlers }),
        ...(draining && { drainingReason: draining.reason.slice(0, MAX_REASON_CHARACTERS) }),
      },
      waitMs - OPEN_MARGIN_MS,
    );
    // Don't await below this line. A log entry applied between sending the Welcome message and subscribing to changes
    // would never reach the worker.
    if (this.stateNow() === 'ended') return;
    if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
    if (!this.isCurrent(worker)) {
      throw apiError('SESSION_REPLACED', 'this worker opened another session meanwhile');
    }
    this.state = 'open';
    this.welcome(worker, held);
  }

  /**
   * Whether the worker has received a fencing token from this cluster that is newer than every token this coordinator
   * knows of. If so, this coordinator's state is behind.
   */
  private knowsLaterToken({ servedClusterId, servedToken }: WireHello): boolean {
    const { clusterId, view } = this.modules;
    if (servedClusterId !== clusterId) return false;
    return compareFencingTokens(fencingTokenFromString(servedToken), view.lastFencingToken) > 0;
  }

  /**
   * Throws if the cluster has lost state because its coordinators were started from outdated copies of their disks. The
   * check first waits for this replica to catch up. If the worker then still has a newer fencing token than the cluster
   * knows of, state was lost. Call this before the session opens. Afterwards the cluster would issue new tokens, which
   * would soon exceed the worker's token and hide the loss.
   */
  private async refuseOldCopies(hello: WireHello, { workerId, incarnation }: WorkerDescription): Promise<void> {
    await this.modules.readPoint();
    if (!this.knowsLaterToken(hello)) return;
    this.modules.foundOutdated(workerId, 'oldCopies');
    // The cluster's outdated state may still list this worker as online. Mark the worker as offline before rejecting
    // it.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    throw apiError('CLUSTER_OUTDATED', OLD_COPIES);
  }

  /** Whether this is still the worker's current session. The worker may have opened another one in the meantime. */
  private isCurrent({ workerId, incarnation }: WorkerDescription): boolean {
    const record = this.modules.view.worker(workerId);
    return (
      record?.state === 'online' &&
      record.incarnation === incarnation &&
      record.coordinatorId === this.modules.coordinatorId
    );
  }

  private welcome(worker: WorkerDescription, held: readonly AttemptRef[]): void {
    const { modules } = this;
    const active = modules.view.activeAttempts(worker.workerId);
    const current = new Set(active.map(keyOf));
    const outdated = held.filter((ref) => !current.has(keyOf(ref)));
    this.write({
      welcome: {
        clusterId: modules.clusterId,
        base: String(modules.base),
        coordinatorId: modules.coordinatorId,
        heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
        outdated: outdated.map(attemptRefToWire),
        knowsReady: true,
        knowsResize: true,
        takesReportsWithWrites: true,
        copiesOutput: this.assistsCopies,
      },
    });
    modules.opened(this);
    const has = new Set(held.map(keyOf));
    const missing = active.filter((attempt) => !has.has(keyOf(attempt)));
    // The worker's handlers are about to start steps again, so their cancellations must not wait behind assignments.
    this.cancel(active.filter((attempt) => attempt.cancelRequested && has.has(keyOf(attempt))));
    this.assign(missing);
    if (modules.view.prefetching.isBeingRecalled(worker.workerId)) this.recall();
    this.cancel(missing.filter((attempt) => attempt.cancelRequested));
    this.evict(active.filter((attempt) => attempt.evicting));
    modules.logger.info(
      { worker: worker.workerId, incarnation: worker.incarnation, held: held.length, outdated: outdated.length },
      'agent session open',
    );
  }

  private async reports(message: WireReports): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    const received = attemptReportsFromWire(message.reports);
    // Commands can pass each other on their way into the log, so the end of an attempt waits for its journal writes.
    while (this.isHeldForRecovery() || this.journals.isOvertakenBy(received)) {
      if (!this.isOpen) return;
      await this.reportSettled();
    }
    const { workerId, incarnation } = worker;
    const supported = supportedReports(received, this.modules.view.featureLevel);
    const chunks = this.modules.view.memory.splitByDecodedBytes(supported, MAX_DECODED_BYTES).flatMap(reportChunks);
    const commands = chunks.map((reports) => {
      const command: Command = { type: 'reportAttempts', workerId, incarnation, reports };
      if (message.wantsOutcomes) this.modules.markAwaited?.(command);
      return this.modules.propose(command, REPORT_TIMEOUT_MS);
    });
    this.reportsInFlight += 1;
    void Promise.all(commands)
      .then(
        (replies) => {
          const refused = replies.find((reply) => reply.type === 'refused');
          if (refused !== undefined) return this.end(new CommandRefusedError(refused.refusal));
          if (message.wantsOutcomes) return this.sendOutcomes(message.sequence, workerId, chunks.flat(), replies);
          this.acknowledger.acknowledge(message.sequence, this.advise?.());
          // A worker sends an empty batch only when it waits for the answer.
          if (message.reports.length === 0) this.acknowledger.flush();
        },
        // The reports could not be applied, because this coordinator is stopping or has no leader. End the session: the
        // worker then resends the reports in a new one.
        (error: unknown) => {
          this.end(error);
        },
      )
      .finally(() => {
        this.reportsInFlight -= 1;
        this.resume?.();
      });
    while (this.reportsInFlight >= MAX_REPORTS_IN_FLIGHT && this.isOpen) await this.reportSettled();
  }

  /** Acknowledges a batch of reports at once, and says how the cluster has recorded their attempts. */
  private async sendOutcomes(
    sequence: string,
    workerId: string,
    reports: readonly AttemptReport[],
    replies: readonly CommandReply[],
  ): Promise<void> {
    const { outcomeSources } = this.modules;
    const outcomes = outcomeSources && (await recordedOutcomes(outcomeSources, workerId, reports, replies));
    this.write({ reportsAcknowledged: { sequences: [sequence], leaderHint: this.advise?.(), outcomes } });
  }

  private async journalWrites({ writes, reports }: WireJournalWrites): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    while (this.isHeldForRecovery()) {
      if (!this.isOpen) return;
      await this.reportSettled();
    }
    this.reportsInFlight += 1;
    void this.journals
      .write(worker, writes)
      .then((answers) => this.send(answers))
      // The worker resends its unanswered writes in a new session.
      .catch((error: unknown) => this.end(error))
      .finally(() => {
        this.reportsInFlight -= 1;
        this.resume?.();
      });
    // Commands that are proposed without an await between them share a log entry.
    if (isSet(reports)) return this.reports(reports);
    while (this.reportsInFlight >= MAX_REPORTS_IN_FLIGHT && this.isOpen) await this.reportSettled();
  }

  /**
   * A report or a journal write may be what stopped the cluster before it was recovered. Both therefore wait for the
   * release, which gives the operator time to remove the cause. The worker keeps them until they are answered.
   */
  private isHeldForRecovery(): boolean {
    return this.modules.view.hold?.recovery !== undefined;
  }

  /**
   * Returns undefined if this worker gets no journals. A restore must not change the keys of steps, so their scope starts
   * with the cluster's first id.
   */
  private journalSupport(): SessionJournals | undefined {
    const { view, clusterId, firstClusterId = clusterId } = this.modules;
    const labels = this.description?.labels ?? {};
    if (!supportsFeature(labels, 'journals')) return undefined;
    const hasV2 = supportsFeature(labels, 'journalsV2');
    const hasV3 = supportsFeature(labels, 'journalsV3');
    // Version 4 asks nothing new of a worker, so it has no feature of its own.
    const hasV4 = hasV3 && view.featureLevel >= RACED_WAITS_LEVEL;
    const version = hasV4 ? 4 : hasV3 ? 3 : hasV2 ? 2 : 1;
    return { scopePrefix: firstClusterId, version, nowMs: view.timeMs };
  }

  /**
   * Resolves when a batch of reports or journal writes has been applied or has failed, when the cluster is released, or
   * when the session ends. Only one caller may wait at a time.
   */
  private async reportSettled(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.resume = resolve;
    });
    this.resume = undefined;
  }

  /** Takes back an attempt that can't be sent. If a key is missing here, the worker then tries another coordinator. */
  private takeBack(jobId: string, error: unknown): void {
    const { view, component, coordinatorId, propose, moves } = this.modules;
    // The key check reports a missing key, and knows when it is back.
    const lacksKey = error instanceof RpcError && error.reason === 'SECRETS_KEY_MISSING';
    if (!lacksKey) component.fail(error, `could not send the job ${jobId} to its worker`);
    const attempt = view.activeAttempt(jobId);
    if (attempt === undefined || this.description === undefined) return;
    const { workerId, incarnation } = this.description;
    const reports = [undeliveredReport(attempt, coordinatorId, error)];
    propose({ type: 'reportAttempts', workerId, incarnation, reports }, REPORT_TIMEOUT_MS).then(
      () => {
        if (lacksKey && this.state === 'open' && moves?.tryMove(workerId))
          this.end(
            rpcError(
              'UNAVAILABLE',
              'SECRETS_KEY_MISSING',
              `${coordinatorId} lacks a key for secrets: try another coordinator`,
            ),
          );
      },
      (failure: unknown) => this.end(failure),
    );
  }

  /** Leaves out the attempts that have ended while they waited for room in the stream. */
  private *stillActive(attempts: readonly ActiveAttempt[]): Generator<ActiveAttempt> {
    for (const attempt of attempts) {
      const current = this.modules.view.activeAttempt(attempt.jobId);
      if (current?.fencingToken.counter === attempt.fencingToken.counter) yield attempt;
    }
  }

  /** Sends messages after those that already wait, so that no message about an attempt overtakes its assignment. */
  private send(messages: Iterable<WireSessionResponseInput>): void {
    this.endIfStalled();
    if (!this.isOpen) return;
    this.waiting.push(messages[Symbol.iterator]());
    this.writeWaiting();
  }

  private writeWaiting(): void {
    while (!this.isStreamFull && this.waiting[0] !== undefined) {
      const next = this.waiting[0].next();
      if (next.done) this.waiting.shift();
      else this.write(next.value);
    }
  }

  /** Writes a message at once, ahead of those that wait. */
  private write(response: WireSessionResponseInput): void {
    this.endIfStalled();
    if (this.isOpen) this.isStreamFull = !this.stream.write(response);
  }

  private endIfStalled(): void {
    if (this.stream.unsent + this.waiting.length < MAX_UNSENT_MESSAGES) return;
    this.end(apiError('SESSION_STALLED', 'this worker does not read its session', { retryAfterMs: STALLED_RETRY_MS }));
  }

  /**
   * Handles a worker's own request to stop receiving jobs (`draining`) or to receive them again (`active`). The setting
   * lasts only until the worker process restarts. A setting made by an operator takes precedence.
   */
  private async schedule(scheduling: 'active' | 'draining', reason: string): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    const { workerId, incarnation } = worker;
    const change = { scheduling, evictAtMs: undefined, incarnation, reason: reason.slice(0, MAX_REASON_CHARACTERS) };
    await this.modules.propose({ type: 'setWorkerScheduling', workerId, ...change }, CLOSE_TIMEOUT_MS);
  }

  /** Registers the worker again with another capacity. Its incarnation is the same, so it keeps all of its attempts. */
  private async resize(capacity: number): Promise<void> {
    if (capacity < 1 || capacity > CAPACITY_MAX) {
      throw invalidArgument([{ field: 'resize.capacity', description: `must be from 1 to ${CAPACITY_MAX}` }]);
    }
    if (this.description === undefined) return;
    const worker = { ...this.description, capacity };
    this.description = worker;
    const { stoppedHandlers } = this;
    const reply = await this.modules.propose(
      { type: 'openAgentSession', worker, held: [], ...(stoppedHandlers.length > 0 && { stoppedHandlers }) },
      REPORT_TIMEOUT_MS,
    );
    if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
  }

  private outputWritten(attempts: readonly Pick<AttemptRef, 'jobId' | 'attempt'>[]): void {
    if (this.description !== undefined) this.copier?.outputWritten(this.description.workerId, attempts);
  }

  private async goodbye(): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    this.state = 'closing';
    while (this.reportsInFlight > 0 && this.stateNow() === 'closing') await this.reportSettled();
    const { workerId, incarnation } = worker;
    // The worker has shut down, so mark it as offline even if its session broke during the wait above.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    if (this.copier !== undefined) await this.copier.untilCopied(workerId);
    this.end();
  }

  /**
   * Returns the session's state. Call this after an await: the state may have changed, but TypeScript would still
   * narrow `this.state` to its earlier value.
   */
  private stateNow(): SessionState {
    return this.state;
  }
}

const OLD_COPIES =
  'This cluster runs on older copies of its disks: this worker has served a later state of it. Stop its coordinators, and start them with the newest disks.';

const STALLED_RETRY_MS = 1_000;

function keyOf(ref: AttemptRef): string {
  return `${ref.jobId}/${String(ref.attempt)}/${String(ref.fencingToken.generation)}.${String(ref.fencingToken.counter)}`;
}

/** Whether a field of a protobuf oneof is set. proto-loader represents the unset fields as undefined or null. */
function isSet<T>(field: T | null | undefined): field is T {
  return field !== undefined && field !== null;
}
