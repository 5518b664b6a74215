import { EventEmitter } from 'node:events';
import type { CancelTimer, Timers } from '@synod/base';
import { CoordinatorAddresses, Heartbeats } from '@synod/rpc';
import type { WireHeartbeatRequestInput } from '@synod/wire';
import type { Briefing, ThreadData } from '../messages.js';
import { decodeHeartbeatResponse, encodeHeartbeat } from './agent-messages.js';
import { HandlerStops } from './handler-stops.js';
import { StandbySession, type StandbySessionModules } from './standby-session.js';

export interface StandbyModules extends StandbySessionModules {
  readonly timers: Timers;
  readonly warn: (message: string) => void;
}

const CHECK_INTERVAL_MS = 100;
/** A longer gap between two checks means that the whole process was paused, which doesn't count as a block. */
const MAX_CHECK_GAP_MS = 500;

/** How long a block lasts before this thread sends heartbeats. The shortest lease leaves about a second for that. */
const HEARTBEATS_AFTER_MS = 200;
/** How long heartbeats continue after a block. Between blocks in a row, the main thread gets none of its own through. */
const HEARTBEATS_LINGER_MS = 3_000;
/** How long a block lasts before this thread takes over the session. The main thread's session survives shorter blocks. */
const TAKE_OVER_AFTER_MS = 2_000;
/**
 * How long the event loop is blocked before the thread gives back the attempts that have not started. Each of them then
 * shows as a lost attempt in its job's record.
 */
const GIVE_BACK_AFTER_MS = 4_000;
/** The minimum time between opening a session and, if that session breaks, opening the next one. */
const REOPEN_MS = 500;

/** Watches the main thread from the standby thread, and does more of the worker's duties the longer a block lasts. */
export class Standby {
  private readonly coordinators = new CoordinatorAddresses();
  private readonly heartbeats: Heartbeats;
  private readonly stops = new HandlerStops();
  private briefing: Briefing | undefined;
  private session: StandbySession | undefined;
  private stopChecks: CancelTimer | undefined;
  private pulses = 0n;
  private checkedAtMs: number;
  private blockedMs = 0;
  /** True from the moment at which this thread stops renewing the leases until the block ends. */
  private hasGivenUp = false;
  /** Says which job's handler has outlasted its grace period in this block. Undefined if none has. */
  private overdueReason: string | undefined;
  /** When heartbeats stop unless the main thread is blocked again. Undefined while this thread sends none. */
  private heartbeatsUntilMs: number | undefined;

  constructor(
    private readonly options: Pick<ThreadData, 'workerId' | 'incarnation' | 'maxBlockedMs'>,
    private readonly modules: StandbyModules,
  ) {
    const { clock, timers } = modules;
    this.checkedAtMs = clock.monotonicMs();
    this.heartbeats = new Heartbeats(
      { workerId: options.workerId, incarnation: options.incarnation },
      {
        clock,
        timers,
        coordinators: this.coordinators,
        connect: (address) => this.heartbeatChannel(address),
        shortestLeaseMs: () => this.shortestLeaseMs(),
        onAcknowledged: (sentAtMs) => this.acknowledged(sentAtMs),
        onStranded: (silent, answering) => {
          if (this.session?.address === silent) this.openSession(answering);
        },
      },
    );
  }

  start(): void {
    this.stopChecks = this.modules.timers.every(CHECK_INTERVAL_MS, () => this.check());
  }

  stop(): void {
    this.stopChecks?.();
    this.stopHeartbeats();
    this.session?.close();
  }

  brief(briefing: Briefing): void {
    if (briefing.clusterId !== this.briefing?.clusterId) this.stopHeartbeats();
    else this.heartbeats.noteLeader(briefing.leader);
    this.briefing = briefing;
    this.coordinators.set('options', briefing.settings.addresses);
  }

  private check(): void {
    const { clock, shared, post } = this.modules;
    const nowMs = clock.monotonicMs();
    const pulses = shared.pulses;
    // A block counts only while the worker has attempts, because there is no lease to keep without them.
    if (pulses === this.pulses && shared.holdsAttempts) {
      if (this.blockedMs === 0) post({ type: 'ping' });
      this.blockedMs += Math.min(nowMs - this.checkedAtMs, MAX_CHECK_GAP_MS);
    } else {
      this.pulses = pulses;
      this.blockedMs = 0;
      this.hasGivenUp = false;
      this.overdueReason = undefined;
      this.session?.close();
      this.session = undefined;
    }
    this.checkedAtMs = nowMs;
    if (this.blockedMs >= HEARTBEATS_AFTER_MS) this.standIn(nowMs);
    else if (nowMs >= (this.heartbeatsUntilMs ?? Infinity)) this.stopHeartbeats();
  }

  private standIn(nowMs: number): void {
    if (this.briefing === undefined) return;
    if (this.blockedMs >= this.options.maxBlockedMs) this.giveUp('that is as long as maxBlockedMs allows');
    if (!this.hasGivenUp) {
      if (this.heartbeatsUntilMs === undefined) this.sendHeartbeatsTo(this.briefing.address);
      this.heartbeatsUntilMs = nowMs + HEARTBEATS_LINGER_MS;
      if (this.blockedMs >= TAKE_OVER_AFTER_MS) this.keepSessionOpen(this.briefing.address, nowMs);
    }
    const { overdueReason, hasGivenUp } = this;
    this.session?.check(hasGivenUp || overdueReason !== undefined || this.blockedMs >= GIVE_BACK_AFTER_MS, hasGivenUp);
    // An overdue handler may never return, so the other attempts must be lost to run again. Without such attempts, the
    // heartbeats go on, because the handler's successors wait only while its worker is online.
    if (overdueReason !== undefined && this.session?.holdsUpAttempts) this.giveUp(overdueReason);
  }

  private keepSessionOpen(firstAddress: string, nowMs: number): void {
    const { session } = this;
    if (session === undefined) this.openSession(firstAddress);
    else if (session.isClosed && nowMs - session.openedAtMs >= REOPEN_MS) {
      this.openSession(this.coordinators.after(session.address) ?? firstAddress);
    }
  }

  private openSession(address: string): void {
    if (this.briefing === undefined) return;
    this.session?.close();
    this.session = new StandbySession(address, this.briefing, this.modules, {
      stops: this.stops,
      welcomed: () => {
        if (!this.hasGivenUp) this.sendHeartbeatsTo(address);
      },
      reopen: () => this.openSession(address),
      overdue: (reason) => {
        this.overdueReason = reason;
        this.warn(reason, 'Its handler is still running, and whatever undoes or replaces it waits.');
      },
      giveUp: (reason) => this.giveUp(reason),
    });
  }

  private giveUp(reason: string): void {
    if (this.hasGivenUp) return;
    this.hasGivenUp = true;
    this.stopHeartbeats();
    this.warn(reason, 'The worker sends no more heartbeats, so its unfinished attempts will be lost.');
  }

  private warn(reason: string, consequence: string): void {
    const seconds = (this.blockedMs / 1_000).toFixed(1);
    this.modules.warn(
      `The event loop of worker ${this.options.workerId} has been blocked for ${seconds} s, and ${reason}. ${consequence} Move the blocking work to a worker thread or a subprocess.`,
    );
  }

  private sendHeartbeatsTo(address: string): void {
    if (this.briefing === undefined) return;
    this.heartbeats.start(this.briefing, address);
    this.heartbeats.noteLeader(this.briefing.leader);
  }

  private stopHeartbeats(): void {
    this.heartbeats.stop();
    this.heartbeatsUntilMs = undefined;
  }

  private acknowledged(sentAtMs: number): void {
    this.modules.post({
      type: 'acknowledged',
      clusterId: this.briefing?.clusterId ?? '',
      sentAtMs,
      receivedAtMs: this.modules.clock.monotonicMs(),
      leader: this.heartbeats.leader,
    });
  }

  private shortestLeaseMs(): number {
    let shortestMs = Infinity;
    for (const { leaseMs } of this.modules.shared.runningHandlers().values()) {
      shortestMs = Math.min(shortestMs, leaseMs === Infinity ? 0 : leaseMs);
    }
    return shortestMs;
  }

  /** Opens a heartbeat stream, in the shape of the grpc-js client that {@link Heartbeats} expects. */
  private heartbeatChannel(address: string) {
    const events = new EventEmitter();
    const stream = this.modules.open({
      address,
      method: 'Heartbeat',
      settings: (this.briefing as Briefing).settings,
      onMessage: (message) => events.emit('data', decodeHeartbeatResponse(message)),
      onClose: () => events.emit('status'),
    });
    const write = (heartbeat: WireHeartbeatRequestInput): void => stream.write(encodeHeartbeat(heartbeat));
    return {
      heartbeat: () => Object.assign(events, { write, cancel: () => stream.cancel() }),
      close: () => undefined,
    };
  }
}
