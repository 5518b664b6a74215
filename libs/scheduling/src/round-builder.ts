import type { JobsView, WorkerRecord } from '@synod/jobs';
import type { PlanRound } from './plan-round.js';
import type { Reservations } from './reservations.js';
import type { SpeedView } from './worker-speeds.js';

/**
 * Builds the arrays, indexed by worker, that the planner uses to assign jobs. A worker's load counts its active
 * attempts, plus the assignments to it that are proposed but not yet committed.
 */
export function loadsOf(
  workers: readonly WorkerRecord[],
  indexById: ReadonlyMap<string, number>,
  reservations: Reservations,
  speeds: SpeedView | undefined,
): Pick<PlanRound, 'loads' | 'capacities' | 'weights' | 'trials'> {
  const loads = new Int32Array(workers.length);
  const capacities = new Int32Array(workers.length);
  const weights = new Float64Array(workers.length);
  const trials = new Uint8Array(workers.length);
  for (let workerIndex = 0; workerIndex < workers.length; workerIndex += 1) {
    const worker = workers[workerIndex] as WorkerRecord;
    loads[workerIndex] = worker.activeAttempts + (worker.surplusAttempts ?? 0);
    capacities[workerIndex] = worker.capacity;
    weights[workerIndex] = worker.capacity;
  }
  for (const [workerId, reserved] of reservations.counts()) {
    const workerIndex = indexById.get(workerId);
    if (workerIndex !== undefined) loads[workerIndex] = (loads[workerIndex] as number) + reserved;
  }
  for (const { workerId, speed, trial } of speeds?.slowWorkers() ?? []) {
    const workerIndex = indexById.get(workerId);
    if (workerIndex === undefined) continue;
    weights[workerIndex] = (capacities[workerIndex] as number) * speed;
    trials[workerIndex] = trial ? 1 : 0;
  }
  return { loads, capacities, weights, trials };
}

/**
 * For each queue, counts the jobs on each worker, including assignments that are not yet committed. A queue's counts
 * are computed only when the planner first asks for them.
 */
export class QueueLoads {
  private byQueue: Map<string, Int32Array> | undefined = undefined;

  constructor(
    private readonly view: Pick<JobsView, 'activeInQueue'>,
    private readonly indexById: ReadonlyMap<string, number>,
    private readonly reservations: Reservations,
  ) {}

  of(queue: string): Int32Array {
    this.byQueue ??= new Map();
    const known = this.byQueue.get(queue);
    if (known !== undefined) return known;
    const loads = new Int32Array(this.indexById.size);
    const add = (workerId: string, count: number): void => {
      const workerIndex = this.indexById.get(workerId);
      if (workerIndex !== undefined) loads[workerIndex] = (loads[workerIndex] as number) + count;
    };
    for (const [workerId, count] of this.view.activeInQueue(queue)) add(workerId, count);
    for (const workerId of this.reservations.workersOf(queue)) add(workerId, 1);
    this.byQueue.set(queue, loads);
    return loads;
  }

  /** Records that the plan assigned a job of this queue to the worker. */
  placed(queue: string, workerIndex: number): void {
    const loads = this.byQueue?.get(queue);
    if (loads !== undefined) loads[workerIndex] = (loads[workerIndex] as number) + 1;
  }
}

/** Caches a predicate so that it is evaluated at most once per worker index. */
export function memoize(size: number, ask: (workerIndex: number) => boolean): (workerIndex: number) => boolean {
  const answers = new Int8Array(size);
  return (workerIndex) => {
    if (answers[workerIndex] === 0) answers[workerIndex] = ask(workerIndex) ? 1 : -1;
    return answers[workerIndex] === 1;
  };
}
