import { decodeCommand, encodeCommand } from '@synod/contracts';
import {
  COMMAND_VERSION,
  createJobsStateMachine,
  MAX_FEATURE_LEVEL,
  MIN_SERVING_LEVEL,
  neededFeatureLevel,
} from '@synod/jobs';
import type {
  AppliedEntry,
  CheckedJobsStateMachine,
  Command,
  CommandEnvelope,
  CommandReply,
  JobId,
  JobRecord,
  JobsOptions,
  MeasuredEntry,
  Omission,
  WriteTry,
} from '@synod/jobs';
import { LogObserver } from '../../checkers/log-observer.js';
import { checkReplicas, checkSameQueries } from '../checks/replicas.js';
import { prefetchSituationsOf } from '../coverage/prefetch-situations.js';
import { raceSituationsOf } from '../coverage/race-situations.js';
import { loadRelease } from '../release.js';
import type { Step } from '../script.js';
import { COORDINATORS, START_MS } from '../world.js';
import { proposalFor, withRefill } from './assignments.js';
import { ClientSessions } from './client-sessions.js';
import { History } from './history.js';
import { ReleasedReplica } from './released-replica.js';
import type { GroupMembers } from './released-replica.js';
import { createRpcs, createWriteRpcs } from './rpcs.js';
import type { Identity, RpcHost, RpcName, Rpcs } from './rpcs.js';
import { Twin } from './twin.js';
import { ValueObjects } from '../checks/values.js';

export type EntryListener = (commands: readonly CommandEnvelope[], applied: AppliedEntry, cluster: Cluster) => void;

export interface ClusterSetup {
  /** The commit of a release, whose state machine then applies each entry too, and must agree. */
  readonly releaseCommit?: string | undefined;
  readonly onApplied?: EntryListener | undefined;
  /** Called whenever the log reaches one of the situations that the checks count. */
  readonly onReached?: ((situation: string) => void) | undefined;
}

/** A request with an identity. */
export interface Write {
  readonly rpc: RpcName;
  readonly request: object;
  readonly identity: Identity;
}

interface Proposal {
  readonly bytes: Uint8Array;
  readonly resolve: (reply: CommandReply) => void;
  readonly reject: (error: unknown) => void;
}

/** How many of the latest commands can be sent again. */
const KEPT_COMMANDS = 16;

/**
 * A cluster without consensus, disks or a network: the coordinator's RPC handlers in front of two replicas of the state
 * machine. The commands that are proposed in one turn of the event loop form one entry, and every entry is checked.
 */
export class Cluster {
  readonly machine: CheckedJobsStateMachine;
  readonly twin: Twin;
  /** The highest feature level that all replicas support. */
  readonly maxFeatureLevel: number;
  readonly history = new History();
  readonly sessions = new ClientSessions();
  readonly valueObjects = new ValueObjects(this.history);
  readonly rpcs: Rpcs;
  readonly writeRpcs: Rpcs;
  /** The writes that have been sent, oldest first. */
  readonly writes: (Write & { readonly principal: string })[] = [];
  /** The time and the caller of the commands that are proposed now. */
  step: Omit<Step, 'slot' | 'actions'> = { atMs: START_MS };
  /** False skips the slow checks, which read the whole state after each entry. */
  checksReplicas = true;
  /** What an entry or its checks threw. The cluster then applies nothing more. */
  private failure: { readonly error: unknown } | undefined;
  private readonly released: ReleasedReplica | undefined;
  private readonly observer: LogObserver;
  private proposals: Proposal[] = [];
  private sent: readonly Uint8Array[] = [];

  constructor(
    readonly options: Partial<JobsOptions>,
    private readonly setup: ClusterSetup = {},
  ) {
    this.observer = new LogObserver(options, (situation) => setup.onReached?.(situation));
    this.machine = createJobsStateMachine(options);
    this.machine.checkTransitions();
    this.twin = new Twin(options);
    const release = setup.releaseCommit === undefined ? undefined : loadRelease(setup.releaseCommit);
    this.released = release && new ReleasedReplica(release, options, this.machine);
    this.maxFeatureLevel = release?.MAX_FEATURE_LEVEL ?? MAX_FEATURE_LEVEL;
    const host: RpcHost = {
      view: this.machine,
      history: this.history,
      propose: (command, { write }) => this.propose(command, write),
      wallMs: () => this.step.atMs,
    };
    this.rpcs = createRpcs(host);
    this.writeRpcs = createWriteRpcs(host, () => this.principal);
  }

  findJob(jobId: JobId): JobRecord | undefined {
    return this.machine.job(jobId) ?? this.history.find(jobId);
  }

  async propose(command: Command, write?: WriteTry): Promise<CommandReply> {
    const level = this.machine.featureLevel;
    // A coordinator only raises the level until it serves. So a shrunk script keeps its first raise.
    if (level < MIN_SERVING_LEVEL && command.type !== 'setFeatureLevel') {
      return { type: 'refused', refusal: { code: 'featureLevelTooLow', needed: MIN_SERVING_LEVEL, level } };
    }
    const needed = neededFeatureLevel(command);
    // A coordinator keeps a command out of the log if a member may be too old to decode it.
    if (needed > this.maxFeatureLevel) {
      return { type: 'refused', refusal: { code: 'featureLevelTooLow', needed, level } };
    }
    const bytes = encodeCommand(this.envelopeOf(this.withProposedWorker(command), write));
    this.sent = [bytes, ...this.sent.slice(0, KEPT_COMMANDS - 1)];
    return this.enqueue(bytes);
  }

  /** Sends an earlier command again, as a coordinator does after a change of leader. 0 is the latest command. */
  async resend(age: number): Promise<void> {
    const bytes = this.sent[age];
    if (bytes !== undefined) await this.enqueue(bytes);
  }

  /** Applies empty entries until the next entry has this slot. */
  skipTo(slot: number): void {
    while (this.machine.appliedSlot + 1 < slot) {
      const measured = this.machine.measureWork(this.machine.appliedSlot + 1, []);
      const { applied } = measured;
      this.twin.machine.apply(applied.slot, []);
      this.released?.apply([], applied);
      this.history.applied(applied, this.machine);
      this.observe([], measured);
    }
  }

  /** Applies an entry that changes the group's members. */
  changeMembers(members: GroupMembers): void {
    this.throwIfFailed();
    const applied = this.machine.applyMembers(this.machine.appliedSlot + 1, members);
    this.twin.machine.applyMembers(applied.slot, members);
    this.released?.applyMembers(members, applied);
  }

  restartTwin(): void {
    this.twin.restart();
    checkSameQueries(this.machine, this.twin.machine);
    this.observer.models.usedDays.check(this.twin.machine);
    this.released?.exchangeCheckpoints(this.twin.machine);
  }

  /**
   * Applies the commands that are under way, and then forgets all commands. A new group starts without client sessions,
   * because the processes that could repeat a command of the old group are gone.
   */
  async endGroup(): Promise<void> {
    while (this.proposals.length > 0) await new Promise(setImmediate);
    this.sent = [];
  }

  beginNewGroup(base: number, restoredAtMs?: number, omission?: Omission): void {
    this.machine.beginNewGroup(base, restoredAtMs, omission);
    this.observer.beginNewGroup(this.machine);
    this.twin.beginNewGroup(base, restoredAtMs, omission);
    this.released?.beginNewGroup(base, restoredAtMs, omission);
  }

  /** Throws what an entry threw, even if an RPC handler has caught the error. */
  throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  private withProposedWorker(command: Command): Command {
    const { machine, step } = this;
    if (step.proposedWorker === undefined) return command;
    if (command.type === 'reportAttempts') return withRefill(machine, command, step.proposedWorker);
    if (command.type !== 'submitJobs' || command.specs.length !== 1) return command;
    const worker = machine.worker(step.proposedWorker);
    if (worker === undefined) return command;
    return { ...command, proposedWorker: proposalFor(worker, command.specs[0]?.placement) };
  }

  get principal(): string {
    return this.step.tokenId ?? 'operator';
  }

  private envelopeOf(body: Command, write: WriteTry | undefined): CommandEnvelope {
    const { atMs, coordinator = COORDINATORS[0], tokenId } = this.step;
    const caller = { address: '10.0.0.1', tokenId: tokenId ?? '', trusted: tokenId === undefined };
    return {
      groupId: this.options.groupId ?? 0,
      version: COMMAND_VERSION,
      stampMs: atMs,
      principal: this.principal,
      traceContext: '',
      origin: this.sessions.next(coordinator),
      body,
      caller,
      ...(write && { write }),
    };
  }

  private enqueue(bytes: Uint8Array): Promise<CommandReply> {
    if (this.proposals.length === 0) setImmediate(() => this.flush());
    return new Promise((resolve, reject) => this.proposals.push({ bytes, resolve, reject }));
  }

  private flush(): void {
    const { proposals } = this;
    this.proposals = [];
    try {
      this.throwIfFailed();
      const { replies } = this.apply(proposals);
      for (const [index, reply] of replies.entries()) proposals[index]?.resolve(reply);
    } catch (error) {
      this.failure = { error };
      for (const { reject } of proposals) reject(error);
    }
  }

  /** Each replica decodes the entry itself, so that they share no objects. */
  private apply(proposals: readonly Proposal[]): AppliedEntry {
    const entry = proposals.map(({ bytes }) => bytes);
    const { machine } = this;
    const slot = machine.appliedSlot + 1;
    const commands = entry.map(decodeCommand);
    const measured = machine.measureWork(slot, commands);
    const { applied } = measured;
    this.released?.apply(entry, applied);
    const twin = this.twin.machine;
    const appliedByTwin = twin.apply(slot, entry.map(decodeCommand));
    this.history.applied(applied, machine);
    if (this.checksReplicas) {
      checkReplicas({ machine, applied, twin, appliedByTwin, findJob: (jobId) => this.findJob(jobId) });
      this.valueObjects.check(applied, machine);
    }
    this.observe(commands, measured);
    this.setup.onApplied?.(commands, applied, this);
    return applied;
  }

  private observe(commands: readonly CommandEnvelope[], measured: MeasuredEntry): void {
    const surroundings = { view: this.machine, nowMs: this.step.atMs, reigns: 0 };
    const { handlerJobs } = this.observer.observe(commands, measured, surroundings);
    const situations = handlerJobs.flatMap((change) => [...raceSituationsOf(change), ...prefetchSituationsOf(change)]);
    for (const situation of situations) this.setup.onReached?.(situation);
  }
}
