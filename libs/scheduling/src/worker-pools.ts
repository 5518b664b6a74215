import { compareIds } from '@synod/hashing';
import type { ReadyClass, WorkerNeeds, WorkerRecord } from '@synod/jobs';
import type { PlanRound } from './plan-round.js';
import { WorkerPool } from './worker-pool.js';

/**
 * The size limit of the cache of worker pools (the lists of workers that meet a set of job requirements). Above this
 * size, the pools that the planner didn't use in its last run are dropped.
 */
const MAX_KEPT = 1_024;

/**
 * A cache of worker pools. A pool lists the workers that meet one set of job requirements. Jobs with the same
 * requirements normally share a pool, even across queues. However, a worker's access token or a launcher's pod template
 * can be restricted to certain queues. Each queue listed in such a token or template gets separate pools.
 */
export class WorkerPools {
  private readonly byNeeds = new Map<string, WorkerPool>();
  private readonly byClass = new Map<string, WorkerPool>();
  private namedQueues: ReadonlySet<string> = new Set();

  workersChanged(workers: readonly WorkerRecord[]): void {
    const named = new Set<string>();
    for (const { token, launcher } of workers) {
      if (token !== undefined) for (const queue of token.queues) named.add(queue);
      if (launcher !== undefined) for (const queue of launcher.templates.flatMap((it) => it.queues)) named.add(queue);
    }
    if ([...named].some((queue) => !this.namedQueues.has(queue))) this.byClass.clear();
    this.namedQueues = named;
  }

  /** Returns the pool of workers that meet these jobs' requirements. `without` lists the ids of workers to exclude. */
  of(round: PlanRound, readyClass: ReadyClass, without: readonly string[] = []): WorkerPool {
    const key = without.length === 0 ? readyClass.classKey : JSON.stringify([readyClass.classKey, without]);
    let pool = this.byClass.get(key);
    if (pool === undefined) {
      pool = this.withNeeds(readyClass, without);
      this.byClass.set(key, pool);
    }
    pool.enter(round);
    return pool;
  }

  dropUnused(roundNumber: number): void {
    if (this.byClass.size <= MAX_KEPT) return;
    for (const pools of [this.byClass, this.byNeeds]) {
      for (const [key, pool] of pools) if (pool.lastUsedRound !== roundNumber) pools.delete(key);
    }
  }

  clear(): void {
    this.byNeeds.clear();
    this.byClass.clear();
  }

  /**
   * Finds or creates the pool of workers for these job requirements. The requirements are copied, because the
   * `ReadyClass` object that holds them is only valid until the next log entry is applied.
   */
  private withNeeds(
    { task, workerLabels, queue, resources, constraints }: ReadyClass,
    without: readonly string[],
  ): WorkerPool {
    // A job's queue affects which workers qualify only if an access token or a pod template names that queue. For
    // all other queues, use '' as the name, so that their jobs share one pool of workers.
    const needs = { task, workerLabels, resources, constraints, queue: this.namedQueues.has(queue) ? queue : '' };
    const key = needsKey(needs, without);
    const known = this.byNeeds.get(key);
    if (known !== undefined) return known;
    const pool = new WorkerPool(needs, new Set(without));
    this.byNeeds.set(key, pool);
    return pool;
  }
}

function needsKey(
  { task, workerLabels, queue, resources, constraints }: WorkerNeeds,
  without: readonly string[],
): string {
  const labels = Object.entries(workerLabels).sort((left, right) => compareIds(left[0], right[0]));
  return JSON.stringify([
    task.kind === 'handler' ? task.handler : '',
    task.kind,
    labels,
    queue,
    without,
    resources,
    constraints,
  ]);
}
