import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { plainSettingsOf, type PlainSettings, type RpcSecurity } from '@synod/rpc';
import { services, type WireBallot } from '@synod/wire';
import { systemTime } from '../../../system-time.js';
import type { AttemptStart } from '../../core/attempt-state.js';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import type { OpenedSession, Session } from '../../core/session.js';
import { BLOCKED_BEFORE_START, BLOCKED_REASON, type Briefing, type ThreadEvent } from './messages.js';
import { sharedClockMs } from './shared-clock.js';
import { SharedState } from './shared-state.js';
import { joinSharedThread, warnOfFailure } from './shared-thread.js';

export interface StandbyOptions {
  readonly workerId: string;
  readonly incarnation: number;
  /** The most handlers that can run at once. */
  readonly capacity: number;
  readonly maxBlockedMs: number;
  readonly addresses: readonly string[];
  readonly security: RpcSecurity;
}

/**
 * One worker's handle on the standby thread, which speaks for the worker while the event loop is blocked (ADR
 * 0052). Without a thread, all methods still work, and a long block loses the worker's leases.
 */
export class StandbyThread implements Safeguard {
  private readonly shared: SharedState;
  /** The row of shared memory for each running handler, by fencing token. */
  private readonly slots = new Map<string, number>();
  private readonly freeSlots: number[] = [];
  private leaveThread: (() => void) | undefined;
  private port: MessagePort | undefined;
  /** What the thread was last told. */
  private briefed: { opened: OpenedSession; hello: Briefing['hello']; leader: WireBallot | undefined } | undefined;
  /** When the thread's token and TLS files count as stale. They are renewed only while the worker has attempts. */
  private staleAtMs = Infinity;
  private settings: (() => PlainSettings) | undefined;

  constructor(
    private readonly options: StandbyOptions,
    private readonly session: Session,
  ) {
    this.shared = SharedState.forCapacity(options.capacity);
  }

  /** Joins the thread that all workers of the process share. Warns if the thread can't run. */
  workerStarted(): void {
    const { workerId, incarnation, maxBlockedMs } = this.options;
    try {
      const { port1, port2 } = new MessageChannel();
      this.port = port1;
      port1.on('message', (event: ThreadEvent) => {
        this.shared.pulse();
        this.handleEventsFrom(event);
      });
      port1.unref();
      const data = {
        workerId,
        incarnation,
        maxBlockedMs,
        clockOffsetMs: clockOffsetMs(),
        sharedBuffer: this.shared.buffer,
        port: port2,
      };
      this.leaveThread = joinSharedThread(data, () => this.session.setStandIn(false));
      this.session.setStandIn(true);
    } catch (error) {
      warnOfFailure(error);
      this.workerStopped();
    }
  }

  workerStopped(): void {
    // The port closes only in a later turn of the event loop, which the program may block first.
    this.shared.holdsAttempts = false;
    this.port?.close();
    this.port = undefined;
    this.leaveThread?.();
  }

  /** Shows the thread that the event loop runs, and sends it the latest credentials once for each heartbeat. */
  sweep(attempts: ReadonlyMap<string, GuardedAttempt>): void {
    // If the worker were lost during a block, the successors of its stopped handlers would no longer wait for them.
    const hasStoppedHandlers = Boolean(this.briefed?.opened.hello.stoppedHandlers?.length);
    const holdsAttempts = attempts.size > 0 || hasStoppedHandlers;
    this.shared.holdsAttempts = holdsAttempts;
    this.shared.pulse();
    if (!holdsAttempts) return;
    if (systemTime.monotonicMs() >= this.staleAtMs) this.brief();
    this.catchUp();
  }

  /** Tells the thread of a new session or leader, and handles what it has done, such as renewing the lease. */
  catchUp(): void {
    const { opened, heartbeats } = this.session;
    if (opened !== this.briefed?.opened || heartbeats.leader !== this.briefed?.leader) this.brief();
    const event = this.nextEvent();
    if (event !== undefined) this.handleEventsFrom(event);
  }

  private brief(): void {
    const { opened, heartbeats } = this.session;
    if (opened === undefined || this.port === undefined) return;
    const { leader } = heartbeats;
    const hello = this.briefed?.opened === opened ? this.briefed.hello : encodedHelloOf(opened);
    this.briefed = { opened, hello, leader };
    this.staleAtMs = systemTime.monotonicMs() + opened.welcome.heartbeatIntervalMs;
    this.settings ??= plainSettingsOf(this.options.addresses, this.options.security);
    const briefing: Briefing = {
      clusterId: opened.welcome.clusterId,
      heartbeatIntervalMs: opened.welcome.heartbeatIntervalMs,
      address: opened.address,
      hello,
      stoppedHandlers: opened.hello.stoppedHandlers ?? [],
      leader,
      settings: this.settings(),
    };
    this.port.postMessage(briefing);
  }

  /** Records that the attempt's handler is about to start, unless the thread may have given the attempt back. */
  attemptStarting(attempt: GuardedAttempt, start: AttemptStart): string | undefined {
    const token = BigInt(attempt.fencingToken);
    if (!this.shared.claimToStart(token)) return BLOCKED_BEFORE_START;
    // The handler may block before the next sweep.
    if (start.monotonicMs >= this.staleAtMs) this.brief();
    const slot = this.freeSlots.pop() ?? this.slots.size;
    this.slots.set(attempt.fencingToken, slot);
    const { timeoutMs, killGraceMs, leaseMs } = attempt;
    this.shared.occupy(slot, token, {
      startedAtMs: start.wallMs,
      timesOutAtMs: start.monotonicMs + timeoutMs,
      killGraceMs,
      leaseMs,
    });
    this.shared.holdsAttempts = true;
    return undefined;
  }

  timeoutChanged({ fencingToken, state: { start }, timeoutMs }: GuardedAttempt): void {
    const slot = this.slots.get(fencingToken);
    if (slot !== undefined && start !== undefined) this.shared.moveTimeout(slot, start.monotonicMs + timeoutMs);
  }

  attemptEnded({ fencingToken }: GuardedAttempt): undefined {
    const slot = this.slots.get(fencingToken);
    if (slot === undefined) return;
    this.slots.delete(fencingToken);
    this.freeSlots.push(slot);
    this.shared.vacate(slot);
  }

  private nextEvent(): ThreadEvent | undefined {
    return this.port && (receiveMessageOnPort(this.port)?.message as ThreadEvent | undefined);
  }

  private handleEventsFrom(first: ThreadEvent): void {
    const events: ThreadEvent[] = [];
    for (let event: ThreadEvent | undefined = first; event !== undefined; event = this.nextEvent()) events.push(event);
    // The lease must know all heartbeats before any callback consults it, or it would see a gap that never existed.
    for (const event of events) {
      if (event.type !== 'acknowledged' || event.clusterId !== this.session.opened?.welcome.clusterId) continue;
      const receivedAtMs = Math.min(event.receivedAtMs, systemTime.monotonicMs());
      this.session.lease.heard(Math.min(event.sentAtMs, receivedAtMs), receivedAtMs);
      this.session.heartbeats.noteLeader(event.leader);
    }
    for (const event of events) {
      if (event.type === 'tookOver') this.session.resumeAfterBlock(BLOCKED_REASON);
      else if (event.type === 'cancelled') this.session.runner.cancel(event.ref);
      else if (event.type === 'overdue') this.session.runner.listAsStopped(event.ref, event.cause);
      else if (event.type === 'gaveBack') this.session.warnings.lost(event.ref, BLOCKED_BEFORE_START);
      else if (event.type === 'failed') this.threadFailed(event.error);
    }
  }

  private threadFailed(error: string): void {
    warnOfFailure(error);
    this.session.setStandIn(false);
  }
}

/** Reads the clocks in the order in which a delay between the readings can only shorten the worker's lease. */
function clockOffsetMs(): number {
  const monotonicMs = systemTime.monotonicMs();
  return sharedClockMs() - monotonicMs;
}

/** Encodes the `hello` with which the standby thread opens its own session while the worker is blocked. */
function encodedHelloOf({ hello }: OpenedSession): Briefing['hello'] {
  const request = { hello: { ...hello, held: [], stoppedHandlers: [], assistsCopies: true } };
  return services.AgentService.service.Session.requestSerialize(request);
}
