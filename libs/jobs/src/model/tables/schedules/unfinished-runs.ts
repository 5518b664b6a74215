import { laneOf, maxRunningOf } from '../../records/run-lanes.js';
import type { RunLane } from '../../records/run-lanes.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { JobHandles } from '../../storage/job-handles.js';
import { JobList } from '../../storage/job-list.js';

interface RunLists {
  /** The runs that have their turn. Such a run may be running, ready, delayed or waiting for its next attempt. */
  readonly active: JobList;
  /** The runs that wait for their turn. */
  readonly waiting: JobList;
}

/** The unfinished runs of one schedule, as a whole and by lane. The index is derived from the jobs. */
export class UnfinishedRuns {
  private readonly all: RunLists;
  private readonly lanes: Partial<Record<RunLane, RunLists>> = {};
  /** Counts the active make-up runs by their `maxRunning`. Few schedules have any, so the map is created on demand. */
  private limits: Map<number, number> | undefined = undefined;

  constructor(private readonly handles: JobHandles) {
    this.all = this.createLists();
  }

  get isEmpty(): boolean {
    return this.all.active.size + this.all.waiting.size === 0;
  }

  /** The lowest `maxRunning` among the active make-up runs, or infinity if there is none. */
  get lowestMaxRunning(): number {
    return Math.min(...(this.limits?.keys() ?? []));
  }

  /** Returns the runs of a lane, or without a lane all runs. Returns undefined if the lane has had none. */
  of(lane: RunLane | undefined): RunLists | undefined {
    return lane === undefined ? this.all : this.lanes[lane];
  }

  /** Updates the index after a run was created or has changed. */
  file(job: JobEntry): void {
    const lane = laneOf(job);
    const ofLane = (this.lanes[lane] ??= this.createLists());
    const activeBefore = ofLane.active.size;
    fileIn(this.all, job);
    fileIn(ofLane, job);
    if (lane === 'makeUp') this.countLimit(maxRunningOf(job), ofLane.active.size - activeBefore);
  }

  private countLimit(maxRunning: number, change: number): void {
    this.limits ??= new Map();
    const count = (this.limits.get(maxRunning) ?? 0) + change;
    if (count === 0) this.limits.delete(maxRunning);
    else this.limits.set(maxRunning, count);
  }

  private createLists(): RunLists {
    return { active: new JobList(this.handles), waiting: new JobList(this.handles) };
  }
}

function fileIn({ active, waiting }: RunLists, job: JobEntry): void {
  if (job.finishedOrder > 0) {
    active.remove(job.handle);
    waiting.remove(job.handle);
    return;
  }
  const waits = job.waitReason === 'overlap';
  (waits ? active : waiting).remove(job.handle);
  (waits ? waiting : active).insert(job.handle);
}
