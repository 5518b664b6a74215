import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { matchesFilter, mintJobId } from '@synod/jobs';
import type { JobFilter, JobRecord } from '@synod/jobs';
import { MemoryHistoryStore, openHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { listJobs } from './list-jobs.js';
import {
  advance,
  aFinishedJob as record,
  anEnd,
  aSpec,
  aWorker,
  quiet,
  settled,
  TestState,
} from '../../testing/basics.spec-support.js';
import { MAX_UNENCODED_JOBS } from './history-writer.js';
import { History } from './history.js';

const records = (count: number, from = 0): JobRecord[] =>
  Array.from({ length: count }, (_none, index) => record(from + index));
const ALL = { states: [], queue: '' };
const ids = (jobs: readonly JobRecord[]): string[] => jobs.map(({ jobId }) => jobId);

/** A history on a store whose writes the test can delay or fail. */
function setUp() {
  const clock = new VirtualClock();
  const flushes: { finish: () => void; fail: () => void }[] = [];
  const held = { writes: false };
  const flush = (): Promise<void> =>
    new Promise((resolve, reject) => {
      if (!held.writes) return resolve();
      flushes.push({ finish: resolve, fail: () => reject(new Error('full')) });
    });
  const store = new MemoryHistoryStore(flush);
  const open = (): History => {
    const limits = { maxRecords: 5, keptForMs: 1_000 };
    return new History(store, { clock, timers: clock, logger: quiet, groupId: 0, limits });
  };
  return { clock, store, flushes, held, open, history: open() };
}

describe('history', () => {
  it('a job can be found as soon as it is added, before and after its write', async () => {
    const { store, history, held, flushes } = setUp();
    held.writes = true;
    history.retired(7, [record(1), record(2)]);
    expect(history.find(record(2).jobId)).toStrictEqual(record(2));
    expect(history.find(record(3).jobId)).toBeUndefined();
    const written = history.written();
    await settled();
    expect([store.jobCount, ids([history.find(record(1).jobId) as JobRecord])]).toEqual([0, ids([record(1)])]);
    flushes[0]?.finish();
    await written;
    expect([store.jobCount, store.extent.throughSlot]).toEqual([2, 7]);
    expect(history.find(record(2).jobId)).toStrictEqual(record(2));
    expect(history.find('no id')).toBeUndefined();
  });

  it('small jobs are found without decoding, and are stored in one block for each entry', async () => {
    const { store, history } = setUp();
    const jobs = records(2 * MAX_UNENCODED_JOBS + 1);
    for (const [index, job] of jobs.entries()) {
      history.retired(index + 1, [job]);
      expect(history.find(job.jobId)).toBe(job);
    }
    expect(jobs.map(({ jobId }) => history.find(jobId))).toEqual(jobs);
    await history.written();
    const blocks = store.blocksFrom({ slot: 0, part: 0 }, jobs.length, 1e9);
    expect(blocks.map(({ slot }) => slot)).toEqual(jobs.map((_job, index) => index + 1));
  });

  it('a write that fails stops nothing: the jobs are still found, and written with the next', async () => {
    const { clock, store, history, held, flushes } = setUp();
    held.writes = true;
    history.retired(7, [record(1)]);
    const written = history.written();
    await settled();
    flushes[0]?.fail();
    await written;
    expect([store.jobCount, history.find(record(1).jobId)?.jobId]).toEqual([0, record(1).jobId]);
    held.writes = false;
    history.retired(8, [record(2)]);
    clock.advance(2_000);
    await settled();
    expect([store.jobCount, store.extent.throughSlot]).toEqual([2, 8]);
  });

  it('slots that a log replay adds again are skipped, also after a restart', async () => {
    const { store, history, open } = setUp();
    const entries = [3, 4, 6, 9].map((slot) => ({ slot, jobs: records(2, slot * 10) }));
    for (const { slot, jobs } of entries.slice(0, 3)) history.retired(slot, jobs);
    await history.written();
    const again = open();
    for (const { slot, jobs } of entries) again.retired(slot, jobs);
    await again.written();
    expect([store.jobCount, store.extent.throughSlot]).toEqual([8, 9]);
    expect((await again.list(ALL, undefined, 100)).records).toHaveLength(8);
  });

  it('blocks that come close together are written together, unless they are large', async () => {
    const { clock, store, history, held, flushes } = setUp();
    history.retired(1, [record(1)]);
    clock.advance(1_999);
    history.retired(2, [record(2)]);
    await settled();
    expect(store.jobCount).toBe(0);
    clock.advance(1);
    await settled();
    expect(store.jobCount).toBe(2);
    held.writes = true;
    for (let slot = 3; slot < 10; slot += 1) history.retired(slot, [record(slot, { principal: 'x'.repeat(2 ** 19) })]);
    await settled();
    expect(flushes).toHaveLength(1);
    flushes[0]?.finish();
    held.writes = false;
    await history.written();
    expect(store.jobCount).toBe(9);
  });

  it('the jobs of one log entry are cut into blocks of a bounded size, one job at least', async () => {
    const { store, history } = setUp();
    history.retired(1, records(2_100, 10));
    const large = Array.from({ length: 5 }, (_none, index) => record(index, { principal: `${index}`.repeat(200_000) }));
    history.retired(2, [...large, record(9, { principal: 'x'.repeat(2 ** 20) })]);
    await history.written();
    const blocks = store.blocksFrom({ slot: 0, part: 0 }, 9, 1e9);
    expect(blocks.map(({ slot, part }) => [slot, part])).toEqual([
      ...[0, 1, 2].map((part) => [1, part]),
      ...[0, 1, 2, 3].map((part) => [2, part]),
    ]);
    expect(store.jobCount).toBe(2_106);
    for (const jobId of ids([...large, record(9), record(10), record(2_109)])) {
      expect(history.find(jobId)?.jobId).toBe(jobId);
    }
  });

  it('a job that finished twice has its latest record, whether written or not', async () => {
    const { history } = setUp();
    history.retired(1, [record(1, { state: 'failed' }), record(2)]);
    await history.written();
    history.retired(5, [record(1)]);
    expect(history.find(record(1).jobId)?.state).toBe('succeeded');
    const { records: listed } = await history.list(ALL, undefined, 10);
    expect(listed.map(({ jobId, state }) => [jobId, state])).toEqual(
      ids([record(2), record(1)]).map((id) => [id, 'succeeded']),
    );
    expect(history.find(record(1).jobId)?.state).toBe('succeeded');
  });

  it('pages hold each job once, newest first, however the jobs are spread over blocks', async () => {
    const { history } = setUp();
    history.retired(
      10,
      [1, 3, 5, 7].map((number) => record(number)),
    );
    await history.written();
    history.retired(
      11,
      [2, 5, 6].map((number) => record(number)),
    );
    const seen: string[][] = [];
    let before: string | undefined;
    do {
      const page = await history.list(ALL, before, 2);
      seen.push(ids(page.records));
      before = page.nextBeforeJobId;
    } while (before !== undefined);
    expect(seen.flat()).toEqual([7, 6, 5, 3, 2, 1].map((number) => record(number).jobId));
  });

  it.each([
    ['in memory', () => new MemoryHistoryStore()],
    ['on the disk', (path: string) => openHistoryStore(path)],
  ])('%s: every filter returns the same jobs as a full scan, across pages and from a cursor', async (_where, open) => {
    const path = mkdtempSync(join(tmpdir(), 'synod-history-'));
    const clock = new VirtualClock();
    const limits = { maxRecords: 1e9, keptForMs: 1e15 };
    const history = new History(open(path), { clock, timers: clock, logger: quiet, groupId: 0, limits });
    const worker = (workerId: string): JobRecord['attempts'][number] => ({
      attempt: 1,
      fencingToken: { generation: 0, counter: 1 },
      workerId,
      workerIncarnation: 1,
      state: 'succeeded',
      assignedAtMs: 1,
      startedAtMs: 1,
      finishedAtMs: 2,
      end: undefined,
    });
    const all: JobRecord[] = [];
    for (let slot = 1; slot <= 60; slot += 1) {
      const jobs = [0, 1, 2].map((index) => {
        const number = slot * 3 + index;
        const firing = { scheduleId: `s${number % 7}`, nominalMs: number, origin: 'timer' as const };
        return record(number, {
          jobId: mintJobId(0, slot * 20, index),
          submittedAtMs: slot * 1_000 + index,
          state: number % 5 === 0 ? 'failed' : 'succeeded',
          spec: aSpec({ queue: `q${number % 3}`, labels: { n: `${number % 11}`, unique: `${number}` } }),
          attempts: number % 4 === 0 ? [worker('w1'), worker('w2')] : [worker(`w${number % 4}`)],
          ...(number % 2 === 0 ? { firing } : {}),
        });
      });
      all.unshift(...jobs.reverse());
      history.retired(slot * 20 + 10, jobs);
      if (slot % 9 === 0) await history.written();
    }
    const middleMs = 30_001;
    const choices: readonly (readonly Partial<JobFilter>[])[] = [
      [{}, { states: ['failed', 'expired'] }, { states: ['running'] }],
      [{}, { queue: 'q1' }, { schedule: 's2' }, { worker: 'w2' }, { queue: 'q2', worker: 'w1' }],
      [{}, { labels: { n: '4' } }, { labels: { unique: '77' } }, { labels: { toString: 'x' } }],
      [{}, { sinceMs: middleMs }, { untilMs: middleMs }, { sinceMs: middleMs, untilMs: middleMs + 2_000 }],
    ];
    const filters = choices.reduce<readonly JobFilter[]>(
      (some, more) => some.flatMap((filter) => more.map((it) => ({ ...filter, ...it }))),
      [ALL],
    );
    const wrong: JobFilter[] = [];
    for (const filter of filters) {
      for (const start of [undefined, all[40]?.jobId]) {
        const wanted = all.filter((job) => matchesFilter(job, filter) && (start === undefined || job.jobId < start));
        const found: JobRecord[] = [];
        let before: string | undefined = start;
        do {
          const page = await history.list(filter, before, 7);
          found.push(...page.records);
          before = page.nextBeforeJobId;
        } while (before !== undefined);
        if (ids(found).join() !== ids(wanted).join()) wrong.push(filter);
      }
    }
    expect(wrong).toEqual([]);
    await history.stop();
    rmSync(path, { recursive: true });
  });

  it('a few jobs among many are found without reading the other blocks', async () => {
    const { store, history } = setUp();
    const firing = { scheduleId: 'backup', nominalMs: 1, origin: 'timer' as const };
    for (let slot = 1; slot <= 30; slot += 1) {
      const jobs = records(1_000, slot * 1_000);
      history.retired(slot, slot === 3 ? [record(3_000, { firing }), ...jobs.slice(1)] : jobs);
    }
    await history.written();
    const read = store.records.bind(store);
    let blocksRead = 0;
    store.records = (key) => {
      blocksRead += 1;
      return read(key);
    };
    const { records: found } = await history.list({ ...ALL, schedule: 'backup' }, undefined, 10);
    expect([ids(found), blocksRead]).toEqual([[record(3_000).jobId], 1]);
  });

  it('a list that meets a damaged block fails, and skips the block once it is counted as lost', async () => {
    const { store, history } = setUp();
    history.retired(10, records(3, 1));
    history.retired(11, records(3, 4));
    await history.written();
    const read = store.records.bind(store);
    store.records = (key) => (key.slot === 11 ? Buffer.from('garbage') : read(key));
    expect(history.find(record(5).jobId)).toBeUndefined();
    await expect(history.list(ALL, undefined, 4)).rejects.toMatchObject({ reason: 'HISTORY_INCOMPLETE' });
    await history.abandonMissing();
    expect(ids((await history.list(ALL, undefined, 4)).records)).toEqual(ids([record(3), record(2), record(1)]));
    expect([history.losses?.jobs, history.missing]).toEqual([1, undefined]);
  });

  it('it is pruned by age and number once a minute, until it stops', async () => {
    const { clock, store, history } = setUp();
    history.start();
    history.start();
    for (let slot = 1; slot <= 9; slot += 1) {
      history.retired(slot, [record(slot, { finishedAtMs: clock.wallMs() + 60_000 })]);
      await history.written();
    }
    await advance(clock, 60_000, 5_000);
    expect(store.jobCount).toBe(5);
    await advance(clock, 60_000, 5_000);
    expect(store.jobCount).toBe(0);
    history.retired(10, records(9));
    await history.stop();
    await advance(clock, 600_000, 60_000);
    expect(store.jobCount).toBe(9);
  });
});

describe('list of jobs', () => {
  const everything = { filter: ALL, limit: 3, beforeJobId: undefined, summary: false };

  const retire = (history: History, { slot, retired }: ReturnType<TestState['finish']>): void =>
    history.retired(slot, retired);

  /**
   * Submits `count` jobs and finishes all but the first. The newest two stay in the state, and the rest move to the
   * history.
   */
  function jobsInBoth(count: number) {
    const { store, history } = setUp();
    const state = new TestState('c1', { maxFinishedJobs: 2 });
    state.apply({ type: 'openAgentSession', worker: aWorker('w1', { capacity: 10_000 }), held: [] });
    const all: string[] = [];
    for (let left = count; left > 0; left -= 1) {
      const [jobId = ''] = state.submit(1);
      all.push(jobId);
      // The first job stays active, so that an active job is older than those in the history.
      if (left === count) continue;
      state.assign(jobId, 'w1');
      retire(history, state.finish(jobId, 'w1'));
    }
    return { store, history, view: state.machine, all: all.reverse() };
  }

  async function pages(modules: Parameters<typeof listJobs>[0], query: Parameters<typeof listJobs>[1]) {
    const listed: string[][] = [];
    let beforeJobId = query.beforeJobId;
    for (;;) {
      const page = await listJobs(modules, { ...query, beforeJobId });
      listed.push(ids(page.jobs));
      if (page.nextPageToken === '') return listed;
      beforeJobId = page.nextPageToken;
    }
  }

  it('active and retired jobs form one list, newest first, without duplicates', async () => {
    const modules = jobsInBoth(10);
    const listed = await pages(modules, everything);
    expect(listed.flat()).toEqual(modules.all);
    expect(Math.max(...listed.map((page) => page.length))).toBe(3);
  });

  it('a narrow filter over a long history gives its only match at once', async () => {
    const { history, store } = setUp();
    history.retired(20_000, [
      record(3, { state: 'failed' }),
      ...records(12_000).filter((_record, number) => number !== 3),
    ]);
    await history.written();
    expect(store.jobCount).toBe(12_000);
    const view = new TestState().machine;
    const query = { ...everything, filter: { states: ['failed' as const], queue: '' } };
    const listed = await pages({ view, history }, query);
    expect(listed).toEqual([[record(3).jobId]]);
  });

  it('an old active job is listed only after all newer retired jobs were scanned', async () => {
    const { store, history } = setUp();
    // Without the index, the search scans all jobs, page by page.
    Object.assign(store, { isIndexed: false });
    history.retired(20_000, records(11_000, 10));
    const old = record(1, { state: 'running' });
    const before = (jobId: string | undefined) => jobId === undefined || old.jobId < jobId;
    const findJobs = (_filter: object, jobId: string | undefined) => ({
      jobs: before(jobId) ? [old] : [],
      next: undefined,
    });
    const view = { findJobs, job: () => undefined };
    const pagesIn = (...states: JobRecord['state'][]) =>
      pages({ view, history }, { ...everything, filter: { states, queue: '' } });
    expect(await pagesIn('running', 'failed')).toEqual([[], [old.jobId]]);
    // No retired job can match this filter, so none is scanned.
    expect(await pagesIn('running')).toEqual([[old.jobId]]);
  });

  it('a job that runs again is not listed with its earlier result', async () => {
    const { history } = setUp();
    history.retired(50, [record(1, { state: 'failed' })]);
    const state = new TestState();
    const again = { ...record(1), state: 'ready' as const };
    const view = { findJobs: () => ({ jobs: [], next: undefined }), job: () => again };
    const failed = { ...everything, filter: { ...ALL, states: ['failed' as const] } };
    expect((await listJobs({ view, history }, failed)).jobs).toEqual([]);
    expect(ids((await listJobs({ view: state.machine, history }, failed)).jobs)).toEqual([record(1).jobId]);
  });

  it('a page of large jobs is cut to fit in a message, and the next page continues after it', async () => {
    const payload = Buffer.alloc(250_000).toString('base64');
    const spec = aSpec({ task: { kind: 'handler', handler: 'noop', payload } });
    const { history } = setUp();
    history.retired(
      50,
      records(40).map((job) => ({ ...job, spec })),
    );
    const listed = await pages({ view: new TestState().machine, history }, { ...everything, limit: 1_000 });
    expect(listed.flat()).toEqual(Array.from({ length: 40 }, (_none, number) => record(39 - number).jobId));
    expect(listed.length).toBeGreaterThan(2);
    expect(Math.max(...listed.map((page) => page.length)) * payload.length).toBeLessThan(8 * 2 ** 20);
  });

  it('a job that retires between the reads of the state and the history is listed', async () => {
    const { history } = setUp();
    const state = new TestState('c1', { maxFinishedJobs: 0 });
    state.apply({ type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    const [jobId = ''] = state.submit(1);
    state.assign(jobId, 'w1');
    let scanned = false;
    const view = {
      job: (jobId: string) => state.machine.job(jobId),
      findJobs: (...args: Parameters<typeof state.machine.findJobs>) => {
        const jobs = state.machine.findJobs(...args);
        if (!scanned) retire(history, state.finish(jobId, 'w1', anEnd()));
        scanned = true;
        return jobs;
      },
    };
    expect(ids((await listJobs({ view, history }, everything)).jobs)).toEqual([jobId]);
    expect(state.machine.job(jobId)).toBeUndefined();
  });
});
