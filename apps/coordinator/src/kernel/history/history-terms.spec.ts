import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { TimeSlices } from '../time-slices.js';
import type { JobRecord } from '@synod/jobs';
import { mintJobId } from '@synod/jobs';
import { aFinishedJob, aSpec } from '../../testing/basics.spec-support.js';
import { toBlocks } from './history-blocks.js';
import { searchHistory } from './history-search.js';
import { termsOf } from './history-terms.js';

const ALL = { states: [], queue: '' };

/** Stores `indexed`, and returns a search of `records` that counts the records it reads. */
async function historyOf(records: readonly JobRecord[], indexed = records) {
  const store = new MemoryHistoryStore(() => Promise.resolve());
  await store.write(toBlocks(100_000, indexed), (extent) => extent);
  const byId = new Map(records.map((record) => [record.jobId, record]));
  const recordOf = jest.fn((jobId: string) => byId.get(jobId));
  const idOf = ({ slot, index }: { slot: number; index: number }) => mintJobId(0, slot, index);
  return { store, timeSlices: new TimeSlices(new VirtualClock()), idOf, recordOf, timeResetSlot: 0 };
}

describe('the search terms of finished jobs', () => {
  it('find unique keys among thousands by reading about one record for each', async () => {
    const records = Array.from({ length: 4_000 }, (_, at) =>
      aFinishedJob(at, { spec: aSpec({ uniqueKey: `k${at}` }) }),
    );
    const history = await historyOf(records);
    const page = await searchHistory(history, { ...ALL, uniqueKey: 'k77' }, undefined, 10);
    expect(page.records).toEqual([records[77]]);
    expect(history.recordOf).toHaveBeenCalledTimes(1);

    const ofTwoKeys = await searchHistory(history, { ...ALL, uniqueKeys: new Set(['k77', 'k900']) }, undefined, 10);
    expect(ofTwoKeys.records).toEqual([records[900], records[77]]);
    expect(jest.mocked(history.recordOf).mock.calls.length).toBeLessThan(10);
  });

  it('find a job that needs attention without reading any other record', async () => {
    const records = (['finished', 'timedOut', 'finished'] as const).map((state, at) =>
      aFinishedJob(at, {
        journal: { entries: [], keptSignals: [], cleanUp: { state, deadlineMs: 1, afterAttempt: 1 } },
      }),
    );
    const history = await historyOf(records);
    const page = await searchHistory(history, { ...ALL, needsAttention: true }, undefined, 10);
    expect(page.records).toEqual([records[1]]);
    expect(history.recordOf).toHaveBeenCalledTimes(1);
  });

  it('are not trusted for a unique key until the jobs of an older version have been indexed', async () => {
    const record = aFinishedJob(1, { spec: aSpec({ uniqueKey: 'k' }) });
    const history = await historyOf([record], [aFinishedJob(1)]);
    Object.assign(history.store, { isGrouped: false });
    expect((await searchHistory(history, { ...ALL, uniqueKey: 'k' }, undefined, 10)).records).toEqual([record]);
  });

  it('leave out trace labels, by which a job is still found', async () => {
    const labels = { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01` };
    const record = aFinishedJob(1, { spec: aSpec({ labels }) });
    expect(termsOf([record])).toEqual(termsOf([aFinishedJob(1)]));
    const history = await historyOf([record, aFinishedJob(2)]);
    expect((await searchHistory(history, { ...ALL, labels }, undefined, 10)).records).toEqual([record]);
  });
});

describe('a search by time after cluster time was set back', () => {
  it('finds the jobs that follow those of the wrong time', async () => {
    const times = [9_000, 9_001, 9_002, 9_003, 9_004, 9_005, 1_000, 2_000];
    const records = times.map((submittedAtMs, at) =>
      aFinishedJob(at, { jobId: mintJobId(0, at + 1, 0), submittedAtMs }),
    );
    const history = { ...(await historyOf(records)), timeResetSlot: 6 };
    expect((await searchHistory(history, { ...ALL, untilMs: 1_500 }, undefined, 10)).records).toEqual([records[6]]);
  });
});
