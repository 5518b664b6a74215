import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import { plainSettingsOf, type Heartbeats, type PlainSettings, type RpcSecurity, type WorkerLease } from '@synod/rpc';
import { services, type WireAttemptRef, type WireHelloInput, type WireWelcome } from '@synod/wire';
import { STANDBY_SOURCE } from '../../../generated/standby-source.js';
import { systemTime } from '../../../system-time.js';
import { warnOnce } from '../../../warnings.js';
import type { HeldAttempt } from '../../core/attempt.js';
import type { Briefing, ThreadData, ThreadEvent } from './messages.js';
import { SharedState } from './shared-state.js';

export interface StandbyOptions {
  readonly workerId: string;
  readonly incarnation: number;
  /** The most handlers that can run at once. */
  readonly capacity: number;
  readonly maxBlockedMs: number;
  readonly addresses: readonly string[];
  readonly security: RpcSecurity;
}

export interface StandbyModules {
  readonly lease: Pick<WorkerLease, 'heard'>;
  readonly heartbeats: Pick<Heartbeats, 'leader' | 'noteLeader'>;
  /** Called when the thread has replaced the worker's session, and has told the cluster to send no more jobs. */
  onTookOver(): void;
  onCancelled(ref: WireAttemptRef): void;
  onGaveBack(ref: WireAttemptRef): void;
}

/**
 * The main thread's handle on the standby thread, which speaks for the worker while the event loop is blocked (ADR
 * 0052). Without a thread, all methods still work, and a long block loses the worker's leases.
 */
export class StandbyThread {
  private readonly shared: SharedState;
  private readonly slots = new Map<HeldAttempt, number>();
  private readonly freeSlots: number[] = [];
  private thread: Worker | undefined;
  private port: MessagePort | undefined;
  private session: Omit<Briefing, 'leader' | 'settings'> | undefined;
  private settings: (() => PlainSettings) | undefined;

  constructor(
    private readonly options: StandbyOptions,
    private readonly modules: StandbyModules,
  ) {
    this.shared = SharedState.forCapacity(options.capacity);
  }

  /** Starts the thread, which doesn't keep the process alive. Warns if the thread can't run. */
  start(): void {
    const { workerId, incarnation, maxBlockedMs } = this.options;
    if (maxBlockedMs === 0) return;
    try {
      const { port1, port2 } = new MessageChannel();
      this.port = port1;
      port1.on('message', (event: ThreadEvent) => {
        this.shared.pulse();
        this.handleEventsFrom(event);
      });
      port1.unref();
      const workerData: ThreadData = {
        workerId,
        incarnation,
        maxBlockedMs,
        clockOffsetMs: clockOffsetMs(),
        sharedBuffer: this.shared.buffer,
        port: port2,
      };
      // Without the program's flags and NODE_OPTIONS, the thread loads none of the program's preloaded modules.
      this.thread = new Worker(STANDBY_SOURCE, {
        eval: true,
        workerData,
        transferList: [port2],
        execArgv: [],
        env: {},
      });
      this.thread.on('error', warnOfFailure);
      this.thread.unref();
    } catch (error) {
      warnOfFailure(error);
      this.stop();
    }
  }

  stop(): void {
    this.port?.close();
    this.port = undefined;
    void this.thread?.terminate();
  }

  /** Call this when the main thread's session has opened. */
  welcomed({ clusterId, heartbeatIntervalMs }: WireWelcome, address: string, hello: WireHelloInput): void {
    if (this.port === undefined) return;
    const request = { hello: { ...hello, held: [], assistsCopies: true } };
    const encoded = services.AgentService.service.Session.requestSerialize(request);
    this.session = { clusterId, heartbeatIntervalMs, address, hello: encoded };
    this.settings ??= plainSettingsOf(this.options.addresses, this.options.security);
    this.brief();
  }

  /** Sends the thread the latest leader and TLS files. Call this regularly. */
  brief(): void {
    if (this.session === undefined || this.settings === undefined) return;
    const briefing: Briefing = { leader: this.modules.heartbeats.leader, settings: this.settings(), ...this.session };
    this.port?.postMessage(briefing);
  }

  /** Shows the thread that the event loop runs. Call this from a timer. */
  pulse(holdsAttempts: boolean): void {
    this.shared.holdsAttempts = holdsAttempts;
    this.shared.pulse();
  }

  /** Handles what the thread has done so far. Call this before consulting the lease, which the thread may have renewed. */
  catchUp(): void {
    const event = this.nextEvent();
    if (event !== undefined) this.handleEventsFrom(event);
  }

  /** Records that the attempt's handler is about to start. Returns false if it must not, because it was given back. */
  claim(attempt: HeldAttempt): boolean {
    const token = BigInt(attempt.fencingToken);
    if (!this.shared.claimToStart(token)) return false;
    const slot = this.freeSlots.pop() ?? this.slots.size;
    this.slots.set(attempt, slot);
    const { startedAtMs, startedMonotonicMs, timeoutMs, killGraceMs, leaseMs } = attempt;
    this.shared.occupy(slot, token, {
      startedAtMs,
      timesOutAtMs: startedMonotonicMs + timeoutMs,
      killGraceMs,
      leaseMs,
    });
    this.shared.holdsAttempts = true;
    return true;
  }

  /** Records that the attempt's handler has returned. */
  release(attempt: HeldAttempt): void {
    const slot = this.slots.get(attempt);
    if (slot === undefined) return;
    this.slots.delete(attempt);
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
      if (event.type !== 'acknowledged' || event.clusterId !== this.session?.clusterId) continue;
      const receivedAtMs = Math.min(event.receivedAtMs, systemTime.monotonicMs());
      this.modules.lease.heard(Math.min(event.sentAtMs, receivedAtMs), receivedAtMs);
      this.modules.heartbeats.noteLeader(event.leader);
    }
    for (const event of events) {
      if (event.type === 'tookOver') this.modules.onTookOver();
      else if (event.type === 'cancelled') this.modules.onCancelled(event.ref);
      else if (event.type === 'gaveBack') this.modules.onGaveBack(event.ref);
    }
  }
}

/** Reads the clocks in the order in which a delay between the readings can only shorten the worker's lease. */
function clockOffsetMs(): number {
  const monotonicMs = systemTime.monotonicMs();
  return Number(process.hrtime.bigint()) / 1e6 - monotonicMs;
}

function warnOfFailure(error: unknown): void {
  warnOnce(
    'SYNOD_NO_STANDBY_THREAD',
    '',
    `The worker's standby thread can't run (${String(error)}), so a handler that blocks the event loop for longer than its job's lostAfterMs loses the job. Allow worker threads, or set maxBlockedMs to 0 to do without the thread.`,
  );
}
