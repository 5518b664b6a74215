import {
  AgentSession,
  answerForwarded,
  CoordinatorKernel,
  eventsFeature,
  EventWatch,
  forwardingOf,
  History,
  jobsFeature,
  Keyring,
  membersOf,
  parseKeys,
  placementFeature,
  proposeForCallers,
  Roster,
  schedulesFeature,
  workersFeature,
} from '@synod/coordinator';
import type { CatchUp, EventLog, KernelOptions, ProcessMemory, Replication, Workers } from '@synod/coordinator';
import type { Logger, Random } from '@synod/base';
import { equalBallots, ZERO_BALLOT } from '@synod/consensus';
import type { Ballot, Message, NodeId } from '@synod/consensus';
import {
  ballotToWire,
  heartbeatFromWire,
  jobIdFromWire,
  jobToWire,
  RequestRefusedError,
  submitJobsFromWire,
  watchEventsFromWire,
} from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type {
  MeasuredEntry,
  CheckedJobsStateMachine,
  Command,
  CommandEnvelope,
  CommandReply,
  JobId,
  JobRecord,
} from '@synod/jobs';
import type { VirtualClock } from '@synod/testkit';
import type { WireWatchEventsRequest } from '@synod/wire';
import { administer } from './administration.js';
import { decodeHead } from '../all-features/api.js';
import { ApiServer } from '../all-features/api-server.js';
import type { HoldTime } from '../all-features/api-server.js';
import { expectNotRefused, statusOf, unary } from './answers.js';
import { ClientCall, serverStreamCall } from './calls.js';
import type { MethodCodec } from './calls.js';
import { failingOnDegradation } from './failing-logger.js';
import type { CoordinatorDisk } from './memory-log.js';
import { METHODS } from './methods.js';
import { answerSignal } from '../signals/answer-signal.js';
import { answerTrigger } from '../parameters/answer-trigger.js';
import type { SchedulerPlan } from '../plan.js';
import { SimulatedProcess } from './process.js';
import type { MachineClock } from './process.js';
import { SimulatedSnapshots } from './snapshots.js';
import type { CallEnd, Streams } from './streams.js';
import { measureEntries } from './measure-entries.js';

/** Callbacks that tell the simulation what happens in its coordinators. */
export interface CoordinatorObserver {
  event(name: string): void;
  /** The coordinator has loaded its state from a checkpoint or a snapshot. */
  restored(node: SimulatedCoordinator, slot: number): void;
  /** A coordinator process has created its kernel, and has not installed its features yet. */
  created(kernel: CoordinatorKernel, process: SimulatedProcess): void;
  /** A coordinator process has started, with an empty state. */
  booted(node: SimulatedCoordinator): void;
  applied(node: SimulatedCoordinator, envelopes: readonly CommandEnvelope[], measured: MeasuredEntry): void;
  serving(node: SimulatedCoordinator, ballot: Ballot): void;
  readRefused(node: SimulatedCoordinator): void;
  /** Called when the coordinator has exited by itself. `expected` is true if it exited because a disk flush failed. */
  died(node: SimulatedCoordinator, reason: string, expected: boolean): void;
}

export interface CoordinatorModules {
  readonly time: VirtualClock;
  readonly random: Random;
  readonly memory: ProcessMemory;
  readonly logger: Logger;
  readonly streams: Streams;
  readonly observer: CoordinatorObserver;
  readonly send: (from: NodeId, message: Message) => void;
  readonly holdTime: HoldTime;
  /** A hook with which tests of the simulator insert a broken component. */
  readonly alter: (parts: CoordinatorComponents) => void;
}

/** The real components of one coordinator process. */
export interface CoordinatorComponents {
  readonly nodeId: NodeId;
  readonly kernel: CoordinatorKernel;
  readonly replication: Replication;
  readonly workers: Workers;
  readonly catchUp: CatchUp;
  readonly history: History;
  readonly events: EventLog;
  /** Set if the coordinator runs all features. */
  readonly api?: ApiServer;
}

const CLUSTER_ID = 'simulated';
const FEATURE_LEVEL = MAX_FEATURE_LEVEL;
const TRIM_INTERVAL_MS = 1_000;
const CHUNK_MS = 1;

/** How long the coordinator works on a request whose caller has set no deadline. */
const PATIENCE_MS = 2_900;

/** One coordinator machine and its process: the product's real code on a simulated disk, clock and network. */
export class SimulatedCoordinator {
  process: SimulatedProcess | undefined;
  parts: CoordinatorComponents | undefined;
  incarnation = 0;
  /** True once the replica is running. Before that, the process is loading its checkpoint and replaying the log. */
  started = false;

  constructor(
    readonly nodeId: NodeId,
    readonly members: readonly NodeId[],
    readonly clock: MachineClock,
    readonly disk: CoordinatorDisk,
    private readonly plan: Pick<
      SchedulerPlan,
      'keptSlots' | 'keptEvents' | 'manyWorkers' | 'hasAllFeatures' | 'hasSecretsKeys' | 'stateLimits'
    >,
    private readonly modules: CoordinatorModules,
  ) {}

  get alive(): boolean {
    return this.process?.alive === true;
  }

  get running(): boolean {
    return this.process?.running === true;
  }

  get serving(): boolean {
    return this.alive && this.parts?.replication.host.serving === true;
  }

  get appliedSlot(): number {
    return this.alive ? (this.parts?.replication.state.appliedSlot ?? 0) : 0;
  }

  /** Looks up a job in the current state, or in the history if the job has finished. */
  job(jobId: JobId): JobRecord | undefined {
    return this.machine?.job(jobId) ?? this.parts?.history.find(jobId);
  }

  get machine(): CheckedJobsStateMachine | undefined {
    return this.alive ? (this.parts?.replication.state.machine as CheckedJobsStateMachine | undefined) : undefined;
  }

  start(): void {
    if (this.alive) return;
    const process = new SimulatedProcess(this.nodeId, this.clock, this.modules.time);
    this.process = process;
    this.started = false;
    void this.boot(process);
  }

  /** Kills the process, as SIGKILL does. If `machineIsUp` is false, peers don't see its connections close. */
  crash(machineIsUp = true): void {
    const { process, parts } = this;
    if (process === undefined || !process.alive) return;
    process.kill();
    this.disk.crash();
    this.modules.streams.processDied(process, machineIsUp);
    // The killed process can no longer affect the simulation. These calls only clean up its pending work.
    parts?.kernel.stopLeaderTasks();
    parts?.replication.host.stop();
    this.parts = undefined;
  }

  receive(message: Message): void {
    this.process?.enter(() => this.parts?.replication.host.receive(message));
  }

  peerDisconnected(peer: NodeId): void {
    this.process?.enter(() => this.parts?.replication.host.peerDisconnected(peer));
  }

  private async boot(process: SimulatedProcess): Promise<void> {
    try {
      await this.bootUp(process);
    } catch (error) {
      // Ignore errors from startup work that was still running when the process was killed.
      if (process.alive) throw error;
    }
  }

  private async bootUp(process: SimulatedProcess): Promise<void> {
    const { disk, modules, nodeId } = this;
    const members = this.members.map((id) => ({ id, address: '' }));
    const failing = { flush: false };
    const onFatal = (): void => {
      failing.flush = true;
      this.die(process, 'a flush failed', true);
    };
    const identity = { formatVersion: 1, clusterId: CLUSTER_ID, groupId: 0, nodeId, storageId: `disk-${nodeId}` };
    const log = await disk.openLog(process, () => ({ ...identity, initialMembers: members }), onFatal);
    if (!process.alive) return;
    this.incarnation = log.incarnation;
    const checkpoint = disk.openCheckpoint(process, onFatal);
    const die = (reason: string): void => this.die(process, reason, failing.flush);
    const roster = new Roster(nodeId, membersOf(log.identity));
    const parts = this.build(process, { log, checkpoint, roster, die });
    const { kernel } = parts;
    modules.alter(parts);
    this.parts = parts;
    modules.observer.booted(this);
    const recovered = await kernel.load();
    if (!process.alive) return;
    modules.streams.listen(nodeId, { process, accept: (method, end) => this.accept(process, parts, method, end) });
    process.enter(() => {
      this.started = true;
      kernel.start(recovered);
    });
    this.trim(process, kernel.replication);
  }

  private build(
    process: SimulatedProcess,
    given: Pick<KernelOptions['storage'], 'log' | 'checkpoint' | 'roster'> & Pick<KernelOptions, 'die'>,
  ): CoordinatorComponents {
    const { disk, modules, nodeId } = this;
    const { log, checkpoint, roster, die } = given;
    const { streams } = modules;
    const logger = failingOnDegradation(modules.logger, (reason) => this.die(process, reason, false));
    const { clock } = process;
    const limits = { maxRecords: 1_000_000, keptForMs: 1e12 };
    const history = new History(disk.history, { clock, timers: process, logger, groupId: 0, limits });
    const snapshots = new SimulatedSnapshots(disk.snapshots, checkpoint, CLUSTER_ID);
    const caller = { machine: nodeId, process, streams };
    const kernel = new CoordinatorKernel({
      storage: { log, checkpoint, history, snapshots, roster },
      featureLevel: FEATURE_LEVEL,
      stateLimits: this.plan.stateLimits,
      diskLevel: () => disk.level,
      memory: modules.memory,
      die,
      clock,
      timers: process,
      random: modules.random,
      logger,
      transport: {
        send: (message) => {
          if (process.alive) modules.send(nodeId, message);
        },
        openForward: (leader) => new ClientCall(caller, leader, 'forward', METHODS.forward),
        fetchSnapshot: (peer, request, signal) =>
          serverStreamCall(caller, peer, 'fetchSnapshot', METHODS.fetchSnapshot, request, signal),
        fetchHistory: (peer, request) => serverStreamCall(caller, peer, 'fetchHistory', METHODS.fetchHistory, request),
      },
    });
    const { replication, catchUp, findJob } = kernel;
    this.observe(process, replication);
    this.observeSnapshots(catchUp);
    modules.observer.created(kernel, process);

    if (this.plan.hasAllFeatures) {
      const keyring = this.plan.hasSecretsKeys && keyringOf(this.members.indexOf(nodeId));
      const api = new ApiServer(kernel, process, modules.holdTime, keyring);
      return { nodeId, kernel, replication, workers: api.workers, catchUp, history, events: api.events, api };
    }

    // Keep these components in this order. It determines the order of their listeners and timers, so changing it would
    // change the simulation that each seed produces.
    const propose = proposeForCallers(kernel.propose, kernel.view);
    const workers = workersFeature(kernel, { propose, manyWorkers: this.plan.manyWorkers });
    const placement = placementFeature(kernel, { workers: workers.exports });
    const jobs = jobsFeature(kernel, {
      propose,
      findJob,
      finishedJobs: history,
      workers: workers.exports,
      transport: { jobClient: () => undefined },
      failed: () => undefined,
    });
    const schedules = schedulesFeature(kernel, { propose, findJob, finishedJobs: kernel.history });
    const events = eventsFeature(kernel, { findJob, keptEvents: this.plan.keptEvents });
    kernel.install([workers, placement, jobs, schedules, events]);
    return { nodeId, kernel, replication, workers: workers.exports, catchUp, history, events: events.exports.log };
  }

  /**
   * Deletes old log entries more often than production does. That way, a lagging member needs a snapshot even in a
   * short simulation.
   */
  private trim(process: SimulatedProcess, { host }: Replication): void {
    process.every(TRIM_INTERVAL_MS, () => {
      const imageSlot = host.status()?.imageSlot ?? 0;
      const through = imageSlot - this.plan.keptSlots;
      if (through > 0) host.trim(through);
    });
  }

  private observe(process: SimulatedProcess, replication: Replication): void {
    const { observer } = this.modules;
    const { host, board, state } = replication;
    const read = host.read.bind(host);
    host.read = () => {
      const led = host.serving;
      const answer = read();
      answer.catch(() => {
        if (led && process.alive) observer.readRefused(this);
      });
      return answer;
    };
    const measurementOf = measureEntries(state.machine as CheckedJobsStateMachine);
    state.onApplied((applied, envelopes) => {
      if (process.alive) observer.applied(this, envelopes, measurementOf(applied));
    });
    state.onReplaced((slot) => {
      if (process.alive) observer.restored(this, slot);
    });
    let served = ZERO_BALLOT;
    board.onChange(({ serving, ballot }) => {
      if (!process.alive || !serving || equalBallots(served, ballot)) return;
      served = ballot;
      observer.serving(this, ballot);
    });
  }

  private observeSnapshots({ fetcher }: CatchUp): void {
    const { observer } = this.modules;
    const fetch = fetcher.fetch.bind(fetcher);
    fetcher.fetch = (peer, aboveSlot) => {
      observer.event('snapshotFetched');
      fetch(peer, aboveSlot);
    };
    const install = fetcher.install.bind(fetcher);
    fetcher.install = (slot) => {
      observer.event('snapshotInstalled');
      install(slot);
    };
  }

  private die(process: SimulatedProcess, reason: string, expected: boolean): void {
    if (!process.alive) return;
    this.crash();
    this.modules.observer.died(this, reason, expected);
  }

  private accept(process: SimulatedProcess, parts: CoordinatorComponents, method: string, end: CallEnd): void {
    const { replication, api } = parts;
    const head = decodeHead(method);
    if (api !== undefined && head !== undefined) return api.answer(head, end);
    switch (method) {
      case 'session':
        return this.session(parts, end);
      case 'heartbeat':
        return heartbeats(parts, end);
      case 'forward':
        return this.forward(parts, end);
      case 'fetchSnapshot':
        return answerStream(process, end, METHODS.fetchSnapshot, (request) =>
          parts.catchUp.server.serve(request.nodeId, request),
        );
      case 'fetchHistory':
        return answerStream(process, end, METHODS.fetchHistory, (request) => parts.catchUp.serveHistory(request));
      case 'guardEnded':
        return unary(end, METHODS.guardEnded, async ({ workerId, incarnation }) => {
          const worker = heartbeatFromWire({ workerId, incarnation, sequence: '0' });
          const body = { workerId: worker.workerId, incarnation: worker.incarnation, cause: 'guardEnded' } as const;
          await this.propose(parts, { type: 'closeWorker', ...body });
          return {};
        });
      case 'submit':
        return unary(end, METHODS.submit, async (request) => {
          const options = { sheddable: true, timeoutMs: PATIENCE_MS };
          const reply = expectNotRefused(await replication.propose(submitJobsFromWire(request), options));
          if (reply.type !== 'jobsSubmitted') throw new TypeError(reply.type);
          return { jobIds: [...reply.jobIds], replayed: reply.replayed };
        });
      case 'getJob':
        return unary(end, METHODS.getJob, async (request) => {
          const jobId = jobIdFromWire(request);
          await replication.reads.pass(PATIENCE_MS);
          const job = await parts.catchUp.findJob(jobId);
          if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
          return { job: jobToWire(job) };
        });
      case 'signalJob':
        return answerSignal(end, {
          kernel: parts.kernel,
          propose: (command) => this.propose(parts, command),
          readPoint: () => replication.reads.pass(PATIENCE_MS),
        });
      case 'triggerWithInputs':
        return answerTrigger(end, {
          view: replication.state.view,
          wallMs: () => process.clock.wallMs(),
          readPoint: () => replication.reads.pass(PATIENCE_MS),
          propose: (command) => this.propose(parts, command),
        });
      case 'watchEvents':
        return answerStream(process, end, METHODS.watchEvents, (request) => watched(parts, request, end));
      default:
        if (administer(method, end, { propose: (it) => this.propose(parts, it), findJob: parts.catchUp.findJob }))
          return;
        throw new Error(`no method ${method} in ${process.name}`);
    }
  }

  private propose({ replication }: CoordinatorComponents, command: Command): Promise<CommandReply> {
    return replication.propose(command, { sheddable: false, timeoutMs: PATIENCE_MS });
  }

  /** Serves an agent session one message at a time, as the coordinator's real handler does. */
  private session({ kernel, replication, workers }: CoordinatorComponents, end: CallEnd): void {
    const session = new AgentSession(
      {
        unsent: 0,
        write: (response) => {
          end.send(METHODS.session.responseSerialize(response));
          return true;
        },
        end: () => end.close(),
        fail: (error) => end.close(statusOf(error)),
      },
      {
        coordinatorId: this.nodeId,
        clusterId: CLUSTER_ID,
        base: 0,
        view: replication.state.view,
        logger: this.modules.logger,
        component: kernel.component,
        time: kernel,
        propose: (command, timeoutMs) => replication.propose(command, { sheddable: false, timeoutMs }),
        readPoint: () => replication.reads.pass(PATIENCE_MS),
        foundOutdated: (workerId, found) => {
          throw new Error(`${workerId} has served a later cluster (${found}), and there is none`);
        },
        opened: (opened) => workers.sessions.opened(opened),
      },
    );
    let turn = Promise.resolve();
    const over = (): void => workers.sessions.closed(session);
    end.listener = {
      data: (bytes) => {
        const request = METHODS.session.requestDeserialize(Buffer.from(bytes));
        turn = turn
          .then(() => session.receive(request))
          .catch((error: unknown) => {
            session.end(error);
            over();
          });
      },
      closed: over,
    };
  }

  private forward({ replication, workers }: CoordinatorComponents, end: CallEnd): void {
    const modules = forwardingOf(replication, workers, () => undefined);
    end.listener = {
      data: (bytes) => {
        const request = METHODS.forward.requestDeserialize(Buffer.from(bytes));
        void answerForwarded(modules, request).then((response) =>
          end.send(METHODS.forward.responseSerialize(response)),
        );
      },
      closed: () => undefined,
    };
  }
}

/** Every member has both keys, as in the middle of a rotation, and every other member encrypts with the second. */
function keyringOf(memberIndex: number): Keyring {
  const keys = parseKeys(`${'a'.repeat(64)}\n${'b'.repeat(64)}`);
  return new Keyring(() => (memberIndex % 2 === 0 ? keys : keys.toReversed()));
}

function heartbeats({ workers }: CoordinatorComponents, end: CallEnd): void {
  end.listener = {
    data: (bytes) => {
      const mark = heartbeatFromWire(METHODS.heartbeat.requestDeserialize(Buffer.from(bytes)));
      workers.heartbeats.received(mark, (heard, ballot) => {
        const sequence = String(heard.sequence);
        const response = { sequence, leader: ballotToWire(ballot), wantedIntervalMs: workers.pace.intervalMs };
        end.send(METHODS.heartbeat.responseSerialize(response));
      });
    },
    closed: () => undefined,
  };
}

/**
 * Simulates the WatchEvents RPC. As in the real handler, a request without a cursor gets only events that come after
 * all writes acknowledged so far.
 */
async function* watched({ replication, events }: CoordinatorComponents, request: WireWatchEventsRequest, end: CallEnd) {
  const query = watchEventsFromWire(request);
  await replication.reads.pass(PATIENCE_MS);
  const over = new AbortController();
  end.listener = { data: () => undefined, closed: () => over.abort() };
  yield* new EventWatch(events, () => Promise.resolve(undefined)).watch(query, over.signal);
}

function answerStream<Request, ResponseInput>(
  process: SimulatedProcess,
  end: CallEnd,
  codec: Pick<MethodCodec<Request, unknown, unknown, ResponseInput>, 'requestDeserialize' | 'responseSerialize'>,
  answer: (request: Request) => AsyncIterable<ResponseInput>,
): void {
  const run = async (request: Request): Promise<void> => {
    try {
      for await (const response of answer(request)) {
        if (!end.open || !process.alive) return;
        end.send(codec.responseSerialize(response));
        // Pause between messages, so that a transfer can break between any two of them.
        await new Promise<void>((resolve) => process.after(CHUNK_MS, () => resolve()));
      }
      end.close();
    } catch (error) {
      end.close(statusOf(error));
    }
  };
  end.listener = {
    data: (bytes) => void run(codec.requestDeserialize(Buffer.from(bytes))),
    closed: () => undefined,
  };
}
