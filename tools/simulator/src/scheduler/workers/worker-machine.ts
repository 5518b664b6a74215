import {
  AgentProcess,
  AgentSessionOwner,
  AttemptSpool,
  GUARD_PROTOCOL_VERSION,
  WorkerAgent,
  attemptKey,
} from '@synod/worker-agent';
import type { AgentMessage, GuardMessage, Orphan, ReportTarget } from '@synod/worker-agent';
import type { Ballot } from '@synod/consensus';
import { ballotFromWire } from '@synod/contracts';
import type { WorkerFeature } from '@synod/jobs';
import { CoordinatorAddresses, FollowedCluster, Heartbeats, WorkerSession } from '@synod/rpc';
import type { SeededRandom } from '@synod/testkit';
import type { WireHeartbeatRequestInput, WireHeartbeatResponse } from '@synod/wire';
import { ClientCall } from '../cluster/calls.js';
import { GuardProcess } from './guard-process.js';
import type { GuardProcessModules, LocalSocket } from './guard-process.js';
import { METHODS } from '../cluster/methods.js';
import { SimulatedProcess } from '../cluster/process.js';
import type { MachineClock } from '../cluster/process.js';
import { ProcessTable } from './process-table.js';
import type { ProcessListener } from './process-table.js';
import { withVariedFailures } from './varied-failures.js';
import { SimulatedSpool, WorkerFiles } from './worker-files.js';
import { OFFERED } from '../workflows/workflow-shapes.js';
import { OLDER_WORKER } from '../parameters/parameter-model.js';

export interface WorkerModules extends Omit<GuardProcessModules, 'table' | 'files'> {
  readonly coordinators: readonly string[];
  readonly processes: ProcessListener;
  /** The features that the agent announces, in place of the usual ones. */
  readonly features: readonly WorkerFeature[] | undefined;
  /** Whether the agent's reports pass through {@link withVariedFailures}. */
  readonly variesFailures: boolean;
  /**
   * Called when `leader` has acknowledged a heartbeat. `sentAtMs` is when the heartbeat was sent, by the simulation's
   * global clock.
   */
  readonly heard: (workerId: string, sentAtMs: number, leader: Ballot) => void;
}

export interface WorkerFacts {
  readonly workerId: string;
  readonly capacity: number;
  readonly labels: Readonly<Record<string, string>>;
}

const GUARD_WELCOME_TIMEOUT_MS = 5_000;
const POLL_MS = 20;
const FEATURES = ['params', 'prefetch', 'snoozing', 'files', 'webhooks'] as const;

const VARIED_SESSION: typeof METHODS.session = {
  ...METHODS.session,
  requestSerialize: (request) => METHODS.session.requestSerialize(withVariedFailures(request)),
};

interface RunningAgent {
  readonly process: SimulatedProcess;
  readonly agent: WorkerAgent;
  readonly session: WorkerSession;
  readonly heartbeats: Heartbeats;
  socket: LocalSocket | undefined;
  /** True during the agent's graceful shutdown. The agent must not start a new guard (job supervisor process) then. */
  stopping: boolean;
}

/** What an agent does with running jobs when it is asked to stop: the values of its `--on-stop` option. */
export type AgentStop = 'drain' | 'keep';

/**
 * A worker machine with its agent, guard, job processes and disk. The agent and the guard run the product's real code.
 */
export class WorkerMachine {
  readonly files: WorkerFiles;
  readonly table: ProcessTable;
  guard: GuardProcess | undefined;
  /**
   * When the guard (the process that supervises the jobs) last resumed after being frozen. Infinity while it is frozen.
   * A frozen guard can't kill jobs, so the simulation's checks expect no kills before this time.
   */
  guardResumedAtMs = 0;
  private running: RunningAgent | undefined;
  private readonly random: SeededRandom;

  constructor(
    readonly facts: WorkerFacts,
    readonly clock: MachineClock,
    private readonly modules: WorkerModules,
  ) {
    this.files = new WorkerFiles(facts.workerId);
    this.random = modules.random.fork();
    this.table = new ProcessTable(facts.workerId, modules.time, modules.random.fork(), modules.processes);
  }

  get workerId(): string {
    return this.facts.workerId;
  }

  get agent(): SimulatedProcess | undefined {
    const process = this.running?.process;
    return process?.alive === true ? process : undefined;
  }

  get guardProcess(): SimulatedProcess | undefined {
    return this.guard?.process.alive === true ? this.guard.process : undefined;
  }

  /** The number of attempts that the agent still holds, including finished ones whose reports are unacknowledged. */
  get unsettled(): number {
    return this.running?.agent.held().length ?? 0;
  }

  startAgent(): void {
    if (this.agent !== undefined) return;
    const { time, logger, streams, coordinators } = this.modules;
    const process = new SimulatedProcess(`${this.workerId}-agent`, this.clock, time);
    this.files.incarnation = Math.max(this.clock.wallMs(), this.files.incarnation + 1);
    const worker = { workerId: this.workerId, incarnation: this.files.incarnation };
    const caller = { machine: this.workerId, process, streams };
    const addresses = new CoordinatorAddresses();
    addresses.set('options', coordinators);
    const spool = new SimulatedSpool(this.files.spooled, process, time, this.random.fork());
    const base = { clock: process.clock, timers: process, log: logger };
    const agent = new WorkerAgent(
      { workerId: this.workerId, capacity: this.facts.capacity },
      {
        ...base,
        files: this.files.attemptFiles(),
        spool: new AttemptSpool(spool, base),
        preparer: { prepare: () => Promise.resolve(undefined), removeInputs: () => Promise.resolve() },
        storer: { store: () => Promise.reject(new Error('no simulated job has outputs or a large result')) },
        guard: {
          isConnected: () => running.socket !== undefined,
          send: (message) => running.socket?.send(JSON.stringify(message)),
        },
        endOrphans: (orphans) => this.endOrphans(process, orphans),
        onDoubt: () => {
          this.modules.event('sessionRenewedInDoubt');
          session.renew();
        },
        onReports: () => session.flush(),
        onEnded: () => undefined,
      },
    );
    const heartbeats = new Heartbeats(worker, {
      ...base,
      coordinators: addresses,
      onAcknowledged: (sentAtMs) => agent.heard(sentAtMs),
      shortestLeaseMs: () => agent.shortestLeaseMs,
      onStranded: (silent, answering) => session.leave(silent, answering),
      connect: (address) => ({ heartbeat: () => this.heartbeatCall(caller, address), close: () => undefined }),
    });
    const session = new WorkerSession(
      this.workerId,
      {
        ...base,
        random: this.random.fork(),
        coordinators: addresses,
        outbox: agent.outbox,
        followed: new FollowedCluster(),
        connect: (address) => ({
          session: () =>
            new ClientCall(caller, address, 'session', this.modules.variesFailures ? VARIED_SESSION : METHODS.session),
          close: () => undefined,
        }),
      },
      new AgentSessionOwner(
        { ...worker, ...this.facts, version: 'simulated', host: this.workerId },
        {
          agent,
          heartbeats,
          log: logger,
          onWelcome: () => undefined,
          runsParts: true,
          runsHttp: true,
          features: () => this.modules.features ?? (this.workerId === OLDER_WORKER ? ['prefetch'] : FEATURES),
          host: { resources: OFFERED, gpuNames: [], canLimit: false },
          logs: { push: () => undefined, stop: () => undefined },
          onOutdated: () => this.modules.event('agentOutdated'),
        },
      ),
    );
    const running: RunningAgent = { process, agent, session, heartbeats, socket: undefined, stopping: false };
    this.running = running;
    agent.recover();
    this.obtainGuard(running, () => session.start());
  }

  /**
   * Kills the agent, as SIGKILL does. The guard (the process that supervises the jobs) sees its socket to the agent
   * close.
   */
  crashAgent(machineIsUp = true): void {
    const { running } = this;
    if (running === undefined || !running.process.alive) return;
    running.process.kill();
    this.modules.streams.processDied(running.process, machineIsUp);
    running.socket?.close();
    this.running = undefined;
  }

  /**
   * Stops the agent gracefully, as SIGTERM does, and starts a new one `downMs` later. Resolves when the new agent
   * starts.
   */
  async restartAgent(onStop: AgentStop, stopTimeoutMs: number, downMs: number): Promise<void> {
    const { running } = this;
    if (running === undefined || !running.process.alive) return;
    await this.stopInOrder(running, onStop, stopTimeoutMs);
    if (this.running === running) this.crashAgent();
    await new Promise<void>((resolve) => this.modules.time.after(downMs, () => resolve()));
    this.startAgent();
  }

  /** Stops the agent with the product's real shutdown sequence. */
  private stopInOrder(running: RunningAgent, onStop: AgentStop, stopTimeoutMs: number): Promise<void> {
    const { process, agent, session, heartbeats } = running;
    const nothing = { start: () => undefined, stop: () => Promise.resolve() };
    running.stopping = true;
    const worker = { ...this.facts, incarnation: this.files.incarnation, version: 'simulated' };
    const guard = {
      isTooOld: false,
      start: () => Promise.resolve(),
      stop: (how: 'leave' | 'retire') => this.leaveGuard(running, how),
    };
    return new AgentProcess(
      { onStop, stopTimeoutMs, worker },
      {
        agent,
        session,
        heartbeats,
        guard,
        timers: process,
        log: this.modules.logger,
        logs: { stop: () => undefined },
        pruner: nothing,
        health: nothing,
        discovery: nothing,
        close: () => Promise.resolve(),
      },
    ).stop();
  }

  /**
   * Disconnects the agent from its guard (the process that supervises the jobs). With `retire`, asks the guard to exit
   * instead. Mirrors the real agent's `GuardLink`.
   */
  private leaveGuard({ process, socket }: RunningAgent, how: 'leave' | 'retire'): Promise<void> {
    if (socket === undefined) return Promise.resolve();
    if (how === 'leave') {
      socket.close();
      return Promise.resolve();
    }
    socket.send(JSON.stringify({ type: 'retire' } satisfies AgentMessage));
    return new Promise((resolve) => {
      socket.onClose = () => resolve();
      process.after(GUARD_WELCOME_TIMEOUT_MS, () => resolve());
    });
  }

  /** Kills every process on the machine at once, without closing its network connections. */
  powerOff(): void {
    this.table.powerOff();
    this.guard?.process.kill();
    if (this.guard !== undefined) this.modules.streams.processDied(this.guard.process, false);
    this.guard = undefined;
    this.crashAgent(false);
  }

  /**
   * Connects the agent to its guard (the process that supervises the jobs), and starts a guard if none is running.
   * Calls `first` once a guard has answered with its welcome message. Mirrors the real `GuardLink`.
   */
  private obtainGuard(running: RunningAgent, first: () => void): void {
    const { process } = running;
    if (this.guardProcess === undefined) {
      process.after(this.random.between(20, 80), () => {
        if (this.guardProcess === undefined) this.startGuard();
        this.obtainGuard(running, first);
      });
      return;
    }
    const { guard } = this;
    const socket = guard?.connect(process);
    if (guard === undefined || socket === undefined) return;
    const cancel = process.after(GUARD_WELCOME_TIMEOUT_MS, () => {
      // The guard (the process that supervises the jobs) didn't respond. Assume that it is frozen, and replace it.
      this.modules.event('guardReplaced');
      guard.die();
    });
    socket.onMessage = (text) => {
      const message = JSON.parse(text) as GuardMessage;
      if (message.type === 'welcome') {
        cancel();
        running.socket = socket;
        if (message.attempts.some(({ ending }) => ending === null)) this.modules.event('agentAdoptedAttempts');
        void running.agent.guardWelcomed(message.attempts);
        first();
      } else if (message.type === 'started') running.agent.guardStarted(message.process);
      else if (message.type === 'ended') running.agent.guardEnded(message.key, message.ending);
    };
    socket.onClose = () => {
      cancel();
      const wasWelcomed = running.socket === socket;
      running.socket = undefined;
      if (running.stopping) return;
      this.obtainGuard(running, wasWelcomed ? () => undefined : first);
    };
    const { incarnation } = this.files;
    const hello = { version: GUARD_PROTOCOL_VERSION, workerId: this.workerId, incarnation, target: this.target() };
    socket.send(JSON.stringify({ type: 'hello', ...hello } satisfies AgentMessage));
  }

  private startGuard(): void {
    const process = new SimulatedProcess(`${this.workerId}-guard`, this.clock, this.modules.time);
    this.guard = new GuardProcess(process, { ...this.modules, files: this.files, table: this.table });
  }

  private target(): ReportTarget {
    const { labels, capacity } = this.facts;
    const worker = { labels, capacity, version: 'simulated', host: this.workerId };
    return { addresses: this.modules.coordinators, security: {}, worker };
  }

  /**
   * Kills the job processes that outlived their supervising guard process, and waits until they are gone. Mirrors the
   * agent's `orphans.ts`.
   */
  private async endOrphans(process: SimulatedProcess, orphans: readonly Orphan[]): Promise<void> {
    const keys = new Set(orphans.map(({ key }) => key));
    this.modules.event('orphansEndedByAgent');
    for (;;) {
      const left = this.table.live.filter(({ jobId, attempt }) => keys.has(attemptKey(jobId, attempt)));
      if (left.length === 0) return;
      for (const { pid } of left) this.table.signal(pid, 'SIGKILL');
      await new Promise<void>((resolve) => process.after(POLL_MS, () => resolve()));
    }
  }

  private heartbeatCall(caller: ConstructorParameters<typeof ClientCall>[0], address: string) {
    const call = new HeartbeatCall(caller, address);
    call.acknowledged = (sentAtMs, leader) => this.modules.heard(this.workerId, sentAtMs, leader);
    call.nowMs = () => this.modules.time.nowMs;
    return call;
  }
}

/**
 * A heartbeat stream that records when each heartbeat was sent, by the simulation's global clock. The simulation's
 * checks need that time when the heartbeat is acknowledged.
 */
class HeartbeatCall extends ClientCall<WireHeartbeatRequestInput, WireHeartbeatResponse> {
  acknowledged: (sentAtMs: number, leader: Ballot) => void = () => undefined;
  nowMs: () => number = () => 0;
  private readonly sentAtMs = new Map<number, number>();

  constructor(caller: ConstructorParameters<typeof ClientCall>[0], address: string) {
    super(caller, address, 'heartbeat', METHODS.heartbeat);
    this.on('data', ({ sequence, leader }: WireHeartbeatResponse) => {
      const sentAtMs = this.sentAtMs.get(Number(sequence));
      if (sentAtMs !== undefined && leader !== null) this.acknowledged(sentAtMs, ballotFromWire(leader));
    });
  }

  override write(request: WireHeartbeatRequestInput): boolean {
    this.sentAtMs.set(Number(request.sequence), this.nowMs());
    return super.write(request);
  }
}
