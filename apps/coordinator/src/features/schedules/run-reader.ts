import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { estimateBytes, MAX_KEPT_DECISIONS } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord, JobsView, ScheduleRecord } from '@synod/jobs';
import type { HistoryPage } from '../../kernel/history/history-search.js';
import type { History } from '../../kernel/history/history.js';
import { MAX_HELD_BYTES } from '../../kernel/history/read-sizes.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

export interface RunSources {
  readonly view: Pick<JobsView, 'findJobs' | 'keptRuns'>;
  readonly history: Pick<History, 'list'>;
  readonly findJob: FindJob;
}

/** The most jobs in the state that one search examines. The history has a limit of its own. */
const MAX_SCANNED_JOBS = 10_000;
const RUNS_PER_SEARCH = 200;

/**
 * Reads the runs of schedules for one request, newest first. The indexes by schedule also hold every step and array
 * task, which makes a search costly. So the runs that the state still names are looked up by id.
 */
export class RunReader {
  constructor(private readonly sources: RunSources) {}

  /** Yields the last `limit` runs that the state names, without those whose jobs are no longer kept. */
  recent(schedule: ScheduleRecord, limit: number): AsyncIterable<JobRecord> {
    return this.lookUp(this.namedRuns(schedule).slice(0, limit));
  }

  /** Returns up to `limit` runs with ids below `beforeJobId`. More pages may follow even if this page isn't full. */
  async page(schedule: ScheduleRecord, beforeJobId: JobId | undefined, limit: number): Promise<HistoryPage> {
    // The ids of the kept runs don't help here, because they leave out backfilled runs.
    const named = ledgerJobIds(schedule).filter((jobId) => beforeJobId === undefined || jobId < beforeJobId);
    const records: JobRecord[] = [];
    let bytes = 0;
    for await (const job of this.lookUp(named.slice(0, limit))) {
      if (bytes >= MAX_HELD_BYTES) return { records, nextBeforeJobId: records.at(-1)?.jobId };
      records.push(job);
      bytes += estimateBytes(job);
    }
    const isLedgerComplete = schedule.ledger.length < MAX_KEPT_DECISIONS;
    if (isLedgerComplete && named.length <= limit) return { records, nextBeforeJobId: undefined };
    if (named.length >= limit) return { records, nextBeforeJobId: named[limit - 1] };
    // Runs from before the schedule's creation belong to a deleted schedule of the same name.
    const selection = { schedule: schedule.scheduleId, sinceMs: schedule.createdAtMs };
    const older = await this.search(selection, named.at(-1) ?? beforeJobId, limit - records.length);
    return { records: [...records, ...older.records], nextBeforeJobId: older.nextBeforeJobId };
  }

  /**
   * Yields every known run that was submitted under the schedule's name since `sinceMs`, a page at a time. That includes
   * the runs that a keep policy has removed, because the history's horizon covers a run only once its record is dropped.
   */
  async *since(scheduleId: string, sinceMs: number): AsyncGenerator<readonly JobRecord[]> {
    const selection = { schedule: scheduleId, sinceMs, includesRemoved: true };
    let beforeJobId: JobId | undefined;
    do {
      const page = await this.search(selection, beforeJobId, RUNS_PER_SEARCH);
      yield page.records;
      beforeJobId = page.nextBeforeJobId;
      await yieldToEventLoop();
    } while (beforeJobId !== undefined);
  }

  /** Returns the ids of the kept runs and of the runs in the ledger, newest first. */
  private namedRuns(schedule: ScheduleRecord): JobId[] {
    const kept = this.sources.view.keptRuns.ids(schedule.scheduleId);
    return [...new Set([...kept, ...ledgerJobIds(schedule)])].sort().reverse();
  }

  private async *lookUp(jobIds: readonly JobId[]): AsyncGenerator<JobRecord> {
    for (const jobId of jobIds) {
      const job = await this.sources.findJob(jobId);
      if (job !== undefined) yield job;
    }
  }

  private async search(
    selection: Pick<JobFilter, 'schedule' | 'sinceMs' | 'includesRemoved'>,
    beforeJobId: JobId | undefined,
    limit: number,
  ): Promise<HistoryPage> {
    const { view, history } = this.sources;
    const filter = { states: [], queue: '', ...selection };
    // The state is read first, so that a job that moves to the history meanwhile is found at least once. The extra run
    // shows whether another page follows.
    const active = view.findJobs(filter, beforeJobId, limit + 1, MAX_SCANNED_JOBS);
    const finished = await history.list(filter, beforeJobId, limit + 1);
    // The page must end where the first of the two searches stopped, or it would skip runs.
    const searchedThrough = [active.next, finished.nextBeforeJobId]
      .filter((id) => id !== undefined)
      .sort()
      .at(-1);
    // A retried run is in both lists, and its record in the state is the current one.
    const byId = new Map([...finished.records, ...active.jobs].map((job) => [job.jobId, job]));
    const found = [...byId.values()]
      .filter(({ jobId }) => searchedThrough === undefined || jobId >= searchedThrough)
      .sort((left, right) => (left.jobId < right.jobId ? 1 : -1));
    const records = found.slice(0, limit);
    return { records, nextBeforeJobId: found.length > limit ? records.at(-1)?.jobId : searchedThrough };
  }
}

function ledgerJobIds({ ledger }: ScheduleRecord): JobId[] {
  return ledger.flatMap(({ jobId }) => jobId ?? []).reverse();
}
