import type { CancelTimer, Clock, Timers } from '@synod/base';
import type {
  WireBallot,
  WireHeartbeatRequestInput,
  WireHeartbeatResponse,
  WireWelcome,
  WireWorkerLoadInput,
} from '@synod/wire';
import type { CoordinatorAddresses } from './coordinators.js';

/** The heartbeat call, as it is needed here. `status` is its last event, whether it failed or not. */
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
  /** A connection to the coordinator at this address that carries nothing else; throws when there can be none. */
  readonly connect: (address: string) => HeartbeatChannel;
  /** What goes with each heartbeat, for people to see. */
  readonly load?: () => WireWorkerLoadInput;
  /** Of what this worker holds: 0 when something has no lease, Infinity when nothing is held. */
  readonly shortestLeaseMs: () => number;
  /** A quorum confirmed the leader after the heartbeat that was sent at this time (CLOCK_MONOTONIC). */
  onHeard(sentAtMs: number): void;
  /** The coordinator of the session has twice left heartbeats unanswered, and another one answered them in between and since. */
  onStranded(home: string, answering: string): void;
  onInterrupted?(error: unknown, address: string): void;
}

/** What a coordinator says when a session stands. */
type Welcome = Pick<WireWelcome, 'clusterId' | 'heartbeatIntervalMs'>;

const DEFAULT_INTERVAL_MS = 1_000;

/** How often it looks whether a heartbeat is due, or too long unanswered. */
const CHECK_INTERVAL_MS = 100;

/** From the opening of a stream that broke to that of the next one, at least. */
const REOPEN_MS = 200;

/** For how long a heartbeat may be unanswered before another coordinator is tried: so many intervals, unless a lease would end for it. */
const PATIENCE_INTERVALS = 3;
/** A heartbeat may be due only a second after the last that was answered; within the rest of the lease another coordinator has to answer. */
const PATIENCE_OF_LEASE = 0.25;
/** A coordinator gets time to connect. */
const MIN_PATIENCE_MS = 500;

/** Heartbeats that fit into a lease: two may be late or lost, and nothing ends for it. */
const HEARTBEATS_PER_LEASE = 3;

export interface HeartbeatNeeds {
  /** How often a worker sends heartbeats that knows nothing better. */
  readonly intervalMs: number;
  /** How often the coordinators want them; 0: they didn't say. */
  readonly wantedMs: number;
  readonly shortestLeaseMs: number;
}

/** How long after a heartbeat the next one is due: as late as the coordinators want it if each lease has room for three such, else `intervalMs`. */
export function heartbeatPaceMs({ intervalMs, wantedMs, shortestLeaseMs }: HeartbeatNeeds): number {
  return shortestLeaseMs < HEARTBEATS_PER_LEASE * wantedMs ? intervalMs : Math.max(intervalMs, wantedMs);
}

/**
 * A worker's heartbeats, on a connection of their own. What counts is when the last confirmed one was SENT: the cluster counts from
 * its receipt, which is later, so the worker's lease always ends before the cluster gives the work to others.
 *
 * They also watch over the session, and so return to its coordinator as soon as another has answered. While there is no leader all are silent:
 * only if that second try fails too is it the coordinator's fault.
 */
export class Heartbeats {
  #address: string | undefined;
  #channel: HeartbeatChannel | undefined;
  #stream: HeartbeatStream | undefined;
  #openedAtMs = 0;
  #intervalMs = DEFAULT_INTERVAL_MS;
  /** How often the coordinators want heartbeats; 0: as often as they may come. */
  #wantedMs = 0;
  #lastSentAtMs = 0;
  #sequence = 0;
  /** Of this stream's heartbeats that are unanswered, by sequence: an answer covers those before its own. */
  readonly #sentAtMs = new Map<number, number>();
  /** Where the session stands; undefined once it was told to leave. */
  #home: string | undefined;
  /** The second try at `#home`: who answered before it, and how far it has come. */
  #return: { readonly from: string; phase: 'due' | 'tried' | 'failed' } | undefined;
  #clusterId = '';
  /** The highest leader of that cluster that has answered. */
  #leader: WireBallot | undefined;
  #stopChecks: CancelTimer | undefined;

  constructor(
    readonly worker: { readonly workerId: string; readonly incarnation: number },
    readonly modules: HeartbeatModules,
  ) {}

  /** A session stands at this address: heartbeats begin there, or go on where they are answered, with this interval. */
  start({ clusterId, heartbeatIntervalMs }: Welcome, address: string): void {
    this.#intervalMs = heartbeatIntervalMs > 0 ? heartbeatIntervalMs : DEFAULT_INTERVAL_MS;
    this.#stopChecks ??= this.modules.timers.every(CHECK_INTERVAL_MS, () => this.#check());
    const isAnother = clusterId !== this.#clusterId;
    // A cluster that was restored counts its ballots anew.
    if (isAnother) this.#leader = undefined;
    this.#clusterId = clusterId;
    this.#home = address;
    this.#return = undefined;
    if (isAnother || this.#stream === undefined || this.#unansweredMs() > this.#intervalMs) this.#open(address);
    else this.#beat();
  }

  /** The worker was given something: with a shorter lease than before, a heartbeat may be due that wasn't. */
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
    if (isGone || this.#unansweredMs() >= this.#patienceMs()) this.#moveOn();
    else this.#beatIfDue(CHECK_INTERVAL_MS / 2);
  }

  #moveOn(): void {
    if (this.#return?.phase === 'tried') {
      this.#return.phase = 'failed';
      return this.#open(this.#return.from);
    }
    // Two in a row without an answer say nothing about either.
    this.#return = undefined;
    this.#open(this.modules.coordinators.after(this.#address));
  }

  /** `earlyMs`: the check that is nearest to the due time sends it. */
  #beatIfDue(earlyMs: number): void {
    if (this.#nowMs() - this.#lastSentAtMs + earlyMs >= this.#paceMs()) this.#beat();
  }

  /** While one is unanswered, they come at the interval. */
  #paceMs(): number {
    if (this.#sentAtMs.size > 0 || this.#wantedMs <= this.#intervalMs) return this.#intervalMs;
    const shortestLeaseMs = this.modules.shortestLeaseMs();
    return heartbeatPaceMs({ intervalMs: this.#intervalMs, wantedMs: this.#wantedMs, shortestLeaseMs });
  }

  #patienceMs(): number {
    const ofLeaseMs = PATIENCE_OF_LEASE * this.modules.shortestLeaseMs();
    return Math.max(MIN_PATIENCE_MS, Math.min(PATIENCE_INTERVALS * this.#intervalMs, ofLeaseMs));
  }

  #nowMs(): number {
    return this.modules.clock.monotonicMs();
  }

  /** For how long the oldest unanswered heartbeat has been on its way. */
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

  /** What is unanswered here will not be answered elsewhere. */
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
    // A leader of a lower ballot is deposed, though its answer may have been under way for long.
    if (leader === null || (this.#leader !== undefined && compareBallots(leader, this.#leader) < 0)) return;
    this.#leader = leader;
    this.#wantedMs = wantedIntervalMs;
    const sentAtMs = this.#sentAtMs.get(Number(sequence));
    if (sentAtMs === undefined) return;
    for (const older of this.#sentAtMs.keys()) {
      if (older > Number(sequence)) break;
      this.#sentAtMs.delete(older);
    }
    this.modules.onHeard(sentAtMs);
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
