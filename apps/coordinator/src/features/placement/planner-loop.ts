import type { Clock, Timers } from '@synod/base';
import type { AttemptReport, Command, CommandReply, JobSpec, JobsView, ProposedAssignment, Refill } from '@synod/jobs';
import type { Planner } from '@synod/scheduling';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import type { LostDeclarer, WorkerEvictor, WorkerLiveness } from '../workers/index.js';
import type { AttemptThrottle } from './attempt-throttle.js';

export interface PlannerLoopModules {
  readonly planner: Planner;
  readonly throttle: Pick<AttemptThrottle, 'allowed' | 'started'>;
  readonly liveness: WorkerLiveness;
  readonly declarer: LostDeclarer;
  readonly evictor: Pick<WorkerEvictor, 'check'>;
  readonly view: JobsView;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** Called after each run of the planner, with the number of assignments and the duration. */
  readonly planned?: (assignments: number, durationMs: number) => void;
  /**
   * Proposes a command to the log, but only while this node is the leader. The command is never forwarded to a new
   * leader, because that leader makes its own assignments.
   */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** The worker for a job that is about to be submitted. */
export interface PlannedSubmission {
  readonly assignment: ProposedAssignment;
  /** Releases the reserved capacity. Call it once, when the submission has been applied or refused. */
  readonly settle: () => void;
}

export interface PlannedRefill extends Pick<PlannedSubmission, 'settle'> {
  readonly refill: Refill;
}

/** A refill visits every end and every assignment that is in flight. With more of either, ordinary plans are cheaper. */
const MAX_IN_FLIGHT_FOR_REFILL = 256;
/** The most assignments in one run of the planner. This bounds the run's duration and the size of its command. */
const MAX_ASSIGNMENTS_PER_PASS = 1_000;
/**
 * A run of the planner also ends at this many bytes of packed jobs. Each has to be unpacked and checkpointed again, and
 * the throttle notices that only when the assignments are applied.
 */
export const MAX_PASS_BYTES = 2 * 2 ** 20;
/**
 * The time limit for one run of the planner. When the time is up, the planner yields to the event loop, and later
 * continues in a new run. A garbage collection pause can make a run exceed the limit.
 */
const MAX_PASS_MS = 2;
/** The most planner runs whose assignments may be waiting to be committed and applied at the same time. */
const MAX_PASSES_IN_FLIGHT = 4;
/**
 * How often the leader checks for lost workers and for draining workers whose deadline has passed. The planner also
 * runs at this interval, even if nothing has called `wake`.
 */
const CHECK_INTERVAL_MS = 200;

/**
 * The leader task that assigns ready jobs to workers. It also checks periodically for lost workers and expired drain
 * deadlines.
 */
export class PlannerLoop implements LeaderTask {
  readonly loops: readonly LeaderLoop[];
  private readonly planning: LeaderLoop;
  private readonly monitoring: LeaderLoop;
  private inFlight = 0;
  private assignmentsInFlight = 0;
  private refillsInFlight = 0;
  /** True if the last ordinary plan left jobs waiting, and every refill since then was complete and accepted. */
  private isRefilling = false;

  constructor(private readonly modules: PlannerLoopModules) {
    this.planning = new LeaderLoop(() => this.resetOnError(() => this.plan()), modules);
    this.monitoring = new LeaderLoop(() => this.checkWorkers(), modules);
    this.loops = [this.planning, this.monitoring];
  }

  /** The number of planner runs whose assignments were proposed to the log, but not yet applied or refused. */
  get passesInFlight(): number {
    return this.inFlight;
  }

  onLeadershipGained(): void {
    this.inFlight = 0;
    this.assignmentsInFlight = 0;
    this.refillsInFlight = 0;
    this.isRefilling = false;
    this.modules.planner.reset();
    this.modules.liveness.reset();
  }

  onLeadershipLost(): void {
    this.modules.planner.reset();
  }

  /** Call when a change may allow a job to start. This is cheap: many calls result in a single run of the planner. */
  wake(): void {
    if (this.planning.leading && this.modules.view.readyCount() > 0) this.planning.wake();
  }

  /** Chooses a worker for a job that is about to be submitted, or returns undefined if the job has to wait for a plan. */
  planSubmission(spec: JobSpec): PlannedSubmission | undefined {
    const { planner, throttle, view, clock } = this.modules;
    // When the throttle is down to one attempt at a time, an ordinary plan decides which job gets that attempt.
    if (!this.planning.leading || throttle.allowed(this.assignmentsInFlight) <= 1) return undefined;
    const startedMs = clock.monotonicMs();
    const assignment = planner.planSubmission(view, this.isEligible, spec);
    if (assignment === undefined) return undefined;
    this.modules.planned?.(1, clock.monotonicMs() - startedMs);
    this.assignmentsInFlight += 1;
    throttle.started();
    const stillLeading = this.planning.stillLeading();
    const settle = (): void => {
      if (stillLeading()) this.release([assignment]);
    };
    return { assignment, settle };
  }

  wantsRefills(): boolean {
    return (
      this.isRefilling && this.planning.leading && this.hasUnplannedJobs() && this.modules.view.refills.arePossible()
    );
  }

  /** Plans as if the attempts in `ends` had ended. In the log, the refill must come after all of their reports. */
  planRefill(ends: readonly AttemptReport[]): PlannedRefill | undefined {
    const { throttle, view } = this.modules;
    const limit = Math.min(
      throttle.allowed(this.assignmentsInFlight),
      MAX_IN_FLIGHT_FOR_REFILL - this.assignmentsInFlight,
    );
    if (limit <= 1 || ends.length > MAX_IN_FLIGHT_FOR_REFILL) return undefined;
    const refill = this.resetOnError(() => view.refills.asIfEnded(ends, () => this.buildRefill(limit)));
    if (refill === undefined) return undefined;
    const { assignments } = refill;
    this.refillsInFlight += 1;
    this.assignmentsInFlight += assignments.length;
    throttle.started();
    const stillLeading = this.planning.stillLeading();
    const settle = (): void => {
      if (!stillLeading()) return;
      this.refillsInFlight -= 1;
      if (assignments.some(({ jobId }) => view.activeAttempt(jobId) === undefined)) this.isRefilling = false;
      this.release(assignments);
    };
    return { refill, settle };
  }

  private buildRefill(limit: number): Refill | undefined {
    const { planner, view } = this.modules;
    const { assignments, isCut } = this.runPlanner(limit);
    if (isCut || assignments.length === limit) this.isRefilling = false;
    if (assignments.length === 0) return undefined;
    return { assignments, rivalsHash: view.refills.hashRivals(assignments, planner.outstandingJobIds()) };
  }

  /** Unlike `readyCount`, this includes the jobs that wait for their limit key. */
  private hasUnplannedJobs(): boolean {
    return this.modules.view.counts().ready > this.assignmentsInFlight;
  }

  private readonly isEligible = (workerId: string): boolean =>
    this.modules.liveness.eligible(workerId, this.modules.view.worker(workerId)?.incarnation ?? 0);

  private release(assignments: readonly ProposedAssignment[]): void {
    this.assignmentsInFlight -= assignments.length;
    this.modules.planner.settled(assignments);
    this.wake();
  }

  private resetOnError<Result>(plan: () => Result): Result {
    try {
      return plan();
    } catch (error) {
      // A plan that was cut short has reserved capacity for assignments that will never be proposed.
      this.modules.planner.reset();
      this.isRefilling = false;
      throw error;
    }
  }

  private plan(): number {
    const { throttle, view } = this.modules;
    // This plan would pass the jobs of a refill that is then refused. Meanwhile, each new refill plans for all workers.
    if (this.refillsInFlight > 0) return Infinity;
    if (this.inFlight >= MAX_PASSES_IN_FLIGHT || view.readyCount() === 0) return Infinity;
    const allowed = throttle.allowed(this.assignmentsInFlight);
    if (allowed === 0) return Infinity;
    const { assignments, isCut } = this.runPlanner(Math.min(allowed, MAX_ASSIGNMENTS_PER_PASS));
    if (assignments.length > 0) this.propose(assignments);
    this.isRefilling = !isCut && this.hasUnplannedJobs();
    return isCut ? 0 : Infinity;
  }

  private propose(assignments: readonly ProposedAssignment[]): void {
    const stillLeading = this.planning.stillLeading();
    const settle = (): void => {
      if (!stillLeading()) return;
      this.inFlight -= 1;
      this.release(assignments);
    };
    this.modules.propose({ type: 'assignJobs', assignments }).then(settle, settle);
    this.inFlight += 1;
    this.assignmentsInFlight += assignments.length;
    this.modules.throttle.started();
  }

  private runPlanner(limit: number): { assignments: ProposedAssignment[]; isCut: boolean } {
    const { planner, view, clock } = this.modules;
    const startedMs = clock.monotonicMs();
    let isOutOfTime = false;
    let bytes = 0;
    const assignments = planner.plan(
      view,
      this.isEligible,
      limit,
      () => !(isOutOfTime = clock.monotonicMs() >= startedMs + MAX_PASS_MS),
      ({ jobId }) => (bytes += view.memory.packedBytesOf(jobId)) < MAX_PASS_BYTES,
    );
    this.modules.planned?.(assignments.length, clock.monotonicMs() - startedMs);
    const isCut = isOutOfTime || bytes >= MAX_PASS_BYTES || assignments.length === MAX_ASSIGNMENTS_PER_PASS;
    return { assignments, isCut };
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
