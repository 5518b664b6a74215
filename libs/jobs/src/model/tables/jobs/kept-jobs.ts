import { Column } from '../../../collections/column.js';
import { HandleHeap } from '../../../collections/handle-heap.js';
import { HandleLists } from '../../../collections/handle-lists.js';
import type { HandleList } from '../../../collections/handle-lists.js';
import { Handles, HandleTable, NO_HANDLE } from '../../../collections/handles.js';
import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { keptJob } from '../../records/jobs/keep.js';
import type { KeptJob, KeptOutcome } from '../../records/jobs/keep.js';
import { Blocks } from '../../rows/blocks.js';
import type { Block } from '../../rows/blocks.js';
import type { RowKind, RowTable } from '../../rows/rows.js';
import type { JobOrder } from '../../storage/ordered-jobs.js';
import { JobIdColumn } from '../../storage/job-id-column.js';
import { JobList } from '../../storage/job-list.js';

const keptJobsRow = record({ order: count, jobs: list(keptJob) });
type KeptJobsRow = ValueOf<typeof keptJobsRow>;

export const KEPT_JOB_ROWS: RowKind<Block<KeptJobsRow>, KeptJobsRow> = {
  letter: 'kj',
  shape: keptJobsRow,
  valueOf: (block) => block.blocks.rowOf(block),
  rowsPerPage: 1,
  changeWeight: 64,
};

/** The kept jobs of one queue with one outcome, in the order in which they ended. */
interface Group extends HandleList {
  readonly handle: number;
  readonly name: string;
  readonly queue: string;
  readonly outcome: KeptOutcome;
  /** The same jobs by their time of finishing and then by id. Only sorted lists read this order. */
  readonly byFinish: JobList;
  size: number;
}

/** The finished jobs that are kept under a keep policy or a queue's limit on jobs, outside the JavaScript heap. */
export class KeptJobs {
  /** When the first job's time is over, or Infinity. */
  nextDueMs = Infinity;
  private readonly handles = new Handles();
  private readonly ids = new JobIdColumn();
  private readonly parents = new JobIdColumn();
  private readonly group = new Column(Int32Array);
  private readonly finishedAtMs = new Column(Float64Array);
  private readonly expiresAtMs = new Column(Float64Array);
  private readonly freesKey = new Column(Int32Array);
  private readonly expiry = new HandleHeap(
    (left, right) => (this.expiresAtMs.get(left) - this.expiresAtMs.get(right) || this.ids.compare(left, right)) < 0,
  );
  private readonly lists = new HandleLists();
  private readonly groups = new HandleTable<Group>();
  private readonly groupsByName = new Map<string, Group>();
  private readonly groupsBySize = new HandleHeap((left, right) =>
    isLarger(this.groups.get(left), this.groups.get(right)),
  );
  private readonly blocks: Blocks<KeptJobsRow>;

  constructor(rows: RowTable<Block<KeptJobsRow>>) {
    this.blocks = new Blocks<KeptJobsRow>(rows, {
      rowOf: (order, handles) => ({ order, jobs: handles.map((handle) => this.read(handle)) }),
      weightOf: () => 1,
    });
  }

  get size(): number {
    return this.expiry.size;
  }

  find(id: JobOrder): KeptJob | undefined {
    const [handle] = this.ids.handlesOf(id);
    return handle === undefined ? undefined : this.read(handle);
  }

  /** Returns a workflow's kept steps, newest first. */
  stepsOf(parent: JobOrder): readonly KeptJob[] {
    const handles = this.parents.handlesOf(parent).sort((left, right) => this.ids.compare(right, left));
    return handles.map((handle) => this.read(handle));
  }

  count(queue: string, outcome: KeptOutcome): number {
    return this.groupsByName.get(nameOf(queue, outcome))?.size ?? 0;
  }

  byFinish(queue: string, outcome: KeptOutcome): JobList | undefined {
    return this.groupsByName.get(nameOf(queue, outcome))?.byFinish;
  }

  oldest(queue: string, outcome: KeptOutcome): KeptJob | undefined {
    const group = this.groupsByName.get(nameOf(queue, outcome));
    return group && this.read(group.first);
  }

  oldestOfLargestGroup(): KeptJob | undefined {
    const { first } = this.groupsBySize;
    return first === undefined ? undefined : this.read(this.groups.get(first).first);
  }

  firstDue(timeMs: number): KeptJob | undefined {
    return this.nextDueMs <= timeMs ? this.read(this.expiry.first as number) : undefined;
  }

  add(job: KeptJob): void {
    const handle = this.store(job);
    this.append(handle);
    this.blocks.add(handle);
  }

  delete(id: JobOrder): void {
    const [handle] = this.ids.handlesOf(id);
    if (handle === undefined) return;
    const group = this.groupOf(handle);
    this.blocks.remove(handle);
    this.lists.remove(group, handle);
    group.byFinish.remove(handle);
    this.resize(group, -1);
    this.expiry.remove(handle);
    this.ids.clear(handle);
    this.parents.clear(handle);
    this.handles.release(handle);
    const { first } = this.expiry;
    this.nextDueMs = first === undefined ? Infinity : this.expiresAtMs.get(first);
  }

  /** Restores a block from a checkpoint. Returns undefined if it is empty, or if one of its jobs already exists. */
  restore({ order, jobs }: KeptJobsRow): Block<KeptJobsRow> | undefined {
    const handles: number[] = [];
    for (const job of jobs) {
      if (this.find(job) !== undefined) return undefined;
      handles.push(this.store(job));
    }
    return handles.length === 0 ? undefined : this.blocks.restore(order, handles);
  }

  /** Puts the restored jobs in order, pausing after each block. */
  *finishRestore(): Generator<void> {
    for (const handles of this.blocks.finishRestore()) {
      for (const handle of handles) this.append(handle);
      yield;
    }
  }

  private append(handle: number): void {
    const group = this.groupOf(handle);
    this.lists.append(group, handle);
    group.byFinish.insert(handle);
  }

  private store(job: KeptJob): number {
    const handle = this.handles.take();
    const group = this.groupsByName.get(nameOf(job.queue, job.outcome)) ?? this.addGroup(job);
    this.resize(group, 1);
    this.ids.set(handle, job);
    if (job.parent !== undefined) this.parents.set(handle, job.parent);
    this.group.set(handle, group.handle);
    this.finishedAtMs.set(handle, job.finishedAtMs);
    this.expiresAtMs.set(handle, job.expiresAtMs);
    this.freesKey.set(handle, job.freesKey ? 1 : 0);
    this.expiry.add(handle);
    this.nextDueMs = Math.min(this.nextDueMs, job.expiresAtMs);
    return handle;
  }

  private read(handle: number): KeptJob {
    const { slot, index } = this.ids.get(handle);
    const { queue, outcome } = this.groupOf(handle);
    return {
      slot,
      index,
      queue,
      outcome,
      finishedAtMs: this.finishedAtMs.get(handle),
      expiresAtMs: this.expiresAtMs.get(handle),
      ...(this.parents.has(handle) && { parent: this.parents.get(handle) }),
      ...(this.freesKey.get(handle) === 1 && { freesKey: true }),
    };
  }

  private groupOf(handle: number): Group {
    return this.groups.get(this.group.get(handle));
  }

  private addGroup({ queue, outcome }: KeptJob): Group {
    const name = nameOf(queue, outcome);
    const group = this.groups.add((handle) => ({
      handle,
      name,
      queue,
      outcome,
      byFinish: new JobList(this.ids, this.finishedAtMs),
      size: 0,
      first: NO_HANDLE,
      last: NO_HANDLE,
    }));
    this.groupsByName.set(name, group);
    this.groupsBySize.add(group.handle);
    return group;
  }

  private resize(group: Group, change: number): void {
    group.size += change;
    if (group.size > 0) return this.groupsBySize.update(group.handle);
    this.groupsBySize.remove(group.handle);
    this.groupsByName.delete(group.name);
    this.groups.delete(group.handle);
  }
}

function nameOf(queue: string, outcome: KeptOutcome): string {
  return `${outcome} ${queue}`;
}

function isLarger(left: Group, right: Group): boolean {
  return left.size === right.size ? left.name < right.name : left.size > right.size;
}
