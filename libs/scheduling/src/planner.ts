import { assert } from '@synod/base';
import type { Ring, RingOptions } from '@synod/hashing';
import { isSchedulable, placementOf, specToPlace, VALUES_LABEL, workerFits } from '@synod/jobs';
import type {
  JobSpec,
  JobsView,
  LimitsView,
  ProposedAssignment,
  ReadyClass,
  ReadyJob,
  WorkerRecord,
} from '@synod/jobs';
import { futureJobClass, mayStartAtOnce } from './future-job.js';
import { IsolationRound } from './isolation-round.js';
import { hasRoomForKey, hasRoomInLimits, shareLimit } from './named-limits.js';
import { ClassMerge } from './order/class-merge.js';
import type { JobOrder } from './order/job-order.js';
import { QueueMerge } from './order/queue-merge.js';
import { clusterSize, heldSlots } from './order/shares.js';
import type { ClusterSize } from './order/shares.js';
import { hasRoom } from './plan-round.js';
import type { PlanRound } from './plan-round.js';
import { NO_PREFETCH, PrefetchRound } from './prefetch-round.js';
import type { PrefetchView } from './prefetch-round.js';
import { Reservations } from './reservations.js';
import { loadsOf, memoize, QueueLoads } from './round-builder.js';
import type { HoldPlanner } from './worker-holds/hold-planner.js';
import { HoldRound } from './worker-holds/hold-round.js';
import type { UnplacedJob } from './worker-holds/waiting-line.js';
import { WorkerPools } from './worker-pools.js';
import { WorkerRing } from './worker-ring.js';
import type { SpeedView } from './worker-speeds.js';

/** The part of the replicated state that the planner reads. */
export type PlannerView = Pick<
  JobsView,
  'workers' | 'workersRevision' | 'readyClasses' | 'readyCount' | 'activeInQueue' | 'queueRoom' | 'queuePlacement'
> &
  Partial<
    Pick<
      JobsView,
      | 'sharing'
      | 'handlersInTurn'
      | 'limits'
      | 'prefetching'
      | 'workerHolds'
      | 'isolation'
      | 'values'
      | 'hasStoppedHandlers'
      | 'handlersInTheWay'
    >
  >;

export interface PlannerOptions {
  /**
   * The options of the hash ring that the placement policies `consistentHash` and `boundedHash` use. All coordinators
   * must have the same options. Otherwise a leader change would move jobs with the same placement key to a different
   * worker.
   */
  readonly ring: Partial<RingOptions>;
  /** The finished ring, for a simulation whose workers never change. By default, the planner builds its own. */
  readonly fixedRing?: Ring;
  /** The leader's measurements of which workers are slow. By default, no worker counts as slow. */
  readonly speeds: SpeedView;
  /** The leader's measurements of which jobs are short enough to be prefetched. By default, none is. */
  readonly prefetch: PrefetchView;
  /** Learns which jobs found no worker, and tells the time. By default, no timeout is short enough for a held worker. */
  readonly holds: Pick<HoldPlanner, 'recordRound' | 'nowMs'>;
  /** Receives the error of a job that could not be placed. The plan continues without that job. By default, it throws. */
  readonly failed: (error: unknown, jobId: string) => void;
}

const NO_HOLD_PLANNER: PlannerOptions['holds'] = { recordRound: () => undefined, nowMs: () => Infinity };

/**
 * How many jobs the planner assigns between two calls to `shouldContinue`. One assignment takes a few microseconds,
 * even with the slowest placement policy and 2,000 workers.
 */
const ASSIGNMENTS_PER_CHECK = 16;
/** After this many failed jobs in one plan, a failed job's whole group is skipped, so that the plan stays short. */
const MAX_FAILED_JOBS = 16;
/** `planSubmission` reads at most this many ready jobs. In a cluster with more to look at, it proposes no worker. */
const MAX_JOBS_READ_PER_SUBMISSION = 32;

/**
 * Proposes which ready job should run on which worker. The state machine may still refuse any proposed assignment.
 *
 * The planner runs on the leader and has no durable state. It keeps only caches, and reserves capacity for the
 * assignments that it has proposed but that aren't committed yet.
 *
 * Ready jobs are grouped by their requirements. The planner takes each group's jobs in order, and stops at the first
 * job for which the queue or the workers have no room. So the time for a plan doesn't depend on how many jobs are
 * waiting, only on the numbers of workers, groups, and new or uncommitted assignments.
 */
export class Planner {
  private readonly options: PlannerOptions;
  private readonly reservations = new Reservations();
  private readonly pools = new WorkerPools();
  private ring: WorkerRing;
  private indexById: ReadonlyMap<string, number> = new Map();
  private lastView: PlannerView | undefined = undefined;
  private workersRevision = -1;
  /** Computed on first use after each change of the workers. */
  private size: ClusterSize | undefined = undefined;
  private roundNumber = 0;
  private plannedSubmissions = 0;
  /**
   * The index of the worker that wins when several workers are equally loaded. It always points just past the most
   * recently chosen worker, so equally loaded workers take turns.
   */
  private tieBreakIndex = 0;
  /** How loaded each worker is with the jobs of each queue. Used while `plan` runs. */
  private queueLoads: QueueLoads | undefined = undefined;

  constructor(options: Partial<PlannerOptions> = {}) {
    this.options = {
      ring: {},
      speeds: { slowWorkers: () => [] },
      prefetch: NO_PREFETCH,
      holds: NO_HOLD_PLANNER,
      failed: (error) => {
        throw error;
      },
      ...options,
    };
    this.ring = new WorkerRing(this.options.ring);
  }

  /** The number of proposed assignments that the state machine has not yet accepted or refused. */
  get outstandingCount(): number {
    return this.reservations.size;
  }

  /** The jobs of those assignments. */
  outstandingJobIds(): string[] {
    return this.reservations.jobIds();
  }

  /**
   * Proposes at most `limit` assignments of jobs to workers, in job order and within each queue's limits. A worker is
   * chosen only if it is online, meets the job's requirements, has free capacity, and passes `eligible` (with which the
   * caller excludes workers that miss heartbeats). Each assignment reserves capacity until the caller passes it to
   * {@link settled}. A short job for which no worker has free capacity may go to a full worker, which prefetches it.
   *
   * `shouldContinue` is called every few assignments. If it returns false, planning ends early, and the next call picks
   * up the remaining jobs. The same goes for `hasRoomAfter`, which is called for every assignment.
   */
  plan(
    view: PlannerView,
    eligible: (workerId: string) => boolean,
    limit: number,
    shouldContinue: () => boolean = () => true,
    hasRoomAfter: (assignment: ProposedAssignment) => boolean = () => true,
  ): ProposedAssignment[] {
    const plan: ProposedAssignment[] = [];
    if (limit <= 0 || view.readyCount() === 0) return plan;
    const round = this.beginRound(view, eligible);
    if (round.workers.length === 0) return plan;
    const holds = new HoldRound(round, view.workerHolds, this.options.holds.nowMs);
    const merge = holds.withSuspects(this.jobOrder(view));
    const isolation = new IsolationRound(round, view.isolation, this.reservations);
    const prefetching = new PrefetchRound(round, this.options.prefetch, holds, isolation);
    const unplaced: UnplacedJob[] = [];
    const { hasStoppedHandlers } = view;
    const limits = view.limits?.isInUse() ? view.limits : undefined;
    let failedJobs = 0;
    while (plan.length < limit) {
      const { readyClass, job } = merge;
      if (readyClass === undefined || job === undefined) break;
      const inTheWay = hasStoppedHandlers ? view.handlersInTheWay?.(job.jobId) : undefined;
      if (this.reservations.has(job.jobId) || inTheWay?.awaited) {
        if (inTheWay?.awaited) prefetching.passOver(readyClass);
        merge.advance();
        continue;
      }
      const lacksStore = VALUES_LABEL in readyClass.workerLabels && !isValueStoreAvailable(view);
      if (lacksStore || !this.hasQueueRoom(view, limits, readyClass.queue)) {
        if (lacksStore) prefetching.passOver(readyClass);
        merge.dropClass();
        continue;
      }
      if (limits && !hasRoomForKey(limits, this.reservations, readyClass.queue, job.limitKey)) {
        merge.advance();
        continue;
      }
      const maxNeighbours =
        job.maxNeighbours !== undefined && view.isolation?.isInForce() ? job.maxNeighbours : undefined;
      let proposed: ProposedAssignment | undefined;
      try {
        let closed = holds.closedTo(readyClass, job.jobId);
        if (inTheWay) closed = [...closed, ...inTheWay.own.map(({ workerId }) => workerId)];
        if (maxNeighbours === undefined) {
          if (isolation.isolatedWorkers.length > 0) closed = [...closed, ...isolation.isolatedWorkers];
          const workerIndex =
            this.chooseWorker(round, readyClass, job, closed) ??
            (inTheWay ? undefined : prefetching.choose(readyClass, job.jobId));
          if (workerIndex !== undefined) proposed = this.reserve(round, readyClass, job, workerIndex, closed);
        } else {
          proposed = isolation.place(readyClass, maxNeighbours, (excluded) =>
            this.place(round, readyClass, job, [...closed, ...excluded]),
          );
          if (proposed === undefined) prefetching.passOver(readyClass);
        }
      } catch (error) {
        this.options.failed(error, job.jobId);
        prefetching.passOver(readyClass);
        failedJobs += 1;
        if (failedJobs < MAX_FAILED_JOBS) merge.advance();
        else merge.dropClass();
        continue;
      }
      if (proposed === undefined && inTheWay) {
        // The workers that are closed to this job may have room for the next one.
        prefetching.passOver(readyClass);
        merge.advance();
        continue;
      }
      if (proposed === undefined) {
        const isSuspect = maxNeighbours !== undefined;
        unplaced.push({ readyClass, jobId: job.jobId, isSuspect });
        if (isSuspect ? isolation.trySkip() : holds.trySkip(readyClass)) merge.advance();
        else merge.dropClass();
        continue;
      }
      plan.push(proposed);
      if (!hasRoomAfter(proposed)) break;
      if (plan.length % ASSIGNMENTS_PER_CHECK === 0 && !shouldContinue()) break;
      merge.advance();
    }
    this.options.holds.recordRound(unplaced);
    this.pools.dropUnused(round.roundNumber);
    return plan;
  }

  /**
   * Chooses a worker for a job that is about to be submitted (ADR 0069). Returns undefined if the job can neither
   * start at once nor be prefetched, if its policy isn't `leastLoaded`, or if it would compete with a ready job for its
   * queue, a named limit or that worker.
   *
   * The result has a made-up job id, and reserves capacity until the caller passes it to {@link settled}. If the state
   * machine has accepted it, also call {@link passTurn}.
   */
  planSubmission(
    view: PlannerView,
    eligible: (workerId: string) => boolean,
    spec: JobSpec,
  ): ProposedAssignment | undefined {
    const limits = view.limits?.isInUse() ? view.limits : undefined;
    if (!mayStartAtOnce(spec) || !this.hasQueueRoom(view, limits, spec.queue)) return undefined;
    if (limits && !hasRoomForKey(limits, this.reservations, spec.queue, spec.limitKey)) return undefined;
    if (VALUES_LABEL in spec.workerLabels && !isValueStoreAvailable(view)) return undefined;
    if (placementOf(spec, view.queuePlacement(spec.queue)).policy !== 'leastLoaded') return undefined;
    const rivals = this.classesToPlan(view);
    if (rivals === undefined || rivals.some(({ queue }) => queue === spec.queue)) return undefined;
    if (limits && rivals.some(({ queue }) => shareLimit(limits, spec.queue, queue))) return undefined;

    this.plannedSubmissions += 1;
    const needs = spec.cleanUpTimeoutMs === undefined ? spec : specToPlace({ spec });
    const readyClass = futureJobClass(needs, `submission ${this.plannedSubmissions}`);
    const round = this.beginRound(view, eligible);
    const isolation = new IsolationRound(round, view.isolation, this.reservations);
    const closed = isolation.isolatedWorkers;
    let workerIndex = this.chooseWorker(round, readyClass, readyClass.first(), closed);
    if (workerIndex === undefined) {
      const holds = new HoldRound(round, view.workerHolds, this.options.holds.nowMs);
      const prefetching = new PrefetchRound(round, this.options.prefetch, holds, isolation);
      workerIndex = prefetching.chooseForSubmission(readyClass, spec);
    }
    this.pools.dropUnused(round.roundNumber);
    if (workerIndex === undefined) return undefined;
    const worker = round.workers[workerIndex] as WorkerRecord;
    if (rivals.some((rival) => workerFits(worker, rival))) return undefined;
    const proposed = this.reserve(round, readyClass, readyClass.first(), workerIndex, closed);
    // The submission may be refused or turn out to be a repeat. Its worker must then keep its turn.
    this.tieBreakIndex = round.tieBreakIndex;
    return proposed;
  }

  /** Records that this worker was given a job on submission, so that the next worker wins the next tie. */
  passTurn(workerId: string): void {
    const workerIndex = this.indexById.get(workerId);
    if (workerIndex !== undefined) this.tieBreakIndex = (workerIndex + 1) % this.indexById.size;
  }

  /**
   * Releases the capacity that was reserved for these proposed assignments. Call it once their log entry is applied,
   * whether the state machine accepted or refused them.
   */
  settled(assignments: readonly ProposedAssignment[]): void {
    for (const assignment of assignments) this.reservations.free(assignment);
  }

  /**
   * Releases all capacity that is reserved for assignments that aren't committed yet. Call it when leadership changes.
   */
  reset(): void {
    this.reservations.clear();
    this.forgetWorkers();
  }

  /**
   * Returns the classes with a job that its queue allows to start, and that no plan in flight has taken. Returns
   * undefined if finding them would take long.
   */
  private classesToPlan(view: PlannerView): ReadyClass[] | undefined {
    const classes: ReadyClass[] = [];
    if (view.readyCount() === 0) return classes;
    let jobsRead = 0;
    for (const readyClass of view.readyClasses()) {
      if (VALUES_LABEL in readyClass.workerLabels && !isValueStoreAvailable(view)) continue;
      for (const { jobId } of readyClass.jobs()) {
        jobsRead += 1;
        if (jobsRead > MAX_JOBS_READ_PER_SUBMISSION) return undefined;
        if (this.reservations.has(jobId)) continue;
        if (view.queueRoom(readyClass.queue) > 0) classes.push(readyClass);
        break;
      }
    }
    return classes;
  }

  private jobOrder(view: PlannerView): JobOrder {
    const { sharing, handlersInTurn } = view;
    if (sharing === undefined || handlersInTurn === undefined || !(sharing.isInUse || handlersInTurn.size > 0)) {
      return new ClassMerge(view.readyClasses());
    }
    this.size ??= clusterSize(view.workers());
    return new QueueMerge(view.readyClasses(), sharing, handlersInTurn, this.size, this.reservations, (queue, usage) =>
      heldSlots(view, queue, usage),
    );
  }

  private beginRound(view: PlannerView, eligible: (workerId: string) => boolean): PlanRound {
    if (this.lastView !== view) this.forgetWorkers();
    this.lastView = view;
    this.roundNumber += 1;
    const workers = view.workers();
    const { workersRevision } = view;
    if (this.workersRevision !== workersRevision) {
      this.workersRevision = workersRevision;
      this.indexById = new Map(workers.map((worker, workerIndex) => [worker.workerId, workerIndex]));
      this.pools.workersChanged(workers);
      this.size = undefined;
    }
    assert(this.indexById.size === workers.length, 'workers come and go with a new workersRevision');
    const accepts = memoize(workers.length, (workerIndex) => eligible((workers[workerIndex] as WorkerRecord).workerId));
    const ring = () => this.options.fixedRing ?? this.ring.current(workers, workersRevision);
    const { roundNumber, indexById, tieBreakIndex } = this;
    const { loads, capacities, weights, trials } = loadsOf(workers, indexById, this.reservations, this.options.speeds);
    const queueLoads = new QueueLoads(view, indexById, this.reservations);
    this.queueLoads = queueLoads;
    return {
      roundNumber,
      workers,
      workersRevision,
      indexById,
      loads,
      capacities,
      weights,
      trials,
      tieBreakIndex,
      accepts,
      ring,
      choosers: new Map(),
      queueLoads: (queue) => queueLoads.of(queue),
      hasFree: (workerIndex, wanted) => this.reservations.hasFree(workers[workerIndex] as WorkerRecord, wanted),
    };
  }

  /**
   * Whether the queue's own limits and its named limits allow one more job to start. Assignments that were proposed but
   * aren't committed yet count towards the limits.
   */
  private hasQueueRoom(view: PlannerView, limits: LimitsView | undefined, queue: string): boolean {
    if (this.reservations.ofQueue(queue) >= view.queueRoom(queue)) return false;
    return limits === undefined || hasRoomInLimits(limits, this.reservations, queue);
  }

  /** Proposes a worker with free capacity, if there is one that isn't `closed`. */
  private place(
    round: PlanRound,
    readyClass: ReadyClass,
    job: ReadyJob,
    closed: readonly string[],
  ): ProposedAssignment | undefined {
    const workerIndex = this.chooseWorker(round, readyClass, job, closed);
    return workerIndex === undefined ? undefined : this.reserve(round, readyClass, job, workerIndex, closed);
  }

  /** `closed` lists the workers that are held against the job, that isolation rules out, or that still run its earlier handler. */
  private chooseWorker(
    round: PlanRound,
    readyClass: ReadyClass,
    job: ReadyJob,
    closed: readonly string[],
  ): number | undefined {
    const placement = placementOf(job, this.lastView?.queuePlacement(readyClass.queue));
    const { jobId, revision, placementKey, scheduledBy } = job;
    const placed = { jobId, revision, queue: readyClass.queue, placementKey, scheduledBy };
    // Avoid the workers on which an earlier attempt of this job was lost, because that may happen again. Use them only
    // if no other suitable worker has room.
    const avoided = job.lostOn?.filter((workerId) => isOpen(round, workerId));
    const elsewhere =
      avoided === undefined || avoided.length === 0
        ? undefined
        : this.pools.of(round, readyClass, [...avoided, ...closed]).choose(round, placement, placed);
    return elsewhere ?? this.pools.of(round, readyClass, closed).choose(round, placement, placed);
  }

  private reserve(
    round: PlanRound,
    readyClass: ReadyClass,
    job: ReadyJob,
    workerIndex: number,
    closed: readonly string[],
  ): ProposedAssignment {
    const { queue, resources, constraints } = readyClass;
    const { workerId, incarnation: workerIncarnation } = round.workers[workerIndex] as WorkerRecord;
    let proposed: ProposedAssignment = { jobId: job.jobId, jobRevision: job.revision, workerId, workerIncarnation };
    if (!hasRoom(round, workerIndex)) {
      proposed = Object.assign(proposed, { prefetch: true } as const);
    } else if (resources !== undefined || constraints !== undefined) {
      const { policy } = placementOf(job, this.lastView?.queuePlacement(queue));
      proposed = {
        ...proposed,
        choice: { policy, ...this.pools.of(round, readyClass, closed).scores(round, workerIndex) },
      };
    }
    // Only named limits need the reservations by key, which most clusters can spare.
    const limitKey = job.limitKey !== undefined && this.lastView?.limits?.isInUse() ? job.limitKey : undefined;
    this.reservations.add(proposed, queue, resources, limitKey);
    this.queueLoads?.placed(queue, workerIndex);
    round.loads[workerIndex] = (round.loads[workerIndex] as number) + 1;
    this.tieBreakIndex = workerIndex + 1 === round.workers.length ? 0 : workerIndex + 1;
    return proposed;
  }

  private forgetWorkers(): void {
    this.pools.clear();
    this.ring = new WorkerRing(this.options.ring);
    this.lastView = undefined;
    this.workersRevision = -1;
  }
}

/** While this is false, the jobs that need the value store are passed over, as if their queue were paused. */
function isValueStoreAvailable({ values }: PlannerView): boolean {
  return values?.store()?.available === true;
}

/**
 * Whether the worker currently accepts any jobs. A job avoids the workers on which it was lost before, and this check
 * removes dead workers from that list. Dead workers are never chosen anyway. Removing them saves work, because the
 * planner builds and caches a pool of workers for each distinct list.
 */
function isOpen({ workers, indexById, accepts }: PlanRound, workerId: string): boolean {
  const workerIndex = indexById.get(workerId);
  if (workerIndex === undefined) return false;
  return isSchedulable(workers[workerIndex] as WorkerRecord) && accepts(workerIndex);
}
