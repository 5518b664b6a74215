import { firingTimeMs, firingWeight } from '@synod/jobs';
import type { DueSchedule, JobsView, ScheduleRecord } from '@synod/jobs';
import { Heap, type NominalTimes } from '@synod/base';

/** The part of the replicated state that `DueSchedules` reads. */
export type ScheduleView = Pick<JobsView, 'schedule'>;

/**
 * A schedule's next run. `revision` and `afterMs` are copied from the schedule when the run is computed. If the
 * schedule's values differ later, this entry is outdated.
 */
interface Upcoming {
  readonly scheduleId: string;
  readonly revision: number;
  readonly afterMs: number;
  readonly nominalMs: number;
  readonly fireMs: number;
}

/**
 * The most runs of one schedule that go into one command. Without this limit, a schedule with many overdue runs would
 * fill the command and delay the other schedules.
 */
const MAX_PER_SCHEDULE = 250;
/**
 * The most schedules in one command. A further schedule costs far more than a further run, because its timing may have
 * to be parsed, and its record is stored again.
 */
const MAX_SCHEDULES = 250;

/**
 * Tells the leader which schedules are due. It caches each schedule's next run, and recomputes that run only when the
 * schedule changes or runs. The cache can be discarded and rebuilt at any time. An outdated cache is harmless, because
 * the state machine rejects runs that were computed from an outdated schedule.
 */
export class DueSchedules {
  private readonly upcoming = new Map<string, Upcoming>();
  /**
   * The schedules' next runs, earliest first. An entry that is no longer in the `upcoming` map is outdated and is
   * skipped.
   */
  private heap = new Heap<Upcoming>(isBefore);
  private readonly unsettled = new Set<string>();

  /**
   * `timesOf` returns the times that a schedule's timer decides, or undefined if its timing is invalid. `failed`
   * receives the error of a schedule whose runs could not be computed, and by default throws it. That schedule is not
   * tracked until {@link answered} or {@link changed} is called for it.
   */
  constructor(
    private readonly timesOf: (record: ScheduleRecord) => NominalTimes | undefined,
    private readonly failed: (error: unknown, scheduleId: string) => void = (error) => {
      throw error;
    },
  ) {}

  /** Forgets all schedules. */
  reset(): void {
    this.upcoming.clear();
    this.heap = new Heap(isBefore);
    this.unsettled.clear();
  }

  /** Call when a schedule is created, deleted or changed, or when the state machine has handled its due runs. */
  changed(scheduleId: string): void {
    this.upcoming.delete(scheduleId);
    this.unsettled.add(scheduleId);
  }

  /**
   * Resumes tracking a schedule that `take` returned. Call it when the command with the schedule's due runs has been
   * answered or abandoned.
   */
  answered(scheduleId: string): void {
    if (!this.upcoming.has(scheduleId)) this.unsettled.add(scheduleId);
  }

  /** Computes the next run time of up to `limit` changed schedules. Returns true if more remain to be computed. */
  settle(view: ScheduleView, limit: number): boolean {
    let count = 0;
    for (const scheduleId of this.unsettled) {
      if (count >= limit) return true;
      count += 1;
      this.unsettled.delete(scheduleId);
      const record = view.schedule(scheduleId);
      try {
        if (record !== undefined && !record.paused) this.plan(record);
      } catch (error) {
        this.failed(error, scheduleId);
      }
    }
    return false;
  }

  /** The time of the earliest upcoming run. Schedules whose next run has not been computed yet are ignored. */
  get nextFireMs(): number | undefined {
    for (;;) {
      const { first } = this.heap;
      if (first === undefined || this.upcoming.get(first.scheduleId) === first) return first?.fireMs;
      this.heap.pop();
    }
  }

  /**
   * Removes and returns the runs that are due at `nowMs`, at most `limit` in total. A large run counts as several. A
   * returned schedule is not tracked again until {@link answered} is called for it, so the caller must call that even
   * if proposing the runs fails.
   */
  take(view: ScheduleView, nowMs: number, limit: number): DueSchedule[] {
    const due: DueSchedule[] = [];
    let room = limit;
    while (room > 0 && due.length < MAX_SCHEDULES) {
      const fireMs = this.nextFireMs;
      if (fireMs === undefined || fireMs > nowMs) break;
      const upcoming = this.heap.pop() as Upcoming;
      this.upcoming.delete(upcoming.scheduleId);
      const record = view.schedule(upcoming.scheduleId);
      // Skip a stale entry: the schedule was deleted, or it changed and its next run has yet to be recomputed.
      if (record === undefined || record.paused || !isCurrent(record, upcoming)) continue;
      try {
        const weight = firingWeight(record.spec.job);
        const one = this.expand(record, upcoming, nowMs, Math.min(room / weight, MAX_PER_SCHEDULE));
        room -= one.nominalMs.length * weight;
        due.push(one);
      } catch (error) {
        this.failed(error, upcoming.scheduleId);
      }
    }
    return due;
  }

  private expand(record: ScheduleRecord, first: Upcoming, nowMs: number, limit: number): DueSchedule {
    const { scheduleId, revision, afterMs } = first;
    const nominalMs = [first.nominalMs];
    let next = this.nextOf(record, first.nominalMs);
    while (next !== undefined && nominalMs.length < limit && firingTimeMs(scheduleId, record.spec, next) <= nowMs) {
      nominalMs.push(next);
      next = this.nextOf(record, next);
    }
    const more = next !== undefined && firingTimeMs(scheduleId, record.spec, next) <= nowMs;
    return { scheduleId, revision, afterMs, nominalMs, more };
  }

  private plan(record: ScheduleRecord): void {
    const { scheduleId, revision, decidedThroughMs: afterMs, spec } = record;
    const nominalMs = this.nextOf(record, Math.max(afterMs, (spec.startAtMs ?? 0) - 1));
    if (nominalMs === undefined) return;
    const fireMs = firingTimeMs(scheduleId, spec, nominalMs);
    const upcoming = { scheduleId, revision, afterMs, nominalMs, fireMs };
    this.upcoming.set(scheduleId, upcoming);
    this.heap.push(upcoming);
  }

  private nextOf(record: ScheduleRecord, afterMs: number): number | undefined {
    const next = this.timesOf(record)?.next(afterMs);
    return next === undefined || next > (record.spec.endAtMs ?? next) ? undefined : next;
  }
}

function isCurrent(record: ScheduleRecord, { revision, afterMs }: Upcoming): boolean {
  return record.revision === revision && record.decidedThroughMs === afterMs;
}

/** A total order: by run time, then by schedule id. */
function isBefore(left: Upcoming, right: Upcoming): boolean {
  if (left.fireMs !== right.fireMs) return left.fireMs < right.fireMs;
  return left.scheduleId < right.scheduleId;
}
