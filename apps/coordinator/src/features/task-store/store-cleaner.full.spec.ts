import { setTimeout as pause } from 'node:timers/promises';
import { findServer, RealServer, redisKind } from '@synod/conformance';
import { encodeJobJson } from '@synod/contracts';
import { MAX_FEATURE_LEVEL, NO_QUEUE_SETTINGS } from '@synod/jobs';
import { followOutboundTls } from '@synod/rpc';
import { openRedisTaskStore } from '@synod/task-store';
import { HANG_LIMIT_MS, VirtualClock } from '@synod/testkit';
import { aFinishedJob, TestState } from '../../testing/basics.spec-support.js';
import { recordLifetimes } from './record-lifetimes.js';
import { StoreCleaner } from './store-cleaner.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
/** More than one batch of the cleaner. */
const JOBS_OF_EACH_OUTCOME = 600;
const describeWithRedis = 'path' in findServer('redis-server') ? describe : describe.skip;

describeWithRedis('a full Redis with jobs that are kept for a day', () => {
  let server: RealServer;
  let full: Awaited<ReturnType<typeof fill>>;
  beforeEach(async () => {
    server = await RealServer.start(redisKind('--maxmemory-policy', 'noeviction'));
    full = await fill();
  });
  afterEach(async () => {
    await full.store.close();
    await server.dispose();
  });

  async function fill() {
    const timers = new VirtualClock();
    const state = new TestState();
    state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    const view = state.machine;
    const url = `redis://127.0.0.1:${String(server.port)}`;
    const store = openRedisTaskStore({ url, followTls: followOutboundTls, name: 'full', keptForMs: 30 * DAY_MS });
    const finishedAtMs = Date.now();
    let ageMs = 0;
    const clock = { monotonicMs: () => timers.monotonicMs(), wallMs: () => finishedAtMs + ageMs };
    const modules = { store, view, isDeleted: () => false, lifetimes: recordLifetimes(view, undefined), timers };
    let cleaner: StoreCleaner | undefined;
    const changeLeader = (): StoreCleaner => {
      for (const loop of cleaner?.loops ?? []) loop.yield();
      cleaner = new StoreCleaner({ ...modules, clock, agingClock: clock });
      for (const loop of cleaner.loops) loop.lead();
      return cleaner;
    };
    const keep = (keepSucceededMs: number, keepFailedMs: number): void => {
      const settings = { ...NO_QUEUE_SETTINGS, keepSucceededMs, keepFailedMs };
      state.apply({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
    };
    /** Lets the cleaner work until Redis gives this answer. */
    const cleanUntil = async (question: string, answer: number): Promise<void> => {
      const endsAt = Date.now() + HANG_LIMIT_MS;
      while ((await server.ask(question)) !== `:${String(answer)}\r\n` && Date.now() < endsAt) {
        timers.advance(1_000);
        await pause(5);
      }
      expect(await server.ask(question)).toBe(`:${String(answer)}\r\n`);
    };

    keep(DAY_MS, DAY_MS);
    const jobs = Array.from({ length: 2 * JOBS_OF_EACH_OUTCOME }, (_none, index) =>
      aFinishedJob(index + 1, { finishedAtMs, state: index % 2 === 0 ? 'succeeded' : 'failed' }),
    );
    await changeLeader().admit(jobs);
    await store.putRecords(jobs.map((job) => ({ jobId: job.jobId, finishedAtMs, bytes: encodeJobJson(job) })));
    await cleanUntil('EXISTS synod:{full}:blob:retention', 1);
    await server.ask('CONFIG SET maxmemory 1');
    return {
      store,
      keep,
      changeLeader,
      setAge: (newAgeMs: number) => (ageMs = newAgeMs),
      untilDueWithin: (withinMs: number, count: number) =>
        cleanUntil(`ZCOUNT synod:{full}:due 0 ${String(finishedAtMs + withinMs)}`, count),
      untilStored: (count: number) => cleanUntil('ZCARD synod:{full}:jobs', count),
    };
  }

  it('loses the jobs that are older than a shorter retention, and later those that become so', async () => {
    full.setAge(2 * MINUTE_MS);
    full.keep(MINUTE_MS, HOUR_MS);
    await full.untilStored(JOBS_OF_EACH_OUTCOME);
    await full.untilDueWithin(HOUR_MS, JOBS_OF_EACH_OUTCOME);
    full.setAge(2 * HOUR_MS);
    await full.untilStored(0);
  });

  it.each([false, true])('keeps the jobs whose retention is lengthened again (new leader: %s)', async (isNew) => {
    full.keep(MINUTE_MS, MINUTE_MS);
    await full.untilDueWithin(MINUTE_MS, 2 * JOBS_OF_EACH_OUTCOME);
    full.keep(DAY_MS, DAY_MS);
    full.setAge(HOUR_MS);
    if (isNew) full.changeLeader();
    await full.untilDueWithin(HOUR_MS, 0);
    expect((await full.store.stats()).records).toBe(2 * JOBS_OF_EACH_OUTCOME);

    full.keep(DAY_MS, MINUTE_MS);
    if (isNew) full.changeLeader();
    await full.untilStored(JOBS_OF_EACH_OUTCOME);
  });
});
