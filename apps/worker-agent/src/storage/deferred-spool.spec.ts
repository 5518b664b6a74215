import { VirtualClock } from '@synod/testkit';
import { DeferredSpool, SPOOL_DELAY_MS } from './deferred-spool.js';
import type { SpoolRecord } from './spool-records.js';

const ref = { jobId: 'job', attempt: 1, fencingToken: { generation: 0, counter: 1 } };
const ORDERED: SpoolRecord = { ref, leaseMs: 9_300, report: undefined };
const ENDED: SpoolRecord = { ...ORDERED, report: { ...ref, startedAtMs: 1, finishedAtMs: 2, end: undefined } };

function setUp() {
  const clock = new VirtualClock();
  const stored = new Map<string, SpoolRecord>();
  const disk = {
    transactions: 0,
    isFull: false,
    recover: () => new Map(stored),
    put(key: string, record: SpoolRecord): Promise<boolean> {
      disk.transactions += 1;
      if (!disk.isFull) stored.set(key, record);
      return Promise.resolve(!disk.isFull);
    },
    delete(key: string): Promise<void> {
      disk.transactions += 1;
      stored.delete(key);
      return Promise.resolve();
    },
  };
  return { clock, stored, disk, spool: new DeferredSpool(disk, { timers: clock }) };
}

describe('a deferred spool', () => {
  test('never touches the disk for an attempt that is acknowledged in time', async () => {
    const { clock, disk, spool } = setUp();
    const puts = [spool.put('job.1', ORDERED), spool.put('job.1', ENDED)];
    await spool.delete('job.1');
    clock.advance(SPOOL_DELAY_MS);
    expect(await Promise.all(puts)).toEqual([false, false]);
    expect(disk.transactions).toBe(0);
  });

  test('writes the latest record when the first one has waited long enough', async () => {
    const { clock, stored, disk, spool } = setUp();
    void spool.put('job.1', ORDERED);
    clock.advance(SPOOL_DELAY_MS - 1);
    const isOnDisk = spool.put('job.1', ENDED);
    clock.advance(1);
    expect(await isOnDisk).toBe(true);
    expect(stored.get('job.1')).toBe(ENDED);
    expect(disk.transactions).toBe(1);
  });

  test('writes the result of a long attempt at once, and deletes it', async () => {
    const { clock, stored, spool } = setUp();
    void spool.put('job.1', ORDERED);
    clock.advance(SPOOL_DELAY_MS);
    expect(await spool.put('job.1', ENDED)).toBe(true);
    expect(stored.get('job.1')).toBe(ENDED);
    await spool.delete('job.1');
    expect(stored.size).toBe(0);
  });

  test('writes an at-most-once attempt at once', async () => {
    const { stored, spool } = setUp();
    expect(await spool.put('job.1', { ...ORDERED, atMostOnce: true })).toBe(true);
    expect(stored.has('job.1')).toBe(true);
  });

  test('deletes a record that an earlier agent wrote', async () => {
    const { stored, spool } = setUp();
    stored.set('job.1', ENDED);
    expect(spool.recover().get('job.1')).toBe(ENDED);
    await spool.delete('job.1');
    expect(stored.size).toBe(0);
  });

  test('writes everything before the agent stops', async () => {
    const { stored, spool } = setUp();
    void spool.put('job.1', ENDED);
    await spool.flush();
    expect(stored.get('job.1')).toBe(ENDED);
  });

  test('does not call a record stored if its write failed', async () => {
    const { clock, disk, spool } = setUp();
    disk.isFull = true;
    const isOnDisk = spool.put('job.1', ENDED);
    clock.advance(SPOOL_DELAY_MS);
    expect(await isOnDisk).toBe(false);
  });
});
