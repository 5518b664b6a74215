import type { Logger } from '@synod/base';
import {
  attemptRefToWire,
  attemptReportsFromWire,
  CommandRefusedError,
  compareFencingTokens,
  fencingTokenFromString,
  heldFromHello,
  workerDescriptionFromHello,
} from '@synod/contracts';
import type { ActiveAttempt, AttemptRef, Command, CommandReply, JobsView, WorkerDescription } from '@synod/jobs';
import { clusterOutdated, failedPrecondition, invalidArgument, resourceExhausted, rpcError } from '@synod/rpc';
import type { WireHello, WireReports, WireSessionRequest, WireSessionResponseInput } from '@synod/wire';
import type { OutdatedCluster } from '../../kernel/member-status.js';
import { HEARTBEAT_INTERVAL_MS } from './heartbeat-pace.js';
import { assignmentMessages, reportChunks } from './session-messages.js';

/** The stream that connects a session to its worker. */
export interface SessionStream {
  /** The number of messages that were written but not yet taken by the transport. */
  readonly unsent: number;
  write(response: WireSessionResponseInput): boolean;
  end(): void;
  /** Ends the stream with an error status. */
  fail(error: unknown): void;
}

/** The dependencies that all sessions of a coordinator share. */
export interface AgentSessionModules {
  readonly coordinatorId: string;
  readonly clusterId: string;
  /** The value from which this cluster's slots and fencing tokens count up. A restored cluster has a higher base. */
  readonly base: number;
  readonly view: JobsView;
  readonly logger: Logger;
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
  /** Called when a session opens. It becomes the worker's current session, and any older one is ended. */
  readonly opened: (session: AgentSession) => void;
}

/**
 * How long opening a session may take. The worker waits slightly longer than this for the session to open, so it is
 * still listening when the timeout error is sent.
 */
const OPEN_TIMEOUT_MS = 4_500;
const CLOSE_TIMEOUT_MS = 5_000;
/** If reports are not applied within this time, the session ends and the worker resends them in a new session. */
const REPORT_TIMEOUT_MS = 30_000;
/**
 * The most unread messages queued for a worker. At the limit its session ends. The worker then opens a new session,
 * whose Welcome message brings it up to date.
 */
const MAX_UNSENT_MESSAGES = 1_024;
/**
 * How many batches of a worker's reports may be waiting to be applied. At this limit, the session stops reading from
 * the worker.
 */
const MAX_REPORTS_IN_FLIGHT = 64;

/** The phase of a worker's session. The comment on AgentService in the proto file describes each phase. */
type SessionState = 'opening' | 'open' | 'closing' | 'ended';

/** An attempt that the worker must stop. If `terminated` is set, it stops without a grace period. */
export type CancelledAttempt = AttemptRef & Pick<ActiveAttempt, 'terminated'>;

/**
 * One worker's session with this coordinator.
 *
 * The session opens by writing the worker's first message (Hello) to the replicated log, and waiting until it is
 * applied here. Entries are applied in order, so this coordinator then knows everything that any coordinator told the
 * worker before. The session therefore never sends the worker outdated state.
 */
export class AgentSession {
  private state: SessionState = 'opening';
  private description: WorkerDescription | undefined;
  private reportsInFlight = 0;
  private resume: (() => void) | undefined;

  constructor(
    private readonly stream: SessionStream,
    private readonly modules: AgentSessionModules,
  ) {}

  get worker(): WorkerDescription | undefined {
    return this.description;
  }

  get isOpen(): boolean {
    return this.state === 'open' || this.state === 'closing';
  }

  /** Handles one message from the worker. Wait for the result before passing the next message. */
  async receive(request: WireSessionRequest): Promise<void> {
    if (this.state === 'ended') return;
    if (isSet(request.hello)) return this.hello(request.hello);
    if (!this.isOpen) throw invalidArgument([{ field: 'hello', description: 'the first message must be Hello' }]);
    if (isSet(request.reports)) return this.reports(request.reports);
    if (isSet(request.goodbye)) return this.goodbye();
    if (isSet(request.draining)) return this.schedule('draining', request.draining.reason);
    if (isSet(request.ready)) return this.schedule('active', '');
    throw invalidArgument([{ field: 'message', description: 'set one of hello, reports, goodbye, draining, ready' }]);
  }

  assign(attempts: readonly ActiveAttempt[]): void {
    for (const message of assignmentMessages(attempts, this.modules.view)) this.write(message);
  }

  /** Asks the worker to cancel attempts. Attempts marked `terminated` get no grace period. */
  cancel(attempts: readonly CancelledAttempt[]): void {
    if (attempts.length === 0) return;
    const withoutGrace = attempts.filter(({ terminated }) => terminated === true).map(attemptRefToWire);
    this.write({ cancellations: { attempts: attempts.map(attemptRefToWire), withoutGrace } });
  }

  /** Asks a draining worker to stop attempts so that they can run elsewhere. */
  evict(attempts: readonly AttemptRef[]): void {
    if (attempts.length > 0) this.write({ evictions: { attempts: attempts.map(attemptRefToWire) } });
  }

  tail(request: NonNullable<WireSessionResponseInput['tailLogs']>): void {
    this.write({ tailLogs: request });
  }

  /**
   * Called when a log entry has marked this worker as offline. Unless the worker is shutting down, the session ends
   * with an error, which makes the worker open a new one.
   */
  workerClosed(): void {
    if (this.state === 'closing') return;
    this.end(rpcError('ABORTED', 'WORKER_CLOSED', 'this worker sent no heartbeat for too long: open another session'));
  }

  /** Ends the session and its stream, with an error status if `error` is given. Later calls do nothing. */
  end(error?: unknown): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    this.resume?.();
    if (error === undefined) this.stream.end();
    else this.stream.fail(error);
  }

  private async hello(hello: WireHello): Promise<void> {
    if (this.state !== 'opening' || this.description !== undefined) {
      throw invalidArgument([{ field: 'hello', description: 'Hello comes once, as the first message of a session' }]);
    }
    const worker = workerDescriptionFromHello(hello);
    const held = heldFromHello(hello);
    this.description = worker;
    // `base` is the number from which a cluster's slots count up, and restoring a backup raises it. If the worker has
    // seen a higher base, a restored cluster has replaced this one, and the worker would refuse our jobs. Reject the
    // worker now, before its session opens and it is assigned jobs.
    if (Number(hello.servedBase) > this.modules.base) {
      this.modules.foundOutdated(worker.workerId, 'leftBehind');
      throw clusterOutdated();
    }
    if (this.knowsLaterToken(hello)) await this.refuseOldCopies(hello, worker);
    const reply = await this.modules.propose({ type: 'openAgentSession', worker, held }, OPEN_TIMEOUT_MS);
    // Don't await below this line. A log entry applied between sending the Welcome message and subscribing to changes
    // would never reach the worker.
    if (this.stateNow() === 'ended') return;
    if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
    if (!this.isCurrent(worker)) {
      throw rpcError('ABORTED', 'SESSION_REPLACED', 'this worker opened another session meanwhile');
    }
    this.state = 'open';
    this.welcome(worker, held);
  }

  /** Whether the worker has a fencing token from this cluster that is newer than any token this replica knows. */
  private knowsLaterToken({ servedClusterId, servedToken }: WireHello): boolean {
    const { clusterId, view } = this.modules;
    if (servedClusterId !== clusterId) return false;
    return compareFencingTokens(fencingTokenFromString(servedToken), view.lastFencingToken) > 0;
  }

  /**
   * Detects coordinators that were started from outdated copies of their disks. It first lets this replica catch up. If
   * the worker still has a newer fencing token than the cluster ever issued, the cluster has lost state, and this
   * throws.
   *
   * Call it before the session opens. An open session is assigned jobs with new tokens, which would soon exceed the
   * worker's token and hide the problem.
   */
  private async refuseOldCopies(hello: WireHello, { workerId, incarnation }: WorkerDescription): Promise<void> {
    await this.modules.readPoint();
    if (!this.knowsLaterToken(hello)) return;
    this.modules.foundOutdated(workerId, 'oldCopies');
    // The outdated state may still list this worker as online, so mark it as offline before rejecting it.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    throw failedPrecondition('CLUSTER_OUTDATED', OLD_COPIES);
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
      },
    });
    modules.opened(this);
    const has = new Set(held.map(keyOf));
    this.assign(active.filter((attempt) => !has.has(keyOf(attempt))));
    this.cancel(active.filter((attempt) => attempt.cancelRequested));
    this.evict(active.filter((attempt) => attempt.evicting));
    modules.logger.info(
      { worker: worker.workerId, incarnation: worker.incarnation, held: held.length, outdated: outdated.length },
      'agent session open',
    );
  }

  private async reports(message: WireReports): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    const { workerId, incarnation } = worker;
    const commands = reportChunks(attemptReportsFromWire(message.reports)).map((reports) =>
      this.modules.propose({ type: 'reportAttempts', workerId, incarnation, reports }, REPORT_TIMEOUT_MS),
    );
    this.reportsInFlight += 1;
    void Promise.all(commands)
      .then(
        (replies) => {
          const refused = replies.find((reply) => reply.type === 'refused');
          if (refused === undefined) this.write({ reportsAcknowledged: { sequences: [message.sequence] } });
          else this.end(new CommandRefusedError(refused.refusal));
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

  /**
   * Resolves when a batch of reports has been applied or has failed, or when the session ends. Only one caller may wait
   * at a time.
   */
  private async reportSettled(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.resume = resolve;
    });
    this.resume = undefined;
  }

  private write(response: WireSessionResponseInput): void {
    if (!this.isOpen) return;
    if (this.stream.unsent < MAX_UNSENT_MESSAGES) this.stream.write(response);
    else this.end(resourceExhausted('SESSION_STALLED', 'this worker does not read its session', STALLED_RETRY_MS));
  }

  /**
   * Handles the worker's own request to drain or resume. The request lasts only until the worker process restarts, and
   * an operator's setting takes precedence.
   */
  private async schedule(scheduling: 'active' | 'draining', reason: string): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    const { workerId, incarnation } = worker;
    const change = { scheduling, evictAtMs: undefined, incarnation, reason: reason.slice(0, 200) };
    await this.modules.propose({ type: 'setWorkerScheduling', workerId, ...change }, CLOSE_TIMEOUT_MS);
  }

  private async goodbye(): Promise<void> {
    const worker = this.description;
    if (worker === undefined) return;
    this.state = 'closing';
    while (this.reportsInFlight > 0 && this.stateNow() === 'closing') await this.reportSettled();
    const { workerId, incarnation } = worker;
    // The worker has shut down, so mark it as offline even if its session broke during the wait above.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    this.end();
  }

  /** Reads the state without TypeScript's narrowing, because the state may have changed during an await. */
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

/** proto-loader sets the unused fields of a oneof to undefined or null. */
function isSet<T>(field: T | null | undefined): field is T {
  return field !== undefined && field !== null;
}
