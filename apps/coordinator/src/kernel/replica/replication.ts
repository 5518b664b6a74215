import type { Clock, Logger, Timers } from '@synod/base';
import { createReplica, DEFAULT_REPLICA_OPTIONS, memberSet } from '@synod/consensus';
import type { Message, NodeId, Slot } from '@synod/consensus';
import { decodeCommands, encodeCommand, encodeStateChange, RequestRefusedError, stampCommand } from '@synod/contracts';
import { createJobsStateMachine, MAX_FEATURE_LEVEL, neededFeatureLevel } from '@synod/jobs';
import type { Command, CommandReply, JobsOptions, JobsStateMachine, JobsView } from '@synod/jobs';
import type { DiskLevel, CheckpointStore, LogStore, RecoveredLog } from '@synod/storage';
import { CommandGateway } from '../commands/command-gateway.js';
import { DEFAULT_GATEWAY_LIMITS } from '../commands/gateway-options.js';
import type { ProposeOptions } from '../commands/gateway-options.js';
import { LeaderProposals } from '../commands/leader-proposals.js';
import { leaderLinkRoute, ownLogRoute } from '../commands/routes.js';
import type { Components } from '../components/components.js';
import { guardedTimers } from '../components/guarded-timers.js';
import { LeaderLink } from '../leadership/leader-link.js';
import type { ForwardCall } from '../leadership/leader-link.js';
import { FeatureLevels } from '../leadership/feature-levels.js';
import { LeadershipBoard } from '../leadership/leadership-board.js';
import { LevelGate } from '../leadership/level-gate.js';
import { ReadGate, type ReadGateModules } from '../leadership/read-gate.js';
import { StampClock } from '../leadership/stamp-clock.js';
import { membersOf } from '../members/roster.js';
import { rejectionReason } from '../members/turn-away.js';
import type { Roster } from '../members/roster.js';
import { Pacing } from '../pacing.js';
import type { Pacer } from '../pacing.js';
import type { RoomToTrim } from './data-volumes.js';
import { LogTrimmer } from './log-trimmer.js';
import { NodeHealth } from './node-health.js';
import { ReplicaHost } from './replica-host.js';
import type { Die, Leadership, SnapshotPort } from './replica-host.js';
import { StateComparison } from './state-comparison.js';
import type { StateAt } from './state-comparison.js';
import { DEFAULT_TRIM_OPTIONS } from './trim-policy.js';
import type { TrimOptions } from './trim-policy.js';
import { DEFAULT_CHECKPOINT_WRITER_OPTIONS, CheckpointWriter } from '../state/checkpoint-writer.js';
import { ReplicatedState, repliesTo } from '../state/replicated-state.js';
import { GROUP_ID } from '../storage/data-directory.js';

export interface ReplicationModules {
  readonly log: LogStore;
  readonly checkpoint: CheckpointStore;
  readonly roster: Roster;
  /** The highest feature level (version of the replicated commands) that this coordinator supports. */
  readonly featureLevel: number;
  readonly stateLimits?: Partial<JobsOptions> | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly diskLevel: () => DiskLevel;
  /** Without this, nothing at all is written while the disk is full. */
  readonly roomToTrim?: RoomToTrim | undefined;
  readonly components: Components;
  /** Resolves when a checkpoint may leave out the jobs that have moved to the history. Rejects if it may not yet. */
  readonly historySecured: () => Promise<void>;
  readonly send: (message: Message) => void;
  readonly openForward: (leader: NodeId) => ForwardCall | undefined;
  readonly snapshots: SnapshotPort;
  /** Returns the log slots of the snapshots that other members are currently downloading from this member. */
  readonly servedSlots: () => readonly Slot[];
  /** How much of the log to keep after a checkpoint has made it redundant. Default: {@link DEFAULT_TRIM_OPTIONS}. */
  readonly trim?: TrimOptions | undefined;
  readonly die: Die;
}

export interface Replication {
  readonly state: ReplicatedState;
  readonly host: ReplicaHost;
  readonly health: NodeHealth;
  readonly board: LeadershipBoard;
  /** The clock that timestamps log entries. */
  readonly stampClock: StampClock;
  readonly proposals: LeaderProposals;
  readonly link: LeaderLink;
  readonly levelGate: LevelGate;
  readonly reads: ReadGate;
  readonly gateway: CommandGateway;
  readonly pacing: Pacing;
  readonly checkpointWriter: CheckpointWriter;
  readonly comparison: StateComparison;
  readonly featureLevels: FeatureLevels;
  readonly propose: (command: Command, options?: ProposeOptions) => Promise<CommandReply>;
  /**
   * Starts the replica from `recovered`, the log as read from disk. The caller must first apply that log's chosen
   * (committed) entries to the state machine.
   */
  readonly start: (recovered: RecoveredLog) => void;
  /** Trims the log behind the last checkpoint, as far as the members and the disk now call for. */
  readonly trimLog: () => void;
}

/**
 * Members compare their states by hash. Hashing this many changed rows (such as jobs) takes a few milliseconds. If more
 * rows have changed, they are hashed in small batches ahead of the comparison.
 */
const MAX_HASHED_AT_ONCE = 2_000;

/** Creates the empty state machine that every member starts from. */
export function newMachine(featureLevel: number, base = 0, limits?: Partial<JobsOptions>): JobsStateMachine {
  return createJobsStateMachine({ ...limits, groupId: GROUP_ID, base, maxFeatureLevel: featureLevel });
}

/** Wires the replica to the components that propose to its log and consume it. Nothing runs until `start` is called. */
export function buildReplication(modules: ReplicationModules): Replication {
  const { log, clock, timers, logger } = modules;
  const { nodeId } = log.identity;
  const machine = newMachine(modules.featureLevel, log.identity.base, modules.stateLimits);
  const state = new ReplicatedState(machine, decodeCommands);
  const board = new LeadershipBoard();
  const health = new NodeHealth({
    clock,
    logger,
    oldestFlushMs: () => log.stats().oldestOutstandingFlushMs,
    diskLevel: modules.diskLevel,
  });
  const gateway = new CommandGateway(
    { groupId: GROUP_ID, nodeId, incarnation: log.incarnation, ...DEFAULT_GATEWAY_LIMITS },
    { clock, timers, logger, encode: encodeCommand, view: state.view, isCatchingUp: () => refusal() === 'catchingUp' },
  );
  const link = new LeaderLink({
    open: modules.openForward,
    promise: () => host.promise,
    timers,
    logger,
    ready: () => {
      gateway.routeChanged(leaderLinkRoute(link));
    },
  });
  const refusal: Refusal = () => refusalOf(modules, host);
  const levelGate = new LevelGate(DEFAULT_GATEWAY_LIMITS, {
    view: state.view,
    clock,
    timers,
    propose: (command, options) => proposeIfSupported(gateway, state.view, command, options),
  });
  const propose = proposer(levelGate, refusal);
  const host = buildHost(modules, health, {
    applied: (slot, entry, proposalIds) => {
      state.apply(slot, entry);
      proposals.applied(proposalIds);
      background.trimmer.applied(entry);
    },
    refused: (proposalIds, reason) => {
      proposals.refused(proposalIds, reason);
    },
    leadershipChanged: (leadership) => {
      board.changed(leadership);
    },
    membersReported: (set) => {
      modules.roster.learn(set);
    },
  });
  const { stampClock, proposals } = buildProposals(modules, { state, host, board });
  const reads = buildReads(timers, { state, host, link, board, levelGate }, refusal);
  const background = buildBackground(modules, { state, host, link, propose });
  const commands = modules.components.get('commands');
  const checkpoints = modules.components.get('checkpoints');
  const stateComparison = modules.components.get('stateComparison');
  state.onApplied((applied, envelopes) => {
    for (const { sequence, reply } of repliesTo(nodeId, log.incarnation, applied, envelopes))
      commands.run(() => gateway.settled(sequence, reply));
    commands.run(() => levelGate.update());
    stateComparison.run(() => background.comparison.applied(applied.slot, () => state.stateHash()));
    checkpoints.run(() => background.checkpointWriter.applied());
    // `pacing` slows background work down while clients are active, so tell it about these commands. Leave out commands
    // that are replayed at startup, because no client is waiting for them.
    if (host.leadership !== undefined) commands.run(() => background.pacing.applied(envelopes));
  });
  state.onReplaced(() => {
    commands.run(() => gateway.stateReplaced());
    commands.run(() => levelGate.update());
    stateComparison.run(() => background.comparison.replaced());
  });
  followMembers(state, modules.roster);
  board.onChange((leadership) => {
    route(leadership, nodeId, { gateway, link, proposals });
  });
  const start = (recovered: RecoveredLog): void => {
    host.start(newReplica(modules, state.view.members, recovered), recovered.peers);
    const flushed = modules.checkpoint.state?.slot ?? 0;
    // Tell the replica about any checkpoint that was written while the log was replayed at startup. The replica didn't
    // exist at that time, so it missed the notification.
    if (flushed > recovered.imageSlot) host.checkpointFlushed(flushed);
    background.comparison.start();
  };
  const { pacing, checkpointWriter, comparison, featureLevels } = background;
  return {
    state,
    host,
    health,
    board,
    stampClock,
    proposals,
    link,
    levelGate,
    reads,
    gateway,
    pacing,
    checkpointWriter,
    comparison,
    featureLevels,
    propose,
    start,
    trimLog: () => background.trimmer.trimBehind(modules.checkpoint.state?.slot ?? 0),
  };
}

/** Updates this node's list of peers (`roster`) whenever the membership in the replicated state changes. */
function followMembers(state: ReplicatedState, roster: Roster): void {
  const learn = (): void => {
    if (state.view.members !== undefined) roster.learn(state.view.members);
  };
  state.onApplied(learn);
  state.onReplaced(learn);
}

/**
 * Builds the components with which the leader proposes commands to the log, including the clock that timestamps the
 * commands.
 */
function buildProposals(
  { clock, logger, roster }: ReplicationModules,
  { state, host, board }: Pick<Replication, 'state' | 'host' | 'board'>,
): Pick<Replication, 'stampClock' | 'proposals'> {
  const { maxClockSkewMs: maxSkewMs } = DEFAULT_REPLICA_OPTIONS;
  const status = () => host.status();
  const stateTimeMs = () => state.view.timeMs;
  const memberCount = () => roster.voters.length;
  const stampClock = new StampClock({ clock, logger, stateTimeMs, memberCount, maxSkewMs, status });
  // A snapshot may hold a reset too, so this looks at the state and not at the entries.
  let timeResetSlot = 0;
  const noticeReset = (): void => {
    if (state.view.timeResetSlot !== timeResetSlot) stampClock.forgetPreviousLeader();
    timeResetSlot = state.view.timeResetSlot;
  };
  state.onReplaced(noticeReset);
  state.onApplied(({ timeMs }) => {
    noticeReset();
    if (board.current?.role === 'follower') stampClock.followed(timeMs);
  });
  board.onChange(({ serving }) => stampClock.setLeading(serving));
  const propose = (batch: Parameters<ReplicaHost['propose']>[0]): void => {
    host.propose(batch);
  };
  return { stampClock, proposals: new LeaderProposals({ clock: stampClock, stamp: stampCommand, propose }) };
}

type Refusal = ReadGateModules['refusal'];

function refusalOf({ diskLevel, roster }: ReplicationModules, host: ReplicaHost): ReturnType<Refusal> {
  return diskLevel() === 'full' ? 'diskFull' : rejectionReason(roster.get(roster.selfId), () => host.status());
}

function buildReads(
  timers: Timers,
  { state, host, link, board, levelGate }: Pick<Replication, 'state' | 'host' | 'link' | 'board' | 'levelGate'>,
  refusal: Refusal,
): ReadGate {
  return new ReadGate({
    timers,
    refusal,
    serving: () => host.serving,
    readHere: () => host.read(),
    readAtLeader: () => link.readIndex(),
    appliedThrough: (slot) =>
      levelGate.isOpen ? state.appliedThrough(slot) : levelGate.opened.then(() => state.appliedThrough(slot)),
    leadershipChange: () => board.nextChange(timers),
  });
}

/**
 * Builds the `propose` function. It refuses all commands while the disk is full, because they could not be applied and
 * the caller would never get a reply.
 */
function proposer(levelGate: LevelGate, refusal: Refusal): Replication['propose'] {
  return (command, options = { sheddable: false }) => {
    const code = refusal();
    // `code` is set if the disk is full, or if this node is still joining or was removed. With a full disk, refuse
    // every command. In the other cases, refuse only job submissions (`sheddable`), and let other commands wait,
    // because those include this node's own commands.
    if (code === 'diskFull' || (code && options.sheddable)) return Promise.reject(new RequestRefusedError({ code }));
    return levelGate.propose(command, options);
  };
}

/** Refuses a command that needs a higher feature level than the cluster has, because older members would stop on it. */
function proposeIfSupported(
  gateway: CommandGateway,
  { featureLevel: level }: JobsView,
  command: Command,
  options: ProposeOptions,
): Promise<CommandReply> {
  const needed = level < MAX_FEATURE_LEVEL ? neededFeatureLevel(command) : level;
  if (needed <= level) return gateway.propose(command, options);
  return Promise.resolve({ type: 'refused', refusal: { code: 'featureLevelTooLow', needed, level } });
}

function buildHost(
  modules: ReplicationModules,
  health: NodeHealth,
  listener: ConstructorParameters<typeof ReplicaHost>[0]['listener'],
): ReplicaHost {
  const { log, clock, timers, logger, send, snapshots, die } = modules;
  return new ReplicaHost({ log, clock, timers, logger, health: () => health.check(), send, snapshots, die, listener });
}

/**
 * Builds the background components that run as log entries are applied. They write checkpoints, trim the log, compare
 * the members' states and track the cluster's feature level.
 */
function buildBackground(
  modules: ReplicationModules,
  components: Pick<Replication, 'state' | 'host' | 'link' | 'propose'>,
): Pick<Replication, 'pacing' | 'checkpointWriter' | 'comparison' | 'featureLevels'> & {
  readonly trimmer: LogTrimmer;
} {
  const { clock, timers, logger, checkpoint, roster } = modules;
  const { state, host, link } = components;
  const { nodeId } = modules.log.identity;
  const trimmer = new LogTrimmer({
    status: () => host.status(),
    nowMs: () => clock.monotonicMs(),
    diskLevel: modules.diskLevel,
    servedSlots: modules.servedSlots,
    options: modules.trim ?? DEFAULT_TRIM_OPTIONS,
    segments: () => modules.log.filledSegments?.() ?? [],
    trim: (slot) => trimThrough(slot, host, modules),
  });
  const pacing = new Pacing({ clock, timers });
  const checkpointWriter = new CheckpointWriter(DEFAULT_CHECKPOINT_WRITER_OPTIONS, {
    clock,
    timers,
    logger,
    component: modules.components.get('checkpoints'),
    store: checkpoint,
    encode: encodeStateChange,
    prepared: async (slot) => {
      await Promise.all([modules.historySecured(), persistChosen(modules.log, host, slot)]);
    },
    source: () => state.machine,
    mayWrite: () => (modules.diskLevel() !== 'full' || modules.roomToTrim?.fitsCheckpoint === true) && !state.hasFailed,
    newPacer: () => checkpointPacer(pacing, state),
    flushed: (slot) => {
      host.checkpointFlushed(slot);
      trimmer.trimBehind(slot);
    },
    failed: (error) => {
      logger.error({ error }, 'the checkpoint of the state could not be written: this coordinator stops');
      modules.die('a write of the checkpoint failed', 'persistFailed');
    },
  });
  const comparison = new StateComparison({
    nodeId,
    timers: guardedTimers(timers, modules.components.get('stateComparison')),
    logger,
    memberIds: () => roster.voters.map(({ id }) => id),
    leading: () => host.serving,
    prepareHash: () => {
      if (state.machine.changedCount > MAX_HASHED_AT_ONCE)
        state.machine.prepareChanges(DEFAULT_CHECKPOINT_WRITER_OPTIONS.hashSlice);
    },
    askLeader: (hashes) => link.compareStates(nodeId, hashes),
    differs: (own, agreed) => void stopDiffering(modules, { host, checkpointWriter }, own, agreed),
  });
  const featureLevels = new FeatureLevels({
    clock,
    timers,
    logger,
    view: state.view,
    ownLevel: modules.featureLevel,
    peers: () => host.status()?.peers ?? [],
    propose: (command) => components.propose(command, { sheddable: false, once: true }),
  });
  return { pacing, checkpointWriter, comparison, featureLevels, trimmer };
}

/**
 * Creates the throttle for one checkpoint write. A checkpoint isn't urgent, and other members on the same host may be
 * writing theirs too. So the write normally runs for only an eighth of the time, and pauses in between. If too many
 * unwritten changes pile up, it runs without pauses.
 */
function checkpointPacer(pacing: Pacing, state: ReplicatedState): Pacer {
  let isBehind = false;
  return pacing.begin(() => {
    const { maxChanges, maxBytes } = DEFAULT_CHECKPOINT_WRITER_OPTIONS;
    isBehind ||= state.machine.changedCount > 3 * maxChanges || state.machine.changedBytes > maxBytes;
    return isBehind ? 1 : 1 / 8;
  });
}

/** Trims the log. On a full disk the replica writes nothing, so the record that frees the segments is written here. */
function trimThrough(slot: Slot, host: ReplicaHost, { log, diskLevel, roomToTrim, logger }: ReplicationModules): void {
  if (diskLevel() !== 'full') return host.trim(slot);
  if (roomToTrim?.fitsTrimRecord !== true) return;
  host.trim(slot);
  if (host.status()?.trimmedThroughSlot !== slot) return;
  log.append([{ kind: 'trimmed', throughSlot: slot }]).catch((error: unknown) => {
    logger.error({ error }, 'the log could not be trimmed');
  });
}

/**
 * Records on disk that all log slots up to `slot` are chosen, and waits for the flush. Without this call, that fact
 * reaches the disk only with the next log write, which may come much later.
 */
async function persistChosen(log: LogStore, host: ReplicaHost, slot: Slot): Promise<void> {
  const status = host.status();
  // If the replica hasn't started yet, there is nothing to write. Every slot applied so far was replayed from the log
  // on disk, which already marks those slots as chosen.
  if (status === undefined || status.stopped) return;
  await log.append([{ kind: 'chosenThrough', slot, isAwaited: true }]);
}

/**
 * Stops this member because its state differs from the majority's, which violates invariant I11. Also sets the
 * checkpoint aside, which holds the same wrong state, so that a restart rebuilds the state.
 */
async function stopDiffering(
  { checkpoint, logger, die }: ReplicationModules,
  { host, checkpointWriter }: Pick<Replication, 'host' | 'checkpointWriter'>,
  own: StateAt,
  agreed: StateAt,
): Promise<void> {
  host.stop();
  logger.error({ own, agreed }, 'this member has a different state than the majority at the same slot: it stops');
  try {
    await checkpointWriter.pause();
    await checkpoint.discard('differing');
    logger.warn({ setAside: checkpoint.setAsidePaths() }, 'the checkpoint of the differing state was set aside');
  } finally {
    die(`state ${own.hash} instead of ${agreed.hash} at slot ${String(own.slot)}`, 'stateDiffers');
  }
}

/** Creates the Paxos replica. `inForce` is the cluster's membership after the log was replayed. */
function newReplica(
  { log, roster, featureLevel }: ReplicationModules,
  inForce: JobsView['members'],
  recovered: RecoveredLog,
) {
  const { clusterId, groupId, nodeId, storageId, base, joined } = log.identity;
  const first = joined === undefined ? membersOf(log.identity) : memberSet([], [], -1);
  return createReplica(
    {
      clusterId,
      groupId,
      nodeId,
      storageId,
      featureLevel,
      base,
      members: inForce ?? first,
      contacts: roster.set,
      hasJoined: joined !== undefined,
      // `priority` is part of every Paxos ballot that this node creates. Set it to the membership version at which this
      // node joined. If this node reuses the id of a removed member, their ballots then still differ, as Paxos
      // requires.
      priority: joined?.version ?? 0,
      options: DEFAULT_REPLICA_OPTIONS,
    },
    recovered,
  );
}

/**
 * Tells the command gateway where to send commands: into the local log if this node leads, or else to the leader. While
 * there is no leader, the gateway sends nothing.
 */
function route(
  leadership: Leadership,
  nodeId: NodeId,
  to: { readonly gateway: CommandGateway; readonly link: LeaderLink; readonly proposals: LeaderProposals },
): void {
  const { leader, serving } = leadership;
  if (serving) {
    to.link.setLeader(undefined);
    to.gateway.routeChanged(ownLogRoute(to.proposals));
  } else if (leader !== undefined && leader !== nodeId) {
    to.link.setLeader(leader);
  } else {
    to.link.setLeader(undefined);
    to.gateway.routeChanged(undefined);
  }
}
