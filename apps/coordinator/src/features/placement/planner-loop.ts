import type { Clock, Timers } from '@synod/base';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import type { Planner } from '@synod/scheduling';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { LostDeclarer, WorkerEvictor, WorkerLiveness } from '../workers/index.js';

export interface PlannerLoopModules {
  readonly planner: Planner;
  readonly liveness: WorkerLiveness;
  readonly declarer: LostDeclarer;
  readonly evictor: Pick<WorkerEvictor, 'check'>;
  readonly view: JobsView;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** Told of each pass: how many assignments it made, and how long it took. */
  readonly planned?: (assignments: number, durationMs: number) => void;
  /** Proposes in the present leadership only: a plan is of no use to another leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** Assignments of one pass, at most: bounds the time of a pass and the size of its command. */
const MAX_ASSIGNMENTS_PER_PASS = 1_000;
/** A pass ends after so long, or a collection of garbage later: the rest is for the next, behind what else the leader has to do. */
const MAX_PASS_MS = 2;
/** Passes whose commands are not yet applied, at most. */
const MAX_PASSES_IN_FLIGHT = 4;
/** How often the leader looks for lost workers, and plans even if nothing woke it. */
const CHECK_INTERVAL_MS = 200;

/** What only the leader does: plans when something changed, and looks for what was unheard too long or drains for too long. */
export class PlannerLoop implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly planning: LeaderLoop;
  private readonly monitoring: LeaderLoop;
  private inFlight = 0;

  constructor(private readonly modules: PlannerLoopModules) {
    this.planning = new LeaderLoop(() => this.plan(), modules);
    this.monitoring = new LeaderLoop(() => this.checkWorkers(), modules);
    this.loops = [this.planning, this.monitoring];
  }

  /** Passes whose command is neither applied nor refused. */
  get passesInFlight(): number {
    return this.inFlight;
  }

  onLeadershipGained(): void {
    this.inFlight = 0;
    this.modules.planner.reset();
    this.modules.liveness.reset();
  }

  onLeadershipLost(): void {
    this.modules.planner.reset();
  }

  /** Something changed that may let a job start. Cheap; the pass itself comes once for many wakes. */
  wake(): void {
    if (this.planning.leading && this.modules.view.readyCount() > 0) this.planning.wake();
  }

  private plan(): number {
    const { planner, view, liveness, clock } = this.modules;
    if (this.inFlight >= MAX_PASSES_IN_FLIGHT || view.readyCount() === 0) return Infinity;
    const startedMs = clock.monotonicMs();
    let isOutOfTime = false;
    const assignments = planner.plan(
      view,
      (workerId) => liveness.eligible(workerId, view.worker(workerId)?.incarnation ?? 0),
      MAX_ASSIGNMENTS_PER_PASS,
      () => !(isOutOfTime = clock.monotonicMs() >= startedMs + MAX_PASS_MS),
    );
    this.modules.planned?.(assignments.length, clock.monotonicMs() - startedMs);
    if (assignments.length === 0) return Infinity;
    const stillLeading = this.planning.stillLeading();
    this.inFlight += 1;
    const settle = (): void => {
      if (!stillLeading()) return;
      this.inFlight -= 1;
      planner.settled(assignments);
      this.wake();
    };
    this.modules.propose({ type: 'assignJobs', assignments }).then(settle, settle);
    return isOutOfTime || assignments.length === MAX_ASSIGNMENTS_PER_PASS ? 0 : Infinity;
  }

  private checkWorkers(): number {
    const { liveness, declarer, evictor, view } = this.modules;
    liveness.tick(view);
    evictor.check();
    void declarer.check(this.monitoring.stillLeading());
    this.wake();
    return CHECK_INTERVAL_MS;
  }
}
