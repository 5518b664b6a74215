import { decodeJobJson } from '@synod/contracts';
import { mintJobId } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { MemoryHistoryStore } from '@synod/storage';
import type { FedTaskStore, TaskRecord } from '@synod/task-store';
import { VirtualClock } from '@synod/testkit';
import { History } from '../../kernel/history/history.js';
import { startLeaderTask, stopLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { aComponent, advance, aFinishedJob, aSpec, quiet } from '../../testing/basics.spec-support.js';
import { aStep, aWorkflow } from '../../testing/workflows.spec-support.js';
import { RetainedJobs } from './retained-jobs.js';
import { TaskStoreFeed } from './task-store-feed.js';

/** An in-memory task store that can be made unreachable. */
class FakeStore implements Pick<FedTaskStore, 'position' | 'feed' | 'prune' | 'evictions'> {
  at = '';
  readonly jobs = new Map<string, Uint8Array>();
  unreachable = false;
  evictedKeys = 0;
  /** Called before a batch is stored. */
  beforeFeed: () => void = () => undefined;
  largestFeedBytes = 0;

  position = () => this.answer(() => this.at);
  prune = () => this.answer(() => 0);
  evictions = () => this.answer(() => ({ policy: 'allkeys-lru', evictedKeys: this.evictedKeys }));
  putRecords = (records: readonly TaskRecord[]) =>
    this.answer(() => records.forEach(({ jobId, bytes }) => this.jobs.set(jobId, bytes)));
  feed = (records: readonly TaskRecord[], from: string, to: string) =>
    this.answer(() => {
      this.beforeFeed();
      const bytes = records.reduce((sum, record) => sum + record.bytes.length, 0);
      this.largestFeedBytes = Math.max(this.largestFeedBytes, bytes);
      if (from !== this.at) return this.at;
      for (const { jobId, bytes } of records) this.jobs.set(jobId, bytes);
      return (this.at = to);
    });

  private async answer<Value>(value: () => Value): Promise<Value> {
    await Promise.resolve();
    if (this.unreachable) throw new Error('nobody answers');
    return value();
  }
}

function setUp(maxRecords = 1e9) {
  const clock = new VirtualClock();
  const time = { clock, timers: clock, logger: quiet, component: aComponent(clock) };
  const store = new FakeStore();
  const history = new History(new MemoryHistoryStore(), {
    ...time,
    groupId: 0,
    limits: { maxRecords, keptForMs: 1e15 },
  });
  let slot = 0;
  const deadLetters: JobRecord[] = [];
  const retained = new RetainedJobs({
    job: (id) => deadLetters.find(({ jobId }) => jobId === id),
    listJobs: () => deadLetters,
  });
  const feedOf = () =>
    new TaskStoreFeed({
      ...time,
      agingClock: time.clock,
      store,
      retained,
      history,
      admit: (jobs) => Promise.resolve(jobs),
      place: 'Redis',
      appliedSlot: () => slot,
      keptForMs: () => 1e9,
    });
  const feed = feedOf();
  /** Finishes `count` jobs, each in its own log entry, and returns their ids. */
  const end = (count: number, changes: Partial<JobRecord> = {}): string[] =>
    Array.from({ length: count }, () => {
      slot += 1;
      history.retired(slot, [aFinishedJob(slot, { finishedAtMs: clock.wallMs(), ...changes })]);
      feed.wake();
      return mintJobId(0, slot, 0);
    });
  return { clock, store, history, feed, feedOf, end, deadLetters, component: time.component };
}

/** A workflow whose steps have the same payload, which the history stores only once. */
function repeatingWorkflow(steps: number): JobRecord['spec'] {
  const job = { ...aStep('any').job, task: { kind: 'handler', handler: 'noop', payload: 'A'.repeat(8_000) } as const };
  return aSpec(aWorkflow(...Array.from({ length: steps }, (_, index) => aStep(`s${index}`, [], { job }))));
}

describe('the feed of a task store', () => {
  it('splits jobs that are small in the history, but large as JSON, into several writes', async () => {
    const { clock, store, feed, end } = setUp();
    const ids = end(12, { spec: repeatingWorkflow(100) });
    startLeaderTask(feed);
    await advance(clock, 200);
    expect([[...store.jobs.keys()], store.at]).toEqual([ids, '12.0']);
    expect(store.largestFeedBytes).toBeLessThan(5 * 2 ** 20);
  });

  it('names a job that is too large for the store as a failure, and goes on with the next', async () => {
    const { clock, store, feed, end, component } = setUp();
    const [tooLarge = ''] = end(1, { spec: repeatingWorkflow(9_000) });
    const ids = end(1);
    startLeaderTask(feed);
    await advance(clock, 200);
    expect([...store.jobs.keys()]).toEqual(ids);
    expect(component.degradation?.reason).toContain(tooLarge);
  });

  it('sends dead letters, which are not in the history, and resends them if the store loses everything', async () => {
    const { clock, store, feed, end, deadLetters } = setUp();
    deadLetters.push(aFinishedJob(99, { state: 'failed' }));
    const ids = [...end(1), mintJobId(0, 99, 0)];
    startLeaderTask(feed);
    await advance(clock, 200);
    expect([...store.jobs.keys()]).toEqual(ids);
    store.jobs.clear();
    store.at = '';
    await advance(clock, 6_000);
    expect([...store.jobs.keys()]).toEqual(ids);
  });

  it('makes a short history keep jobs until the store has them, on a follower too', async () => {
    const { clock, store, history, feed, end } = setUp(1);
    history.reader = feed;
    history.start();
    store.unreachable = true;
    const ids: string[] = [];
    for (let minute = 0; minute < 4; minute += 1) {
      ids.push(...end(2));
      await history.written();
      await advance(clock, 60_000);
    }
    store.unreachable = false;
    startLeaderTask(feed);
    await advance(clock, 200);
    expect([...store.jobs.keys()]).toEqual(ids);
    for (let minute = 0; minute < 3; minute += 1) await advance(clock, 60_000);
    expect(ids.filter((id) => history.find(id))).toEqual(ids.slice(-1));
  });

  it('sends each finished job in full soon after it ended, and only while this coordinator leads', async () => {
    const { clock, store, feed, end } = setUp();
    const ids = end(3);
    await advance(clock, 1_000);
    expect([store.jobs.size, feed.status]).toEqual([0, undefined]);
    startLeaderTask(feed);
    await advance(clock, 200);
    expect([...store.jobs.keys()]).toEqual(ids);
    ids.push(...end(2));
    await advance(clock, 200);
    expect([...store.jobs.keys()]).toEqual(ids);
    const [, second = new Uint8Array()] = store.jobs.values();
    expect(decodeJobJson(second)).toEqual(aFinishedJob(2, { finishedAtMs: clock.wallMs() - 1_400 }));
    expect(feed.status).toEqual({ use: 'taskStore', place: 'Redis', problem: '', sinceMs: undefined });
    stopLeaderTask(feed);
    end(1);
    await advance(clock, 10_000);
    expect(store.jobs.size).toBe(5);
  });

  it('catches up by itself after an outage, and reports the outage meanwhile', async () => {
    const { clock, store, feed, end } = setUp();
    startLeaderTask(feed);
    end(2);
    await advance(clock, 200);
    store.unreachable = true;
    const outageStartMs = clock.wallMs();
    end(500);
    await advance(clock, 60_000, 100);
    expect(feed.status).toMatchObject({ problem: 'nobody answers' });
    expect(feed.status?.sinceMs).toBeGreaterThanOrEqual(outageStartMs);
    expect(feed.status?.sinceMs).toBeLessThan(outageStartMs + 1_000);
    store.unreachable = false;
    await advance(clock, 2_000);
    expect([store.jobs.size, feed.status?.problem, feed.status?.sinceMs]).toEqual([502, '', undefined]);
  });

  it.each([
    ['lost everything', ''],
    ['went back to an earlier state', '3.0'],
  ])('a store that %s is filled again from there, though no job ends', async (_what, position) => {
    const { clock, store, feed, end } = setUp();
    startLeaderTask(feed);
    const ids = end(10);
    await advance(clock, 200);
    store.at = position;
    for (const jobId of position === '' ? ids : ids.slice(3)) store.jobs.delete(jobId);
    await advance(clock, 6_000);
    expect([...store.jobs.keys()].sort()).toEqual(ids);
  });

  it('a new leader resumes from the store’s position, even while the old leader is still sending', async () => {
    const { clock, store, feed, feedOf, end } = setUp();
    startLeaderTask(feed);
    end(5);
    await advance(clock, 200);
    const next = feedOf();
    // Simulate a change of leader: the old leader's batch of jobs reaches the store only after the new leader has
    // already stored later jobs.
    store.beforeFeed = () => {
      store.beforeFeed = () => undefined;
      store.at = '6.0';
    };
    const [sixth = ''] = end(1);
    await advance(clock, 200);
    expect(store.jobs.has(sixth)).toBe(false);
    stopLeaderTask(feed);
    startLeaderTask(next);
    const [seventh] = end(1);
    await advance(clock, 6_000);
    expect([[...store.jobs.keys()].at(-1), store.at]).toEqual([seventh, '7.0']);
  });

  it('waits while this coordinator lacks finished jobs itself', async () => {
    const { clock, store, history, feed, end } = setUp();
    end(2);
    await history.skipTo(5, 'c2');
    startLeaderTask(feed);
    await advance(clock, 6_000);
    expect(store.at).toBe('');
    await history.fetched([], { slot: 6, part: 0 });
    await advance(clock, 6_000);
    expect(store.jobs.size).toBe(2);
  });

  it('reports when the store has evicted keys', async () => {
    const { clock, store, feed } = setUp();
    store.evictedKeys = 7;
    startLeaderTask(feed);
    await advance(clock, 100);
    expect(feed.status?.problem).toMatch(/dropped 7 keys .*allkeys-lru/);
  });
});
