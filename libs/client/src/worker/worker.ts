import { randomInt, randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { VERSION } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import {
  callOnOwnConnection,
  connect,
  CoordinatorAddresses,
  Heartbeats,
  LogPusher,
  ReportOutbox,
  WorkerLease,
  WorkerSession,
  FollowedCluster,
} from '@synod/rpc';
import { CAPACITY_MAX, services, type WireHelloInput, type WireSessionResponse, type WireWelcome } from '@synod/wire';
import { callGuarded } from '../callbacks.js';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../faults.js';
import { systemTime } from '../system-time.js';
import type { ClientSecurity } from '../channels.js';
import { addressesOr, tokenOr } from '../addresses.js';
import type { Resources } from '../types.js';
import { withoutUnset } from '../values/plain.js';
import { handlersByName, invalidOption, type WorkerHandlers } from './handlers.js';
import { AttemptRunner, type Handler } from './runner.js';

const SWEEP_INTERVAL_MS = 100;
/** How long `stop` waits for handlers to return after it has aborted their signals. */
const ABORT_GRACE_MS = 1_000;
const DEFAULT_CAPACITY = 10;

export interface SynodWorkerOptions {
  /** The coordinators' addresses, as host:port. One is enough. The default is the same as for {@link SynodClient}. */
  readonly addresses?: readonly string[];
  readonly security?: ClientSecurity;
  /** A token with the role `worker`, if the cluster requires tokens. Defaults to the variable `SYNOD_TOKEN`. */
  readonly token?: string | undefined;
  /**
   * The worker's id, which must be unique in the cluster. If two processes use the same id, the older worker stops.
   * Defaults to the host name with a random suffix.
   */
  readonly workerId?: string;
  /** How many attempts the worker runs concurrently, from 1 to 10,000. Defaults to 10. */
  readonly capacity?: number;
  readonly labels?: Readonly<Record<string, string>>;
  /** The resources that jobs can reserve on this worker. Defaults to none. */
  readonly resources?: Resources;
  readonly handlers: WorkerHandlers;
  /** Called when the session with a coordinator breaks. The worker reconnects automatically. */
  readonly onDisconnected?: (error: SynodClientError) => void;
}

type Phase = 'idle' | 'running' | 'draining' | 'stopped';

/**
 * A worker that runs handlers for jobs. It reconnects indefinitely, and keeps its attempts across reconnections. It
 * stops only when `stop` is called, a newer worker registers with the same id, or the cluster rejects its credentials
 * or options.
 */
export class SynodWorker {
  readonly workerId: string;
  /** Resolves when the worker has stopped. Rejects if the worker stopped for any reason other than `stop`. */
  readonly stopped: Promise<void>;
  private readonly incarnation = Date.now();
  private readonly capacity: number;
  private readonly handlers: ReadonlyMap<string, Handler>;
  private readonly coordinators = new CoordinatorAddresses();
  private readonly lease = new WorkerLease();
  private readonly outbox = new ReportOutbox((fencingToken) => this.runner.acknowledged(fencingToken));
  private readonly runner: AttemptRunner;
  private readonly heartbeats: Heartbeats;
  private readonly logs: LogPusher;
  private readonly session: WorkerSession;
  private phase: Phase = 'idle';
  private helloSentAtMs = 0;
  private hasSaidGoodbye = false;
  private stopSweep: CancelTimer = () => undefined;
  private resolveStopped: () => void = () => undefined;
  private rejectStopped: (error: SynodClientError) => void = () => undefined;
  private firstWelcome: { resolve: () => void; reject: (error: SynodClientError) => void } | undefined;
  private started: Promise<void> | undefined;

  constructor(private readonly options: SynodWorkerOptions) {
    const addresses = addressesOr(options.addresses);
    this.capacity = options.capacity ?? DEFAULT_CAPACITY;
    this.handlers = handlersByName(options.handlers);
    checkOptions({ addresses, capacity: this.capacity, handlers: this.handlers });
    this.coordinators.set('options', addresses);
    this.workerId = options.workerId ?? `${hostname()}-${randomUUID().slice(0, 8)}`;
    this.stopped = new Promise((resolve, reject) => {
      this.resolveStopped = resolve;
      this.rejectStopped = reject;
    });
    this.stopped.catch(() => undefined);
    this.runner = new AttemptRunner(this.handlers, {
      clock: systemTime,
      lease: this.lease,
      report: (fencingToken, report) => {
        this.outbox.add(fencingToken, report);
        this.session.flush();
      },
      onDoubt: () => this.session.renew(),
    });
    const security = { insecure: false, ...options.security, token: tokenOr(options.token) };
    const service = services.AgentService;
    this.logs = new LogPusher({
      read: ({ jobId, attempt, stdoutPosition, stderrPosition }) =>
        this.runner.logOf(jobId, attempt)?.readingFrom(Number(stdoutPosition), Number(stderrPosition)),
      open: (address, over) => callOnOwnConnection(service, address, security, (client) => client.pushLogs(over)),
    });
    const modules = { clock: systemTime, timers: systemTime, coordinators: this.coordinators };
    // The session and the heartbeats use separate connections, so that heartbeats never queue behind payloads.
    this.heartbeats = new Heartbeats(
      { workerId: this.workerId, incarnation: this.incarnation },
      {
        ...modules,
        shortestLeaseMs: () => this.runner.shortestLeaseMs,
        connect: (address) => connect(service, address, security, { ownConnection: true, keepalive: false }),
        onAcknowledged: (sentAtMs) => this.lease.heard(sentAtMs, systemTime.monotonicMs()),
        onStranded: (silent, answering) => this.session.leave(silent, answering),
      },
    );
    this.session = new WorkerSession(
      this.workerId,
      {
        ...modules,
        outbox: this.outbox,
        random: { nextUint32: () => randomInt(2 ** 32) },
        connect: (address) => connect(service, address, security, { ownConnection: true }),
        followed: new FollowedCluster(),
      },
      {
        hello: () => this.hello(),
        welcomed: (welcome, address) => this.welcomed(welcome, address),
        received: (message, address) => this.receive(message, address),
        closed: (cause, address) => this.sessionClosed(cause, address),
        outputToCopy: () => this.runner.outputToCopy(),
      },
    );
  }

  /** Starts the worker. Keeps trying to connect, and resolves when a coordinator has accepted the worker. */
  start(): Promise<void> {
    this.started ??= new Promise<void>((resolve, reject) => {
      this.firstWelcome = { resolve, reject };
      this.phase = 'running';
      this.stopSweep = systemTime.every(SWEEP_INTERVAL_MS, () => {
        this.runner.sweep();
        this.endWhenDrained();
      });
      this.session.start();
    });
    return this.started;
  }

  /**
   * Stops the worker gracefully: it accepts no new attempts, waits for running attempts, reports their results and
   * disconnects. After `graceMs`, the remaining handlers' signals are aborted and the cluster runs their jobs again. By
   * default, there is no time limit. The cluster may then take a few more seconds to copy the handlers' logs.
   */
  async stop({ graceMs }: { readonly graceMs?: number } = {}): Promise<void> {
    if (this.phase === 'idle') this.finish(undefined);
    if (this.phase === 'running') {
      this.phase = 'draining';
      // Reconnect without advertising any handlers, so that the cluster assigns no more jobs to this worker.
      // Assignments that are already on their way are still run.
      this.session.renew();
      if (graceMs !== undefined) systemTime.after(graceMs, () => this.giveUp());
    }
    await this.stopped.catch(() => undefined);
  }

  private giveUp(): void {
    if (this.phase !== 'draining') return;
    this.runner.endAll('stopped');
    // Give the aborted handlers a moment to stop, and then disconnect. The attempts of handlers that stop in time are
    // reported at once. The remaining jobs run on another worker after the cluster has declared this worker lost.
    systemTime.after(ABORT_GRACE_MS, () => {
      if (!this.hasSaidGoodbye) this.finish(undefined);
    });
  }

  private hello(): WireHelloInput {
    this.helloSentAtMs = systemTime.monotonicMs();
    this.lease.helloSent(this.helloSentAtMs);
    return {
      workerId: this.workerId,
      incarnation: this.incarnation,
      labels: withoutUnset(this.options.labels ?? {}),
      capacity: this.capacity,
      runsExec: false,
      runsParts: true,
      features: ['params', 'webhooks'],
      resources: this.options.resources && withoutUnset(this.options.resources),
      handlers: this.phase === 'draining' ? [] : [...this.handlers.keys()].sort(),
      version: VERSION,
      host: hostname(),
      held: this.runner.refs(),
    };
  }

  private welcomed(welcome: WireWelcome, address: string): void {
    // Start this worker's lease, the time for which it may run jobs without hearing from a coordinator. The lease is
    // counted from when the worker sent its Hello message. The cluster counts from a later moment, when it recorded the
    // session. So the worker always stops its jobs before the cluster considers it lost.
    if (this.firstWelcome !== undefined) this.lease.heard(this.helloSentAtMs, systemTime.monotonicMs());
    this.lease.welcomed();
    this.runner.welcomed();
    this.heartbeats.start(welcome, address);
    for (const ref of welcome.outdated) this.runner.dropOutdated(ref);
    this.firstWelcome?.resolve();
    this.firstWelcome = undefined;
  }

  private receive(message: WireSessionResponse, address: string): void {
    const { assignments, cancellations, evictions, tailLogs } = message;
    if (tailLogs) this.logs.push(tailLogs, address);
    if (assignments) {
      for (const it of assignments.assignments) this.runner.assign(it);
      this.heartbeats.assigned();
    }
    if (cancellations) for (const ref of cancellations.attempts) this.runner.cancel(ref);
    if (evictions) for (const ref of evictions.attempts) this.runner.evict(ref);
  }

  private sessionClosed(cause: unknown, address: string): void {
    this.logs.stop();
    if (cause === undefined) return;
    const error = this.sessionError(cause, address);
    if (isFatal(error)) this.finish(error);
    else if (this.isDrained) this.finish(undefined);
    else callGuarded('onDisconnected', () => this.options.onDisconnected?.(error));
  }

  private sessionError(cause: unknown, address: string): SynodClientError {
    const error = toClientError(cause);
    if (error.code !== 'unavailable') return error;
    const message = `the session with the coordinator at ${address} broke: ${error.message}`;
    const addresses = this.coordinators.all;
    return clientError('unavailable', message, { reason: error.facts.reason, addresses, cause });
  }

  private get isDrained(): boolean {
    return this.phase === 'draining' && this.runner.isEmpty && this.outbox.isEmpty;
  }

  private endWhenDrained(): void {
    if (!this.isDrained || !this.session.isOpen) return;
    this.hasSaidGoodbye = true;
    void this.session.goodbye().then(() => this.finish(undefined));
  }

  private finish(error: SynodClientError | undefined): void {
    if (this.phase === 'stopped') return;
    this.phase = 'stopped';
    this.stopSweep();
    this.heartbeats.stop();
    this.session.stop();
    this.logs.stop();
    if (error === undefined) {
      this.firstWelcome?.reject(clientError('closed', 'the worker was stopped before a coordinator accepted it'));
      this.resolveStopped();
      return;
    }
    this.runner.endAll('stopped');
    this.firstWelcome?.reject(error);
    this.rejectStopped(error);
  }
}

interface CheckedOptions {
  readonly addresses: readonly string[];
  readonly capacity: number;
  readonly handlers: ReadonlyMap<string, Handler>;
}

function checkOptions({ addresses, capacity, handlers }: CheckedOptions): void {
  if (addresses.length === 0) throw invalidOption('addresses', 'give a worker the address of one coordinator at least');
  if (!Number.isInteger(capacity) || capacity < 1 || capacity > CAPACITY_MAX)
    throw invalidOption('capacity', `a worker's capacity is a whole number from 1 to ${CAPACITY_MAX}, not ${capacity}`);
  if (handlers.size === 0) throw invalidOption('handlers', 'give a worker one handler at least');
}

/** Whether the error is permanent, so that trying another coordinator would not help. */
function isFatal(error: SynodClientError): boolean {
  return ['incarnationOutdated', 'invalidArgument', 'unauthenticated', 'permissionDenied', 'unimplemented'].includes(
    error.code,
  );
}
