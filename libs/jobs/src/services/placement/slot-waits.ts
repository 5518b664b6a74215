// A worker reports a start late, so the cluster can't know which of its attempts run. It starts them in the order of their
// fencing tokens, so its first `capacity` attempts count as holding a slot. See ADR 0026.
import type { JobsState } from '../../model/jobs-state.js';
import type { JobId } from '../../model/records/jobs/job.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { isOlder } from '../../model/storage/ordered-jobs.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { answersRecalls } from './prefetch.js';
import { isStopping } from '../../model/records/jobs/phase.js';

/** The prefetched jobs of one queue that wait for a slot. */
export interface QueueSlotWaits {
  readonly count: number;
  readonly oldestJobId: JobId;
  /** Leaves out the priority 0. */
  readonly byPriority: ReadonlyMap<number, number>;
  /** The jobs without a limit key are counted under `undefined`. */
  readonly byKey: ReadonlyMap<string | undefined, number>;
}

/** All prefetched jobs that wait for a slot. */
export interface SlotWaits {
  readonly count: number;
  /** How many of them are child jobs. */
  readonly childCount: number;
  readonly byQueue: ReadonlyMap<string, QueueSlotWaits>;
  /** The indexes of those child jobs, by the id of their parent. */
  readonly indexesByParent: ReadonlyMap<JobId, readonly number[]>;
}

export const NO_SLOT_WAITS: SlotWaits = { count: 0, childCount: 0, byQueue: new Map(), indexesByParent: new Map() };

/** Returns the worker's prefetched jobs that wait for a slot, in the order in which it will start them. */
export function jobsWaitingForSlot(state: JobsState, worker: WorkerEntry): readonly JobEntry[] {
  if (!answersRecalls(state.featureLevel, worker.description)) return [];
  const firstCounter = firstCounterWithoutSlot(worker);
  // A cancelled job is still on its worker only while that worker hasn't answered, and so it counts as started.
  return state.workers.prefetched.of(worker).filter((job) => counterOf(job) >= firstCounter && !isStopping(job));
}

function firstCounterWithoutSlot({ activeJobs, description }: WorkerEntry): number {
  let freeSlots = description.capacity;
  for (const job of activeJobs) {
    if (freeSlots === 0) return counterOf(job);
    freeSlots -= 1;
  }
  return Infinity;
}

function counterOf(job: JobEntry): number {
  return (job.activeAttempt as AttemptEntry).fencingToken.counter;
}

/** Visits the attempts of every worker that has prefetched jobs. */
export function slotWaits(state: JobsState): SlotWaits {
  const jobs = [...state.workers.prefetched.workers()].flatMap((worker) => jobsWaitingForSlot(state, worker));
  const jobsByQueue = new Map<string, JobEntry[]>();
  const indexesByParent = new Map<JobId, number[]>();
  let childCount = 0;
  for (const job of jobs) {
    append(jobsByQueue, job.terms.queue, job);
    if (job.part === undefined) continue;
    append(indexesByParent, job.part.parent, job.part.index);
    childCount += 1;
  }
  const byQueue = new Map([...jobsByQueue].map(([queue, ofQueue]) => [queue, summarize(ofQueue)]));
  return { count: jobs.length, childCount, byQueue, indexesByParent };
}

function summarize(jobs: readonly JobEntry[]): QueueSlotWaits {
  const byPriority = new Map<number, number>();
  const byKey = new Map<string | undefined, number>();
  for (const { priority, terms } of jobs) {
    byKey.set(terms.limitKey, (byKey.get(terms.limitKey) ?? 0) + 1);
    if (priority !== 0) byPriority.set(priority, (byPriority.get(priority) ?? 0) + 1);
  }
  const oldest = jobs.reduce((older, job) => (isOlder(job, older) ? job : older));
  return { count: jobs.length, oldestJobId: oldest.jobId, byPriority, byKey };
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
