import { DEFAULT_REPLICA_OPTIONS } from '@synod/consensus';
import type { ReplicaOptions } from '@synod/consensus';
import { PERFECT_DISK, PERFECT_LINK, SeededRandom } from '@synod/testkit';
import type { ClockSkew, DiskFaults, LinkFaults } from '@synod/testkit';
import type { BasePlan, Injection } from '../../common/world.js';
import {
  DISASTERS,
  INJECTED_KINDS,
  LASTING_KINDS,
  LEADER_KINDS,
  MEMBER_KINDS,
  NEEDS_PEERS,
  SELDOM_POSSIBLE,
} from './fault-kinds.js';
import type { InjectedKind } from './fault-kinds.js';

/** Increment this when the same seed starts to produce a different run. Plans saved in files are not affected. */
export const PLAN_VERSION = 5;

/** Usually enough time for a node to join, catch up and become a voter. */
const TIME_TO_JOIN_MS = 800;

/**
 * An offset that is added to the run's seed to get a second seed, used only to plan disasters (the loss of the whole
 * group). The separate seed keeps disasters from changing the random choices for the other faults.
 */
const DISASTER_SEEDS = 2 ** 40;

/** How a node writes checkpoints, trims its log and transfers snapshots. */
export interface CheckpointPlan {
  /** The time between checkpoints. If undefined, a checkpoint is written only when a peer asks for a snapshot. */
  readonly intervalMs: number | undefined;
  readonly maxFlushMs: number;
  /** How many slots below the checkpoint stay in the log. If undefined, the log is never trimmed. */
  readonly trimKeepSlots: number | undefined;
  /**
   * If true, the simulated node sometimes asks to trim its log beyond its checkpoint. The consensus core must then trim
   * only up to the checkpoint.
   */
  readonly asksTooMuch: boolean;
  readonly chunkBytes: number;
}

/** The highest election priority that the simulation gives to one of the cluster's initial nodes. */
export const MAX_PRIORITY = 2;

export interface NodePlan {
  readonly priority: number;
  readonly clock: ClockSkew;
}

/** The plan of one simulation run: all choices that are derived from the random seed before the run starts. */
export interface RunPlan extends BasePlan {
  readonly size: number;
  readonly learners: number;
  /**
   * If true, the initial member set lists the id of each member's disk (its storage id). Otherwise a node learns a
   * peer's storage id from that peer's first message.
   */
  readonly namesDisks: boolean;
  readonly nodes: readonly NodePlan[];
  readonly options: ReplicaOptions;
  readonly link: LinkFaults;
  readonly disk: DiskFaults;
  readonly image: CheckpointPlan;
  readonly tickMs: number;
  /** The fraction of crashes and cut links that peers notice as a broken connection. */
  readonly noticedRate: number;
  readonly meanThinkMs: number;
  readonly maxBurst: number;
  readonly readRate: number;
  /** The probability that a client gives up after a timeout, and so never learns its command's outcome. */
  readonly giveUpRate: number;
  readonly keys: number;
  readonly paddingBytes: number;
}

export function planRun(seed: number): RunPlan {
  const random = new SeededRandom(seed);
  const size = random.pick([1, 3, 3, 3, 3, 5, 5]);
  const learners = random.chance(0.3) ? random.integer(1, 2) : 0;
  const calm = random.chance(0.1);
  const options = planOptions(random);
  const faultPhaseMs = random.integer(7_000, 11_000);
  const disasters = planDisasters(new SeededRandom(seed + DISASTER_SEEDS), faultPhaseMs);
  const injections = [...planInjections(random, size, faultPhaseMs, calm), ...disasters].sort(inOrder);
  return {
    world: 'consensus',
    version: PLAN_VERSION,
    seed,
    size,
    learners,
    namesDisks: random.chance(0.5) || changesMembers(injections),
    nodes: Array.from({ length: size + learners }, () => planNode(random, options, calm)),
    options,
    link: calm ? PERFECT_LINK : planLink(random),
    disk: { ...PERFECT_DISK, maxFlushMs: random.pick([0.6, 3, 12]) },
    image: planCheckpoints(random),
    tickMs: random.pick([5, 10, 50]),
    faultPhaseMs,
    injections,
    noticedRate: random.pick([0, 0.5, 1]),
    ...planLoad(random),
  };
}

export function changesMembers(injections: readonly Injection[]): boolean {
  return injections.some(({ kind }) => MEMBER_KINDS.has(kind));
}

/** Plans the client load. Heavy load is slow to simulate, so only a few runs get it. */
function planLoad(random: SeededRandom) {
  const clients = random.integer(3, 12);
  const maxBurst = random.pick([1, 8, 16, 30]);
  const commandsPerSecond = random.chance(0.05) ? 2_000 : 600;
  const leastThinkMs = ((clients * (1 + maxBurst)) / 2 / commandsPerSecond) * 1_000;
  return {
    clients,
    maxBurst,
    meanThinkMs: Math.max(leastThinkMs, random.pick([5, 20])),
    readRate: random.pick([0.05, 0.2, 0.4]),
    giveUpRate: random.pick([0, 0.1, 0.5]),
    keys: random.integer(1, 6),
    paddingBytes: random.pick([0, 20, 150]),
  };
}

function planNode(random: SeededRandom, { maxClockSkewMs }: ReplicaOptions, calm: boolean): NodePlan {
  // Keep the offsets between wall clocks within the allowed skew; only an injected fault may exceed it. The clocks'
  // speeds deliberately vary far more than on real hosts.
  const offsetMs = Math.min(2_000, Math.floor(maxClockSkewMs / 4));
  return {
    priority: random.chance(0.5) ? 0 : random.integer(0, MAX_PRIORITY),
    clock: {
      rate: calm ? 1 : random.between(0.85, 1.15),
      wallOffsetMs: random.integer(-offsetMs, offsetMs),
    },
  };
}

/**
 * Picks the rates of network faults, such as message loss and duplication. One kind of fault can hide a bug that
 * another kind would expose. So each kind is turned off in some runs ("swarm testing").
 */
function planLink(random: SeededRandom): LinkFaults {
  return {
    dropRate: random.pick([0, 0, 0.005, 0.03, 0.1]),
    duplicateRate: random.pick([0, 0.01, 0.1]),
    reorderRate: random.pick([0, 0.02, 0.3]),
    replayRate: random.pick([0, 0.002, 0.02]),
    minDelayMs: 0.1,
    maxDelayMs: random.pick([1, 5, 20]),
  };
}

function planCheckpoints(random: SeededRandom): CheckpointPlan {
  return {
    intervalMs: random.pick([undefined, 60, 150, 150, 400, 1_500]),
    maxFlushMs: random.pick([2, 20, 100, 400]),
    trimKeepSlots: random.pick([undefined, 0, 0, 5, 50]),
    asksTooMuch: random.chance(0.3),
    chunkBytes: random.pick([60, 200, 1_000, 100_000]),
  };
}

/**
 * Plans the faults of a run, using a random subset of the fault kinds. Every run also loses its leader several times,
 * to test recovery.
 */
function planInjections(random: SeededRandom, size: number, faultPhaseMs: number, calm: boolean): Injection[] {
  const possible = INJECTED_KINDS.filter((kind) => !isDisaster(kind) && (size > 1 || !NEEDS_PEERS.has(kind)));
  const kinds: readonly InjectedKind[] = calm
    ? ['crashLeader']
    : random.shuffle(possible).slice(0, random.integer(3, Math.ceil(possible.length * 0.7)));
  const weighted = [...kinds, ...kinds.filter((kind) => SELDOM_POSSIBLE.has(kind))];
  const meanIntervalMs = random.integer(500, 1_350);
  const meanDurationMs = random.integer(250, 1_000);
  const injections: Injection[] = [];
  const add = (atMs: number, kind: InjectedKind): void => {
    const lasts = random.between(0.2, 1.8) * meanDurationMs;
    const durationMs = Math.round(LASTING_KINDS.has(kind) ? lasts + TIME_TO_JOIN_MS : lasts);
    injections.push({ atMs: Math.round(atMs), kind, durationMs, salt: random.nextUint32() });
  };
  for (let atMs = 300; atMs < faultPhaseMs - 300; atMs += random.between(0.2, 1.8) * meanIntervalMs) {
    add(atMs, random.pick(weighted));
  }
  add(random.between(0.2, 0.7) * faultPhaseMs, size > 1 ? 'lossyLeaderCrash' : 'crashLeader');
  const leaderKinds = LEADER_KINDS.filter((kind) => size > 1 || !NEEDS_PEERS.has(kind));
  for (let count = 0; count < 2; count += 1) {
    add(random.between(0.1, 0.95) * faultPhaseMs, calm ? 'crashLeader' : random.pick(leaderKinds));
  }
  return injections;
}

/** Plans up to two disasters, in which the whole group is lost. Most runs have none. */
function planDisasters(random: SeededRandom, faultPhaseMs: number): Injection[] {
  const count = random.pick([0, 0, 0, 0, 1, 1, 2]);
  return Array.from({ length: count }, () => ({
    atMs: Math.round(random.between(0.4, 0.9) * faultPhaseMs),
    kind: random.chance(2 / 3) ? 'recover' : 'restore',
    durationMs: random.integer(500, 1_500),
    salt: random.nextUint32(),
  }));
}

function isDisaster(kind: string): boolean {
  return DISASTERS.some((disaster) => disaster === kind);
}

function inOrder(left: Injection, right: Injection): number {
  return left.atMs - right.atMs || left.salt - right.salt;
}

/**
 * Picks random options for the replicas. The limits are often tiny, to expose edge cases such as full queues, a
 * disabled cache, or messages that must be split.
 */
function planOptions(random: SeededRandom): ReplicaOptions {
  const maxEntryBytes = random.pick([300, 300, 2_000, DEFAULT_REPLICA_OPTIONS.maxEntryBytes]);
  return {
    ...DEFAULT_REPLICA_OPTIONS,
    electionRoundMs: random.pick([50, 100, 150]),
    resendAfterMs: random.pick([60, 200]),
    maxOpenSlots: random.pick([1, 4, 16, 64, 256]),
    maxFlushesInFlight: random.pick([1, 2, 8]),
    maxEntryBytes,
    maxEntryCommands: random.pick([1, 5, DEFAULT_REPLICA_OPTIONS.maxEntryCommands]),
    maxOpenBytes: Math.max(maxEntryBytes, random.pick([600, DEFAULT_REPLICA_OPTIONS.maxOpenBytes])),
    maxQueuedProposals: random.pick([10, DEFAULT_REPLICA_OPTIONS.maxQueuedProposals]),
    maxQueuedReads: random.pick([5, DEFAULT_REPLICA_OPTIONS.maxQueuedReads]),
    maxCachedBytes: random.pick([0, 3_000, DEFAULT_REPLICA_OPTIONS.maxCachedBytes]),
    maxTransferBytes: Math.max(maxEntryBytes, random.pick([300, 300, 2_000, DEFAULT_REPLICA_OPTIONS.maxTransferBytes])),
    maxClockSkewMs: random.pick([200, 500, 500, 1_000_000]),
    transferTimeoutMs: random.pick([20, 200, 1_000]),
  };
}
