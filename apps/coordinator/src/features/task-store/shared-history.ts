import type { Logger } from '@synod/base';
import { decodeJobJson } from '@synod/contracts';
import { matchesFilter } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import type { TaskStore } from '@synod/task-store';
import type { HistoryPage } from '../../kernel/history/history-search.js';
import type { History } from '../../kernel/history/history.js';

export interface SharedHistoryModules {
  /** What this coordinator keeps itself. */
  readonly own: Pick<History, 'list'>;
  readonly store: Pick<TaskStore, 'getRecord' | 'listRecords'>;
  readonly logger: Logger;
}

/** Records looked at for one page, at most. */
const MAX_SCANNED_RECORDS = 10_000;
/** Few, as all of them are decoded in one go. */
const LIST_BATCH_SIZE = 100;
const EMPTY_PAGE: HistoryPage = { records: [], nextBeforeJobId: undefined };

/**
 * Finished jobs as a task store outside the cluster has them: those too that this coordinator no longer keeps itself. While the store can't be
 * reached, there are those alone that it keeps.
 */
export class SharedHistory {
  constructor(private readonly modules: SharedHistoryModules) {}

  /** One that this coordinator doesn't keep. */
  async find(jobId: JobId): Promise<JobRecord | undefined> {
    try {
      const bytes = await this.modules.store.getRecord(jobId);
      return bytes === undefined ? undefined : decodeJobJson(bytes);
    } catch (error) {
      this.modules.logger.warn({ error, jobId }, 'a job could not be looked for in the task store');
      return undefined;
    }
  }

  /** As {@link History.list}, of both. */
  async list(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): Promise<HistoryPage> {
    const [own, stored] = await Promise.all([
      this.modules.own.list(filter, beforeJobId, limit),
      this.listStored(filter, beforeJobId, limit),
    ]);
    return mergePages(own, stored, limit);
  }

  /** The store has no index: jobs are looked at one after the other, and a page may be short and not the last. */
  private async listStored(filter: JobFilter, beforeJobId: JobId | undefined, limit: number): Promise<HistoryPage> {
    try {
      const records: JobRecord[] = [];
      let from = beforeJobId;
      for (let scanned = 0; scanned < MAX_SCANNED_RECORDS && records.length < limit; scanned += LIST_BATCH_SIZE) {
        const before = from === undefined ? {} : { beforeJobId: from };
        const listed = await this.modules.store.listRecords({ ...before, limit: LIST_BATCH_SIZE });
        const decoded = listed.flatMap(({ bytes }) => (bytes === undefined ? [] : [decodeJobJson(bytes)]));
        records.push(...decoded.filter((record) => matchesFilter(record, filter)));
        const isPast = (decoded.at(-1)?.submittedAtMs ?? Infinity) < (filter.sinceMs ?? 0);
        from = isPast || listed.length < LIST_BATCH_SIZE ? undefined : listed.at(-1)?.jobId;
        if (from === undefined) break;
      }
      return { records, nextBeforeJobId: from };
    } catch (error) {
      this.modules.logger.warn({ error }, 'finished jobs of the task store could not be listed');
      return EMPTY_PAGE;
    }
  }
}

/** Two pages from the same place on as one, newest first; of a job that is in both, the own record. */
export function mergePages(own: HistoryPage, stored: HistoryPage, limit: number): HistoryPage {
  const byId = new Map([...stored.records, ...own.records].map((record) => [record.jobId, record]));
  const ends = [own.nextBeforeJobId, stored.nextBeforeJobId].filter((id) => id !== undefined);
  // Below the end of one page, jobs are still to come that belong between those of the other.
  const [seenThrough] = ends.sort().reverse();
  const seen = [...byId.keys()].filter((id) => seenThrough === undefined || id >= seenThrough);
  const ids = seen.sort().reverse().slice(0, limit);
  const records = ids.map((id) => byId.get(id) as JobRecord);
  return { records, nextBeforeJobId: ids.length < seen.length ? ids.at(-1) : seenThrough };
}
