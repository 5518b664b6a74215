import { encodeJobJson } from '@synod/contracts';
import { matchesFilter } from '@synod/jobs';
import type { JobFilter, JobRecord } from '@synod/jobs';
import { TaskStoreError } from '@synod/task-store';
import { aFinishedJob, quiet } from '../../testing/basics.spec-support.js';
import type { HistoryPage } from '../../kernel/history/history-search.js';
import { ignoringStoreOutage } from './ignoring-store-outage.js';
import { SharedHistory } from './shared-history.js';

/** Returns a function that pages, newest first, through the jobs that were created at these slots. */
const pagesOf = (slots: readonly number[]) => {
  const records = slots.map((slot) => aFinishedJob(slot)).sort((a, b) => (a.jobId < b.jobId ? 1 : -1));
  return (before: string | undefined, limit: number): readonly JobRecord[] =>
    records.filter(({ jobId }) => before === undefined || jobId < before).slice(0, limit);
};

const sharing = (own: readonly number[], stored: readonly number[], unreachable = false): SharedHistory => {
  const ownPages = pagesOf(own);
  const storedPages = pagesOf(stored);
  const answer = <Value>(value: Value): Promise<Value> =>
    unreachable
      ? Promise.reject(new TaskStoreError({ code: 'unavailable', reason: 'no answer' }, 'Redis'))
      : Promise.resolve(value);
  return new SharedHistory({
    logger: quiet,
    isKept: () => Promise.resolve(true),
    own: {
      horizon: () =>
        stored.every((slot) => own.includes(slot)) ? undefined : { completeFromMs: 1, setting: 'historyJobs' },
      list: (filter: JobFilter, before: string | undefined, limit: number): Promise<HistoryPage> => {
        const records = ownPages(before, limit);
        return Promise.resolve({
          records: records.filter((record) => matchesFilter(record, filter)),
          nextBeforeJobId: records.length < limit ? undefined : records.at(-1)?.jobId,
        });
      },
    },
    store: {
      getRecord: (jobId) => {
        const found = storedPages(undefined, 1e9).find((record) => record.jobId === jobId);
        return answer(found && encodeJobJson(found));
      },
      listRecords: ({ beforeJobId, limit }) =>
        answer(
          storedPages(beforeJobId, limit).map((record) => ({
            jobId: record.jobId,
            finishedAtMs: record.finishedAtMs ?? 0,
            bytes: encodeJobJson(record),
          })),
        ),
    },
  });
};

const all = async (history: SharedHistory, limit: number, filter: Partial<JobFilter> = {}): Promise<string[]> => {
  const found: string[] = [];
  for (let before: string | undefined; ;) {
    const page = await history.list({ states: [], queue: '', ...filter }, before, limit);
    found.push(...page.records.map(({ jobId }) => jobId));
    before = page.nextBeforeJobId;
    if (before === undefined) return found;
  }
};
const ids = (...slots: readonly number[]): string[] => slots.map((slot) => aFinishedJob(slot).jobId);

describe('history that is shared through a task store', () => {
  it.each([1, 2, 3, 4, 100])('lists the jobs of both, newest first, each once, by pages of %i', async (limit) => {
    expect(await all(sharing([9, 8, 3], [8, 7, 6, 5, 3, 2, 1]), limit)).toEqual(ids(9, 8, 7, 6, 5, 3, 2, 1));
    expect(await all(sharing([], [2, 1]), limit)).toEqual(ids(2, 1));
    expect(await all(sharing([2, 1], []), limit)).toEqual(ids(2, 1));
    expect(await all(sharing([], []), limit)).toEqual([]);
  });

  it('returns only jobs that match the filter', async () => {
    const shared = sharing([9, 8, 3], [8, 7, 6, 5, 3, 2, 1]);
    expect(await all(shared, 2, { states: ['failed'] })).toEqual([]);
    const { submittedAtMs } = aFinishedJob(7);
    const wanted = [9, 8, 7, 6, 5, 3, 2, 1].filter((slot) => aFinishedJob(slot).submittedAtMs < submittedAtMs);
    expect(await all(shared, 2, { untilMs: submittedAtMs })).toEqual(ids(...wanted));
  });

  it('scans many jobs for one page, and no further than the filter goes back', async () => {
    const shared = sharing(
      [],
      Array.from({ length: 1_200 }, (_none, index) => index + 1),
    );
    const none = { records: [], nextBeforeJobId: undefined };
    expect(await shared.list({ states: ['failed'], queue: '' }, undefined, 5)).toEqual(none);
    expect(await shared.list({ states: [], queue: '', sinceMs: 1e12 }, undefined, 5)).toEqual(none);
  });

  it('finds a job that only the store has', async () => {
    const [jobId = ''] = ids(5);
    expect(await sharing([], [5]).find(jobId)).toEqual(aFinishedJob(5));
    expect(await sharing([], [4]).find(jobId)).toBeUndefined();
  });

  it('lists local jobs while the store is unreachable, and says why others are missing', async () => {
    const shared = sharing([3, 1], [3, 2, 1], true);
    expect(await all(shared, 10)).toEqual(ids(3, 1));
    expect(shared.horizon()).toMatchObject({ isStoreUnreachable: true });
  });

  it("doesn't take a job for gone while the store is unreachable, unless the local history is complete", async () => {
    const [jobId = ''] = ids(2);
    const incomplete = sharing([3, 1], [3, 2, 1], true);
    await expect(incomplete.find(jobId)).rejects.toMatchObject({
      reason: 'TASK_STORE_UNAVAILABLE',
      message: expect.stringContaining('(no answer)') as string,
    });
    expect(await ignoringStoreOutage((id) => incomplete.find(id))(jobId)).toBeUndefined();
    expect(await sharing([3, 1], [3, 1], true).find(jobId)).toBeUndefined();
  });
});
