import { assert } from '@synod/base';
import type { RunLane } from '../../records/run-lanes.js';
import { MAX_WAITING_FIRINGS } from '../../records/schedule.js';
import type { ScheduleJobs, ScheduleRecord } from '../../records/schedule.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { JobList } from '../../storage/job-list.js';
import type { JobStore } from '../../storage/job-store.js';
import { compareText } from '../../../collections/compare.js';
import type { RowTable } from '../../rows/rows.js';
import { ScheduleEntry } from './schedule-entry.js';
import type { ScheduleRow } from './schedule-entry.js';
import { UnfinishedRuns } from './unfinished-runs.js';

const MAX_LISTED_ACTIVE_JOBS = 1_000;
/** Only retries and copies can make more runs wait than this. */
const MAX_LISTED_WAITING_JOBS = 2 * MAX_WAITING_FIRINGS;
const NO_JOBS: ScheduleJobs = { active: [], waiting: [] };

/**
 * All schedules, and an index of each schedule's unfinished jobs. A method with the parameter `lane` covers both lanes
 * if it is left out.
 */
export class ScheduleTable {
  private readonly byId = new Map<string, ScheduleEntry>();
  /** A schedule's unfinished jobs are tracked even after the schedule is deleted. */
  private readonly unfinished = new Map<string, UnfinishedRuns>();
  private readonly withMakeUpRuns = new Set<string>();
  /** Cache of the sorted ids, cleared when a schedule is added or removed. */
  private sortedIds: readonly string[] | undefined = undefined;

  constructor(
    private readonly rows: RowTable<ScheduleEntry>,
    private readonly store: JobStore,
  ) {}

  get size(): number {
    return this.byId.size;
  }

  get(scheduleId: string): ScheduleEntry | undefined {
    return this.byId.get(scheduleId);
  }

  add(schedule: ScheduleEntry): void {
    assert(!this.byId.has(schedule.scheduleId), 'a schedule is added once', () => schedule.scheduleId);
    this.byId.set(schedule.scheduleId, schedule);
    this.sortedIds = undefined;
    this.rows.add(schedule);
  }

  /** Moves a schedule to a checkpoint record of its own, so that it isn't rewritten whenever another schedule changes. */
  storeAlone(schedule: ScheduleEntry): void {
    this.rows.remove(schedule);
    this.rows.addAlone(schedule);
  }

  /** Restores a schedule from a checkpoint. Returns undefined if the schedule already exists. */
  restore(row: ScheduleRow): ScheduleEntry | undefined {
    if (this.byId.has(row.scheduleId)) return undefined;
    const schedule = ScheduleEntry.of(row);
    this.byId.set(row.scheduleId, schedule);
    this.sortedIds = undefined;
    return schedule;
  }

  touch(schedule: ScheduleEntry): void {
    this.rows.change(schedule);
  }

  remove(schedule: ScheduleEntry): void {
    assert(this.byId.delete(schedule.scheduleId), 'a schedule to remove is there', () => schedule.scheduleId);
    this.sortedIds = undefined;
    this.rows.remove(schedule);
  }

  /** Updates the index of unfinished jobs after a job was created or changed state. */
  file(job: JobEntry): void {
    if (job.firing === undefined) return;
    const { scheduleId } = job.firing;
    const known = this.unfinished.get(scheduleId);
    if (known === undefined && job.finishedOrder > 0) return;
    const runs = known ?? new UnfinishedRuns(this.store.handles);
    runs.file(job);
    if (runs.isEmpty) this.unfinished.delete(scheduleId);
    else if (known === undefined) this.unfinished.set(scheduleId, runs);
    if (this.unfinishedCount(scheduleId, 'makeUp') > 0) this.withMakeUpRuns.add(scheduleId);
    else this.withMakeUpRuns.delete(scheduleId);
  }

  /** The ids of the schedules that have unfinished make-up runs. Their order may differ between replicas. */
  get idsWithMakeUpRuns(): ReadonlySet<string> {
    return this.withMakeUpRuns;
  }

  activeCount(scheduleId: string, lane?: RunLane): number {
    return this.unfinished.get(scheduleId)?.of(lane)?.active.size ?? 0;
  }

  waitingCount(scheduleId: string, lane?: RunLane): number {
    return this.unfinished.get(scheduleId)?.of(lane)?.waiting.size ?? 0;
  }

  unfinishedCount(scheduleId: string, lane?: RunLane): number {
    return this.activeCount(scheduleId, lane) + this.waitingCount(scheduleId, lane);
  }

  /** Returns the lowest `maxRunning` among the schedule's active make-up runs, or infinity if it has none. */
  lowestMaxRunning(scheduleId: string): number {
    return this.unfinished.get(scheduleId)?.lowestMaxRunning ?? Infinity;
  }

  active(scheduleId: string, lane?: RunLane): JobList {
    return this.unfinished.get(scheduleId)?.of(lane)?.active ?? new JobList(this.store.handles);
  }

  /** Returns the jobs that wait for their turn. */
  waiting(scheduleId: string, lane?: RunLane): JobList {
    return this.unfinished.get(scheduleId)?.of(lane)?.waiting ?? new JobList(this.store.handles);
  }

  /** Returns the oldest job that waits for its turn, if there is one. */
  firstWaiting(scheduleId: string, lane?: RunLane): JobEntry | undefined {
    const first = this.unfinished.get(scheduleId)?.of(lane)?.waiting.first();
    return first === undefined ? undefined : this.store.load(first);
  }

  jobsOf(scheduleId: string): ScheduleJobs {
    if (!this.unfinished.has(scheduleId)) return NO_JOBS;
    const active = this.oldestIds(this.active(scheduleId), MAX_LISTED_ACTIVE_JOBS);
    const waiting = this.oldestIds(this.waiting(scheduleId), MAX_LISTED_WAITING_JOBS);
    const moreActive = this.activeCount(scheduleId) - active.length;
    return { active, waiting, ...(moreActive > 0 && { moreActive }) };
  }

  /** Lists schedules sorted by id, starting after `afterId`. An empty id starts at the first schedule. */
  list(afterId: string, limit: number): ScheduleRecord[] {
    const ids = this.ids();
    let low = 0;
    for (let high = ids.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((ids[middle] as string) <= afterId) low = middle + 1;
      else high = middle;
    }
    return ids.slice(low, low + Math.max(limit, 0)).map((id) => (this.byId.get(id) as ScheduleEntry).toRecord());
  }

  /** Returns all schedule ids, sorted. */
  ids(): readonly string[] {
    this.sortedIds ??= [...this.byId.keys()].sort(compareText);
    return this.sortedIds;
  }

  idsInNoOrder(): IterableIterator<string> {
    return this.byId.keys();
  }

  entries(): IterableIterator<ScheduleEntry> {
    return this.byId.values();
  }

  /** The ids of the schedules that have unfinished jobs, for invariant checks. */
  scheduleIdsWithJobs(): IterableIterator<string> {
    return this.unfinished.keys();
  }

  private oldestIds(jobs: JobList, limit: number): string[] {
    const ids: string[] = [];
    for (const handle of jobs.ascending()) {
      if (ids.length === limit) break;
      ids.push(this.store.idOf(handle));
    }
    return ids;
  }
}
