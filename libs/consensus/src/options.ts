import { assert } from '@synod/base';

/**
 * The format version of the messages between replicas, including the commands that they carry. Replicas with different
 * versions drop each other's messages, so don't raise it for a change that older replicas can read.
 */
export const MESSAGE_FORMAT_VERSION = 2;

/** A replica's limits and timeouts, with all defaults filled in. See `DEFAULT_REPLICA_OPTIONS` for the trade-offs. */
export interface ReplicaOptions {
  /**
   * The length of one round of leader election, in which a node polls its peers. A lower value detects a dead leader
   * sooner, but causes more messages.
   */
  readonly electionRoundMs: number;
  /** How long a message waits for its answer before it is sent again. */
  readonly resendAfterMs: number;
  /** The maximum number of open slots (proposed but not yet chosen). */
  readonly maxOpenSlots: number;
  /** The maximum total size of the entries that are proposed but not yet chosen. */
  readonly maxOpenBytes: number;
  /**
   * The maximum number of log flushes that the leader has in progress at once. At this limit, new proposals wait, and
   * are then written together as one log entry (group commit).
   */
  readonly maxFlushesInFlight: number;
  /** The maximum total size of the commands in one entry. */
  readonly maxEntryBytes: number;
  readonly maxEntryCommands: number;
  /** The maximum number of queued proposals. Further ones are refused as `overloaded`. */
  readonly maxQueuedProposals: number;
  readonly maxQueuedBytes: number;
  /** The maximum number of waiting reads. Further ones are refused. */
  readonly maxQueuedReads: number;
  /**
   * The size of the in-memory cache of recently chosen (committed) log entries. Peers that lag slightly are served from
   * this cache. Older entries are read from disk.
   */
  readonly maxCachedBytes: number;
  /** The maximum total size of the log entries in one `accept`, `fetched` or `promised` message. */
  readonly maxTransferBytes: number;
  /**
   * The largest tolerated error of a node's wall clock. A node must not lead if its clock differs by more than this
   * from the median clock of a quorum.
   */
  readonly maxClockSkewMs: number;
  /**
   * The time limit for a leadership transfer. The leader refuses proposals during a transfer; after this time it
   * abandons the transfer and accepts proposals again.
   */
  readonly transferTimeoutMs: number;
}

const KIB = 1024;
const MIB = 1024 * KIB;

/**
 * The default options and their trade-offs. `assertReplicaOptions` enforces the ranges in parentheses.
 *
 * - `electionRoundMs` 200 (10 to 10,000): should exceed the usual round trip between members. If replies are slower,
 *   rounds grow automatically, up to 16 times this value (`RoundLength`), and `resendAfterMs` grows with them. A leader
 *   that hangs is replaced after two to three rounds. A leader whose connections break is replaced after about one
 *   round trip. Shorter rounds cause more polling: at 200 ms, three members send 28 small messages per second. They
 *   also make it likelier that a brief process pause deposes the leader.
 * - `resendAfterMs` 200 (10 to 60,000): should cover one disk flush plus one round trip, to avoid needless resends. The
 *   leader also stops sending entries to a follower that acknowledges nothing for this long.
 * - `maxOpenSlots` 256 (1 to 65,536): the leader writes one entry per flush, so only a follower that is 256 flushes
 *   behind reaches this limit. It bounds memory use and the work of Paxos phase 1.
 * - `maxOpenBytes` 32 MiB (at least `maxEntryBytes`): should cover the network's bandwidth-delay product. At this
 *   limit, new proposals wait in a queue.
 * - `maxFlushesInFlight` 2 (1 to 64): one flush runs while the next waits, so the disk is never idle. 1 gives the
 *   largest entries and the fewest flushes. Higher values lower the latency on disks that flush in parallel.
 * - `maxEntryBytes` 4 MiB, `maxEntryCommands` 2,000: these bound how long applying one entry blocks the event loop. The
 *   caller should refuse a command above `maxEntryBytes`. If one arrives anyway, it gets an entry of its own.
 * - `maxQueuedProposals` 50,000, `maxQueuedBytes` 64 MiB: enough to queue proposals during a one-second pause, instead
 *   of refusing them as `overloaded`.
 * - `maxQueuedReads` 50,000: can be high, because a waiting read costs only a few bytes.
 * - `maxCachedBytes` 64 KiB: small, because entries that stay cached for over about 100 ms can be freed only by a full
 *   garbage collection. A peer that needs older entries is served from the log on disk.
 * - `maxTransferBytes` 4 MiB: must fit the largest entry, and stay below the transport's message limit of 8 MiB.
 * - `maxClockSkewMs` 500 (at least 1): the leader's clock timestamps the log entries, so an error in that clock shifts
 *   all due times. The value must exceed a round trip, which limits how precisely clocks can be compared.
 * - `transferTimeoutMs` 1,000 (10 to 60,000): enough for the new leader to receive `maxOpenSlots` entries and win an
 *   election. It is also the longest that a leadership transfer delays callers, unless every member lags.
 */
export const DEFAULT_REPLICA_OPTIONS: ReplicaOptions = Object.freeze({
  electionRoundMs: 200,
  resendAfterMs: 200,
  maxOpenSlots: 256,
  maxOpenBytes: 32 * MIB,
  maxFlushesInFlight: 2,
  maxEntryBytes: 4 * MIB,
  maxEntryCommands: 2_000,
  maxQueuedProposals: 50_000,
  maxQueuedBytes: 64 * MIB,
  maxQueuedReads: 50_000,
  maxCachedBytes: 64 * KIB,
  maxTransferBytes: 4 * MIB,
  maxClockSkewMs: 500,
  transferTimeoutMs: 1_000,
});

/**
 * How far ahead a follower accepts log entries, as a multiple of `maxOpenSlots`. The distance is counted from the last
 * slot that the follower knows to be chosen (committed). The limit bounds the memory of a follower that lags. It is
 * above 1 because a follower learns with some delay which slots are chosen.
 */
export const ACCEPT_HORIZON_WINDOWS = 4;

/**
 * The longest interval between two `tick` inputs, which tell the replica the current time. Resends and timeouts are
 * checked only on a tick, so they can be late by this much. Election rounds still end on time, because the replica asks
 * for a tick at the end of each round.
 */
export const MAX_TICK_INTERVAL_MS = 50;

/**
 * When a lagging non-voting member downloads a snapshot instead of the log entries that it lacks. Either condition is
 * enough:
 * - It lacks more than `slots` entries.
 * - It lacks more than `largeSlots` entries or most of the log, and the estimated size of what it lacks exceeds
 *   `bytes`. That many bytes can submit 80,000 jobs, and applying those takes several times as long as loading them
 *   from a snapshot.
 */
export const SNAPSHOT_FOR_NEWCOMERS = { slots: 10_000, largeSlots: 500, bytes: 4 * MIB } as const;

/**
 * How often a member polls all other members: once in this many election rounds. In the rounds between, it polls only
 * the peers that it needs, such as its leader (see `Election`).
 */
export const ROUNDS_BETWEEN_FULL_ONES = 5;

/**
 * How many election rounds a measurement of a peer's clock offset stays valid. It must exceed
 * `ROUNDS_BETWEEN_FULL_ONES`, the interval at which all peers are polled. Otherwise a measurement could expire before
 * the next one is taken.
 */
export const CLOCK_SAMPLE_LASTS_ROUNDS = 2 * ROUNDS_BETWEEN_FULL_ONES;

/**
 * How long a follower goes without a poll reply or an `accept` before it gives up on its leader, as a multiple of
 * `electionRoundMs`. It must exceed the pause of a garbage collection on a busy host.
 */
export const LEADER_TIMEOUT_ROUNDS = 3;

/**
 * A leader is too slow only when its lag, or its silence, exceeds this many times the lag of another member. The factor
 * is large because a leader has more work than its followers, so it lags more even on an equal host.
 */
export const TOLERATED_LAGS = 10;

/**
 * A leader or candidate steps down after this many consecutive election rounds without the support of a quorum, so that
 * its clients notice the problem.
 */
export const MAX_UNHAPPY_ROUNDS = 5;

/**
 * How long a candidate for leader waits for progress in Paxos phase 1, as a multiple of `resendAfterMs`. After that
 * time, it starts over with a new ballot.
 */
export const CANDIDACY_STALLS_AFTER_RESENDS = 5;

/**
 * How many election rounds a node waits before it runs for leader again, if it gave up because it is so far behind that
 * it needs a snapshot. The wait gives another node time to win, which takes two or three rounds.
 */
export const ROUNDS_BEFORE_STANDING_AGAIN = 4;

/**
 * The maximum number of outgoing messages that may wait for a log flush. When a slow disk causes this many to pile up,
 * the node drops incoming prepare, accept and fetch messages.
 */
export const MAX_WITHHELD_MESSAGES = 4_096;

/**
 * The maximum number of log reads that may be in progress at once for peers that are catching up, summed over all
 * peers.
 */
export const MAX_LOADS_IN_FLIGHT = 4;

/**
 * The maximum total size of the entries in one reply to a peer that is catching up. It is limited because reading and
 * sending the entries delays the sender's other work. A reply with a single entry may exceed it.
 */
export const MAX_FETCHED_BYTES = 256 * KIB;

/**
 * The maximum number of entries in one reply to a peer that is catching up. The peer applies a whole reply in one step,
 * so a reply with a thousand small entries would block it for too long.
 */
export const MAX_FETCHED_ENTRIES = 256;

/** Returns the options with the timeouts of elections and resends multiplied by `factor`. */
export function stretchTimeouts(options: ReplicaOptions, factor: number): ReplicaOptions {
  if (factor === 1) return options;
  const { electionRoundMs, resendAfterMs } = options;
  return { ...options, electionRoundMs: electionRoundMs * factor, resendAfterMs: resendAfterMs * factor };
}

function assertRange(name: keyof ReplicaOptions, value: number, min: number, max: number): void {
  assert(Number.isSafeInteger(value) && value >= min && value <= max, `option ${name} in range`, () => {
    return `${value} not in [${min}, ${max}]`;
  });
}

/** Throws if an option is outside its allowed range, or is inconsistent with another option. */
export function assertReplicaOptions(options: ReplicaOptions): void {
  assertRange('electionRoundMs', options.electionRoundMs, 10, 10_000);
  assertRange('resendAfterMs', options.resendAfterMs, 10, 60_000);
  assertRange('maxOpenSlots', options.maxOpenSlots, 1, 65_536);
  assertRange('maxEntryBytes', options.maxEntryBytes, 1, 64 * MIB);
  assertRange('maxEntryCommands', options.maxEntryCommands, 1, 1_000_000);
  assertRange('maxOpenBytes', options.maxOpenBytes, options.maxEntryBytes, Number.MAX_SAFE_INTEGER);
  assertRange('maxFlushesInFlight', options.maxFlushesInFlight, 1, 64);
  assertRange('maxQueuedProposals', options.maxQueuedProposals, 1, 10_000_000);
  assertRange('maxQueuedBytes', options.maxQueuedBytes, options.maxEntryBytes, Number.MAX_SAFE_INTEGER);
  assertRange('maxQueuedReads', options.maxQueuedReads, 1, 10_000_000);
  assertRange('maxCachedBytes', options.maxCachedBytes, 0, Number.MAX_SAFE_INTEGER);
  assertRange('maxTransferBytes', options.maxTransferBytes, options.maxEntryBytes, 64 * MIB);
  assertRange('maxClockSkewMs', options.maxClockSkewMs, 1, Number.MAX_SAFE_INTEGER);
  assertRange('transferTimeoutMs', options.transferTimeoutMs, 10, 60_000);
}
