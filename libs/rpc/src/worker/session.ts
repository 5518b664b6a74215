import type { FollowedCluster } from './followed-cluster.js';
import type { CancelTimer, Random, Timers } from '@synod/base';
import { OUTPUT_COPY_WAIT_MS, WELCOME_TIMEOUT_MAX_MS, WELCOME_TIMEOUT_MIN_MS } from '@synod/wire';
import type {
  WireAssignment,
  WireAttemptRefInput,
  WireHelloInput,
  WireJournalAnswers,
  WireLeaderHint,
  WireRecordedOutcome,
  WireReportsAcknowledged,
  WireSessionRequestInput,
  WireSessionResponse,
  WireWelcome,
} from '@synod/wire';
import { failoverDelayMs } from '../failover.js';
import type { LeaderSeeker } from '../leader-seeker.js';
import { rpcError } from '../rpc-error.js';
import { toRpcError } from '../status-details.js';
import type { CoordinatorAddresses } from './coordinators.js';
import type { JournalOutbox } from './journal-writes.js';
import type { ReportOutbox } from './reports.js';

/**
 * The methods of the gRPC session stream that this file uses. The stream always emits `status` as its last event, even
 * after a failure.
 */
export interface SessionStream {
  on(event: 'data', listener: (message: WireSessionResponse) => void): unknown;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'status', listener: () => void): unknown;
  write(message: WireSessionRequestInput): unknown;
  end(): unknown;
  cancel(): void;
}

export interface SessionChannel {
  session(): SessionStream;
  close(): void;
}

export interface SessionModules {
  readonly timers: Timers;
  readonly random: Random;
  readonly coordinators: CoordinatorAddresses;
  readonly outbox: ReportOutbox;
  /** Only a worker with the feature `journals` has one. */
  readonly journalOutbox?: JournalOutbox;
  readonly followed: FollowedCluster;
  /** Without a seeker, the session ignores hints about the leader. */
  readonly leaderSeeker?: Pick<LeaderSeeker, 'follow'>;
  /** Opens a connection to the coordinator at this address. Throws if that is impossible. */
  readonly connect: (address: string) => SessionChannel;
}

/** The callbacks through which a session talks to its worker. */
export interface SessionOwner {
  /**
   * Builds the Hello message that opens each session. The message describes the worker and lists its current attempts.
   */
  hello(): WireHelloInput;
  welcomed(welcome: WireWelcome, address: string): void;
  /** Called when {@link WorkerSession.isCaughtUp} becomes true later than the Welcome. */
  caughtUp?(): void;
  /**
   * Handles a coordinator's assignment, recall, cancellation, eviction or log request. Throw if the message can't be
   * understood, as may happen with a newer or broken coordinator. Throwing moves the session to another coordinator.
   */
  received(message: WireSessionResponse, address: string): void;
  /**
   * Called when the session has ended or could not be opened. `cause` is undefined after {@link WorkerSession.renew}. A
   * new session follows unless this callback calls {@link WorkerSession.stop}.
   */
  closed(cause: unknown, address: string): void;
  /** Called before the reports on these attempts count as acknowledged. See {@link WorkerSession.wantsOutcomes}. */
  recorded?(outcomes: readonly WireRecordedOutcome[]): void;
  /**
   * Lists the attempts whose output the coordinator should copy: see OutputWritten in agent_service.proto. It is
   * called a few times a second. A worker without this callback doesn't wait for copies when it stops either.
   */
  readonly outputToCopy?: (() => readonly WireAttemptRefInput[]) | undefined;
}

/**
 * If a coordinator acknowledges none of the worker's reports, or answers none of its journal writes, for this long, the
 * worker assumes that this coordinator is cut off from the other coordinators.
 */
const ACKNOWLEDGE_TIMEOUT_MS = 10_000;

const GOODBYE_TIMEOUT_MS = 3_000;
const ANNOUNCE_INTERVAL_MS = 250;

/**
 * The upper bound of the random delay before a reconnect. The delay keeps all workers of a dead coordinator from
 * arriving at the next coordinator at once.
 */
const RECONNECT_JITTER_MS = 200;

/**
 * A worker's session with the cluster, held by one coordinator at a time. When the session breaks, it is reopened with
 * the next coordinator. The worker's reports about its attempts wait in an outbox, and the session resends them until
 * they are acknowledged. The session's states are described in agent_service.proto.
 */
export class WorkerSession {
  /** While true, the session asks how the cluster has recorded the attempts whose ends it reports. */
  wantsOutcomes = false;
  #channel: SessionChannel | undefined;
  #stream: SessionStream | undefined;
  #open = false;
  #failures = 0;
  /** How many tries since the last Welcome have used up more than half of their time. */
  #slowOpenings = 0;
  #address: string | undefined;
  /** The coordinator to connect to next, set by {@link leave} or after a hint about the leader. */
  #nextAddress: string | undefined;
  #stopped = false;
  #flushing = false;
  /** Set when the worker itself has cancelled the current stream. `cause` is the error that made it cancel, if any. */
  #givenUp: { readonly cause: unknown } | undefined;
  #draining: string | undefined;
  /**
   * The sequence number of the empty batch of reports that follows a drain request (a request to get no more jobs).
   * Once the coordinator acknowledges that batch, the worker knows that the request is committed to the replicated log.
   */
  #drainSequence = 0;
  /** Whether the worker had attempts when it opened the current session, and so may have missed their cancellations. */
  #heldAttempts = false;
  /** The sequence number of the empty batch of reports that follows a Welcome, until that batch is acknowledged. */
  #catchUpSequence: number | undefined;
  #drained: (() => void)[] = [];
  /** Why the worker temporarily can't take work, or undefined if it can. */
  #unhealthyReason: string | undefined;
  /**
   * True if the worker has ever reported itself as unhealthy. The cluster may then still have the worker marked as
   * unhealthy.
   */
  #reportedUnhealthy = false;
  #copiesOutput = false;
  #isLeaving = false;
  #announcing: CancelTimer | undefined;
  #retry: CancelTimer | undefined;
  #silence: CancelTimer | undefined;
  #journalSilence: CancelTimer | undefined;

  constructor(
    readonly workerId: string,
    readonly modules: SessionModules,
    readonly owner: SessionOwner,
  ) {}

  /** True if a coordinator has accepted the worker's session and is still connected. */
  get isOpen(): boolean {
    return this.#open;
  }

  /** True if the session is open, and the cancellations and the recall after its Welcome have arrived. Needs a journal outbox. */
  get isCaughtUp(): boolean {
    return this.#open && this.#catchUpSequence === undefined;
  }

  start(): void {
    this.modules.coordinators.onChange(() => {
      if (this.#address === undefined) this.#connectAfter(0);
    });
    this.#connectAfter(0);
  }

  /**
   * Sends the pending journal writes, and then the pending reports. The send is deferred, so that the writes or reports
   * added in this event loop turn share a batch.
   */
  flush(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#sendJournalWrites();
      this.#sendReports();
    });
  }

  /**
   * Closes the session and opens a new one. The worker thereby sends its description again (in the Hello message), and
   * learns which of its attempts are outdated (from the coordinator's Welcome message).
   */
  renew(): void {
    this.#giveUp(undefined);
  }

  /** Changes the capacity of an open session. */
  resize(capacity: number): void {
    this.#stream?.write({ resize: { capacity } });
  }

  /**
   * Moves the session from the coordinator at the address `silent` to the one at `answering`. Does nothing if the
   * session is no longer at `silent`. A coordinator that is cut off from the other coordinators keeps its sessions open
   * but learns of no new assignments, so its workers have to move.
   */
  leave(silent: string, answering: string): void {
    if (this.#stopped || this.#stream === undefined || this.#address !== silent) return;
    this.#nextAddress = answering;
    this.#giveUp(
      rpcError('UNAVAILABLE', 'COORDINATOR_SILENT', 'the coordinator answers no heartbeats, and another one does'),
    );
  }

  /**
   * Drains the worker: asks the cluster to assign no more work to this process, in this or any later session. Resolves
   * when the request is committed to the replicated log and all earlier assignments have arrived. The promise stays
   * pending while there is no session.
   */
  drain(reason: string): Promise<void> {
    this.#draining = reason;
    const decided = new Promise<void>((resolve) => this.#drained.push(resolve));
    if (this.#open) this.#sendDraining(reason);
    return decided;
  }

  /**
   * Tells the cluster why the worker can't take work. Pass undefined when the worker has recovered.
   *
   * The message is sent ahead of any later attempt reports, and is repeated in each new session. Attempts that an
   * unhealthy worker reports as lost don't count against their jobs.
   */
  reportUnhealthy(reason: string | undefined): void {
    this.#unhealthyReason = reason;
    if (this.#open) this.#sendHealth();
  }

  /**
   * Ends the session gracefully, and ignores any further assignments. Resolves when the session has ended, or after a
   * timeout. The coordinator may first ask for the output that it still has to copy, and each request restarts the
   * timeout.
   */
  async goodbye(): Promise<void> {
    const stream = this.#stream;
    if (stream === undefined || !this.#open) return this.stop();
    this.#stopped = true;
    this.#open = false;
    this.#isLeaving = true;
    const timeoutMs = GOODBYE_TIMEOUT_MS + (this.#copiesOutput ? OUTPUT_COPY_WAIT_MS : 0);
    await new Promise<void>((resolve) => {
      let cancel = this.modules.timers.after(timeoutMs, resolve);
      stream.on('data', ({ tailLogs }) => {
        if (!tailLogs) return;
        cancel();
        cancel = this.modules.timers.after(timeoutMs, resolve);
      });
      stream.on('status', () => {
        cancel();
        resolve();
      });
      stream.write({ goodbye: {} });
      stream.end();
    });
    this.stop();
  }

  /** Closes the session without deregistering the worker, so that the worker's next process can take over. */
  stop(): void {
    this.#stopped = true;
    this.#open = false;
    this.#isLeaving = false;
    this.#retry?.();
    this.#silence?.();
    this.#journalSilence?.();
    this.#announcing?.();
    this.#stream?.cancel();
    this.#channel?.close();
  }

  #connectAfter(delayMs: number): void {
    this.#retry?.();
    if (!this.#stopped) this.#retry = this.modules.timers.after(delayMs, () => this.#connect());
  }

  #connect(): void {
    this.#address ??= this.modules.coordinators.first(this.workerId);
    const address = this.#address;
    if (address === undefined) return;
    this.#givenUp = undefined;
    try {
      this.#channel = this.modules.connect(address);
    } catch (error) {
      return this.#closed(error, address);
    }
    const stream = this.#channel.session();
    this.#stream = stream;
    const welcomeTimeoutMs = this.#welcomeTimeoutMs();
    const cancelTimeout = this.#awaitWelcome(welcomeTimeoutMs);
    let failure: unknown = rpcError('UNAVAILABLE', 'SESSION_ENDED', 'the coordinator ended the session');
    stream.on('data', (message) => {
      if (message.welcome) cancelTimeout();
      const isWanted = !this.#stopped || (this.#isLeaving && message.tailLogs);
      if (isWanted && this.#givenUp === undefined) this.#receive(message, address);
    });
    stream.on('error', (error) => (failure = error));
    stream.on('status', () => {
      cancelTimeout();
      if (this.#stream === stream) this.#closed(this.#givenUp === undefined ? failure : this.#givenUp.cause, address);
    });
    const assistsCopies = this.owner.outputToCopy !== undefined;
    const hello = this.owner.hello();
    this.#heldAttempts = (hello.held?.length ?? 0) > 0;
    const reason = this.#unhealthyReason;
    const draining = reason === undefined ? {} : { draining: { reason } };
    this.#reportedUnhealthy ||= reason !== undefined;
    stream.write({
      hello: { assistsCopies, welcomeTimeoutMs, ...hello, ...draining, ...this.modules.followed.served },
    });
  }

  /** The timeout doubles whenever all coordinators have been too slow. One that hangs doesn't lengthen it. */
  #welcomeTimeoutMs(): number {
    const rounds = Math.floor(this.#slowOpenings / Math.max(1, this.modules.coordinators.all.length));
    return Math.min(WELCOME_TIMEOUT_MIN_MS * 2 ** rounds, WELCOME_TIMEOUT_MAX_MS);
  }

  #awaitWelcome(timeoutMs: number): CancelTimer {
    // The try counts as slow well before its timeout, because the coordinator usually gives up first.
    const cancelCount = this.modules.timers.after(timeoutMs / 2, () => (this.#slowOpenings += 1));
    const cancelTimeout = this.modules.timers.after(timeoutMs, () =>
      this.#giveUp(rpcError('UNAVAILABLE', 'NO_WELCOME', 'the coordinator did not welcome the worker in time')),
    );
    return () => {
      cancelCount();
      cancelTimeout();
    };
  }

  #giveUp(cause: unknown): void {
    if (this.#stream === undefined) return;
    this.#open = false;
    this.#givenUp ??= { cause };
    this.#stream.cancel();
  }

  #receive(message: WireSessionResponse, address: string): void {
    try {
      if (message.welcome) this.#welcomed(message.welcome, address);
      else if (message.reportsAcknowledged) this.#acknowledged(message.reportsAcknowledged, address);
      else if (message.journalAnswers) this.#journalAnswered(message.journalAnswers);
      else {
        let before: WireAssignment | undefined;
        for (const it of message.assignments?.assignments ?? []) {
          this.modules.followed.assigned(Number(it.fencingToken));
          // To keep the message small, the coordinator sends the spec, the run's inputs and all of `part` except its
          // index and item only with the first of several consecutive tasks of an array job.
          if (it.part && !it.spec && before?.part) {
            it.spec = before.spec;
            it.inputs = before.inputs;
            const { index, item } = it.part;
            it.part = { ...before.part, index, ...(item !== undefined && { item }) };
          }
          before = it;
        }
        this.owner.received(message, address);
      }
    } catch (error) {
      this.#giveUp(error);
    }
  }

  #welcomed(welcome: WireWelcome, address: string): void {
    this.modules.followed.follow(welcome.clusterId, Number(welcome.base));
    this.#open = true;
    this.#failures = 0;
    this.#slowOpenings = 0;
    this.#copiesOutput = welcome.copiesOutput;
    if (this.#copiesOutput) this.#startAnnouncing();
    if (this.#draining !== undefined) this.#sendDraining(this.#draining);
    else this.#sendHealth();
    this.#catchUp();
    this.owner.welcomed(welcome, address);
    this.flush();
  }

  /** Sends an empty batch of reports. Its acknowledgement arrives after everything that was sent with the Welcome. */
  #catchUp(): void {
    this.#catchUpSequence = undefined;
    if (!this.#heldAttempts || this.modules.journalOutbox === undefined) return;
    this.#catchUpSequence = this.modules.outbox.barrier();
    this.#stream?.write({ reports: { sequence: this.#catchUpSequence, reports: [] } });
  }

  /**
   * Sends the drain request, followed by an empty batch of reports. A coordinator handles messages in order, so the
   * batch's acknowledgement shows that the drain request is committed. By then, the coordinator has also sent every
   * assignment that was committed before the drain.
   */
  #sendDraining(reason: string): void {
    this.#stream?.write({ draining: { reason } });
    this.#drainSequence = this.modules.outbox.barrier();
    this.#stream?.write({ reports: { sequence: this.#drainSequence, reports: [] } });
  }

  /** Tells the coordinator once about each attempt whose output it should copy. */
  #startAnnouncing(): void {
    let announced = new Set<unknown>();
    this.#announcing?.();
    this.#announcing = this.modules.timers.every(ANNOUNCE_INTERVAL_MS, () => {
      if (!this.#open) return;
      const all = this.owner.outputToCopy?.() ?? [];
      const attempts = all.filter(({ fencingToken }) => !announced.has(fencingToken));
      announced = new Set(all.map(({ fencingToken }) => fencingToken));
      if (attempts.length > 0) this.#stream?.write({ outputWritten: { attempts } });
    });
  }

  #sendHealth(): void {
    if (this.#draining !== undefined) return;
    if (this.#unhealthyReason !== undefined) this.#stream?.write({ draining: { reason: this.#unhealthyReason } });
    else if (this.#reportedUnhealthy) this.#stream?.write({ ready: {} });
    this.#reportedUnhealthy ||= this.#unhealthyReason !== undefined;
  }

  #acknowledged({ sequences, leaderHint, outcomes }: WireReportsAcknowledged, address: string): void {
    if (this.wantsOutcomes) this.owner.recorded?.(outcomes);
    if (leaderHint !== 'LEADER_HINT_UNSPECIFIED') void this.#followHint(leaderHint, address);
    for (const sequence of sequences) {
      this.modules.outbox.acknowledged(Number(sequence));
      if (Number(sequence) === this.#catchUpSequence) {
        this.#catchUpSequence = undefined;
        this.owner.caughtUp?.();
      }
      if (Number(sequence) === this.#drainSequence) for (const decided of this.#drained.splice(0)) decided();
    }
    this.#endSilence();
    this.#awaitAcknowledgement();
    if (!this.modules.outbox.isEmpty) this.flush();
  }

  async #followHint(hint: WireLeaderHint, address: string): Promise<void> {
    const stream = this.#stream;
    const better = await this.modules.leaderSeeker?.follow(hint, address, this.modules.coordinators.all);
    if (better === undefined || this.#stream !== stream || !this.#open) return;
    // A draining worker is about to say goodbye, and can't do so between two sessions.
    if (this.#draining !== undefined) return;
    this.#nextAddress = better;
    this.renew();
  }

  #sendJournalWrites(): void {
    const { journalOutbox } = this.modules;
    if (!this.#open || journalOutbox === undefined || journalOutbox.isEmpty) return;
    for (const writes of journalOutbox.takeBatches()) this.#stream?.write({ journalWrites: { writes } });
    this.#journalSilence ??= this.modules.timers.after(ACKNOWLEDGE_TIMEOUT_MS, () => {
      this.#journalSilence = undefined;
      if (!journalOutbox.isEmpty)
        this.#giveUp(rpcError('UNAVAILABLE', 'NOT_ACKNOWLEDGED', 'the coordinator answers no journal writes'));
    });
  }

  #journalAnswered({ answers }: WireJournalAnswers): void {
    this.#endJournalSilence();
    this.modules.journalOutbox?.answered(answers);
    this.flush();
  }

  #endJournalSilence(): void {
    this.#journalSilence?.();
    this.#journalSilence = undefined;
  }

  #sendReports(): void {
    if (!this.#open) return;
    for (let batch = this.modules.outbox.next(); batch !== undefined; batch = this.modules.outbox.next()) {
      const reports = { sequence: batch.sequence, reports: [...batch.reports] };
      this.#stream?.write({ reports: this.wantsOutcomes ? { wantsOutcomes: true, ...reports } : reports });
    }
    this.#awaitAcknowledgement();
  }

  #awaitAcknowledgement(): void {
    if (this.modules.outbox.inFlight === 0) return;
    this.#silence ??= this.modules.timers.after(ACKNOWLEDGE_TIMEOUT_MS, () =>
      this.#giveUp(rpcError('UNAVAILABLE', 'NOT_ACKNOWLEDGED', 'the coordinator acknowledges no reports')),
    );
  }

  #endSilence(): void {
    this.#silence?.();
    this.#silence = undefined;
  }

  #closed(cause: unknown, address: string): void {
    this.#open = false;
    this.#stream = undefined;
    this.#endSilence();
    this.#endJournalSilence();
    this.#announcing?.();
    this.#channel?.close();
    this.modules.outbox.sessionLost();
    this.modules.journalOutbox?.sessionLost();
    if (this.#stopped) return;
    // Stop for good if a newer process has registered with this worker's id.
    this.#stopped = cause !== undefined && toRpcError(cause).reason === 'INCARNATION_OUTDATED';
    this.owner.closed(cause, address);
    const { coordinators, random } = this.modules;
    // Choose the coordinator for the next session. Without an error (`cause`), the worker ended the session on purpose.
    // Reuse the same coordinator then: it is known to answer, whereas the next one may be cut off from the cluster.
    // After an error, try the next one.
    this.#address = this.#nextAddress ?? (cause === undefined ? address : coordinators.after(address));
    this.#nextAddress = undefined;
    if (cause === undefined) return this.#connectAfter(0);
    this.#failures += 1;
    const round = Math.floor(this.#failures / Math.max(1, coordinators.all.length));
    const jitterMs = (RECONNECT_JITTER_MS * random.nextUint32()) / 2 ** 32;
    this.#connectAfter(round === 0 ? jitterMs : failoverDelayMs(round, random));
  }
}
