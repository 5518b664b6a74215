import { assert } from '@synod/base';

/**
 * The version of the messages and of the commands in them. Replicas with different versions drop each other's messages,
 * so don't raise it for a change that older replicas can read.
 */
export const MESSAGE_FORMAT_VERSION = 2;

/** A replica's limits and timeouts, fully resolved. See `DEFAULT_REPLICA_OPTIONS` for the trade-offs. */
export interface ReplicaOptions {
  /** The length of an election round. A lower value detects a dead leader sooner, but sends more polls. */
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
  /** Bytes of chosen entries kept in memory for peers that lag a little; older ones are loaded from the log. */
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
 * The defaults and their trade-offs. `assertReplicaOptions` enforces the ranges in parentheses.
 *
 * - `electionRoundMs` 200 (10 to 10,000): should exceed the usual round trip between members. If replies are slower,
 *   rounds grow automatically, up to 16 times this value (`RoundLength`). A leader whose connections break is replaced
 *   after about one round trip regardless; a leader that hangs is replaced after two to three rounds. In a healthy
 *   cluster each follower polls its leader once per round, and all nodes poll each other every fifth round: 28 small
 *   messages per second at 200 ms and N = 3. A process pause longer than a round may depose the leader: at 100 ms,
 *   three members that share two busy cores change leader every few seconds.
 * - `resendAfterMs` 200 (10 to 60,000): at least one flush plus one round trip, or a slow disk causes needless resends.
 *   The leader also stops streaming to a follower that acknowledges nothing for this long.
 * - `maxOpenSlots` 256 (1 to 65,536): with one entry per flush, a follower must be 256 flushes behind to fill the
 *   window. It bounds the work of phase 1 and, together with `maxOpenBytes`, memory.
 * - `maxOpenBytes` 32 MiB (at least `maxEntryBytes`): the bandwidth-delay product. Above it, proposals queue up.
 * - `maxFlushesInFlight` 2 (1 to 64): one flush running and one waiting, so that the disk doesn't idle for a turn of
 *  the event loop. 1 gives the largest entries and fewest flushes; more lowers latency on disks that flush in parallel.
 * - `maxEntryBytes` 4 MiB, `maxEntryCommands` 2,000: bound how long applying one entry blocks the event loop. The
 *   largest command must fit. A larger one still gets an entry of its own, but the host should have refused it.
 * - `maxQueuedProposals` 50,000, `maxQueuedBytes` 64 MiB: room for a pause of a second before `overloaded`.
 * - `maxQueuedReads` 50,000: a waiting read costs only a few bytes.
 * - `maxCachedBytes` 64 KiB: a peer that lags by more is served from the log on disk, which is in the page cache. The
 *   cache is small because objects that live longer than about 100 ms are freed only by a full garbage collection.
 * - `maxTransferBytes` 4 MiB: at least one entry of the largest size, and below the transport's message limit (8 MiB).
 * - `maxClockSkewMs` 500 (at least 1): log entries are stamped with the leader's clock, so its error shifts all due
 *   times. Must exceed a round trip, which is part of the error in a measured clock offset.
 * - `transferTimeoutMs` 1,000 (10 to 60,000): enough to catch up one window and run an election. It is also the
 *   longest that a transfer delays callers.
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
 * Limits how far ahead an acceptor accepts entries: at most this number × `maxOpenSlots` slots beyond the last slot
 * that it knows to be chosen. A follower that is further behind must catch up first, which bounds its memory. A factor
 * of 1 would suffice for an up-to-date follower. The larger factor allows for a follower that learns late which slots
 * are chosen.
 */
export const ACCEPT_HORIZON_WINDOWS = 4;

/**
 * The longest time between two ticks (the inputs that tell the replica the time). Resends and timeouts are checked on
 * ticks, so they can be late by this much. The end of an election round is not delayed.
 */
export const MAX_TICK_INTERVAL_MS = 50;

/**
 * The thresholds above which a lagging non-voting member fetches a snapshot instead of log entries, even if its peers
 * still have the entries. It fetches a snapshot if it lacks more than `slots` slots. It also does so if it lacks more
 * than `largeSlots` slots and their entries total more than `bytes`, as estimated from the entries that it fetched
 * last.
 */
export const SNAPSHOT_FOR_NEWCOMERS = { slots: 10_000, largeSlots: 500, bytes: 16 * MIB } as const;

/**
 * The number of election rounds from one full round to the next. In a full round, a member polls all other members. In
 * the other rounds it polls only the peers that it needs, such as its leader (see `Election`).
 */
export const ROUNDS_BETWEEN_FULL_ONES = 5;

/**
 * For how many election rounds a measurement of a peer's clock offset stays valid. Some peers are measured only every
 * `ROUNDS_BETWEEN_FULL_ONES` rounds, so this value must be larger than that.
 */
export const CLOCK_SAMPLE_LASTS_ROUNDS = 2 * ROUNDS_BETWEEN_FULL_ONES;

/**
 * A leader or candidate steps down after this many consecutive election rounds without the support of a quorum, so that
 * its clients notice the problem.
 */
export const MAX_UNHAPPY_ROUNDS = 5;

/**
 * A candidate for leadership gives up if Paxos phase 1 makes no progress for this number × `resendAfterMs`. It then
 * retries with a new ballot.
 */
export const CANDIDACY_STALLS_AFTER_RESENDS = 5;

/**
 * How many election rounds a node waits before it tries to become leader again, after it gave up because it needs a
 * snapshot. The wait lets another node win, which takes two or three rounds.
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
