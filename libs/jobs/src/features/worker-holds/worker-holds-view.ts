import type { JobsState } from '../../model/jobs-state.js';
import { ISOLATION_LEVEL } from '../../model/records/feature-levels.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { isPauseBlock } from '../../model/records/queues/queue.js';
import { specToPlace, VALUES_LABEL } from '../../model/records/journals/journal-needs.js';
import { readyJob } from '../../model/tables/queues/ready-index.js';
import type { ReadyJob } from '../../model/tables/queues/ready-view.js';
import { workerFits } from '../../services/placement/worker-fit.js';
import { isSchedulable } from '../../model/records/workers/worker.js';
import type { WorkerHold } from '../../model/records/workers/worker-hold.js';

/** A ready job that competes for workers. */
export interface Contender {
  readonly jobId: JobId;
  readonly classKey: string;
  readonly spec: JobSpec;
  /** The job's priority, capped by its queue. */
  readonly priority: number;
  /** True while the job's queue is at its concurrency or rate limit. */
  readonly isThrottled: boolean;
  /** Set if the job is a suspect that must be isolated: how many other suspects may share its worker. */
  readonly maxNeighbours: number | undefined;
  readonly readyJob: ReadyJob;
}

export interface HoldInForce {
  readonly hold: WorkerHold;
  readonly job: Contender;
}

export interface WorkerHoldsView {
  /** The holds that the leader last stored, oldest first. Some may not be in force. */
  stored(): readonly WorkerHold[];
  /** The holds whose job lacks nothing but room, and whose worker takes jobs and can run that job. */
  inForce(): readonly HoldInForce[];
  /** Returns undefined if the job is not ready, if its queue is paused, or if it waits for its limit key or the value store. */
  contender(jobId: JobId): Contender | undefined;
}

export function workerHoldsView(state: () => JobsState): WorkerHoldsView {
  return {
    stored: () => state().workers.holds(),
    inForce: () => holdsInForce(state()),
    contender: (jobId) => contenderOf(state(), jobId),
  };
}

function holdsInForce(state: JobsState): HoldInForce[] {
  const inForce: HoldInForce[] = [];
  for (const hold of state.workers.holds()) {
    const job = contenderOf(state, hold.jobId);
    if (job === undefined || job.isThrottled) continue;
    const worker = state.workers.get(hold.workerId)?.toRecord();
    if (worker === undefined || !isSchedulable(worker) || !workerFits(worker, job.spec)) continue;
    // A launcher isolates no job, so it is held only for resources.
    inForce.push({ hold, job: worker.launcher === undefined ? job : { ...job, maxNeighbours: undefined } });
  }
  return inForce;
}

function contenderOf(state: JobsState, jobId: JobId): Contender | undefined {
  const job = state.jobs.peek(jobId);
  if (job?.state !== 'ready' || state.queues.isParked(job)) return undefined;
  const { classKey } = job;
  const spec = specToPlace(job);
  if (VALUES_LABEL in spec.workerLabels && !state.valueStore.record?.available) return undefined;
  const block = state.queues.block(spec.queue, state.timeMs);
  if (isPauseBlock(block)) return undefined;
  const maxPriority = state.queues.find(spec.queue)?.setup?.settings.maxPriority ?? Infinity;
  const ready = readyJob(job);
  return {
    jobId,
    classKey,
    spec,
    priority: Math.min(job.priority, maxPriority),
    isThrottled: block !== undefined,
    maxNeighbours: state.featureLevel >= ISOLATION_LEVEL ? ready.maxNeighbours : undefined,
    readyJob: ready,
  };
}
