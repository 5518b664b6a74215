import { SeededRandom } from '@synod/testkit';
import type { VirtualClock } from '@synod/testkit';
import type { Counts } from '../../common/counts.js';
import type { Injection } from '../../common/world.js';
import type { SimulatedCoordinator } from '../cluster/coordinator.js';
import { isHandlerFault } from '../durable/handler-faults.js';
import type { HandlerFault } from '../durable/handler-faults.js';
import type { HandlerMachine } from '../durable/handler-machine.js';
import type { SchedulerFault } from './kinds.js';
import type { Links } from '../cluster/links.js';
import type { SchedulerPlan } from '../plan.js';
import { isSlowness, slowDown } from '../slow-cluster/slowness.js';
import type { Slowness } from '../slow-cluster/slowness.js';
import type { WorkerMachine } from '../workers/worker-machine.js';

export interface SchedulerFaultModules {
  readonly plan: SchedulerPlan;
  readonly time: VirtualClock;
  readonly coordinators: readonly SimulatedCoordinator[];
  readonly workers: readonly WorkerMachine[];
  readonly handlerWorkers: readonly HandlerMachine[];
  readonly links: Pick<Links<unknown>, 'cut'>;
  readonly struck: Counts;
  readonly crash: (node: SimulatedCoordinator) => void;
}

/**
 * The time that a worker agent needs to kill the job processes left behind when its watchdog process (the guard)
 * crashes. No new fault is injected on that machine during this time.
 */
const ORPHAN_CLEANUP_MS = 1_500;

/** How long a leader stays cut off from its peers after it resumes from a pause. */
const ISOLATED_AFTER_RESUME_MS = 400;

type Repair = () => void;

/**
 * Injects the faults that the simulation's plan lists. Each fault has its own random seed, so removing one fault from
 * the plan doesn't change what the others do.
 */
export class SchedulerFaults {
  private readonly repairs = new Set<Repair>();
  private readonly busy = new Map<string, number>();
  private healed = false;

  constructor(private readonly modules: SchedulerFaultModules) {}

  start(): void {
    for (const injection of this.modules.plan.injections) {
      this.modules.time.after(injection.atMs, () => this.strike(injection));
    }
  }

  /** Stops injecting faults, and repairs all active ones. */
  heal(): void {
    this.healed = true;
    for (const repair of [...this.repairs]) repair();
  }

  private strike({ kind, durationMs, salt }: Injection): void {
    if (this.healed) return;
    const random = new SeededRandom(salt);
    const repair = isHandlerFault(kind) ? this.strikeHandlers(kind) : this.begin(kind as SchedulerFault, random);
    if (repair === undefined) return;
    this.modules.struck.add(kind);
    const once = (): void => {
      if (this.repairs.delete(once)) repair();
    };
    this.repairs.add(once);
    this.modules.time.after(durationMs, once);
  }

  /** Injects a fault, and returns the function that repairs it. Returns undefined if there is no suitable target. */
  private begin(kind: SchedulerFault | Slowness, random: SeededRandom): Repair | undefined {
    const { coordinators, time } = this.modules;
    if (isSlowness(kind)) {
      const repairs = coordinators.map((node) => slowDown(kind, node, time, random));
      return () => repairs.forEach((repair) => repair());
    }
    const leader = coordinators.find(({ serving }) => serving);
    const some = random.pick(coordinators);
    switch (kind) {
      case 'coordinatorCrash':
        return this.crash([some]);
      case 'leaderCrash':
        return this.crash(leader === undefined ? [] : [leader]);
      case 'allCoordinatorsCrash':
        return this.crash(coordinators);
      case 'coordinatorStopped':
        return stopped(some);
      case 'leaderStopped':
        return leader && this.leaderStopped(leader, random.chance(0.5));
      case 'leaderIsolated':
        return leader && this.isolateNode(leader, random.chance(0.5));
      case 'coordinatorIsolated':
        return this.isolateNode(some, random.chance(0.5));
      case 'oneWayLink':
      case 'cloggedLink': {
        const other = random.pick(coordinators.filter((it) => it !== some));
        return this.cut([[some.nodeId, other.nodeId]], kind === 'cloggedLink');
      }
      case 'coordinatorsUnreachable':
        return this.cut(both(nodeNames(coordinators), [...this.workerNames(), 'clients']), false);
      case 'slowDisk':
      case 'hungDisk':
      case 'failedFlush':
      case 'fullDisk':
      case 'damagedImage':
      case 'wallClockJump':
        return this.degrade(kind, random.chance(0.5) ? (leader ?? some) : some, random);
      default:
        return this.strikeWorker(kind, random);
    }
  }

  private degrade(kind: SchedulerFault, node: SimulatedCoordinator, random: SeededRandom): Repair | undefined {
    const { disk, clock } = node;
    const { maxFlushMs } = this.modules.plan;
    switch (kind) {
      case 'slowDisk':
        disk.maxFlushMs = random.integer(30, 200);
        return () => (disk.maxFlushMs = maxFlushMs);
      case 'hungDisk':
        disk.hang();
        return () => disk.resume();
      case 'fullDisk':
        disk.level = random.pick(['low', 'full'] as const);
        return () => (disk.level = 'ok');
      case 'damagedImage':
        // Damage only one coordinator's checkpoint at a time. If the checkpoints of all coordinators were damaged at
        // once, the state would be lost for good.
        if (this.modules.coordinators.some((it) => !it.disk.hasIntactCheckpoint)) return undefined;
        if (!node.alive || !disk.damageCheckpoint()) return undefined;
        this.modules.crash(node);
        return () => node.start();
      case 'wallClockJump':
        clock.jumpWall(random.integer(-20_000, 20_000));
        return () => undefined;
      default:
        if (!node.alive) return undefined;
        disk.failOnce();
        return () => node.start();
    }
  }

  private strikeWorker(kind: SchedulerFault, random: SeededRandom): Repair | undefined {
    const { coordinators } = this.modules;
    const worker = this.pickWorker(random);
    if (worker === undefined) return undefined;
    const name = worker.workerId;
    const nodes = nodeNames(coordinators);
    switch (kind) {
      case 'agentCrash':
      case 'agentLostForGood':
        return this.agentCrash(worker);
      case 'agentStopped':
        return this.agentStopped(worker);
      case 'agentIsolated':
        return this.cut(both([name], nodes), random.chance(0.3));
      case 'agentOneWay':
        return this.cut(random.chance(0.5) ? pairs([name], nodes) : pairs(nodes, [name]), false);
      case 'agentLosesCoordinator':
        return this.cut(both([name], [random.pick(nodes)]), false);
      case 'guardCrash':
        return this.guardCrash(worker);
      case 'guardStopped':
        return this.guardStopped(worker);
      case 'machineCrash':
        return this.machineCrash(worker);
      default:
        return this.machineStopped(worker);
    }
  }

  /** Strikes the library worker that holds the most attempts, among those that have no fault in progress. */
  private strikeHandlers(kind: HandlerFault): Repair | undefined {
    const { handlerWorkers, coordinators } = this.modules;
    const fit = handlerWorkers.filter((worker) => worker.hasJournals && this.isFit(worker));
    const [worker] = fit.sort((left, right) => right.load - left.load);
    const process = worker?.process;
    if (worker === undefined || process === undefined) return undefined;
    const nodes = nodeNames(coordinators);
    switch (kind) {
      case 'handlersCrash':
        worker.crash();
        return this.reserve(worker, () => worker.start(), 0);
      case 'handlersLeave':
        worker.leave();
        return this.reserve(worker, () => worker.start(), 0);
      case 'handlersStopped':
        process.stop();
        return this.reserve(worker, () => process.resume(), 0);
      case 'handlersLoseAnswer':
        worker.loseNextAnswer();
        return () => undefined;
      case 'handlersIsolated':
        return this.reserve(worker, this.cut(both([worker.workerId], nodes), false), 0);
      default:
        return this.reserve(worker, this.cut(pairs(nodes, [worker.workerId]), false), 0);
    }
  }

  private isFit({ workerId }: Pick<WorkerMachine, 'workerId'>): boolean {
    return (this.busy.get(workerId) ?? 0) <= this.modules.time.nowMs;
  }

  /**
   * Picks a random worker that has no fault in progress. Two faults on one worker could kill both the agent and its
   * watchdog process (the guard). Nothing in the simulation would then be left to kill that worker's jobs.
   */
  private pickWorker(random: SeededRandom): WorkerMachine | undefined {
    const fit = this.modules.workers.filter((worker) => this.isFit(worker));
    return fit.length === 0 ? undefined : random.pick(fit);
  }

  /**
   * Protects the worker from further faults while the current fault lasts, and for `cooldownMs` after `repair` has
   * ended that fault.
   */
  private reserve(worker: Pick<WorkerMachine, 'workerId'>, repair: Repair, cooldownMs = ORPHAN_CLEANUP_MS): Repair {
    this.busy.set(worker.workerId, Number.POSITIVE_INFINITY);
    return () => {
      repair();
      this.busy.set(worker.workerId, this.modules.time.nowMs + cooldownMs);
    };
  }

  private agentCrash(worker: WorkerMachine): Repair | undefined {
    if (worker.agent === undefined) return undefined;
    worker.crashAgent();
    return this.reserve(worker, () => worker.startAgent());
  }

  private agentStopped(worker: WorkerMachine): Repair | undefined {
    const { agent } = worker;
    if (agent === undefined) return undefined;
    agent.stop();
    return this.reserve(worker, () => agent.resume());
  }

  private guardCrash(worker: WorkerMachine): Repair | undefined {
    const { guard, agent } = worker;
    if (worker.guardProcess === undefined || agent === undefined) return undefined;
    guard?.die();
    return this.reserve(worker, () => undefined);
  }

  private guardStopped(worker: WorkerMachine): Repair | undefined {
    const { guardProcess } = worker;
    if (guardProcess === undefined) return undefined;
    guardProcess.stop();
    worker.guardResumedAtMs = Number.POSITIVE_INFINITY;
    return this.reserve(worker, () => {
      worker.guardResumedAtMs = this.modules.time.nowMs;
      guardProcess.resume();
    });
  }

  private machineCrash(worker: WorkerMachine): Repair | undefined {
    worker.powerOff();
    return this.reserve(worker, () => worker.startAgent());
  }

  private machineStopped(worker: WorkerMachine): Repair | undefined {
    const { agent, guardProcess, table } = worker;
    if (agent === undefined || guardProcess === undefined) return undefined;
    agent.stop();
    guardProcess.stop();
    table.freeze();
    worker.guardResumedAtMs = Number.POSITIVE_INFINITY;
    return this.reserve(worker, () => {
      worker.guardResumedAtMs = this.modules.time.nowMs;
      guardProcess.resume();
      agent.resume();
      table.thaw();
    });
  }

  private crash(nodes: readonly SimulatedCoordinator[]): Repair | undefined {
    const victims = nodes.filter(({ alive }) => alive);
    if (victims.length === 0) return undefined;
    for (const victim of victims) this.modules.crash(victim);
    return () => {
      for (const victim of victims) victim.start();
    };
  }

  /**
   * Pauses the leader's process, so that another member takes over. On resuming, the old leader finds worker
   * heartbeats that arrived after the takeover. It must not acknowledge those heartbeats (pitfall P8 in
   * docs/internals/mutants.md).
   *
   * If `alsoCut` is true, the old leader stays cut off from its peers for a moment after resuming. It then handles
   * the heartbeats before it can learn of the new leader.
   */
  private leaderStopped(leader: SimulatedCoordinator, alsoCut: boolean): Repair | undefined {
    const resume = stopped(leader);
    if (resume === undefined || !alsoCut) return resume;
    const heal = this.isolateNode(leader, false);
    return () => {
      resume();
      this.modules.time.after(ISOLATED_AFTER_RESUME_MS, heal);
    };
  }

  /** Cuts a coordinator off from the other coordinators, and also from agents and clients if `wholly` is set. */
  private isolateNode({ nodeId }: SimulatedCoordinator, wholly: boolean): Repair {
    const others = nodeNames(this.modules.coordinators).filter((name) => name !== nodeId);
    return this.cut(both([nodeId], wholly ? [...others, ...this.workerNames(), 'clients'] : others), false);
  }

  private workerNames(): string[] {
    return [...this.modules.workers, ...this.modules.handlerWorkers].map(({ workerId }) => workerId);
  }

  private cut(links: readonly (readonly [string, string])[], clog: boolean): Repair {
    const heal = links.map(([from, to]) => this.modules.links.cut(from, to, clog));
    return () => {
      for (const one of heal) one();
    };
  }
}

function stopped(node: SimulatedCoordinator | undefined): Repair | undefined {
  const process = node?.process;
  if (process === undefined || !process.running) return undefined;
  process.stop();
  return () => process.resume();
}

function nodeNames(nodes: readonly SimulatedCoordinator[]): string[] {
  return nodes.map(({ nodeId }) => nodeId);
}

function pairs(from: readonly string[], to: readonly string[]): (readonly [string, string])[] {
  return from.flatMap((one) => to.map((other) => [one, other] as const));
}

function both(one: readonly string[], other: readonly string[]): (readonly [string, string])[] {
  return [...pairs(one, other), ...pairs(other, one)];
}
