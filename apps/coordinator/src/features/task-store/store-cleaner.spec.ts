import { encodeJobJson } from '@synod/contracts';
import { MAX_FEATURE_LEVEL, NO_QUEUE_SETTINGS } from '@synod/jobs';
import type { JobRecord, QueueSettings } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { advance, aFinishedJob, TestState } from '../../testing/basics.spec-support.js';
import { recordLifetimes } from './record-lifetimes.js';
import { StoreCleaner } from './store-cleaner.js';
import type { StoreCleanerModules } from './store-cleaner.js';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

function memoryStore(records: Map<string, JobRecord>): StoreCleanerModules['store'] {
  const dueTimes = new Map<string, number>();
  const blobs = new Map<string, Uint8Array>();
  const listed = (jobId: string) => {
    const job = records.get(jobId);
    return { jobId, finishedAtMs: job?.finishedAtMs ?? 0, bytes: job && encodeJobJson(job) };
  };
  return {
    deleteRecords: async (jobIds) => jobIds.forEach((jobId) => [records.delete(jobId), dueTimes.delete(jobId)]),
    putNotes: async (notes) => notes.forEach(({ jobId, dueAtMs = Infinity }) => dueTimes.set(jobId, dueAtMs)),
    dueRecords: async (nowMs) =>
      [...dueTimes].filter(([, dueAtMs]) => dueAtMs <= nowMs).map(([jobId]) => listed(jobId)),
    listRecords: async ({ beforeJobId }) =>
      [...records.values()]
        .filter(({ jobId }) => beforeJobId === undefined || jobId < beforeJobId)
        .reverse()
        .map(({ jobId }) => listed(jobId)),
    getBlob: async (name) => blobs.get(name),
    putBlob: async (name, bytes) => void blobs.set(name, bytes as Uint8Array),
    deleteBlob: async (name) => void blobs.delete(name),
  };
}

function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  const view = state.machine;
  state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  const records = new Map<string, JobRecord>();
  const isDeleted = (job: JobRecord) => view.deletions.covers(job);
  const lifetimes = recordLifetimes(view, undefined);
  const cleaner = new StoreCleaner({
    store: memoryStore(records),
    view,
    isDeleted,
    lifetimes,
    clock,
    agingClock: clock,
    timers: clock,
  });
  startLeaderTask(cleaner);
  let slot = 100;
  return {
    view,
    clock,
    lifetimes,
    keep: (changes: Partial<QueueSettings>) => {
      const settings = { ...NO_QUEUE_SETTINGS, ...changes };
      state.apply({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    },
    deleteJob: ({ jobId }: JobRecord) =>
      state.apply({ type: 'deleteJob', jobId, revision: 1, queues: [], childCount: 0, ancestorIds: [], related: [] }),
    /** Offers a job that has just finished to the store, as the feed does. */
    feed: async (changes: Partial<JobRecord> = {}) => {
      const job = aFinishedJob((slot += 1), { finishedAtMs: clock.wallMs(), ...changes });
      for (const admitted of await cleaner.admit([job])) records.set(admitted.jobId, admitted);
      return job;
    },
    storedAfter: async (durationMs: number) => {
      await advance(clock, durationMs, 1_000);
      return [...records.values()];
    },
  };
}

describe('the task store', () => {
  it('loses a deleted job, and does not get it again', async () => {
    const { feed, deleteJob, storedAfter } = setUp();
    const kept = await feed();
    const deleted = await feed();
    deleteJob(deleted);
    expect(await storedAfter(2_000)).toEqual([kept]);
    await feed(deleted);
    expect(await storedAfter(0)).toEqual([kept]);
  });

  it("loses a job when its queue's retention for that outcome ends", async () => {
    const { keep, feed, storedAfter } = setUp();
    keep({ keepSucceededMs: MINUTE_MS });
    await storedAfter(5_000);
    const succeeded = await feed();
    const failed = await feed({ state: 'failed' });
    expect(await storedAfter(MINUTE_MS - 2_000)).toEqual([succeeded, failed]);
    expect(await storedAfter(4_000)).toEqual([failed]);
  });

  it('keeps a job for a retention above the default age limit, and no other job', async () => {
    const { view, clock, lifetimes, keep, feed, storedAfter } = setUp();
    keep({ keepFailedMs: 90 * DAY_MS });
    const finishedAtMs = clock.wallMs() - 31 * DAY_MS;
    await feed({ finishedAtMs });
    const failed = await feed({ state: 'failed', finishedAtMs });
    expect(await storedAfter(5_000)).toEqual([failed]);
    expect([lifetimes().longestMs, recordLifetimes(view, DAY_MS)().longestMs]).toEqual([90 * DAY_MS, DAY_MS]);
  });

  it('loses a job when its own time ends, though no queue has a retention', async () => {
    const { feed, storedAfter } = setUp();
    const job = await feed({ keptForMs: MINUTE_MS });
    expect(await storedAfter(MINUTE_MS - 2_000)).toEqual([job]);
    expect(await storedAfter(4_000)).toEqual([]);
  });

  it('keeps a job that was noted under a shorter retention which lasted only for a moment', async () => {
    const { keep, feed, storedAfter } = setUp();
    keep({ keepSucceededMs: DAY_MS });
    await storedAfter(5_000);
    keep({ keepSucceededMs: MINUTE_MS });
    const job = await feed();
    keep({ keepSucceededMs: DAY_MS });
    expect(await storedAfter(2 * MINUTE_MS)).toEqual([job]);
  });

  it("loses a job's earlier outcome if the outcome of its retry expires before it is copied", async () => {
    const { clock, keep, feed, storedAfter } = setUp();
    keep({ keepSucceededMs: 0 });
    const { jobId } = await feed({ state: 'failed' });
    const finishedAtMs = clock.wallMs();
    await storedAfter(MINUTE_MS);
    await feed({ jobId, retriedAtMs: finishedAtMs, finishedAtMs });
    expect(await storedAfter(2_000)).toEqual([]);
  });

  it('follows a change of the retention with the jobs that it already has', async () => {
    const { keep, feed, storedAfter } = setUp();
    keep({ keepFailedMs: 0 });
    await feed();
    const failed = await feed({ state: 'failed' });
    keep({ keepSucceededMs: 0, keepFailedMs: 10 * MINUTE_MS });
    expect(await storedAfter(MINUTE_MS)).toEqual([failed]);
  });
});
