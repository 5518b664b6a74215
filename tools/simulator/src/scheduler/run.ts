import type { Logger } from '@synod/base';
import type { Message, NodeId } from '@synod/consensus';
import { decodePaxosMessage, encodePaxosMessage } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import { PERFECT_LINK, SeededRandom, SimulatedNetwork, VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import { Guard } from '@synod/worker-agent';
import type { GuardModules } from '@synod/worker-agent';
import { Counts } from '../common/counts.js';
import { expectThat, Violation } from '../common/violation.js';
import type { Failure, RunReport } from '../common/world.js';
import { SchedulerChecker } from './checker.js';
import { SchedulerClients } from './clients/clients.js';
import { SimulatedCoordinator } from './cluster/coordinator.js';
import type { CoordinatorObserver, CoordinatorComponents } from './cluster/coordinator.js';
import { HandlerMachine } from './durable/handler-machine.js';
import { SchedulerFaults } from './faults/faults.js';
import { Links } from './cluster/links.js';
import { CoordinatorDisk } from './cluster/memory-log.js';
import type { SchedulerPlan } from './plan.js';
import { MachineClock, SimulatedProcess } from './cluster/process.js';
import { watchRealWork } from './cluster/real-work-watch.js';
import { Streams } from './cluster/streams.js';
import { Watchers } from './clients/watchers.js';
import { WorkerMachine } from './workers/worker-machine.js';
import type { CreateWorkload, Workload } from './workload.js';

/** Hooks with which tests insert broken components, to check that the simulator detects them. */
export interface SchedulerModules {
  readonly alterCoordinator?: (parts: CoordinatorComponents) => void;
  readonly createGuard?: (options: ConstructorParameters<typeof Guard>[0], modules: GuardModules) => Guard;
  /** Fails the run if the simulated code starts real work unannounced. This slows the run down. */
  readonly watchesRealWork?: boolean;
}

/**
 * After the last fault is repaired, all jobs must finish and all replicas converge within this time. The limit is
 * extended as long as the number of unfinished jobs keeps falling.
 */
const HEALING_LIMIT_MS = 60_000;
/** The delay before a simulated supervisor restarts a coordinator that exited. */
const RESTART_MS = 400;
/**
 * The simulator checks the invariants of the whole state once per this many log slots. Simulations with more than
 * `USUAL_JOBS` jobs check less often.
 */
const INVARIANTS_EACH_SLOTS = 64;
const USUAL_JOBS = 500;
/** The shortest period without a leader that counts as an outage of the cluster. */
const OUTAGE_MS = 1_000;
const SAMPLE_MS = 100;
const SETTLING_ROUNDS = 50;
const AMPLE_MEMORY = { memoryBytes: 16 * 2 ** 30, heapLimitBytes: 4 * 2 ** 30 };
const COORDINATORS_SALT = 0xc00d;
const HANDLERS_SALT = 0x4a9d;

const { requestSerialize, requestDeserialize } = services.PaxosService.service.Exchange;

const quiet: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => quiet,
};

/** Lets pending promises and immediates run, so that they finish before the next simulated event. */
function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}

/** One simulated run of the whole scheduler, fully determined by its plan. */
export class SchedulerRun {
  readonly time = new VirtualClock();
  readonly events = new Counts();
  readonly struck = new Counts();
  readonly checker: SchedulerChecker;
  readonly coordinators: readonly SimulatedCoordinator[];
  readonly workers: readonly WorkerMachine[];
  private readonly handlerWorkers: readonly HandlerMachine[];
  private readonly workersById: ReadonlyMap<string, WorkerMachine>;
  readonly clients: SchedulerClients;
  private readonly links: Links<Message>;
  private readonly streams: Streams;
  private readonly faults: SchedulerFaults;
  private readonly watchers: Watchers;
  private readonly random: SeededRandom;
  private readonly workload: Workload | undefined;
  private failure: Failure | undefined;
  /** Real work, such as on Node's thread pool, during which the simulated time stands still. */
  private readonly realWork = new Set<Promise<void>>();
  private healedAfterMs = 0;
  private leaderlessSinceMs: number | undefined;

  constructor(
    readonly plan: SchedulerPlan,
    private readonly modules: SchedulerModules,
    createWorkload?: CreateWorkload,
  ) {
    this.random = new SeededRandom(plan.seed).fork();
    const { time, random } = this;
    const event = (name: string, count?: number): void => this.events.add(name, count);
    this.checker = new SchedulerChecker({
      stateLimits: plan.stateLimits,
      hasAllFeatures: plan.hasAllFeatures,
      nowMs: () => time.nowMs,
      guardResumedAtMs: (workerId) => this.worker(workerId)?.guardResumedAtMs ?? 0,
      capacity: (workerId) => this.worker(workerId)?.facts.capacity ?? 0,
      isFrozen: (workerId) => this.worker(workerId)?.table.frozen ?? false,
      event,
    });
    const { log } = this.checker;
    this.workload = createWorkload?.({ plan, models: log.models, event });
    log.add({ learn: (entry) => this.watchers.learn(entry) }, ...(this.workload?.checkers ?? []));
    this.links = new Links(
      new SimulatedNetwork<Message>(
        {
          timers: time,
          nowMs: () => time.nowMs,
          random: random.fork(),
          codec: {
            encode: (message) => requestSerialize({ messages: [encodePaxosMessage(message)] }),
            decode: (bytes) => {
              const [wire] = requestDeserialize(Buffer.from(bytes)).messages;
              if (wire === undefined) throw new Violation('what is sent arrives whole', 'an empty request');
              return decodePaxosMessage(wire);
            },
          },
          deliver: (_from, to, message) => this.coordinator(to)?.receive(message),
        },
        plan.link,
      ),
    );
    this.streams = new Streams({ time, random: random.fork(), links: this.links, delays: plan.stream });
    const ids = plan.coordinators.map((_, index) => `c${index + 1}`);
    this.coordinators = ids.map((nodeId, index) => this.createCoordinator(nodeId, index, ids));
    this.workers = plan.workers.map((_, index) => this.createWorker(index, ids, event));
    this.workersById = new Map(this.workers.map((worker) => [worker.workerId, worker]));
    this.handlerWorkers = this.createHandlerWorkers(ids);
    this.clients = new SchedulerClients({
      workload: this.workload,
      plan,
      time,
      random: random.fork(),
      streams: this.streams,
      checker: this.checker,
      coordinators: ids,
      event,
      failed: (error) => this.fail(error),
    });
    const machine = 'clients';
    const watching = new SimulatedProcess(machine, new MachineClock(time, 1, 0), time);
    this.watchers = new Watchers({
      caller: { machine, process: watching, streams: this.streams },
      coordinators: ids,
      isDeleted: (jobId) => this.checker.deletedJobIds.has(jobId),
      event,
      wait: (delayMs) => new Promise((resolve) => watching.after(delayMs, resolve)),
      go: (work) => void work.catch((error: unknown) => this.fail(error)),
    });
    this.faults = new SchedulerFaults({
      plan,
      time,
      coordinators: this.coordinators,
      workers: this.workers,
      handlerWorkers: this.handlerWorkers,
      links: this.links,
      struck: this.struck,
      crash: (node) => this.crash(node),
    });
  }

  async execute(): Promise<RunReport> {
    // An unhandled rejection would crash a real coordinator, so here it fails the run.
    const unhandled = (error: unknown): void => this.fail(error);
    process.on('unhandledRejection', unhandled);
    const isTimeHeld = () => this.realWork.size > 0;
    const stopWatching = this.modules.watchesRealWork ? watchRealWork(isTimeHeld, unhandled) : undefined;
    try {
      await this.runThrough();
    } catch (error) {
      this.fail(error);
    } finally {
      await settled();
      stopWatching?.();
      process.off('unhandledRejection', unhandled);
    }
    return this.report();
  }

  private async runThrough(): Promise<void> {
    for (const node of this.coordinators) node.start();
    for (const worker of this.workers) worker.startAgent();
    for (const worker of this.handlerWorkers) worker.start();
    this.time.every(SAMPLE_MS, () => this.sample());
    this.clients.start();
    this.watchers.start();
    this.faults.start();
    this.restartAgents();
    await this.pass(() => false, this.plan.faultPhaseMs);
    if (this.plan.skipsHealing === true) return;
    this.countNoise();
    this.clients.stop();
    this.heal();
    const healedAtMs = this.time.nowMs;
    const converged = await this.converge();
    this.healedAfterMs = this.time.nowMs - healedAtMs;
    expectThat(converged, 'after the last repair every job ends', () => this.describe());
    this.checkEnd();
  }

  private restartAgents(): void {
    const { rollingRestart: plan } = this.plan;
    if (plan === undefined) return;
    const { onStop, fromMs, everyMs, stopTimeoutMs, downMs } = plan;
    this.workers.forEach((worker, index) => {
      this.time.after(fromMs + index * everyMs, () => {
        worker.restartAgent(onStop, stopTimeoutMs, downMs).then(
          () => this.events.add('agentRestartedInOrder'),
          (error: unknown) => this.fail(error),
        );
      });
    });
  }

  private countNoise(): void {
    const { dropped, duplicated, reordered, replayed } = this.links.counts;
    const { coordinators, workers } = this.plan;
    const drifting = [...coordinators, ...workers.map(({ clock }) => clock)].filter(({ rate }) => rate !== 1);
    this.struck.add('loss', dropped);
    this.struck.add('duplication', duplicated);
    this.struck.add('reordering', reordered);
    this.struck.add('replay', replayed);
    this.struck.add('clockRate', drifting.length);
  }

  /** Runs events until the condition holds. Returns false if it still doesn't hold after `limitMs`. */
  private async pass(condition: () => boolean, limitMs: number): Promise<boolean> {
    let late = false;
    const cancel = this.time.after(limitMs, () => (late = true));
    await settled();
    while (!late && this.failure === undefined) {
      if (condition()) {
        cancel();
        return true;
      }
      this.time.step();
      await settled();
      while (this.realWork.size > 0) await this.finishRealWork();
    }
    return condition();
  }

  private holdTime(): () => void {
    let release = (): void => undefined;
    this.realWork.add(new Promise((resolve) => (release = resolve)));
    return release;
  }

  private async finishRealWork(): Promise<void> {
    for (const work of this.realWork) await work;
    this.realWork.clear();
    // Other computations have gone on meanwhile, for a number of turns that no seed decides. Let them all finish.
    for (let round = 0; round < SETTLING_ROUNDS; round += 1) await settled();
  }

  /**
   * Waits until all jobs have finished and all replicas agree. A slow queue may need minutes, so the wait ends in
   * failure only when the number of unfinished jobs stops falling.
   */
  private async converge(): Promise<boolean> {
    for (let open = Number.POSITIVE_INFINITY; this.checker.jobs.unfinished.size < open;) {
      open = this.checker.jobs.unfinished.size;
      if (await this.pass(() => this.isConverged(), HEALING_LIMIT_MS)) return true;
    }
    return false;
  }

  private heal(): void {
    this.faults.heal();
    this.links.network.setFaults(PERFECT_LINK);
    for (const node of this.coordinators) node.start();
    for (const worker of this.workers) worker.startAgent();
  }

  private isConverged(): boolean {
    if (!this.clients.areQuiet || !this.watchers.caughtUp) return false;
    const { highestSlot, processes, jobs } = this.checker;
    if (this.clients.unanswered > 0 || processes.live.size > 0) return false;
    if (jobs.unfinished.size > (this.workload?.abandonedJobs ?? 0)) return false;
    if (!this.coordinators.every(({ appliedSlot }) => appliedSlot === highestSlot)) return false;
    if (this.coordinators.filter(({ serving }) => serving).length !== 1) return false;
    return [...this.workers, ...this.handlerWorkers].every(({ unsettled }) => unsettled === 0);
  }

  private checkEnd(): void {
    const { checker, clients } = this;
    for (const jobId of clients.acknowledged) {
      const state = checker.stateOf(jobId);
      const ended = state !== undefined && FINAL_JOB_STATES.has(state);
      expectThat(ended, 'no acknowledged job is lost', () => `${jobId} is ${state}`);
      for (const node of this.coordinators) {
        const seen = node.job(jobId)?.state;
        const at = (): string => `${jobId} is ${seen} at ${node.nodeId}`;
        if (checker.deletedJobIds.has(jobId)) expectThat(seen === undefined, 'a deleted job stays deleted', at);
        else expectThat(seen === state, 'no acknowledged job is lost', at);
      }
    }
    for (const { nodeId, machine, parts } of this.coordinators) {
      const { degraded = [], lostJobRecords = 0 } = parts?.kernel.status() ?? {};
      expectThat(degraded.length === 0, 'no component is degraded', () => `${nodeId}: ${JSON.stringify(degraded)}`);
      expectThat(lostJobRecords === 0, 'the history loses no job', () => `${nodeId} lost ${lostJobRecords}`);
      machine?.checkInvariants();
      const fresh = machine?.recomputeStateHash() === machine?.stateHash();
      expectThat(fresh, 'the state hash is of the state', () => nodeId);
    }
    if (this.workload !== undefined) return;
    expectThat(this.events.of('nominalTimeDecided') > 0, 'schedules fire', () => 'none did');
    expectThat(clients.acknowledged.size > 0, 'a run acknowledges jobs', () => 'none');
  }

  private sample(): void {
    const now = this.time.nowMs;
    if (this.coordinators.some((node) => node.serving && node.running)) {
      const sinceMs = this.leaderlessSinceMs;
      this.leaderlessSinceMs = undefined;
      if (sinceMs === undefined || now - sinceMs < OUTAGE_MS) return;
      this.events.add('controlPlaneOutage');
      for (const { table } of this.workers) {
        const survived = table.live.filter(({ startedAtMs }) => startedAtMs < sinceMs);
        this.events.add('attemptSurvivedOutage', survived.length);
      }
    } else this.leaderlessSinceMs ??= now;
  }

  private createCoordinator(nodeId: NodeId, index: number, ids: readonly NodeId[]): SimulatedCoordinator {
    const { time, random, plan } = this;
    const { rate, wallOffsetMs } = plan.coordinators[index] ?? { rate: 1, wallOffsetMs: 0 };
    const disk = new CoordinatorDisk(time, random.fork());
    disk.maxFlushMs = plan.maxFlushMs;
    return new SimulatedCoordinator(nodeId, ids, new MachineClock(time, rate, wallOffsetMs), disk, plan, {
      time,
      random: new SeededRandom((plan.seed ^ COORDINATORS_SALT) + index),
      memory: plan.memories?.[index] ?? AMPLE_MEMORY,
      logger: quiet,
      streams: this.streams,
      observer: this.observer(),
      send: (from, message) => {
        const bytes = this.links.network.send(from, message.header.to, message);
        this.checker.digest.number(bytes.length).number(time.nowMs * 1_000);
      },
      holdTime: () => this.holdTime(),
      alter: this.modules.alterCoordinator ?? (() => undefined),
    });
  }

  private observer(): CoordinatorObserver {
    const { checker, events, time, plan } = this;
    const invariantsEachSlots = INVARIANTS_EACH_SLOTS * Math.ceil(plan.jobs / USUAL_JOBS);
    return {
      event: (name) => events.add(name),
      created: (kernel, process) =>
        this.workload?.coordinatorCreated?.({ kernel, process, checked: (check) => this.checked(check) }),
      booted: ({ nodeId }) => checker.started(nodeId, 0),
      restored: ({ nodeId, machine, started }, slot) => {
        if (!started) events.add('restoredFromImage');
        this.checked(() => checker.restored(nodeId, slot, machine?.stateHash() ?? ''));
      },
      applied: ({ nodeId, incarnation, machine }, envelopes, measured) => {
        if (machine === undefined) return;
        machine.checkTransitions();
        this.checked(() => {
          checker.applied({ nodeId, incarnation, view: machine, stateHash: machine.stateHash() }, envelopes, measured);
          if (measured.applied.slot % invariantsEachSlots === 0) machine.checkInvariants();
        });
      },
      serving: (_node, ballot) => checker.serving(ballot),
      readRefused: () => events.add('roundOfDeposedLeaderFailed'),
      died: (node, reason, expected) => {
        this.checked(() =>
          expectThat(expected, 'no coordinator ends itself without cause', () => `${node.nodeId}: ${reason}`),
        );
        events.add('endedItselfAfterFailedFlush');
        this.notice(node);
        time.after(RESTART_MS, () => node.start());
      },
    };
  }

  private createWorker(index: number, ids: readonly string[], event: (name: string) => void): WorkerMachine {
    const { time, random, plan, checker } = this;
    const { capacity = 1, labels = {}, features, clock = { rate: 1, wallOffsetMs: 0 } } = plan.workers[index] ?? {};
    return new WorkerMachine(
      { workerId: `w${index + 1}`, capacity, labels },
      new MachineClock(time, clock.rate, clock.wallOffsetMs),
      {
        time,
        random: random.fork(),
        logger: quiet,
        streams: this.streams,
        coordinators: ids,
        event,
        orphanGraceMs: plan.orphanGraceMs,
        features,
        variesFailures: plan.variesFailures === true,
        createGuard: this.modules.createGuard ?? ((options, modules) => new Guard(options, modules)),
        processes: {
          started: (started) =>
            this.checked(() => {
              checker.processStarted(started);
              this.workload?.processStarted?.(started);
            }),
          ended: (ended) => checker.processEnded(ended),
        },
        heard: (workerId, sentAtMs, leader) => this.checked(() => checker.heard(workerId, sentAtMs, leader)),
      },
    );
  }

  private createHandlerWorkers(coordinators: readonly string[]): HandlerMachine[] {
    const { time, streams, plan } = this;
    const durable = this.workload?.durable;
    if (durable === undefined) return [];
    const random = new SeededRandom(plan.seed ^ HANDLERS_SALT);
    const checked = (check: () => void): void => this.checked(check);
    const modules = { time, random, streams, coordinators, ...durable, checked };
    return (plan.handlerWorkers ?? []).map((workerId) => new HandlerMachine(workerId, modules));
  }

  private crash(node: SimulatedCoordinator): void {
    node.crash();
    this.notice(node);
  }

  /** Makes some of the other coordinators notice a crash as a broken connection, after a short delay. */
  private notice(lost: SimulatedCoordinator): void {
    for (const node of this.coordinators) {
      if (node === lost || !this.random.chance(this.plan.noticedRate)) continue;
      this.time.after(this.random.between(0.5, 15), () => node.peerDisconnected(lost.nodeId));
    }
  }

  private coordinator(nodeId: string): SimulatedCoordinator | undefined {
    return this.coordinators.find((node) => node.nodeId === nodeId);
  }

  private worker(workerId: string): WorkerMachine | undefined {
    return this.workersById.get(workerId);
  }

  /**
   * Runs a check, and records a failure of the run if the check throws. The error isn't rethrown, because the code
   * under test might catch and hide it.
   */
  private checked(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.fail(error);
    }
  }

  private fail(error: unknown): void {
    this.failure ??= { ...describeError(error), atMs: this.time.nowMs };
  }

  private describe(): string {
    const open = [...this.checker.jobs.unfinished];
    const some = open.slice(0, 5).map(({ jobId, state, attempt }) => `${jobId} ${state} ${attempt?.workerId ?? ''}`);
    const nodes = this.coordinators.map((it) => `${it.nodeId} ${it.appliedSlot}${it.serving ? ' serves' : ''}`);
    const machines = [...this.workers, ...this.handlerWorkers];
    const workers = machines.map(({ workerId, unsettled }) => `${workerId} holds ${unsettled}`);
    const facts = `${open.length} open (${some.join(', ')}), ${this.clients.unanswered} unanswered`;
    return `${facts}, ${this.checker.processes.live.size} live, slot ${this.checker.highestSlot}, ${nodes.join(', ')}, ${workers.join(', ')}, ${this.watchers.describe()}`;
  }

  private report(): RunReport {
    const { plan, checker, clients, time } = this;
    return {
      world: plan.world,
      seed: plan.seed,
      size: plan.coordinators.length,
      failure: this.failure,
      digest: checker.digest.value(),
      simulatedMs: time.nowMs,
      leaderChanges: checker.reigns,
      acknowledged: checker.acknowledgedCommands.size,
      proposed: checker.acknowledgedCommands.size,
      retries: clients.retries,
      readsAnswered: clients.reads,
      chosenSlots: checker.highestSlot,
      latencyHistogram: clients.latencies.toArray(),
      healedAfterMs: this.healedAfterMs,
      faults: this.struck.toRecord(),
      events: this.events.toRecord(),
    };
  }
}

function describeError(error: unknown): { readonly invariant: string; readonly detail: string } {
  if (error instanceof Violation) return { invariant: error.invariant, detail: error.detail };
  if (error instanceof Error) return { invariant: error.name, detail: error.stack ?? error.message };
  return { invariant: 'unknown', detail: String(error) };
}
