import {
  HANDLER_PREFETCH_LEVEL,
  KEY_PREFETCH_LEVEL,
  RECALLS_LEVEL,
  WORKFLOW_CORRECTIONS_LEVEL,
} from '../../model/records/feature-levels.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { WorkerDescription } from '../../model/records/workers/worker.js';
import { placementOf } from '../../model/records/workers/placement.js';
import { rateOf } from '../../model/records/queues/queue.js';
import { childSuitsPrefetching } from './prefetch-children.js';
import { supportsFeature } from './worker-features.js';
import { hasUniqueKey } from '../../model/tables/jobs/unique-keys.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';

// A prefetched attempt is assigned to a worker that is full, and waits there until another attempt ends. See ADR 0026.
// The rules in this file decide what a log command does, so changing one needs a new feature level.

const PREFETCHED_PER_CAPACITY = 4;
/** The most attempts that a worker with the feature `prefetch` may have beyond its capacity. */
const MAX_WITH_PREFETCH_FEATURE = 64;
/** The most attempts that any worker may have beyond its capacity. */
export const MAX_PREFETCHED = 256;

/** Returns how many attempts the worker may have beyond its capacity. */
export function prefetchLimit(worker: Pick<WorkerDescription, 'capacity' | 'labels' | 'runsExec'>): number {
  const byCapacity = PREFETCHED_PER_CAPACITY * worker.capacity;
  if (!supportsFeature(worker.labels, 'prefetch')) {
    return supportsFeature(worker.labels, 'recalls') ? Math.min(MAX_PREFETCHED, byCapacity) : 0;
  }
  // A handler can finish dozens of jobs in the time that the log takes for one report and one assignment.
  return worker.runsExec ? Math.min(MAX_WITH_PREFETCH_FEATURE, byCapacity) : MAX_WITH_PREFETCH_FEATURE;
}

/** Whether the cluster recalls this worker's prefetched attempts. */
export function answersRecalls(featureLevel: number, worker: Pick<WorkerDescription, 'labels'>): boolean {
  return featureLevel >= RECALLS_LEVEL && supportsFeature(worker.labels, 'recalls');
}

/** Whether the job's attempt was prefetched by a worker that answers recalls, and has no recorded start. */
export function isRecallable(state: JobsState, job: JobEntry): boolean {
  const attempt = job.activeAttempt;
  if (!attempt?.prefetched || attempt.startedAtMs !== undefined) return false;
  return answersRecalls(state.featureLevel, (state.workers.get(attempt.workerId) as WorkerEntry).description);
}

/**
 * Whether the loss of the job's attempt counts for nothing, because it was prefetched and has no recorded start. A worker
 * may have stopped announcing `recalls` by then: a dead agent's guard announces no features, and a restart may change them.
 */
export function isStartUnknown(state: JobsState, job: JobEntry): boolean {
  const attempt = job.activeAttempt;
  if (state.featureLevel < RECALLS_LEVEL || !attempt?.prefetched || attempt.startedAtMs !== undefined) return false;
  const { labels } = (state.workers.get(attempt.workerId) as WorkerEntry).description;
  return supportsFeature(labels, 'recalls') || !supportsFeature(labels, 'prefetch');
}

/**
 * Whether it makes no difference to this job, or to any limit, if the job is assigned shortly before it can start. More
 * jobs qualify if their worker answers recalls.
 */
export function suitsPrefetching(state: JobsState, job: JobEntry, withRecalls: boolean): boolean {
  if (state.featureLevel < WORKFLOW_CORRECTIONS_LEVEL) return false;
  // After a loss, nobody may be unsure again whether the job has started.
  if (job.lastAttemptNumber > 0) return false;
  if (withRecalls ? !hasPlainKey(job) : hasUniqueKey(job.terms) || state.queues.isWeighted) return false;
  if (job.part !== undefined && !childSuitsPrefetching(state, job, job.part, withRecalls)) return false;
  return hasPlainTask(state, job) && hasPlainSpec(job) && hasPlainQueue(state, job);
}

function hasPlainTask({ featureLevel }: JobsState, { spec: { task } }: JobEntry): boolean {
  return task.kind === 'exec' || (task.kind === 'handler' && featureLevel >= HANDLER_PREFETCH_LEVEL);
}

function hasPlainSpec({ spec, expiryMs }: JobEntry): boolean {
  // If the worker dies, its prefetched attempts are lost with it. That alone must not fail a job.
  const survivesLoss = spec.mode !== 'atMostOnce' && spec.maxLostAttempts > 1;
  return survivesLoss && spec.resources === undefined && expiryMs === undefined;
}

/** Whether the job's duplicates are merged into it both before and after its start, so that they need no recall. */
function hasPlainKey({ terms }: JobEntry): boolean {
  return !hasUniqueKey(terms) || terms.onDuplicate === 'drop' || terms.uniqueForMs !== undefined;
}

/** Whether no limit applies to the job, and no setting of its queue decides when or where it starts. */
export function hasPlainQueue(state: JobsState, { terms }: JobEntry): boolean {
  const queue = state.queues.find(terms.queue);
  if (terms.limitKey !== undefined && (queue?.limitsKeys || state.featureLevel < KEY_PREFETCH_LEVEL)) return false;
  for (const limit of queue?.limits ?? []) if (limit.appliesTo(terms.limitKey)) return false;
  const settings = queue?.setup?.settings;
  if (settings !== undefined && (settings.maxRunning > 0 || rateOf(settings) !== undefined)) return false;
  // A prefetched job would take the next free capacity, which may be due to another queue or key.
  if (settings?.weight !== undefined || settings?.fair) return false;
  // Every other policy promises a particular choice among the workers that have room.
  return placementOf(terms, settings?.placement).policy === 'leastLoaded';
}
