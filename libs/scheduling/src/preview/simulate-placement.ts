import { assert } from '@synod/base';
import { Ring } from '@synod/hashing';
import type { RingOptions } from '@synod/hashing';
import type { JobsView, Placement, ReadyClass, ReadyJob, WorkerNeeds, WorkerRecord } from '@synod/jobs';
import { isSchedulable, workerFits } from '@synod/jobs';
import { Planner } from '../planner.js';
import { ringWeight } from '../worker-ring.js';
import { hypotheticalView } from './hypothetical-view.js';
import type { HypotheticalClass } from './hypothetical-view.js';

/** A hypothetical change to a queue's workers or placement policy, whose effect is to be previewed. */
export interface PlacementChange {
  readonly queue: string;
  /** The workers that the previewed change would add. */
  readonly add: readonly WorkerRecord[];
  /** The ids of the workers that the previewed change would remove. */
  readonly remove: ReadonlySet<string>;
  /** The placement policy to assume for all of the queue's jobs. If undefined, each job keeps its own policy. */
  readonly placement: Placement | undefined;
}

export interface KeyMove {
  readonly key: string;
  /**
   * The id of the worker that gets jobs with this placement key before the previewed change. `to` is the worker after
   * the change. Each is undefined if no worker can run the jobs.
   */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export interface WorkerEffect {
  readonly worker: WorkerRecord;
  readonly change: 'stays' | 'joins' | 'leaves';
  /**
   * The fraction of all possible `placementKey` values that hash to this worker, before and after the previewed change.
   */
  readonly shareBefore: number;
  readonly shareAfter: number;
  /** How many of the queue's ready jobs the scheduler would assign to this worker, before and after the change. */
  readonly jobsBefore: number;
  readonly jobsAfter: number;
}

export interface SimulatedPlacement {
  /**
   * The number of distinct placement keys among the queue's ready and running jobs. `movedKeys` counts those that would
   * go to a different worker.
   */
  readonly keys: number;
  readonly movedKeys: number;
  /** The placement keys that would go to a different worker, sorted by key. At most `MAX_SHOWN_MOVES` are listed. */
  readonly moves: readonly KeyMove[];
  /**
   * The fraction of all possible placement keys that would go to a different worker. For comparison, `leastShare` is
   * the fraction that an ideal hash function would move.
   */
  readonly movedShare: number;
  readonly leastShare: number;
  /**
   * The number of ready jobs that the preview considered. Among these, `placedBefore` get a worker without the
   * previewed change, `placedAfter` get a worker with the change, and `movedJobs` get a different worker because of the
   * change.
   */
  readonly jobs: number;
  readonly placedBefore: number;
  readonly placedAfter: number;
  readonly movedJobs: number;
  /** The number of active attempts on the workers that the previewed change would remove. */
  readonly attemptsLeaving: number;
  /** How the previewed change would affect each worker, sorted by worker id. */
  readonly workers: readonly WorkerEffect[];
}

/** The most ready jobs that one simulation considers, oldest first. */
export const MAX_SIMULATED_JOBS = 10_000;
export const MAX_SHOWN_MOVES = 1_000;
/** How many sample keys are hashed to estimate which fraction of all placement keys each worker gets. */
const SAMPLE_KEYS = 20_000;
/** How many keys are looked up on the rings between two pauses. */
const KEYS_PER_STEP = 1_000;

type QueueView = Pick<
  JobsView,
  'workers' | 'workersRevision' | 'readyClasses' | 'readyCount' | 'activeInQueue' | 'activeAttempts'
>;

/**
 * Previews a change to a queue's workers or placement policy: which placement keys and jobs would go to a different
 * worker. It runs the real job planner on a hypothetical state, and changes nothing.
 *
 * The generator yields where a caller can pause. It reads the view only before its first pause.
 */
export function* simulatePlacement(
  view: QueueView,
  change: PlacementChange,
  ringOptions: Partial<RingOptions> = {},
): Generator<void, SimulatedPlacement> {
  const { queue, placement } = change;
  const classes = readyOf(view, queue);
  const before = view.workers();
  const after = changed(before, change);
  const active = activeOf(view, queue);
  const needs = needsOf(classes, active);
  const keys = keysOf(classes, active);
  const activeByWorker = new Map(view.activeInQueue(queue));
  const owners = [yield* ownersOf(before, needs, ringOptions), yield* ownersOf(after, needs, ringOptions)] as const;
  const moves = yield* keyMoves(keys, owners);
  const plans = [
    yield* planOf(activeByWorker, before, classes, owners[0].ring),
    yield* planOf(
      activeByWorker,
      after,
      placement === undefined ? classes : placedBy(classes, placement),
      owners[1].ring,
    ),
  ] as const;
  const movedJobs = [...plans[1]].filter(([jobId, workerId]) => (plans[0].get(jobId) ?? workerId) !== workerId).length;
  const shares = yield* sampleShares(owners);
  return {
    keys: keys.size,
    movedKeys: moves.length,
    moves: moves.slice(0, MAX_SHOWN_MOVES),
    movedShare: shares.moved,
    leastShare: leastShare(owners),
    jobs: classes.reduce((sum, { jobs }) => sum + jobs.length, 0),
    placedBefore: plans[0].size,
    placedAfter: plans[1].size,
    movedJobs,
    attemptsLeaving: sum([...change.remove].map((id) => activeByWorker.get(id) ?? 0)),
    workers: effects(before, change, shares, plans),
  };
}

function readyOf(view: QueueView, queue: string): HypotheticalClass[] {
  const classes: HypotheticalClass[] = [];
  let left = MAX_SIMULATED_JOBS;
  for (const readyClass of view.readyClasses()) {
    if (readyClass.queue !== queue || left <= 0) continue;
    const jobs: ReadyJob[] = [];
    for (const job of readyClass.jobs()) {
      if (jobs.push(job) >= left) break;
    }
    left -= jobs.length;
    const { classKey, task, workerLabels, resources, constraints } = readyClass;
    classes.push({ classKey, queue, task, workerLabels, resources, constraints, jobs });
  }
  return classes;
}

interface ActiveJob extends WorkerNeeds {
  readonly key: string;
}

function activeOf(view: QueueView, queue: string): ActiveJob[] {
  const active: ActiveJob[] = [];
  for (const workerId of view.activeInQueue(queue).keys()) {
    for (const { spec } of view.activeAttempts(workerId)) {
      if (spec.queue !== queue) continue;
      const { task, workerLabels, placementKey } = spec;
      active.push({ task: taskNeeds(task), workerLabels, key: placementKey });
    }
  }
  return active;
}

function taskNeeds(task: ReadyClass['task']): ReadyClass['task'] {
  return task.kind === 'handler' ? { kind: 'handler', handler: task.handler } : { kind: task.kind };
}

/** Lists what the queue's jobs require of a worker. Requirements that several jobs share are listed once. */
function needsOf(classes: readonly HypotheticalClass[], active: readonly ActiveJob[]): WorkerNeeds[] {
  const different = new Map<string, WorkerNeeds>();
  for (const { task, workerLabels } of [...classes, ...active]) {
    different.set(
      JSON.stringify([task, Object.entries(workerLabels).sort(([left], [right]) => (left < right ? -1 : 1))]),
      { task, workerLabels },
    );
  }
  return [...different.values()];
}

function keysOf(classes: readonly HypotheticalClass[], active: readonly ActiveJob[]): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const { jobs } of classes) for (const { placementKey } of jobs) keys.add(placementKey);
  for (const { key } of active) keys.add(key);
  keys.delete('');
  return keys;
}

function changed(workers: readonly WorkerRecord[], { add, remove }: PlacementChange): WorkerRecord[] {
  const staying = workers.filter(({ workerId }) => !remove.has(workerId));
  return [...staying, ...add].sort((left, right) => (left.workerId < right.workerId ? -1 : 1));
}

/**
 * The data needed to find the worker for a job's `placementKey`: the hash ring of all workers, and which workers can
 * run the queue's jobs.
 */
interface Owners {
  readonly ring: Ring;
  readonly fitting: ReadonlyMap<string, WorkerRecord>;
}

function* ownersOf(
  workers: readonly WorkerRecord[],
  needs: readonly WorkerNeeds[],
  ringOptions: Partial<RingOptions>,
): Generator<void, Owners> {
  yield;
  const open = workers.filter(isSchedulable);
  const fits = (worker: WorkerRecord) => needs.length === 0 || needs.some((it) => workerFits(worker, it));
  const fitting = new Map(open.filter(fits).map((worker) => [worker.workerId, worker]));
  const nodes = workers
    .filter(({ state }) => state === 'online')
    .map(({ workerId, capacity }) => ({ nodeId: workerId, weight: ringWeight(capacity) }));
  return { ring: yield* Ring.inSteps(ringOptions, nodes), fitting };
}

function ownerOf({ ring, fitting }: Owners, key: string): string | undefined {
  // If few workers fit, comparing their positions is faster than walking past all the others.
  if (fitting.size ** 2 <= ring.size) return ring.firstOf(key, fitting.keys());
  return ring.firstAccepted(key, (workerId) => fitting.has(workerId));
}

function* keyMoves(keys: ReadonlySet<string>, [before, after]: readonly [Owners, Owners]): Generator<void, KeyMove[]> {
  const moves: KeyMove[] = [];
  for (const [at, key] of [...keys].sort().entries()) {
    if (at % KEYS_PER_STEP === 0) yield;
    const from = ownerOf(before, key);
    const to = ownerOf(after, key);
    if (from !== to) moves.push({ key, from, to });
  }
  return moves;
}

interface Shares {
  readonly moved: number;
  readonly before: ReadonlyMap<string, number>;
  readonly after: ReadonlyMap<string, number>;
}

function* sampleShares([one, other]: readonly [Owners, Owners]): Generator<void, Shares> {
  const before = new Map<string, number>();
  const after = new Map<string, number>();
  let moved = 0;
  for (let at = 0; at < SAMPLE_KEYS; at += 1) {
    if (at % KEYS_PER_STEP === 0) yield;
    const key = `sample-${at}`;
    const from = ownerOf(one, key);
    const to = ownerOf(other, key);
    if (from !== undefined) before.set(from, (before.get(from) ?? 0) + 1 / SAMPLE_KEYS);
    if (to !== undefined) after.set(to, (after.get(to) ?? 0) + 1 / SAMPLE_KEYS);
    if (from !== to) moved += 1 / SAMPLE_KEYS;
  }
  return { moved, before, after };
}

/**
 * Returns the smallest fraction of placement keys that must move to another worker, even with an ideal hash function.
 * Ideally, each worker's share of the keys is proportional to its capacity. The result is the sum of all increases in
 * those shares from `before` to `after`.
 */
function leastShare([before, after]: readonly [Owners, Owners]): number {
  const shareIn = (owners: Owners) => {
    const total = sum([...owners.fitting.values()].map(({ capacity }) => ringWeight(capacity)));
    return (workerId: string) => {
      const worker = owners.fitting.get(workerId);
      return worker === undefined ? 0 : ringWeight(worker.capacity) / total;
    };
  };
  const was = shareIn(before);
  const is = shareIn(after);
  const ids = new Set([...before.fitting.keys(), ...after.fitting.keys()]);
  const changes = [...ids].map((id) => is(id) - was(id));
  return Math.max(sum(changes.filter((it) => it > 0)), -sum(changes.filter((it) => it < 0)));
}

function placedBy(classes: readonly HypotheticalClass[], { policy, options }: Placement): HypotheticalClass[] {
  const placed = ({ jobId, revision, priority, placementKey, scheduledBy }: ReadyJob): ReadyJob => ({
    jobId,
    revision,
    priority,
    placementKey,
    scheduledBy,
    placement: policy,
    ownPlacement: true,
    ...(options === undefined ? {} : { placementOptions: options }),
  });
  return classes.map(({ jobs, ...needs }) => ({ ...needs, jobs: jobs.map(placed) }));
}

/** Plans these jobs as if no others were ready, and returns the chosen worker's id for each job id. */
function* planOf(
  activeByWorker: ReadonlyMap<string, number>,
  workers: readonly WorkerRecord[],
  classes: readonly HypotheticalClass[],
  fixedRing: Ring,
): Generator<void, ReadonlyMap<string, string>> {
  yield;
  const hypothetical = hypotheticalView(workers, classes, () => activeByWorker);
  const plan = new Planner({ fixedRing }).plan(hypothetical, () => true, MAX_SIMULATED_JOBS);
  return new Map(plan.map(({ jobId, workerId }) => [jobId, workerId]));
}

function effects(
  before: readonly WorkerRecord[],
  { add, remove }: PlacementChange,
  shares: Shares,
  plans: readonly [ReadonlyMap<string, string>, ReadonlyMap<string, string>],
): WorkerEffect[] {
  const [jobsBefore, jobsAfter] = plans.map(countByWorker) as [
    ReadonlyMap<string, number>,
    ReadonlyMap<string, number>,
  ];
  const effectOf = (worker: WorkerRecord, change: WorkerEffect['change']): WorkerEffect => ({
    worker,
    change,
    shareBefore: shares.before.get(worker.workerId) ?? 0,
    shareAfter: shares.after.get(worker.workerId) ?? 0,
    jobsBefore: jobsBefore.get(worker.workerId) ?? 0,
    jobsAfter: jobsAfter.get(worker.workerId) ?? 0,
  });
  const there = before.filter(({ state }) => state === 'online');
  for (const { workerId } of add) assert(!there.some((it) => it.workerId === workerId), 'a worker that joins is new');
  const all = [
    ...there.map((worker) => effectOf(worker, remove.has(worker.workerId) ? 'leaves' : 'stays')),
    ...add.map((worker) => effectOf(worker, 'joins')),
  ];
  return all.sort((left, right) => (left.worker.workerId < right.worker.workerId ? -1 : 1));
}

function countByWorker(plan: ReadonlyMap<string, string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const workerId of plan.values()) counts.set(workerId, (counts.get(workerId) ?? 0) + 1);
  return counts;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
