import { assert, type CancelTimer } from '@synod/base';
import { ContainerAttempt, type ContainerModules } from './containers/container-attempt.js';
import { attemptDirectory, type DataDirectory } from '../shared/storage/data-directory.js';
import {
  GUARD_PROTOCOL_VERSION,
  welcomeMessages,
  type AgentMessage,
  type AttemptEnding,
  type AttemptProcess,
  type AttemptSnapshot,
  type GuardMessage,
  type ReportTarget,
  type StartOrder,
  type StopOrder,
} from '../shared/protocol/guard-protocol.js';
import { GuardedAttempt, type AttemptModules } from './execution/attempt.js';
import type { GuardedWork } from './execution/guarded-work.js';
import { GuardedRequest, type Requester } from './http-tasks/request-attempt.js';
import type { LeaseWatch, WatchedLease } from './watchdog.js';

/** A connection to an agent. */
export interface AgentLink {
  send(message: GuardMessage): void;
  close(): void;
}

/**
 * The last report that the guard (the helper process that runs jobs) sends directly to a coordinator after the worker
 * agent has died.
 */
export interface FinalReport {
  readonly workerId: string;
  readonly incarnation: number;
  readonly target: ReportTarget;
  /** Attempts that were lost, typically killed because the agent died. */
  readonly ended: readonly AttemptSnapshot[];
  /**
   * The attempts that finished, for example with success or failure, but whose outcome the agent had not stored before
   * it died.
   */
  readonly results: readonly AttemptSnapshot[];
}

export interface GuardOptions {
  readonly directory: DataDirectory;
  /**
   * How long attempts keep running after the agent dies, so that a restarted agent can take them over. Default 2,000
   * ms. A lower value lets the jobs run elsewhere sooner.
   */
  readonly orphanGraceMs: number;
}

export interface GuardModules extends AttemptModules {
  /** Sends the HTTP requests of jobs with an `http` task. If this is absent, attempts of such jobs fail. */
  readonly requests?: Requester;
  /** What attempts with an image need. Only tests that run none leave it out. */
  readonly containers?: ContainerModules;
  /**
   * A separate watchdog that kills an attempt when its lease (its permission to keep running) expires. The watchdog
   * works even while this guard process is frozen or dead.
   */
  readonly leases?: LeaseWatch;
  report(report: FinalReport, signal: AbortSignal): Promise<void>;
  /** Called when this guard process has no work left and should exit. */
  exit(): void;
}

interface Agent {
  readonly link: AgentLink;
  readonly workerId: string;
  readonly incarnation: number;
}

/**
 * The longest time between two checks for expired leases. One long timer would not be enough: timers stop while the
 * host is suspended, but the leases still expire.
 */
const MAX_LAPSE_DELAY_MS = 500;

const LAPSED: StopOrder = { outcome: 'lost', message: 'its worker lease lapsed', immediate: true };
const ORPHANED: StopOrder = { outcome: 'lost', message: 'its agent died', immediate: true };
const RETIRED: StopOrder = { outcome: 'lost', message: 'its agent stopped', immediate: true };

/**
 * The guard is the parent process of an agent's attempts. It kills them when their agent or their lease is gone.
 *
 *   attended   An agent is connected. The guard carries out its orders and reports endings to it.
 *   orphaned   No agent is connected. Attempts keep running for `orphanGraceMs`, and a new agent takes them over.
 *   ending     No agent came back. The guard kills all attempts, reports to a coordinator and exits. An agent that
 *              connects now is served as usual, and learns that its attempts are lost.
 *
 * In every state, an attempt with a lease is killed once `heardAtMs` + its `leaseMs` has passed. If the guard can't do
 * that, the watchdog does.
 */
export class Guard {
  readonly #attempts = new Map<string, GuardedWork>();
  #agent: Agent | undefined;
  /**
   * Identifies the agent that was connected most recently. If that agent dies, the guard reports to a coordinator in
   * its name.
   */
  #last: { workerId: string; incarnation: number } = { workerId: '', incarnation: 0 };
  #target: ReportTarget | undefined;
  #heardAtMs = Number.NEGATIVE_INFINITY;
  #lapse: CancelTimer | undefined;
  #orphan: CancelTimer | undefined;
  #reporting: AbortController | undefined;
  #retired = false;

  constructor(
    readonly options: GuardOptions,
    readonly modules: GuardModules,
  ) {
    this.#awaitAgent();
  }

  receive(link: AgentLink, message: AgentMessage): void {
    if (message.type === 'hello') return this.#hello(link, message);
    if (this.#agent?.link !== link) return link.close();
    switch (message.type) {
      case 'target':
        this.#target = message.target;
        return;
      case 'start':
        return this.#start(message.order, message.heardAtMs);
      case 'stop':
        return this.#attempts.get(message.key)?.stop(message.stop);
      case 'heard':
        return this.#heard(message.heardAtMs);
      case 'forget':
        for (const key of message.keys) if (this.#attempts.get(key)?.ended === true) this.#attempts.delete(key);
        return;
      case 'retire':
        this.#retired = true;
        for (const attempt of this.#attempts.values()) attempt.stop(RETIRED);
        return this.#exitIfDone();
    }
  }

  disconnected(link: AgentLink): void {
    if (this.#agent?.link !== link) return;
    this.#agent = undefined;
    this.modules.log.info({ attempts: this.#live().length }, 'agent gone');
    if (!this.#retired) this.#awaitAgent();
  }

  /**
   * Tells the running attempts that this process received a stop signal. That happens when a service manager such as
   * systemd signals all of the service's processes. This process doesn't exit on the signal; it keeps running until the
   * agent is done.
   */
  unitStops(signal: NodeJS.Signals): void {
    for (const attempt of this.#live()) attempt.unitStops?.(signal);
  }

  /** The running attempts whose processes are children of this guard, which excludes containers and requests. */
  commands(): GuardedWork[] {
    return this.#live().filter((attempt) => attempt instanceof GuardedAttempt);
  }

  #hello(link: AgentLink, hello: Extract<AgentMessage, { type: 'hello' }>): void {
    if (hello.version !== GUARD_PROTOCOL_VERSION) {
      const message = `this guard speaks version ${GUARD_PROTOCOL_VERSION}, not ${hello.version}`;
      link.send({ type: 'refused', code: 'version', message });
      return link.close();
    }
    if (hello.incarnation < this.#last.incarnation) {
      link.send({
        type: 'refused',
        code: 'outdated',
        message: `incarnation ${this.#last.incarnation} was here already`,
      });
      return link.close();
    }
    const replaced = this.#agent;
    this.#agent = { link, workerId: hello.workerId, incarnation: hello.incarnation };
    if (replaced !== undefined && replaced.link !== link) replaced.link.close();
    this.#last = { workerId: hello.workerId, incarnation: hello.incarnation };
    this.#target = hello.target;
    this.#orphan?.();
    this.#reporting?.abort();
    this.#retired = false;
    const attempts = [...this.#attempts.values()].map((attempt) => attempt.snapshot());
    for (const message of welcomeMessages(process.pid, attempts)) link.send(message);
    this.modules.log.info({ incarnation: hello.incarnation, attempts: attempts.length }, 'agent connected');
  }

  #start(order: StartOrder, heardAtMs: number): void {
    if (this.#attempts.has(order.key)) return;
    const attempt = this.#attemptFor(order);
    if (heardAtMs > this.#heardAtMs) this.#heard(heardAtMs);
    this.#attempts.set(order.key, attempt);
    // This guard process may have been frozen, so the new attempt's lease may have expired before the request to start
    // it was read. Check the leases now, so that such an attempt never starts.
    this.#endLapsed(this.modules.clock.monotonicMs());
    for (const lease of this.#leaseOf(attempt)) this.modules.leases?.add(lease);
    void attempt.run();
  }

  #attemptFor(order: StartOrder): GuardedWork {
    const files = attemptDirectory(this.options.directory, order.key);
    const listener = {
      started: (process: AttemptProcess) => this.#started(process),
      // The attempt's process was killed, possibly by the watchdog because its lease expired while this guard process
      // was frozen. Check for expired leases now, so that such an attempt is reported as lost.
      killed: () => this.#endLapsed(this.modules.clock.monotonicMs()),
      ended: (key: string, ending: AttemptEnding) => this.#ended(key, ending),
    };
    const { request, container } = order;
    if (request !== undefined) return new GuardedRequest({ ...order, request }, files, this.modules, listener);
    if (container === undefined) return new GuardedAttempt(order, files, this.modules, listener);
    const { containers } = this.modules;
    assert(containers !== undefined, 'a guard that is given containers can run them');
    const { killed: checkLease, started, ended } = listener;
    return new ContainerAttempt({ ...order, container }, files, containers, { checkLease, started, ended });
  }

  #started(process: AttemptProcess): void {
    this.#agent?.link.send({ type: 'started', process });
    this.#watchLeases();
  }

  #ended(key: string, ending: AttemptEnding): void {
    this.#agent?.link.send({ type: 'ended', key, ending });
    this.#watchLeases();
    if (this.#retired) this.#exitIfDone();
  }

  #live(): GuardedWork[] {
    return [...this.#attempts.values()].filter((attempt) => !attempt.ended);
  }

  #heard(atMs: number): void {
    // Kill the attempts whose leases have expired before extending any lease. An expired lease must never be revived,
    // because the cluster may already have given the job to another worker. This matters if this guard was frozen and
    // missed the expiry.
    this.#endLapsed(Math.max(atMs, this.modules.clock.monotonicMs()));
    this.#heardAtMs = Math.max(this.#heardAtMs, atMs);
    this.#endLapsed(this.modules.clock.monotonicMs());
    this.#watchLeases();
  }

  #watchLeases(): void {
    this.modules.leases?.watch(this.#live().flatMap((it) => this.#leaseOf(it)));
  }

  /**
   * Returns the attempt's lease in the form that the watchdog needs to kill the attempt's process at expiry. The result
   * is a list of at most one lease. It is empty for an attempt without a lease, and for an HTTP attempt, which has no
   * process.
   */
  #leaseOf(attempt: GuardedWork): WatchedLease[] {
    const { leaseMs, request } = attempt.order;
    if (request !== undefined || leaseMs === 0) return [];
    const { root } = attempt.files;
    return [{ untilMs: this.#killAtMs(attempt), process: attempt.snapshot().process, root }];
  }

  #killAtMs({ order, leaseLeadMs = 0 }: GuardedWork): number {
    return this.#heardAtMs + order.leaseMs - leaseLeadMs;
  }

  /** Kills the attempts whose lease has expired. Then sets one timer, to check again when the next lease expires. */
  #endLapsed(nowMs: number): void {
    this.#lapse?.();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const attempt of this.#attempts.values()) {
      if (attempt.ended || attempt.order.leaseMs === 0) continue;
      const untilMs = this.#killAtMs(attempt);
      if (untilMs <= nowMs) attempt.stop(LAPSED);
      else nextMs = Math.min(nextMs, untilMs);
    }
    if (nextMs === Number.POSITIVE_INFINITY) this.#lapse = undefined;
    else
      this.#lapse = this.modules.timers.after(Math.min(Math.max(1, nextMs - nowMs), MAX_LAPSE_DELAY_MS), () =>
        this.#endLapsed(this.modules.clock.monotonicMs()),
      );
  }

  #awaitAgent(): void {
    this.#orphan?.();
    this.#orphan = this.modules.timers.after(this.options.orphanGraceMs, () => void this.#endOrphaned());
  }

  async #endOrphaned(): Promise<void> {
    const live = this.#live();
    this.modules.log.warn({ attempts: live.length }, 'no agent came back: ending its attempts');
    for (const attempt of live) attempt.stop(ORPHANED);
    const reporting = new AbortController();
    this.#reporting = reporting;
    await Promise.all(live.map((attempt) => attempt.untilEnded));
    if (reporting.signal.aborted) return;
    if (this.#target !== undefined) {
      const all = [...this.#attempts.values()].map((attempt) => attempt.snapshot());
      // An attempt whose values were not stored is reported in full, so that its job shows why it was lost.
      const isKilled = ({ ending }: AttemptSnapshot) => ending?.outcome === 'lost' && ending.toStore === undefined;
      const ended = all.filter(isKilled);
      const results = all.filter((it) => !isKilled(it));
      await this.modules.report({ ...this.#last, target: this.#target, ended, results }, reporting.signal);
    }
    if (!reporting.signal.aborted) this.modules.exit();
  }

  #exitIfDone(): void {
    if (this.#live().length === 0) this.modules.exit();
  }
}
