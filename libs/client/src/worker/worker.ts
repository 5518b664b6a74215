import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { CAPACITY_MAX } from '@synod/wire';
import type { ArgumentRule } from '../arguments/check-arguments.js';
import { checkStopOptions, checkWorkerOptions } from '../arguments/client-rules.js';
import { settingsOf } from '../arguments/settings.js';
import { addressesOr } from '../connection/addresses.js';
import { callGuarded } from '../callbacks.js';
import type { ClientSecurity } from '../connection/channels.js';
import { clientError, invalidOption, type SynodClientError } from '../errors.js';
import { withMiddleware, type DurableMiddleware } from '../middleware/attempts.js';
import { checkedMiddleware } from '../middleware/chain.js';
import type { SubmitMiddleware } from '../middleware/submissions.js';
import { systemTime } from '../system-time.js';
import type { KeepPolicy } from '../generated/input-types.js';
import type { Resources } from '../types.js';
import { refusedValue } from '../values/text-of.js';
import { warnOnce } from '../warnings.js';
import { AttemptEvents, type WorkerEvents } from './core/attempt-events.js';
import { runOutsideAttempts } from './core/attempt-scope.js';
import { logOutputOf, type LogOutput } from './core/log-output.js';
import { ProcessHooks } from './core/process-hooks.js';
import { Session, type SessionOptions } from './core/session.js';
import { handlersByName, type WorkerHandlers } from './handlers/handlers.js';
import { workerSafeguards, type SafeguardName } from './safeguards/all.js';
import { credentialsOf, type Credentials } from '../sso/credentials.js';
import { checked } from '../convert/checks.js';

const DEFAULT_CAPACITY = 10;
const DEFAULT_MAX_BLOCKED_MS = 300_000;

export interface SynodWorkerOptions {
  /** The coordinators' addresses, as host:port. One is enough. The default is the same as for {@link SynodClient}. */
  readonly addresses?: readonly string[];
  readonly security?: ClientSecurity;
  /** A token with the role `worker`, if the cluster requires tokens. The default is the same as for {@link SynodClient}. */
  readonly token?: string | undefined;
  /** A file with an OpenID Connect token to sign in with, as for {@link SynodClient}. Its rule must give the role `worker`. */
  readonly identityTokenFile?: string | undefined;
  /**
   * The worker's id, which must be unique in the cluster. If two processes use the same id, the older worker stops.
   * Defaults to the host name with a random suffix.
   */
  readonly workerId?: string;
  /** How many attempts the worker runs concurrently, from 1 to 10,000. Defaults to 10. */
  readonly capacity?: number;
  /**
   * By default, the cluster assigns up to four short jobs for each slot in advance, so that a free slot needn't wait for
   * its next job. It recalls them before it answers a pause, a change or a more urgent submission. `false` turns this
   * off, which is the default for a worker without a standby thread. `true` allows 64 such jobs whatever the capacity.
   */
  readonly prefetch?: boolean | undefined;
  readonly labels?: Readonly<Record<string, string>>;
  /** The resources that jobs can reserve on this worker. Defaults to none. */
  readonly resources?: Resources;
  /** The rules for jobs whose own `keep` has none for their outcome. Jobs without `keep` are not affected. */
  readonly keep?: Omit<KeepPolicy, 'freesKey'> | undefined;
  readonly handlers: WorkerHandlers;
  /** Functions that run around each attempt. The first is the outermost. */
  readonly middleware?: readonly DurableMiddleware[] | undefined;
  /** Functions that run around each `context.call` and `context.callAll`, as they do around a client's submissions. */
  readonly submitMiddleware?: readonly SubmitMiddleware[] | undefined;
  /**
   * Whether the jobs that a handler sends get its job's limit key, unless something gives another. By default, only
   * durable calls do. With true, submissions do too, except for `run`. A client's own option takes precedence.
   */
  readonly inheritLimitKey?: boolean | undefined;
  /** Is awaited before the worker connects. If it throws, the worker stops, and `start` rejects with that error. */
  readonly onStart?: (() => unknown) | undefined;
  /** Is awaited after the last attempt, before `stop` and `stopped` settle. It isn't called if `onStart` has thrown. */
  readonly onStop?: (() => unknown) | undefined;
  /**
   * Where the lines of `context.log` go besides the attempt's log. By default, each is written to stderr as one line of
   * JSON, with the job's id. Give a function to pass them to your logger instead, or `false` to turn this off.
   */
  readonly log?: LogOutput | boolean | undefined;
  /**
   * How long the worker keeps its jobs while its event loop is blocked without a break. Defaults to five minutes. With
   * 0, the worker uses no thread for heartbeats, and a block that outlasts a job's `lostAfterMs` loses that job.
   */
  readonly maxBlockedMs?: number | undefined;
  /** The safeguards to turn off, or `'all'`. The manual's page on safeguards has the rule of each. */
  readonly disableSafeguards?: readonly SafeguardName[] | 'all' | undefined;
  /** Called when the session with a coordinator breaks. The worker reconnects automatically. */
  readonly onDisconnected?: (error: SynodClientError) => void;
  /** @internal Whether each handler takes an `AdapterContext`. */
  readonly isAdapter?: boolean;
}

/**
 * A worker that runs handlers for jobs. It reconnects indefinitely, and keeps its attempts across reconnections. It
 * stops only when `stop` is called, a newer worker registers with the same id, or the cluster rejects its credentials
 * or options.
 */
export class SynodWorker {
  readonly workerId: string;
  /** Resolves when the worker has stopped. Rejects if the worker stopped for any reason other than `stop`. */
  readonly stopped: Promise<void>;
  private readonly events = new AttemptEvents(systemTime);
  private readonly hooks: ProcessHooks;
  private readonly session: Session;
  private wasAccepted = false;
  private isStopping = false;
  private resolveStopped: () => void = () => undefined;
  private rejectStopped: (error: unknown) => void = () => undefined;
  private readonly credentials: Credentials;
  private resolveStarted: () => void = () => undefined;
  private rejectStarted: (error: unknown) => void = () => undefined;
  private started: Promise<void> | undefined;

  constructor(options: SynodWorkerOptions) {
    (checkWorkerOptions satisfies ArgumentRule<keyof SynodWorkerOptions>)(options);
    this.workerId = options.workerId ?? `${hostname()}-${randomUUID().slice(0, 8)}`;
    this.hooks = new ProcessHooks(options.onStart, options.onStop);
    const addresses = addressesOr(options.addresses);
    this.credentials = credentialsOf(addresses, options);
    const sessionOptions: SessionOptions = {
      workerId: this.workerId,
      incarnation: Date.now(),
      addresses,
      security: this.credentials.security,
      capacity: options.capacity ?? DEFAULT_CAPACITY,
      prefetch: options.prefetch ?? undefined,
      labels: settingsOf(options.labels ?? {}, 'labels'),
      resources: options.resources && settingsOf(options.resources, 'resources'),
      keep: options.keep && checked('KeepPolicy', options.keep, 'keep.'),
      handlers: withMiddleware(handlersByName(options.handlers), options.middleware),
      submitMiddleware: checkedMiddleware('submitMiddleware', options.submitMiddleware),
      logOutput: logOutputOf(options.log),
      isAdapter: options.isAdapter,
      inheritLimitKey: options.inheritLimitKey,
    };
    const maxBlockedMs = options.maxBlockedMs ?? DEFAULT_MAX_BLOCKED_MS;
    checkOptions(sessionOptions, maxBlockedMs);
    this.session = new Session(sessionOptions, {
      events: this.events,
      createSafeguards: (session) => workerSafeguards(session, maxBlockedMs, options.disableSafeguards),
      onAccepted: () => {
        this.wasAccepted = true;
        this.resolveStarted();
      },
      onDisconnected: (error) => callGuarded('onDisconnected', () => options.onDisconnected?.(error)),
      onStopped: (error) => void this.finish(error),
    });
    this.stopped = new Promise((resolve, reject) => {
      this.resolveStopped = resolve;
      this.rejectStopped = reject;
    });
    this.stopped.catch(() => undefined);
  }

  /**
   * Starts the worker. Keeps trying to connect, and resolves when a coordinator has accepted the worker. A second call
   * returns the same promise. A worker runs only once: if it is stopping or has stopped, this rejects with `closed`.
   */
  start(): Promise<void> {
    if (this.isStopping) {
      return Promise.reject(clientError('closed', "a stopped worker can't start again: create a new SynodWorker"));
    }
    this.started ??= new Promise<void>((resolve, reject) => {
      this.resolveStarted = resolve;
      this.rejectStarted = reject;
      runOutsideAttempts(() => this.connectAfterHook());
    });
    return this.started;
  }

  private connectAfterHook(): void {
    const starting = this.hooks.start();
    if (starting === undefined) return this.session.start();
    starting
      .then(() => this.session.start())
      .catch((error: unknown) => this.session.finish(error ?? new Error('onStart threw')));
  }

  /** How many attempts the worker runs concurrently. */
  get capacity(): number {
    return this.session.queue.usualCapacity;
  }

  /**
   * Changes how many attempts the worker runs concurrently, from 0 to 10,000. No handler starts beyond the new capacity,
   * and running handlers go on. With 0, the worker stays connected and takes no jobs.
   * @throws SynodClientError `invalidArgument`
   */
  setCapacity(capacity: number): void {
    checkCapacity(capacity, 0);
    runOutsideAttempts(() => this.session.setCapacity(capacity));
  }

  /** @internal Turns prefetching off, or back to what the option `prefetch` says. */
  allowPrefetching(isAllowed: boolean): void {
    this.session.allowPrefetching(isAllowed);
  }

  /** Calls `listener` whenever an attempt ends in that way. The worker doesn't wait for it, and warns if it throws. */
  on<Name extends keyof WorkerEvents>(name: Name, listener: (event: WorkerEvents[Name]) => unknown): this {
    this.events.on(name, listener);
    return this;
  }

  /** Removes a listener. */
  off<Name extends keyof WorkerEvents>(name: Name, listener: (event: WorkerEvents[Name]) => unknown): this {
    this.events.off(name, listener);
    return this;
  }

  /**
   * Stops the worker gracefully: it accepts no new attempts, waits for running attempts, reports their results and
   * disconnects. After `graceMs`, the remaining handlers' signals are aborted and the cluster runs their jobs again. By
   * default, there is no time limit. The cluster may then take a few more seconds to copy the handlers' logs.
   *
   * Call it again with a shorter `graceMs` to hurry a stop that is under way. The earliest deadline applies.
   */
  async stop(options: { readonly graceMs?: number } = {}): Promise<void> {
    // As a listener of a signal, this method gets the signal's name, which is no setting.
    if (typeof options !== 'string') checkStopOptions(options);
    const { graceMs } = options;
    this.isStopping = true;
    // If a handler stops its own worker, `onStop` and its errors still belong to the program.
    runOutsideAttempts(() => this.session.stop(graceMs));
    const hasDeadline = (graceMs ?? Infinity) < Infinity;
    const cancel = hasDeadline ? systemTime.after(graceMs ?? 0, () => this.hooks.abandonStart()) : undefined;
    await this.stopped.catch(() => undefined);
    cancel?.();
  }

  /** `error` is undefined if `stop` was called. */
  private async finish(error: unknown): Promise<void> {
    this.isStopping = true;
    this.credentials.release();
    if (this.wasAccepted && error instanceof Error) {
      // `start` has resolved, so a program that doesn't await `stopped` would otherwise end without a message.
      warnOnce('SYNOD_WORKER_STOPPED', this.workerId, `Worker ${this.workerId} has stopped: ${error.message}`);
    }
    await this.hooks.stop();
    this.rejectStarted(error ?? clientError('closed', 'the worker was stopped before a coordinator accepted it'));
    if (error === undefined) this.resolveStopped();
    else this.rejectStopped(error);
  }
}

function checkOptions({ addresses, capacity, handlers }: SessionOptions, maxBlockedMs: number): void {
  if (addresses.length === 0) throw invalidOption('addresses', 'give a worker the address of one coordinator at least');
  checkCapacity(capacity, 1);
  if (handlers.size === 0) throw invalidOption('handlers', 'give a worker one handler at least');
  if (typeof maxBlockedMs !== 'number' || !(maxBlockedMs >= 0))
    throw invalidOption(
      'maxBlockedMs',
      `maxBlockedMs is a number of milliseconds, 0 or more, not ${refusedValue(maxBlockedMs)}`,
    );
}

function checkCapacity(capacity: number, min: number): void {
  if (!Number.isInteger(capacity) || capacity < min || capacity > CAPACITY_MAX)
    throw invalidOption(
      'capacity',
      `a worker's capacity is a whole number from ${min} to ${CAPACITY_MAX}, not ${refusedValue(capacity)}`,
    );
}
