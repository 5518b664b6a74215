import type { Logger } from '@synod/base';
import { decodeJobJson, RequestRefusedError } from '@synod/contracts';
import { estimateBytes, listOrder, matchesFilter, selectsFinishedJobs } from '@synod/jobs';
import type { JobFilter, JobId, JobRecord } from '@synod/jobs';
import { TaskStoreError } from '@synod/task-store';
import type { TaskStore } from '@synod/task-store';
import { storeOutage } from '../../api/store-outage.js';
import type { HistoryHorizon, HorizonScope } from '../../kernel/history/history-horizons.js';
import type { HistoryPage } from '../../kernel/history/history-search.js';
import type { History } from '../../kernel/history/history.js';
import { MAX_HELD_BYTES, READ_BATCH_BYTES } from '../../kernel/history/read-sizes.js';
import type { CountLoaded } from '../../kernel/memory/read-memory.js';

export interface SharedHistoryModules {
  /** This coordinator's local history. */
  readonly own: Pick<History, 'list' | 'horizon'>;
  readonly store: Pick<TaskStore, 'getRecord' | 'listRecords'>;
  /** False for a job that is deleted or past its retention. The store removes such a job only some time later. */
  readonly isKept: (job: JobRecord) => Promise<boolean>;
  readonly logger: Logger;
}

/** The most job records that are read from the external store to fill one page of a filtered listing. */
const MAX_SCANNED_RECORDS = 10_000;
/** The most bytes that are read from the external store to fill one page. */
const MAX_SCANNED_BYTES = 64 * 2 ** 20;
/** How many job records are read from the store at once. Kept small, because decoding them blocks the event loop. */
const LIST_BATCH_SIZE = 100;
const EMPTY_PAGE: HistoryPage = { records: [], nextBeforeJobId: undefined };

/**
 * Combines the local history with an external task store, which also has finished jobs that this coordinator no longer
 * keeps. While the store is unreachable, lists have only the local jobs.
 */
export class SharedHistory {
  private hasLastListFailed = false;

  constructor(private readonly modules: SharedHistoryModules) {}

  /** The horizon of the local history. After a list that the store could not answer, it says so. */
  horizon(scope?: HorizonScope): HistoryHorizon | undefined {
    const horizon = this.modules.own.horizon(scope);
    return horizon !== undefined && this.hasLastListFailed ? { ...horizon, isStoreUnreachable: true } : horizon;
  }

  /**
   * Looks up a job in the task store. Called for jobs that this coordinator doesn't have. Rejects while the store is
   * unreachable, unless the local history is complete, so that nobody takes the job for gone.
   */
  async find(jobId: JobId): Promise<JobRecord | undefined> {
    const job = await this.read(jobId);
    return job !== undefined && (await this.modules.isKept(job)) ? job : undefined;
  }

  private async read(jobId: JobId): Promise<JobRecord | undefined> {
    const { own, store, logger } = this.modules;
    try {
      const bytes = await store.getRecord(jobId);
      return bytes === undefined ? undefined : decodeJobJson(bytes);
    } catch (error) {
      if (error instanceof TaskStoreError && own.horizon() !== undefined) throw storeOutage(error);
      logger.warn({ error, jobId }, 'a job could not be looked for in the task store');
      return undefined;
    }
  }

  /** Like {@link History.list}, over both the local history and the task store. */
  async list(
    filter: JobFilter,
    beforeJobId: JobId | undefined,
    limit: number,
    countLoaded?: CountLoaded,
  ): Promise<HistoryPage> {
    // The store has only finished jobs, and no index that would show this quickly.
    if (!selectsFinishedJobs(filter)) return EMPTY_PAGE;
    const [own, stored] = await Promise.all([
      this.modules.own.list(filter, beforeJobId, limit, countLoaded),
      this.listStored(filter, beforeJobId, limit, countLoaded).catch((error: unknown) => {
        if (error instanceof RequestRefusedError) throw error;
        this.modules.logger.warn({ error }, 'finished jobs of the task store could not be listed');
        return undefined;
      }),
    ]);
    this.hasLastListFailed = stored === undefined;
    return mergePages(own, stored ?? EMPTY_PAGE, limit, listOrder(filter));
  }

  /**
   * Lists one page of matching jobs from the task store. The store has no index for filters, so this scans a limited
   * number of jobs in id order. A page can therefore have fewer than `limit` jobs even though more pages follow.
   * Rejects while the store is unreachable.
   */
  async listStored(
    filter: JobFilter,
    beforeJobId: JobId | undefined,
    limit: number,
    countLoaded?: CountLoaded,
  ): Promise<HistoryPage> {
    // The task store is skipped, because it has no index for this filter, and every open console polls with it.
    if (filter.needsAttention) return EMPTY_PAGE;
    const records: JobRecord[] = [];
    let from = beforeJobId;
    let scanned = 0;
    let scannedBytes = 0;
    let heldBytes = 0;
    let hasRoom = true;
    const isFull = (): boolean => records.length >= limit || heldBytes >= MAX_HELD_BYTES || !hasRoom;
    while (scanned < MAX_SCANNED_RECORDS && scannedBytes < MAX_SCANNED_BYTES && !isFull()) {
      const before = from === undefined ? {} : { beforeJobId: from };
      const listed = await this.modules.store.listRecords({
        ...(filter.oldestFirst ? { afterJobId: from ?? '' } : before),
        limit: LIST_BATCH_SIZE,
        maxBytes: READ_BATCH_BYTES,
      });
      const listedBytes = listed.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
      const decoded = listed.flatMap(({ bytes }) => (bytes === undefined ? [] : [decodeJobJson(bytes)]));
      const matching: JobRecord[] = [];
      for (const record of decoded)
        if (matchesFilter(record, filter) && (await this.modules.isKept(record))) matching.push(record);
      records.push(...matching);
      scanned += listed.length;
      scannedBytes += listedBytes;
      const matchingBytes = estimateBytes(matching);
      heldBytes += matchingBytes;
      hasRoom = (await countLoaded?.(matchingBytes)) ?? true;
      const isPast = !filter.oldestFirst && (decoded.at(-1)?.submittedAtMs ?? Infinity) < (filter.sinceMs ?? 0);
      const isLast = listed.length < LIST_BATCH_SIZE && listedBytes < READ_BATCH_BYTES;
      from = isPast || isLast ? undefined : listed.at(-1)?.jobId;
      if (from === undefined) break;
    }
    return { records, nextBeforeJobId: from };
  }
}

/**
 * Merges a page of jobs from the local history with a page from the external store. Both pages must start
 * at the same job id. If a job is in both, the local record is used.
 */
export function mergePages(own: HistoryPage, stored: HistoryPage, limit: number, order = listOrder({})): HistoryPage {
  const byId = new Map([...stored.records, ...own.records].map((record) => [record.jobId, record]));
  const ends = [own.nextBeforeJobId, stored.nextBeforeJobId].filter((id) => id !== undefined);
  // Find the job id at which the merged page must end. Each of the two pages lists jobs in `order`, as far as
  // its own `nextBeforeJobId`. Beyond the nearer of those two ids, one source still has unread jobs. Going further would
  // skip those jobs.
  const [seenThrough] = ends.sort(order);
  const seen = [...byId.keys()].filter((id) => seenThrough === undefined || order(id, seenThrough) <= 0);
  const ids = seen.sort(order).slice(0, limit);
  const records = ids.map((id) => byId.get(id) as JobRecord);
  return { records, nextBeforeJobId: ids.length < seen.length ? ids.at(-1) : seenThrough };
}
