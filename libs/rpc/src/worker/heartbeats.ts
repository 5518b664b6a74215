import type { CancelTimer, Clock, Timers } from '@synod/base';
import type {
  WireBallot,
  WireHeartbeatRequestInput,
  WireHeartbeatResponse,
  WireWelcome,
  WireWorkerLoadInput,
} from '@synod/wire';
import type { CoordinatorAddresses } from './coordinators.js';

/** The subset of the gRPC heartbeat stream used here. `status` is its last event, whether it failed or not. */
export interface HeartbeatStream {
  on(event: 'data', listener: (response: WireHeartbeatResponse) => void): unknown;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'status', listener: () => void): unknown;
  write(message: WireHeartbeatRequestInput): unknown;
  cancel(): void;
}

export interface HeartbeatChannel {
  heartbeat(): HeartbeatStream;
  close(): void;
}

export interface HeartbeatModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly coordinators: CoordinatorAddresses;
  /** Opens a dedicated connection to the coordinator at this address. Throws if that is impossible. */
  readonly connect: (address: string) => HeartbeatChannel;
  /** Returns the load figures sent with each heartbeat, which are shown to users. */
  readonly load?: () => WireWorkerLoadInput;
  /** The shortest lease among the worker's attempts: 0 if any has no lease, Infinity if there are no attempts. */
  readonly shortestLeaseMs: () => number;
  /**
   * Called when a heartbeat is acknowledged, which requires a leader confirmed by a quorum. `sentAtMs` is by
   * CLOCK_MONOTONIC.
   */
  onAcknowledged(sentAtMs: number): void;
  /**
   * Called when the session's coordinator (`home`) has twice failed to answer heartbeats, although another coordinator
   * (`answering`) answered both times.
   */
  onStranded(home: string, answering: string): void;
  onInterrupted?(error: unknown, address: string): void;
}

/** The fields of a session's Welcome message that heartbeats need. */
type Welcome = Pick<WireWelcome, 'clusterId' | 'heartbeatIntervalMs'>;

const DEFAULT_INTERVAL_MS = 1_000;

/** How often to check whether a heartbeat is due or has timed out. */
const CHECK_INTERVAL_MS = 100;

/** The minimum time between opening a stream and opening its replacement, if it breaks. */
const REOPEN_MS = 200;

/** Another coordinator is tried when a heartbeat is unanswered for this many intervals, or sooner for a short lease. */
const TIMEOUT_INTERVALS = 3;
/**
 * The timeout is at most this fraction of the shortest lease. A heartbeat may be sent a second into the lease, and
 * another coordinator must still have time to answer before the lease ends.
 */
const TIMEOUT_LEASE_FRACTION = 0.25;
/** The shortest timeout, which leaves time to connect to a coordinator. */
const MIN_TIMEOUT_MS = 500;

/** A lease must span this many heartbeats, so that two can be late or lost without ending any attempt. */
const HEARTBEATS_PER_LEASE = 3;

export interface HeartbeatNeeds {
  /** The default interval between heartbeats. */
  readonly intervalMs: number;
  /** The interval that the coordinators ask for, or 0 if they have no preference. */
  readonly wantedMs: number;
  readonly shortestLeaseMs: number;
}

/**
 * The time until the next heartbeat. The coordinators may ask for a longer interval than `intervalMs`. That interval is
 * used only if every lease lasts at least three times as long.
 */
export function heartbeatPaceMs({ intervalMs, wantedMs, shortestLeaseMs }: HeartbeatNeeds): number {
  return shortestLeaseMs < HEARTBEATS_PER_LEASE * wantedMs ? intervalMs : Math.max(intervalMs, wantedMs);
}

/**
 * Sends a worker's heartbeats on a dedicated connection. The worker's lease counts from when the last confirmed
 * heartbeat was SENT. The cluster counts from its receipt, which is later, so the lease always ends before the cluster
 * reassigns the work.
 *
 * Heartbeats also test the coordinator that holds the worker's session. If it doesn't answer, heartbeats go to another
 * coordinator, and return as soon as that one has answered. The first failure may only mean that the cluster had no
 * leader. A second failure shows that the session's coordinator is at fault.
 */
export class Heartbeats {
  #address: string | undefined;
  #channel: HeartbeatChannel | undefined;
  #stream: HeartbeatStream | undefined;
  #openedAtMs = 0;
  #intervalMs = DEFAULT_INTERVAL_MS;
  /** The interval that the coordinators ask for, or 0 to use the default interval. */
  #wantedMs = 0;
  #lastSentAtMs = 0;
  #sequence = 0;
  /** Send times of this stream's unanswered heartbeats, by sequence. An answer also covers all earlier heartbeats. */
  readonly #sentAtMs = new Map<number, number>();
  /** The address of the session's coordinator. Undefined once the session was asked to move elsewhere. */
  #home: string | undefined;
  /**
   * Tracks the second try of the session's coordinator after it failed to answer. `from` is the coordinator that
   * answered instead.
   */
  #return: { readonly from: string; phase: 'due' | 'tried' | 'failed' } | undefined;
  #clusterId = '';
  /** The highest leader ballot seen in an answer from the current cluster. */
  #leader: WireBallot | undefined;
  #stopChecks: CancelTimer | undefined;

  constructor(
    readonly worker: { readonly workerId: string; readonly incarnation: number },
    readonly modules: HeartbeatModules,
  ) {}

  /** Call when a session opens at `address`. Heartbeats move there, unless their current stream is being answered. */
  start({ clusterId, heartbeatIntervalMs }: Welcome, address: string): void {
    this.#intervalMs = heartbeatIntervalMs > 0 ? heartbeatIntervalMs : DEFAULT_INTERVAL_MS;
    this.#stopChecks ??= this.modules.timers.every(CHECK_INTERVAL_MS, () => this.#check());
    const isAnother = clusterId !== this.#clusterId;
    // A restored cluster numbers its ballots from the start again, so forget the highest ballot seen.
    if (isAnother) this.#leader = undefined;
    this.#clusterId = clusterId;
    this.#home = address;
    this.#return = undefined;
    if (isAnother || this.#stream === undefined || this.#unansweredMs() > this.#intervalMs) this.#open(address);
    else this.#beat();
  }

  /** Call after new assignments. If they shorten the shortest lease, a heartbeat may now be due. */
  assigned(): void {
    if (this.#wantedMs > this.#intervalMs) this.#beatIfDue(0);
  }

  stop(): void {
    this.#stopChecks?.();
    this.#stopChecks = undefined;
    this.#close();
  }

  #check(): void {
    if (this.#return?.phase === 'due') {
      this.#return.phase = 'tried';
      return this.#open(this.#home);
    }
    const isGone = this.#stream === undefined && this.#nowMs() - this.#openedAtMs >= REOPEN_MS;
    if (isGone || this.#unansweredMs() >= this.#timeoutMs()) this.#moveOn();
    else this.#beatIfDue(CHECK_INTERVAL_MS / 2);
  }

  #moveOn(): void {
    if (this.#return?.phase === 'tried') {
      this.#return.phase = 'failed';
      return this.#open(this.#return.from);
    }
    // Two coordinators in a row failed to answer, so there is no reason to blame the session's coordinator.
    this.#return = undefined;
    this.#open(this.modules.coordinators.after(this.#address));
  }

  /** Sends a heartbeat up to `earlyMs` before it is due, so that the check nearest to the due time sends it. */
  #beatIfDue(earlyMs: number): void {
    if (this.#nowMs() - this.#lastSentAtMs + earlyMs >= this.#paceMs()) this.#beat();
  }

  /** The current time between heartbeats. While a heartbeat is unanswered, the default interval applies. */
  #paceMs(): number {
    if (this.#sentAtMs.size > 0 || this.#wantedMs <= this.#intervalMs) return this.#intervalMs;
    const shortestLeaseMs = this.modules.shortestLeaseMs();
    return heartbeatPaceMs({ intervalMs: this.#intervalMs, wantedMs: this.#wantedMs, shortestLeaseMs });
  }

  #timeoutMs(): number {
    const ofLeaseMs = TIMEOUT_LEASE_FRACTION * this.modules.shortestLeaseMs();
    return Math.max(MIN_TIMEOUT_MS, Math.min(TIMEOUT_INTERVALS * this.#intervalMs, ofLeaseMs));
  }

  #nowMs(): number {
    return this.modules.clock.monotonicMs();
  }

  /** The age of the oldest unanswered heartbeat, or 0 if all are answered. */
  #unansweredMs(): number {
    for (const sentAtMs of this.#sentAtMs.values()) return this.#nowMs() - sentAtMs;
    return 0;
  }

  #open(address: string | undefined): void {
    this.#close();
    if (address === undefined) return;
    this.#address = address;
    this.#openedAtMs = this.#nowMs();
    const interrupted = (error: unknown): void => this.modules.onInterrupted?.(error, address);
    try {
      this.#channel = this.modules.connect(address);
    } catch (error) {
      return interrupted(error);
    }
    const stream = this.#channel.heartbeat();
    this.#stream = stream;
    stream.on('data', (response) => this.#confirmed(response, address));
    stream.on('error', (error) => {
      if (this.#stream === stream) interrupted(error);
    });
    stream.on('status', () => {
      if (this.#stream === stream) this.#close();
    });
    this.#beat();
  }

  /** Closes the stream and forgets its unanswered heartbeats, since no other stream will answer them. */
  #close(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    this.#sentAtMs.clear();
    stream?.cancel();
    this.#channel?.close();
    this.#channel = undefined;
  }

  #beat(): void {
    if (this.#stream === undefined) return;
    this.#sequence += 1;
    this.#lastSentAtMs = this.#nowMs();
    this.#sentAtMs.set(this.#sequence, this.#lastSentAtMs);
    const load = this.modules.load?.();
    this.#stream.write({
      ...this.worker,
      clusterId: this.#clusterId,
      sequence: this.#sequence,
      ...(load === undefined ? {} : { load }),
    });
  }

  #confirmed({ leader, wantedIntervalMs, sequence }: WireHeartbeatResponse, address: string): void {
    // Ignore a delayed answer from a deposed leader, which has a lower ballot.
    if (leader === null || (this.#leader !== undefined && compareBallots(leader, this.#leader) < 0)) return;
    this.#leader = leader;
    this.#wantedMs = wantedIntervalMs;
    const sentAtMs = this.#sentAtMs.get(Number(sequence));
    if (sentAtMs === undefined) return;
    for (const older of this.#sentAtMs.keys()) {
      if (older > Number(sequence)) break;
      this.#sentAtMs.delete(older);
    }
    this.modules.onAcknowledged(sentAtMs);
    this.#answeredAt(address);
  }

  #answeredAt(address: string): void {
    const home = this.#home;
    if (home === undefined || home === address) this.#return = undefined;
    else if (this.#return?.phase === 'failed') {
      this.#home = undefined;
      this.#return = undefined;
      this.modules.onStranded(home, address);
    } else this.#return = { from: address, phase: 'due' };
  }
}

function compareBallots(left: WireBallot, right: WireBallot): number {
  if (left.round !== right.round) return Number(left.round) - Number(right.round);
  if (left.priority !== right.priority) return left.priority - right.priority;
  return left.nodeId < right.nodeId ? -1 : left.nodeId > right.nodeId ? 1 : 0;
}
