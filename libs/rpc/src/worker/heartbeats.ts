import type { CancelTimer, Clock, Timers } from '@synod/base';
import type {
  WireBallot,
  WireHeartbeatRequestInput,
  WireHeartbeatResponse,
  WireWelcome,
  WireWorkerLoadInput,
} from '@synod/wire';
import type { CoordinatorAddresses } from './coordinators.js';

/**
 * The part of the gRPC heartbeat stream that this file uses. The stream always emits `status` as its last event,
 * whether it succeeded or failed.
 */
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
  /**
   * Returns the shortest lease among the worker's attempts. A lease is how long an attempt may run without a confirmed
   * heartbeat. An attempt without a lease counts as 0. Returns Infinity if there are no attempts.
   */
  readonly shortestLeaseMs: () => number;
  /**
   * Called when the leader acknowledges a heartbeat, which it does only after a quorum has confirmed that it still
   * leads. `sentAtMs` is the time at which the heartbeat was sent, on the CLOCK_MONOTONIC clock.
   */
  onAcknowledged(sentAtMs: number): void;
  /**
   * Called when the worker should move its session to another coordinator. `home` is the coordinator that holds the
   * session, and has twice failed to answer heartbeats. `answering` is the coordinator that answered instead.
   */
  onStranded(home: string, answering: string): void;
  /** Called when a stream fails, but only once for each coordinator until a heartbeat is acknowledged. */
  onInterrupted?(error: unknown, address: string): void;
  /** Called for the first acknowledgement after `onInterrupted`. */
  onResumed?(address: string): void;
}

/** An open heartbeat stream to one coordinator. */
interface Connection {
  readonly address: string;
  readonly channel: HeartbeatChannel;
  readonly stream: HeartbeatStream;
  /**
   * The send time of each unanswered heartbeat, by sequence number. An answer to one heartbeat also counts as the answer
   * to all earlier ones.
   */
  readonly unanswered: Map<number, number>;
  lastSentAtMs: number;
}

/** The fields of a session's Welcome message that heartbeats need. */
type Welcome = Pick<WireWelcome, 'clusterId' | 'heartbeatIntervalMs'>;

const DEFAULT_INTERVAL_MS = 1_000;

/** How often to check whether a heartbeat is due or has timed out. */
const CHECK_INTERVAL_MS = 100;

/** The minimum time between opening a heartbeat stream and, if that stream breaks, opening the next one. */
const REOPEN_MS = 200;

/**
 * After this many heartbeat intervals without an answer, the worker tries another coordinator. The timeout can be
 * shorter than that: see `TIMEOUT_LEASE_FRACTION`.
 */
const TIMEOUT_INTERVALS = 3;
/**
 * The heartbeat timeout is at most this fraction of the worker's shortest lease (the time that an attempt may keep
 * running without a confirmed heartbeat). A heartbeat may be sent when a second of the lease has already passed. After
 * a timeout, the worker needs the rest of the lease to get an answer from another coordinator.
 */
const TIMEOUT_LEASE_FRACTION = 0.25;
/** The lower bound on the heartbeat timeout. It leaves enough time to connect to a coordinator. */
const MIN_TIMEOUT_MS = 500;
/** The longest wait for an answer from a slow cluster. */
const MAX_TIMEOUT_MS = 8_000;

/** The minimum number of heartbeats per lease period. With three, two can be late or lost before a lease expires. */
const HEARTBEATS_PER_LEASE = 3;

export interface HeartbeatNeeds {
  /** The default interval between heartbeats. */
  readonly intervalMs: number;
  /** The heartbeat interval that the coordinators ask for, or 0 if they have no preference. */
  readonly wantedMs: number;
  readonly shortestLeaseMs: number;
}

/**
 * Returns the time between heartbeats. To reduce their load, the coordinators may ask for an interval (`wantedMs`) that
 * is longer than the default (`intervalMs`). The worker agrees only if at least three heartbeats still fit into the
 * shortest lease of its attempts.
 */
export function heartbeatPaceMs({ intervalMs, wantedMs, shortestLeaseMs }: HeartbeatNeeds): number {
  return shortestLeaseMs < HEARTBEATS_PER_LEASE * wantedMs ? intervalMs : Math.max(intervalMs, wantedMs);
}

/**
 * Sends a worker's heartbeats on a dedicated connection.
 *
 * Heartbeats renew the worker's lease, which is its permission to keep running attempts. The worker counts the lease
 * from when it SENT the last confirmed heartbeat. The cluster counts from when it received that heartbeat, which is
 * later. So the lease always ends on the worker before the cluster reassigns the work.
 *
 * Heartbeats also test the coordinator that holds the worker's session. If that coordinator doesn't answer, the
 * heartbeats move to another one. As soon as the other one answers, the session's coordinator is tried again, because
 * the first failure may only mean that the cluster had no leader. A second failure shows that the session's coordinator
 * is at fault.
 *
 * Silence can mean a partition, which calls for new connections in quick succession, or a slow cluster, which calls for
 * patience. So a connection that times out stays open beside the next one, and the first to get an answer is kept. Only
 * a slow answer lengthens the timeout.
 */
export class Heartbeats {
  #address: string | undefined;
  #current: Connection | undefined;
  /** The current connection, and at most one for each coordinator that has timed out and may still get an answer. */
  readonly #connections = new Set<Connection>();
  /** The addresses that were passed to `onInterrupted` since the last acknowledgement. */
  readonly #interrupted = new Set<string>();
  #openedAtMs = 0;
  #intervalMs = DEFAULT_INTERVAL_MS;
  /** The heartbeat interval that the coordinators have asked for, or 0 if they have no preference. */
  #wantedMs = 0;
  #sequence = 0;
  /** The timeout that the latest answer calls for. It applies if it exceeds the usual one. */
  #grownTimeoutMs = 0;
  /**
   * The address of the coordinator from which the worker receives its jobs (its session). Undefined after `onStranded`
   * has asked the worker to switch to another coordinator.
   */
  #home: string | undefined;
  /**
   * Tracks a second try at the coordinator that holds the worker's session, to find out whether that coordinator is
   * faulty. The second try is due after that coordinator missed a heartbeat and another coordinator answered. `from` is
   * the address of the one that answered.
   */
  #return: { readonly from: string; phase: 'due' | 'tried' | 'failed' } | undefined;
  #clusterId = '';
  /** The highest leader ballot in any heartbeat answer from this cluster. Used to ignore former leaders. */
  #leader: WireBallot | undefined;
  #stopChecks: CancelTimer | undefined;

  constructor(
    readonly worker: { readonly workerId: string; readonly incarnation: number },
    readonly modules: HeartbeatModules,
  ) {}

  /**
   * Call this when the worker has opened a session with the coordinator at `address`. Heartbeats normally switch to
   * that coordinator. An existing heartbeat stream is kept if it leads to the same cluster and is getting answers.
   */
  start({ clusterId, heartbeatIntervalMs }: Welcome, address: string): void {
    this.#intervalMs = heartbeatIntervalMs > 0 ? heartbeatIntervalMs : DEFAULT_INTERVAL_MS;
    this.#stopChecks ??= this.modules.timers.every(CHECK_INTERVAL_MS, () => this.#check());
    const isAnother = clusterId !== this.#clusterId;
    // The cluster id changes when a cluster is restored from a backup, and ballot numbers then start over. Forget the
    // old cluster's highest ballot, or the new leader's answers would be ignored as outdated.
    if (isAnother) this.#leader = undefined;
    this.#clusterId = clusterId;
    this.#home = address;
    this.#return = undefined;
    const current = this.#current;
    if (!isAnother && current !== undefined && this.#unansweredMs(current) <= this.#intervalMs) {
      return this.#beat(current);
    }
    this.#closeAll();
    this.#open(address);
  }

  /**
   * Call this when the worker is assigned new attempts. A new attempt may have a short lease, which shortens the
   * heartbeat interval, so a heartbeat may be due at once.
   */
  assigned(): void {
    if (this.#wantedMs > this.#intervalMs) this.#beatIfDue(0);
  }

  /** The highest leader ballot seen in the current cluster. It stays the same object until the leader changes. */
  get leader(): WireBallot | undefined {
    return this.#leader;
  }

  /** Takes note of a leader that another thread of this worker has seen. Answers of earlier leaders are then ignored. */
  noteLeader(leader: WireBallot | undefined): void {
    if (leader === undefined) return;
    if (this.#leader === undefined || compareBallots(leader, this.#leader) > 0) this.#leader = leader;
  }

  stop(): void {
    this.#stopChecks?.();
    this.#stopChecks = undefined;
    this.#closeAll();
  }

  #check(): void {
    if (this.#return?.phase === 'due') {
      this.#return.phase = 'tried';
      this.#closeAll();
      return this.#open(this.#home);
    }
    const current = this.#current;
    for (const connection of this.#connections) {
      if (connection !== current && this.#unansweredMs(connection) >= MAX_TIMEOUT_MS) this.#close(connection);
    }
    if (current === undefined) {
      if (this.#nowMs() - this.#openedAtMs >= REOPEN_MS) this.#moveOn();
    } else if (this.#unansweredMs(current) >= this.#timeoutMs()) this.#timedOut(current);
    this.#beatIfDue(CHECK_INTERVAL_MS / 2);
  }

  #timedOut(current: Connection): void {
    const hasOlder = [...this.#connections].some((other) => other !== current && other.address === current.address);
    if (hasOlder) this.#close(current);
    this.#current = undefined;
    this.#moveOn();
  }

  #moveOn(): void {
    if (this.#return?.phase === 'tried') {
      this.#return.phase = 'failed';
      return this.#open(this.#return.from);
    }
    // Heartbeats to the current coordinator have failed, so try the next one. Also cancel any pending retry of the
    // coordinator that holds the worker's session. That retry is meant to single out one faulty coordinator, but now
    // others are failing too.
    this.#return = undefined;
    this.#open(this.modules.coordinators.after(this.#address));
  }

  /**
   * Sends a heartbeat if one is due now or within the next `earlyMs`. Sending early lets a periodic timer use the tick
   * that is closest to the due time, instead of always the tick after it.
   */
  #beatIfDue(earlyMs: number): void {
    for (const connection of this.#connections) {
      if (this.#nowMs() - connection.lastSentAtMs + earlyMs >= this.#paceMs(connection)) this.#beat(connection);
    }
  }

  /**
   * Returns the current time between heartbeats. While a heartbeat is unanswered, this is the default interval, even if
   * the coordinators asked for a longer one.
   */
  #paceMs({ unanswered }: Connection): number {
    if (unanswered.size > 0 || this.#wantedMs <= this.#intervalMs) return this.#intervalMs;
    const shortestLeaseMs = this.modules.shortestLeaseMs();
    return heartbeatPaceMs({ intervalMs: this.#intervalMs, wantedMs: this.#wantedMs, shortestLeaseMs });
  }

  #timeoutMs(): number {
    const ofLeaseMs = TIMEOUT_LEASE_FRACTION * this.modules.shortestLeaseMs();
    return Math.max(MIN_TIMEOUT_MS, this.#grownTimeoutMs, Math.min(TIMEOUT_INTERVALS * this.#intervalMs, ofLeaseMs));
  }

  #nowMs(): number {
    return this.modules.clock.monotonicMs();
  }

  /** The age of the oldest unanswered heartbeat, or 0 if all are answered. */
  #unansweredMs({ unanswered }: Connection): number {
    for (const sentAtMs of unanswered.values()) return this.#nowMs() - sentAtMs;
    return 0;
  }

  #open(address: string | undefined): void {
    if (address === undefined) return;
    this.#address = address;
    this.#openedAtMs = this.#nowMs();
    let channel: HeartbeatChannel;
    try {
      channel = this.modules.connect(address);
    } catch (error) {
      return this.#failed(error, address);
    }
    const stream = channel.heartbeat();
    const connection: Connection = { address, channel, stream, unanswered: new Map(), lastSentAtMs: 0 };
    this.#current = connection;
    this.#connections.add(connection);
    stream.on('data', (response) => this.#confirmed(response, connection));
    stream.on('error', (error) => {
      if (this.#connections.has(connection)) this.#failed(error, address);
    });
    stream.on('status', () => this.#close(connection));
    this.#beat(connection);
  }

  #failed(error: unknown, address: string): void {
    if (this.#interrupted.has(address)) return;
    this.#interrupted.add(address);
    this.modules.onInterrupted?.(error, address);
  }

  #closeAll(except?: Connection): void {
    for (const connection of this.#connections) if (connection !== except) this.#close(connection);
  }

  #close(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    if (connection === this.#current) this.#current = undefined;
    connection.stream.cancel();
    connection.channel.close();
  }

  #beat(connection: Connection): void {
    this.#sequence += 1;
    connection.lastSentAtMs = this.#nowMs();
    connection.unanswered.set(this.#sequence, connection.lastSentAtMs);
    const load = this.modules.load?.();
    connection.stream.write({
      ...this.worker,
      clusterId: this.#clusterId,
      sequence: this.#sequence,
      ...(load === undefined ? {} : { load }),
    });
  }

  #confirmed({ leader, wantedIntervalMs, sequence }: WireHeartbeatResponse, connection: Connection): void {
    if (!this.#connections.has(connection)) return;
    // Ignore a delayed answer from a deposed leader, which has a lower ballot.
    if (leader === null || (this.#leader !== undefined && compareBallots(leader, this.#leader) < 0)) return;
    this.noteLeader(leader);
    this.#wantedMs = wantedIntervalMs;
    const { address, unanswered } = connection;
    const sentAtMs = unanswered.get(Number(sequence));
    if (sentAtMs === undefined) return;
    for (const older of unanswered.keys()) {
      if (older > Number(sequence)) break;
      unanswered.delete(older);
    }
    this.#closeAll(connection);
    this.#current = connection;
    this.#address = address;
    this.#grownTimeoutMs = Math.min(2 * (this.#nowMs() - sentAtMs), MAX_TIMEOUT_MS);
    if (this.#interrupted.size > 0) this.modules.onResumed?.(address);
    this.#interrupted.clear();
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
