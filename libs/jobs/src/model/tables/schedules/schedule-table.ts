import { assert } from '@synod/base';
import type { RunLane } from '../../records/schedules/run-lanes.js';
import { MAX_WAITING_FIRINGS } from '../../records/schedules/schedule.js';
import type { ScheduleJobs, ScheduleRecord } from '../../records/schedules/schedule.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { JobList } from '../../storage/job-list.js';
import type { JobStore } from '../../storage/job-store.js';
import { compareText } from '../../../collections/compare.js';
import type { RowTable } from '../../rows/rows.js';
import { ScheduleEntry } from './schedule-entry.js';
import type { ScheduleRow } from './schedule-entry.js';
import { countActive, UnfinishedRuns } from './unfinished-runs.js';
import { upstreamsOf } from '../../records/schedules/upstreams.js';
import type { JobHandle } from '../../storage/job-handles.js';

const MAX_LISTED_ACTIVE_JOBS = 1_000;
/** Only retries and copies can make more runs wait than this. */
const MAX_LISTED_WAITING_JOBS = 2 * MAX_WAITING_FIRINGS;
const NO_JOBS: ScheduleJobs = { active: [], waiting: [] };

/** A schedule's id, and the spec of the job that it submits. */
export type ScheduledSpec = Readonly<Pick<ScheduleEntry, 'scheduleId' | 'job'>>;

/**
 * All schedules, and an index of each schedule's unfinished jobs. A method with the parameter `lane` covers both lanes
 * if it is left out.
 */
export class ScheduleTable {
  private readonly byId = new Map<string, ScheduleEntry>();
  /** A schedule's unfinished jobs are tracked even after the schedule is deleted. */
  private readonly unfinished = new Map<string, UnfinishedRuns>();
  private readonly withMakeUpRuns = new Set<string>();
  /** Maps a schedule's id to the ids of the schedules whose steps wait for it. */
  private readonly dependents = new Map<string, Set<string>>();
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
    this.addDependent(schedule);
    this.rows.add(schedule);
  }

  /** Replaces the schedule's job. The caller then records the change with `touch`. */
  setJob(schedule: ScheduleEntry, job: ScheduleEntry['job']): void {
    this.removeDependent(schedule);
    schedule.job = job;
    this.addDependent(schedule);
  }

  /** Returns the sorted ids of the schedules whose steps wait for this one, which may be among them. */
  dependentsOf(scheduleId: string): readonly string[] {
    return [...(this.dependents.get(scheduleId) ?? [])].sort(compareText);
  }

  hasDependents(scheduleId: string): boolean {
    return this.dependents.has(scheduleId);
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
    this.addDependent(schedule);
    return schedule;
  }

  touch(schedule: ScheduleEntry): void {
    this.rows.change(schedule);
  }

  remove(schedule: ScheduleEntry): void {
    assert(this.byId.delete(schedule.scheduleId), 'a schedule to remove is there', () => schedule.scheduleId);
    this.sortedIds = undefined;
    this.removeDependent(schedule);
    this.rows.remove(schedule);
  }

  /** Updates the index of unfinished jobs after a job was created or changed state. */
  file(job: JobEntry): void {
    this.setFiled(job, job.finishedOrder === 0);
  }

  /** Takes a run out of its schedule's lists, whatever its state. */
  unfile(job: JobEntry): void {
    this.setFiled(job, false);
  }

  private setFiled(job: JobEntry, isFiled: boolean): void {
    if (job.firing === undefined) return;
    const { scheduleId } = job.firing;
    const known = this.unfinished.get(scheduleId);
    if (known === undefined && !isFiled) return;
    const runs = known ?? new UnfinishedRuns(this.store.handles);
    runs.setFiled(job, isFiled);
    if (runs.isEmpty) this.unfinished.delete(scheduleId);
    else if (known === undefined) this.unfinished.set(scheduleId, runs);
    if (this.unfinishedCount(scheduleId, 'makeUp') > 0) this.withMakeUpRuns.add(scheduleId);
    else this.withMakeUpRuns.delete(scheduleId);
  }

  /** The ids of the schedules that have unfinished make-up runs. Their order may differ between replicas. */
  get idsWithMakeUpRuns(): ReadonlySet<string> {
    return this.withMakeUpRuns;
  }

  /** Counts the runs that have their turn. */
  activeCount(scheduleId: string, lane?: RunLane): number {
    const lists = this.unfinished.get(scheduleId)?.of(lane);
    return lists === undefined ? 0 : countActive(lists);
  }

  /** Counts the runs that have given up their turn, whether or not they want it again. */
  withoutTurnCount(scheduleId: string, lane?: RunLane): number {
    return this.unfinished.get(scheduleId)?.of(lane)?.withoutTurn.size ?? 0;
  }

  /** Counts the runs that want a turn: those that have not started, and those that want theirs again. */
  inLineCount(scheduleId: string, lane?: RunLane): number {
    return this.waitingCount(scheduleId, lane) + (this.unfinished.get(scheduleId)?.of(lane)?.returning.size ?? 0);
  }

  waitingCount(scheduleId: string, lane?: RunLane): number {
    return this.unfinished.get(scheduleId)?.of(lane)?.waiting.size ?? 0;
  }

  unfinishedCount(scheduleId: string, lane?: RunLane): number {
    return (
      this.activeCount(scheduleId, lane) + this.withoutTurnCount(scheduleId, lane) + this.waitingCount(scheduleId, lane)
    );
  }

  /** Returns the lowest `maxRunning` among the schedule's active make-up runs, or infinity if it has none. */
  lowestMaxRunning(scheduleId: string): number {
    return this.unfinished.get(scheduleId)?.lowestMaxRunning ?? Infinity;
  }

  /** Returns the active runs, and those that have given up their turn. */
  started(scheduleId: string, lane?: RunLane): JobList {
    return this.unfinished.get(scheduleId)?.of(lane)?.started ?? new JobList(this.store.handles);
  }

  /** Yields the runs that have their turn, oldest first. */
  *active(scheduleId: string, lane?: RunLane): IterableIterator<JobHandle> {
    const lists = this.unfinished.get(scheduleId)?.of(lane);
    if (lists === undefined) return;
    for (const handle of lists.started.ascending()) if (!lists.withoutTurn.has(handle)) yield handle;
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

  /** Returns the runs that wait for a stopped handler, oldest first. */
  runsBehindHandlers(scheduleId: string): JobEntry[] {
    const handles = this.unfinished.get(scheduleId)?.of(undefined)?.behindHandler.ascending() ?? [];
    return Array.from(handles, (handle) => this.store.load(handle));
  }

  /** Returns the oldest run that wants its turn again, if there is one. */
  firstReturning(scheduleId: string, lane?: RunLane): JobEntry | undefined {
    const first = this.unfinished.get(scheduleId)?.of(lane)?.returning.first();
    return first === undefined ? undefined : this.store.load(first);
  }

  /** Whether a run for this date is unfinished. Runs marked with `otherValues` or `noTime` don't count. */
  hasUnfinishedRunOn(scheduleId: string, date: string): boolean {
    return this.unfinished.get(scheduleId)?.on(date) !== undefined;
  }

  /** Returns the oldest of the runs that {@link hasUnfinishedRunOn} counts, for reading. */
  unfinishedRunOn(scheduleId: string, date: string): JobEntry | undefined {
    const first = this.unfinished.get(scheduleId)?.on(date)?.first();
    return first === undefined ? undefined : this.store.peek(first);
  }

  /** Yields the runs that {@link hasUnfinishedRunOn} counts, oldest first and at most `limit`, for reading. */
  *unfinishedRunsOn(scheduleId: string, date: string, limit: number): Iterable<JobEntry> {
    let count = 0;
    for (const handle of this.unfinished.get(scheduleId)?.on(date)?.ascending() ?? []) {
      if (count === limit) return;
      count += 1;
      yield this.store.peek(handle);
    }
  }

  /** Returns the dates from `fromDate` on for which {@link hasUnfinishedRunOn} holds, in ascending order. */
  unfinishedDates(scheduleId: string, fromDate: string, throughDate?: string): readonly string[] {
    if (fromDate === throughDate) return this.hasUnfinishedRunOn(scheduleId, fromDate) ? [fromDate] : [];
    const dates = [...(this.unfinished.get(scheduleId)?.dates() ?? [])];
    return dates.filter((date) => date >= fromDate && date <= (throughDate ?? date)).sort(compareText);
  }

  jobsOf(scheduleId: string, limit?: number): ScheduleJobs {
    const lists = this.unfinished.get(scheduleId)?.of(undefined);
    if (lists === undefined) return NO_JOBS;
    const active = this.oldestIds(this.active(scheduleId), limit ?? MAX_LISTED_ACTIVE_JOBS);
    const waiting = this.oldestIds(lists.waiting.ascending(), limit ?? MAX_LISTED_WAITING_JOBS);
    const withoutTurn = this.oldestIds(lists.withoutTurn.ascending(), limit ?? MAX_LISTED_WAITING_JOBS);
    const moreActive = this.activeCount(scheduleId) - active.length;
    return { active, waiting, ...(moreActive > 0 && { moreActive }), ...(withoutTurn.length > 0 && { withoutTurn }) };
  }

  /** Lists schedules sorted by id, starting after `afterId`. An empty id starts at the first schedule. */
  list(afterId: string, limit: number): ScheduleRecord[] {
    const first = this.countLeading((id) => id <= afterId);
    const ids = this.ids().slice(first, first + Math.max(limit, 0));
    return ids.map((id) => (this.byId.get(id) as ScheduleEntry).toRecord());
  }

  /** Returns the id and the job of each schedule whose id starts with `prefix`, sorted by id. */
  withPrefix(prefix: string): ScheduledSpec[] {
    const first = this.countLeading((id) => id < prefix);
    const end = this.countLeading((id) => id < prefix || id.startsWith(prefix));
    const ids = this.ids().slice(first, end);
    return ids.map((scheduleId) => ({ scheduleId, job: (this.byId.get(scheduleId) as ScheduleEntry).job }));
  }

  /** Counts the sorted ids for which `isLeading` holds. They must precede all other ids. */
  private countLeading(isLeading: (scheduleId: string) => boolean): number {
    const ids = this.ids();
    let low = 0;
    for (let high = ids.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (isLeading(ids[middle] as string)) low = middle + 1;
      else high = middle;
    }
    return low;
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

  private addDependent({ scheduleId, job }: ScheduleEntry): void {
    for (const id of upstreamsOf(job))
      this.dependents.set(id, (this.dependents.get(id) ?? new Set<string>()).add(scheduleId));
  }

  private removeDependent({ scheduleId, job }: ScheduleEntry): void {
    for (const id of upstreamsOf(job)) {
      const dependents = this.dependents.get(id);
      if (dependents?.delete(scheduleId) && dependents.size === 0) this.dependents.delete(id);
    }
  }

  private oldestIds(jobs: Iterable<JobHandle>, limit: number): string[] {
    const ids: string[] = [];
    for (const handle of jobs) {
      if (ids.length === limit) break;
      ids.push(this.store.idOf(handle));
    }
    return ids;
  }
}
