import { assert, FairPool } from '@synod/base';
import type { WorkerDescription, WorkerRecord, WorkerState } from '../../records/workers/worker.js';
import { compareText } from '../../../collections/compare.js';
import type { AttemptEntry } from '../../storage/attempt-entry.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { RowTable } from '../../rows/rows.js';
import type { WorkerHold } from '../../records/workers/worker-hold.js';
import type { PodWorker } from '../../records/workers/pod.js';
import { ActiveSuspects } from './active-suspects.js';
import { findCeleryHandlers } from './celery-handlers.js';
import { PrefetchedJobs } from './prefetched-jobs.js';
import { StoppedHandlerIndex } from './stopped-handler-index.js';
import { WorkerEntry } from './worker-entry.js';
import type { SchedulingEntry, WorkerRow } from './worker-entry.js';
import { termsOfHandler } from '../../records/workers/stopped-handler.js';
import type { ListedHandler } from '../../records/workers/stopped-handler.js';

/**
 * All known workers. Only a limited number of offline workers is kept. Pods are workers too, but they are never offline,
 * and neither `records` nor `revision` covers them.
 */
export class WorkerTable {
  /** An index of the online workers' stopped handlers. `OrphanedJobs` adds its jobs to it. */
  readonly stoppedHandlers = new StoppedHandlerIndex();
  readonly prefetched = new PrefetchedJobs();
  readonly suspects = new ActiveSuspects();
  private readonly byId = new Map<string, WorkerEntry>();
  /** Cache of the workers sorted by id, cleared when a worker is added or removed. */
  private sorted: WorkerEntry[] | undefined = undefined;
  /** The offline workers, longest offline first (a Set keeps insertion order). */
  private readonly offline = new Set<WorkerEntry>();
  private readonly offlineByGroup = new FairPool<WorkerEntry>({ userOf: groupOf, orderOf: (it) => it.offlineOrder });
  /** An index of the workers' holds, by worker id. */
  private readonly holdsById = new Map<string, WorkerHold>();
  private readonly pods = new Set<WorkerEntry>();
  /** How many attempts are active in pods, by the id of their launcher, which may have been forgotten. */
  private readonly attemptsInPods = new Map<string, number>();
  private changes = 0;
  private celery: { readonly revision: number; readonly handlers: ReadonlySet<string> } | undefined = undefined;

  constructor(
    private readonly maxOffline: number,
    private readonly rows: RowTable<WorkerEntry>,
  ) {}

  /**
   * A counter that tells caches when to rebuild their lists of workers. It increases when a worker joins, leaves,
   * changes its description, or is cordoned, drained or reactivated, but not when a worker's load changes. It is local
   * to this replica.
   */
  get revision(): number {
    return this.changes;
  }

  /** The handlers that the online Celery workers run. */
  get celeryHandlers(): ReadonlySet<string> {
    if (this.celery?.revision !== this.changes) {
      this.celery = { revision: this.changes, handlers: findCeleryHandlers(this.byId.values()) };
    }
    return this.celery.handlers;
  }

  get online(): number {
    return this.byId.size - this.offline.size;
  }

  get(workerId: string): WorkerEntry | undefined {
    return this.byId.get(workerId);
  }

  add(description: WorkerDescription): WorkerEntry {
    assert(!this.byId.has(description.workerId), 'worker is added once');
    const worker = new WorkerEntry(description);
    worker.attemptsInPods = this.attemptsInPods.get(worker.workerId) ?? 0;
    this.byId.set(description.workerId, worker);
    this.sorted = undefined;
    this.changes += 1;
    this.rows.add(worker);
    return worker;
  }

  addPod(description: WorkerDescription, pod: PodWorker): void {
    assert(!this.byId.has(description.workerId), 'pod is added once');
    const worker = new WorkerEntry(description);
    worker.pod = pod;
    this.byId.set(worker.workerId, worker);
    this.pods.add(worker);
    this.rows.add(worker);
  }

  setPod(worker: WorkerEntry, pod: PodWorker): void {
    this.countPod(worker.pod, -1);
    worker.pod = pod;
    this.countPod(pod, 1);
    worker.forgetRecord();
    this.rows.change(worker);
  }

  /** Forgets a pod that has no active attempt. Does nothing if there is no such pod. */
  removePod(name: string): void {
    const worker = this.byId.get(name);
    if (worker?.pod === undefined) return;
    assert(worker.activeJobs.size === 0, 'a pod is removed after its attempt');
    this.byId.delete(name);
    this.pods.delete(worker);
    this.rows.remove(worker);
  }

  /** The pods that have claimed their attempts, in no particular order. */
  claimedPods(): readonly WorkerRecord[] {
    return [...this.pods].filter(({ pod }) => pod?.claimedBy !== undefined).map((worker) => worker.toRecord());
  }

  /** Marks the worker as online and updates its description. */
  goOnline(worker: WorkerEntry, description: WorkerDescription, coordinatorId: string, registeredAtMs: number): void {
    this.removeOffline(worker);
    worker.state = 'online';
    worker.offlineOrder = 0;
    worker.loss = undefined;
    worker.coordinatorId = coordinatorId;
    worker.registeredAtMs = registeredAtMs;
    worker.describe(description);
    this.changed(worker);
  }

  /**
   * Prepares the workers' records after the state was restored or recovered. The saved state may list attempts as
   * active that have since finished, and those must not be sent to their workers again. So this lowers each worker's
   * stored restart counter (`incarnation`). When the worker next connects, it counts as restarted, and the attempts
   * that it really has are compared with the state. Yields the jobs whose records changed.
   */
  *beginNewGroup(): Generator<JobEntry> {
    for (const worker of this.byId.values()) {
      const incarnation = Math.max(0, worker.incarnation - 1);
      worker.describe({ ...worker.description, incarnation });
      this.changed(worker);
      for (const job of worker.activeJobs) {
        const attempt = job.activeAttempt as AttemptEntry;
        attempt.workerIncarnation = incarnation;
        if (attempt.pod !== undefined && worker.pod === undefined)
          attempt.pod = { ...attempt.pod, mayHaveStarted: true };
        yield job;
      }
    }
  }

  /** The holds on all workers, oldest first. */
  holds(): WorkerHold[] {
    if (this.holdsById.size === 0) return [];
    return [...this.holdsById.values()].sort(
      (left, right) => left.sinceMs - right.sinceMs || compareText(left.workerId, right.workerId),
    );
  }

  /** Sets or clears a worker's hold. Does nothing unless the worker is online. */
  setHold(workerId: string, hold: WorkerHold | undefined): void {
    const worker = this.byId.get(workerId);
    if (worker?.state !== 'online') return;
    worker.hold = hold;
    if (hold === undefined) this.holdsById.delete(workerId);
    else this.holdsById.set(workerId, hold);
    this.rows.change(worker);
  }

  setStoppedHandlers(worker: WorkerEntry, handlers: readonly ListedHandler[]): void {
    for (const handler of worker.stoppedHandlers) this.stoppedHandlers.remove(handler, termsOfHandler(handler));
    worker.stoppedHandlers = handlers;
    this.indexStoppedHandlers(worker);
    this.rows.change(worker);
  }

  setRecalledThrough(worker: WorkerEntry, tokenCounter: number): void {
    worker.recalledThrough = tokenCounter;
    this.rows.change(worker);
  }

  schedule(worker: WorkerEntry, scheduled: SchedulingEntry): void {
    worker.scheduled = scheduled;
    // A cordon moves an offline worker to another group.
    if (this.offlineByGroup.remove(worker)) this.offlineByGroup.add(worker);
    worker.forgetRecord();
    this.changed(worker);
  }

  /**
   * Records that the worker is unreachable. Adds `movedJobs` to the count of jobs that were rescheduled because of
   * that.
   */
  recordLoss(worker: WorkerEntry, lostAtMs: number, movedJobs: number): void {
    worker.loss = { lostAtMs, movedJobs: (worker.loss?.movedJobs ?? 0) + movedJobs };
    worker.forgetRecord();
    this.changed(worker);
  }

  /** Marks the worker as offline, which may make the table forget another offline worker. */
  goOffline(worker: WorkerEntry, state: Exclude<WorkerState, 'online'>, order: number, isFair: boolean): void {
    this.removeOffline(worker);
    this.setHold(worker.workerId, undefined);
    worker.state = state;
    worker.offlineOrder = order;
    this.addOffline(worker);
    worker.forgetRecord();
    this.changed(worker);
    this.forgetSurplusOffline(isFair);
  }

  /**
   * While there are more than `maxOffline` offline workers, forgets the one that has been offline longest: in the largest
   * group of workers if `isFair`, and otherwise of all. It stops at a worker whose attempts are still being lost.
   */
  forgetSurplusOffline(isFair: boolean): void {
    while (this.offline.size > this.maxOffline) {
      const [ofAll] = this.offline;
      const longestGone = isFair ? this.offlineByGroup.nextToEvict({ maxCount: this.maxOffline }) : ofAll;
      assert(longestGone !== undefined, 'there is an offline worker to drop');
      if (longestGone.activeJobs.size > 0) return;
      this.removeOffline(longestGone);
      this.byId.delete(longestGone.workerId);
      this.sorted = undefined;
      this.rows.remove(longestGone);
    }
  }

  /**
   * Restores a worker from a checkpoint. Returns undefined if the worker already exists. The list of offline workers is
   * rebuilt separately, by `restoreOffline`.
   */
  restore(row: WorkerRow): WorkerEntry | undefined {
    const worker = WorkerEntry.of(row);
    if (this.byId.has(worker.workerId)) return undefined;
    this.byId.set(worker.workerId, worker);
    worker.attemptsInPods = this.attemptsInPods.get(worker.workerId) ?? 0;
    if (worker.pod !== undefined) this.pods.add(worker);
    this.countPod(worker.pod, 1);
    if (worker.hold !== undefined) this.holdsById.set(worker.workerId, worker.hold);
    this.indexStoppedHandlers(worker);
    this.sorted = undefined;
    this.changes += 1;
    return worker;
  }

  /**
   * Restores the list of offline workers from a checkpoint. `workers` must be sorted by when they went offline,
   * earliest first.
   */
  restoreOffline(workers: readonly WorkerEntry[]): void {
    assert(this.offline.size === 0, 'offline workers are restored once');
    for (const worker of workers) this.addOffline(worker);
  }

  values(): IterableIterator<WorkerEntry> {
    return this.byId.values();
  }

  get offlineCount(): number {
    return this.offline.size;
  }

  records(): readonly WorkerRecord[] {
    this.sorted ??= [...this.byId.values()]
      .filter(({ pod }) => pod === undefined)
      .sort((left, right) => compareText(left.workerId, right.workerId));
    return this.sorted.map((worker) => worker.toRecord());
  }

  private countPod(pod: PodWorker | undefined, change: 1 | -1): void {
    if (pod?.claimedBy === undefined || pod.endedAtMs !== undefined) return;
    const count = (this.attemptsInPods.get(pod.launcherId) ?? 0) + change;
    if (count === 0) this.attemptsInPods.delete(pod.launcherId);
    else this.attemptsInPods.set(pod.launcherId, count);
    const launcher = this.byId.get(pod.launcherId);
    if (launcher === undefined) return;
    launcher.attemptsInPods = count;
    launcher.forgetRecord();
  }

  private indexStoppedHandlers(worker: WorkerEntry): void {
    for (const handler of worker.stoppedHandlers) this.stoppedHandlers.add(handler, termsOfHandler(handler));
  }

  private addOffline(worker: WorkerEntry): void {
    this.offline.add(worker);
    this.offlineByGroup.add(worker);
  }

  private removeOffline(worker: WorkerEntry): void {
    this.offline.delete(worker);
    this.offlineByGroup.remove(worker);
  }

  private changed(worker: WorkerEntry): void {
    if (worker.pod === undefined) this.changes += 1;
    this.rows.change(worker);
  }
}

/**
 * Returns the group whose share of the offline workers a worker takes. An autoscaled program leaves a record with each
 * process, so workers are grouped by what they run. An operator's cordon is forgotten with its worker, so such workers
 * are a group of their own.
 */
function groupOf({ isClosedByOperator, description }: WorkerEntry): string {
  if (isClosedByOperator) return 'closed';
  return description.runsExec ? 'agents' : `handlers ${description.handlers.join(' ')}`;
}
