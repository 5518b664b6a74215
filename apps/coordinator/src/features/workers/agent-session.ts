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

/** The stream of one worker, as the session sees it. */
export interface SessionStream {
  /** Messages written and not yet taken by the transport. */
  readonly unsent: number;
  write(response: WireSessionResponseInput): boolean;
  end(): void;
  /** Ends the stream with a status. */
  fail(error: unknown): void;
}

/** What all sessions of a coordinator share. */
export interface AgentSessionModules {
  readonly coordinatorId: string;
  readonly clusterId: string;
  /** From where the cluster counts. */
  readonly base: number;
  readonly view: JobsView;
  readonly logger: Logger;
  /** Gives up waiting after `timeoutMs`, which bounds what sessions that are gone leave behind while there is no leader. */
  readonly propose: (command: Command, timeoutMs: number) => Promise<CommandReply>;
  /** Resolves when all that was ever acknowledged is applied here. */
  readonly readPoint: () => Promise<void>;
  /** This worker has served a later state or life of the cluster. */
  readonly foundOutdated: (workerId: string, found: OutdatedCluster) => void;
  /** The session is open: it takes its worker's place, and an older session of that worker ends. */
  readonly opened: (session: AgentSession) => void;
}

/** A little less than a worker waits for its Welcome, so that it still hears why there is none. */
const OPEN_TIMEOUT_MS = 4_500;
const CLOSE_TIMEOUT_MS = 5_000;
/** A session whose reports are not applied for so long ends: the worker repeats them elsewhere. */
const REPORT_TIMEOUT_MS = 30_000;
/** Messages for a worker that does not read them, at most; then its session ends, and its next Welcome says what matters. */
const MAX_UNSENT_MESSAGES = 1_024;
/** Batches of reports under way to the log, at most; a worker that sends more waits (its stream is not read). */
const MAX_REPORTS_IN_FLIGHT = 64;

/** States: see AgentService in the proto. */
type SessionState = 'opening' | 'open' | 'closing' | 'ended';

/** An attempt to end; `terminated`: at once. */
export type CancelledAttempt = AttemptRef & Pick<ActiveAttempt, 'terminated'>;

/**
 * One agent session at this coordinator. The hello goes through the log: when its reply is here, this replica has applied all
 * that any coordinator had acknowledged to this worker before, so what it then sends is never behind what the worker knows.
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

  /** One message at a time; resolves when the next may be read. */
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

  /** Those that are terminated end without grace. */
  cancel(attempts: readonly CancelledAttempt[]): void {
    if (attempts.length === 0) return;
    const withoutGrace = attempts.filter(({ terminated }) => terminated === true).map(attemptRefToWire);
    this.write({ cancellations: { attempts: attempts.map(attemptRefToWire), withoutGrace } });
  }

  /** To be ended and to run elsewhere: the worker is drained. */
  evict(attempts: readonly AttemptRef[]): void {
    if (attempts.length > 0) this.write({ evictions: { attempts: attempts.map(attemptRefToWire) } });
  }

  tail(request: NonNullable<WireSessionResponseInput['tailLogs']>): void {
    this.write({ tailLogs: request });
  }

  /** The log says that this worker is gone: unless it said goodbye, it opens a session anew. */
  workerClosed(): void {
    if (this.state === 'closing') return;
    this.end(rpcError('ABORTED', 'WORKER_CLOSED', 'this worker sent no heartbeat for too long: open another session'));
  }

  /** Another session of this worker took over, or the stream is gone. */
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
    // Before the session opens: an open one is given jobs, which this worker would not take.
    if (Number(hello.servedBase) > this.modules.base) {
      this.modules.foundOutdated(worker.workerId, 'leftBehind');
      throw clusterOutdated();
    }
    if (this.knowsLaterToken(hello)) await this.refuseOldCopies(hello, worker);
    const reply = await this.modules.propose({ type: 'openAgentSession', worker, held }, OPEN_TIMEOUT_MS);
    // From here to the end nothing awaits: the state can't change between what is sent and what is listened to.
    if (this.stateNow() === 'ended') return;
    if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
    if (!this.isCurrent(worker)) {
      throw rpcError('ABORTED', 'SESSION_REPLACED', 'this worker opened another session meanwhile');
    }
    this.state = 'open';
    this.welcome(worker, held);
  }

  /** It was given a token by this very cluster that isn't known here. */
  private knowsLaterToken({ servedClusterId, servedToken }: WireHello): boolean {
    const { clusterId, view } = this.modules;
    if (servedClusterId !== clusterId) return false;
    return compareFencingTokens(fencingTokenFromString(servedToken), view.lastFencingToken) > 0;
  }

  /**
   * Throws when the disks have forgotten the worker's token, and this replica isn't just behind. This comes before the session opens: an open one
   * is given jobs, whose tokens soon pass the one by which the worker knows.
   */
  private async refuseOldCopies(hello: WireHello, { workerId, incarnation }: WorkerDescription): Promise<void> {
    await this.modules.readPoint();
    if (!this.knowsLaterToken(hello)) return;
    this.modules.foundOutdated(workerId, 'oldCopies');
    // The copies may still count it as theirs.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    throw failedPrecondition('CLUSTER_OUTDATED', OLD_COPIES);
  }

  /** More may have been applied since the hello was. */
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
        // This coordinator stops, or finds no leader: the worker repeats the report elsewhere.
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

  /** Resolves when reports were applied or the session ended. One handler waits at a time. */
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

  /** What the worker says of itself, for this incarnation; an operator's word stands above it. */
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
    // Also for a session that broke meanwhile: the worker has gone.
    await this.modules.propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
    this.end();
  }

  /** The state may have changed while a handler awaited, which the compiler can't see. */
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

/** proto-loader leaves the members of a oneof that were not sent undefined, or null. */
function isSet<T>(field: T | null | undefined): field is T {
  return field !== undefined && field !== null;
}
