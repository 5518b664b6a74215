import { assert } from '@synod/base';
import type { AttemptRecord, JobSpec } from '../../records/jobs/job.js';
import { scheduleIdOf } from '../../records/jobs/job-filter.js';
import { maxNeighboursOf } from '../../records/jobs/suspects.js';
import { specToPlace } from '../../records/journals/journal-needs.js';
import type { ReadyClass, ReadyJob } from './ready-view.js';
import { compareText } from '../../../collections/compare.js';
import { JobEntry } from '../../storage/job-entry.js';
import type { JobHandle } from '../../storage/job-handles.js';
import type { JobStore } from '../../storage/job-store.js';
import { isAssignedFirst } from '../../storage/ordered-jobs.js';
import type { ReadyOrder } from '../../storage/ordered-jobs.js';
import { OrderedSequence } from '../../../collections/ordered-sequence.js';
import { ReadyList } from './ready-list.js';
import type { OfferedJob, ReadyLists } from './ready-list.js';

/**
 * A class of ready jobs: those with the same queue and worker requirements. They are kept in the order in which they
 * are to be assigned.
 */
export class ReadyClassEntry implements ReadyClass, ReadyOrder {
  /**
   * `priority`, `slot` and `index` are copied from the first job of this group of ready jobs. `ReadyIndex` sorts the
   * groups by these fields, so they must not change while the group is in that sorted list with others.
   */
  priority = 0;
  slot = 0;
  index = 0;
  readonly queue: string;
  readonly task: ReadyClass['task'];
  readonly workerLabels: Readonly<Record<string, string>>;
  readonly resources: ReadyClass['resources'];
  readonly constraints: ReadyClass['constraints'];
  readonly ready: ReadyList;

  constructor(
    readonly classKey: string,
    spec: JobSpec,
    private readonly lists: ReadyLists,
  ) {
    this.ready = new ReadyList(lists);
    this.queue = spec.queue;
    const { task } = spec;
    this.task = task.kind === 'handler' ? { kind: 'handler', handler: task.handler } : { kind: task.kind };
    this.workerLabels = spec.workerLabels;
    this.resources = spec.resources;
    this.constraints = spec.constraints;
  }

  sortBy({ priority, slot, index }: ReadyOrder): void {
    this.priority = priority;
    this.slot = slot;
    this.index = index;
  }

  first(): ReadyJob {
    const first = this.ready.first();
    assert(first !== undefined, 'a class has jobs');
    return readyJobOf(this.lists.store, first.handle);
  }

  *jobs(): IterableIterator<ReadyJob> {
    for (const handle of this.ready.handles()) yield readyJobOf(this.lists.store, handle);
  }
}

/** Returns what the planner needs to know of a job, without making an object for a job that is packed. */
function readyJobOf(store: JobStore, handle: JobHandle): ReadyJob {
  const fields = store.fieldsOf(handle);
  if ('terms' in fields) return readyJob(fields);
  const { revision, spec, attempts, lostAttempts, firing, part } = fields;
  return readyJob({ jobId: store.idOf(handle), revision, terms: spec, attempts, lostAttempts, firing, part });
}

interface ReadyFields extends Pick<JobEntry, 'jobId' | 'revision' | 'terms' | 'lostAttempts' | 'firing' | 'part'> {
  readonly attempts: readonly Pick<AttemptRecord, 'state' | 'workerId'>[];
}

/** Returns what the planner needs to know of a job. */
export function readyJob(fields: ReadyFields): ReadyJob {
  const { jobId, revision, terms, attempts, lostAttempts, part } = fields;
  const scheduleId = scheduleIdOf(fields);
  const { priority = 0, placement, placementKey, placementOptions, limitKey } = terms;
  const job: ReadyJob = { jobId, revision, priority, placement, placementKey };
  if (scheduleId !== undefined) Object.assign(job, { scheduledBy: { scheduleId, step: part?.step } });
  if (limitKey !== undefined) Object.assign(job, { limitKey });
  // Most jobs need none of the optional fields added below. Return early, since this may run for a million jobs.
  if (placementOptions === undefined && terms.ownPlacement === undefined && attempts.length === 0) return job;
  const lost = attempts.filter(({ state }) => state === 'lost');
  const maxNeighbours = maxNeighboursOf(lostAttempts, terms.maxLostAttempts);
  return {
    ...job,
    ...(maxNeighbours === undefined ? {} : { maxNeighbours }),
    ...(placementOptions === undefined ? {} : { placementOptions }),
    ...(terms.ownPlacement === undefined ? {} : { ownPlacement: true }),
    ...(lost.length === 0 ? {} : { lostOn: [...new Set(lost.map(({ workerId }) => workerId))].sort(compareText) }),
  };
}

/**
 * An index of the jobs that are ready to run, grouped by queue and worker requirements. It leaves out jobs that must
 * wait because their `limitKey` has reached a limit. The index isn't persisted: it is rebuilt from
 * the jobs' states.
 */
export class ReadyIndex {
  /** The non-empty groups of jobs, by a key that encodes their queue and worker requirements. */
  private readonly byKey = new Map<string, ReadyClassEntry>();
  /**
   * The groups of ready jobs, sorted so that the group with the next job to assign comes first. This lets the planner
   * find the next jobs without scanning all groups.
   */
  private readonly inOrder = new OrderedSequence<ReadyClassEntry, ReadyOrder>(isAssignedFirst);
  private count = 0;
  /** The groups that have gained a job since this set was last cleared. */
  grown = new Set<ReadyClassEntry>();

  constructor(readonly lists: ReadyLists) {}

  get size(): number {
    return this.count;
  }

  get classCount(): number {
    return this.byKey.size;
  }

  add(job: OfferedJob): void {
    const { classKey } = job;
    let readyClass = this.byKey.get(classKey);
    if (readyClass === undefined) {
      const example = job instanceof JobEntry ? job : this.lists.store.peek(job.handle);
      readyClass = new ReadyClassEntry(classKey, specToPlace(example), this.lists);
      this.byKey.set(classKey, readyClass);
    }
    const isNew = readyClass.ready.size === 0;
    const leads = isNew || isAssignedFirst(job, readyClass);
    if (leads && !isNew) this.inOrder.remove(readyClass);
    assert(readyClass.ready.insert(job), 'job is ready once', () => this.lists.store.idOf(job.handle));
    if (leads) this.file(readyClass, job);
    this.count += 1;
    this.grown.add(readyClass);
  }

  /** Runs `add`, and leaves the jobs that it adds out of `grown`. */
  withoutGrowing(add: () => void): void {
    const { grown } = this;
    this.grown = new Set();
    add();
    this.grown = grown;
  }

  remove(job: OfferedJob): void {
    const { classKey } = job;
    const readyClass = this.byKey.get(classKey);
    assert(readyClass?.ready.remove(job) === true, 'ready job is in its class', () =>
      this.lists.store.idOf(job.handle),
    );
    if (readyClass.slot === job.slot && readyClass.index === job.index) this.refile(readyClass);
    this.count -= 1;
  }

  /** Moves a group of ready jobs whose first job has left, or drops the group if it is empty. */
  private refile(readyClass: ReadyClassEntry): void {
    const first = readyClass.ready.first();
    if (first !== undefined && this.inOrder.size === 1) return readyClass.sortBy(first);
    this.inOrder.remove(readyClass);
    if (first === undefined) this.byKey.delete(readyClass.classKey);
    else this.file(readyClass, first);
  }

  /** Inserts a group of ready jobs into the sorted list of groups, using the group's first job as the sort key. */
  private file(readyClass: ReadyClassEntry, first: ReadyOrder): void {
    readyClass.sortBy(first);
    assert(this.inOrder.insert(readyClass), 'a job leads one class', () => readyClass.classKey);
  }

  /** Removes all jobs of one queue, without visiting them. */
  removeQueue(queue: string): void {
    for (const readyClass of this.byKey.values()) {
      if (readyClass.queue !== queue) continue;
      this.byKey.delete(readyClass.classKey);
      this.inOrder.remove(readyClass);
      this.count -= readyClass.ready.size;
    }
  }

  /**
   * Returns the groups of ready jobs. The jobs in a group have the same queue and worker requirements. The group with
   * the next job to assign comes first.
   */
  classes(): IterableIterator<ReadyClassEntry> {
    return this.inOrder.ascending();
  }

  /**
   * Checks the index's invariants, and throws if one is broken. The groups of ready jobs must be sorted in the order in
   * which their first jobs would be assigned.
   */
  check(): void {
    assert(this.inOrder.size === this.byKey.size, 'J6 each class has its turn');
    for (const { ready, priority, slot, index, classKey } of this.inOrder.ascending()) {
      const first = ready.first();
      const isTrue = first?.priority === priority && first.slot === slot && first.index === index;
      assert(isTrue, 'J6 classes are in the order of their first jobs', () => classKey);
    }
  }

  /**
   * Yields every ready job in the index, for invariant checks. Each comes with its `classKey`, which encodes the job's
   * queue and worker requirements.
   */
  *entries(): IterableIterator<readonly [classKey: string, job: JobEntry]> {
    for (const [classKey, readyClass] of this.byKey) {
      for (const job of readyClass.ready.ascending()) yield [classKey, job];
    }
  }
}
