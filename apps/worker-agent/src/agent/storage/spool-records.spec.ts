import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { openSpool } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { MAX_DEFERRAL_MS } from '../base/deferred-keys.js';
import { cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { AttemptSpool, type SpoolRecord } from './spool-records.js';

afterAll(cleanUp);

const log: Logger = { debug: noop, info: noop, warn: noop, error: noop, child: () => log };

function noop(): void {}

test('a spool with preallocated space does not grow as records come and go', async () => {
  const directory = temporaryFolder();
  const store = await openSpool({ directory });
  const spool = new AttemptSpool(store, { log, timers: new VirtualClock() });
  await spool.reserve();
  const size = (): number => statSync(join(directory, 'spool', 'data.mdb')).size;
  const before = size();
  for (let counter = 1; counter <= 100; counter += 1) {
    const ref = { jobId: `j${counter}`, attempt: 1, fencingToken: { generation: 0, counter } };
    spool.delete(`j${counter - 20}.1`);
    await spool.put(`j${counter}.1`, { ref, leaseMs: 9_300, report: undefined });
  }
  expect(spool.recover().size).toBe(20);
  expect(size()).toBe(before);
  await store.close();
});

describe('deleting a record', () => {
  const record: SpoolRecord = {
    ref: { jobId: 'a', attempt: 1, fencingToken: { generation: 0, counter: 1 } },
    leaseMs: 9_300,
    report: undefined,
  };

  async function spoolWithRecord() {
    const directory = temporaryFolder();
    const clock = new VirtualClock();
    const spool = new AttemptSpool(await openSpool({ directory }), { log, timers: clock });
    await spool.put('a.1', record);
    return { directory, clock, spool };
  }

  test('waits for the next write, and is on disk together with that write', async () => {
    const { spool } = await spoolWithRecord();
    spool.delete('a.1');
    expect(spool.spool.stats().count).toBe(1);
    await spool.put('b.1', record);
    expect([...spool.recover().keys()]).toEqual(['b.1']);
    await spool.close();
  });

  test('happens shortly if no write follows', async () => {
    const { spool, clock } = await spoolWithRecord();
    spool.delete('a.1');
    clock.advance(MAX_DEFERRAL_MS);
    expect(spool.spool.stats().count).toBe(0);
    await spool.close();
  });

  test('spares a later record with the same key', async () => {
    const { spool, clock } = await spoolWithRecord();
    spool.delete('a.1');
    await spool.put('a.1', record);
    clock.advance(MAX_DEFERRAL_MS);
    expect(spool.spool.stats().count).toBe(1);
    await spool.close();
  });

  test('is finished by closing the spool', async () => {
    const { spool, directory } = await spoolWithRecord();
    spool.delete('a.1');
    await spool.close();
    const reopened = await openSpool({ directory });
    expect(reopened.entries()).toEqual([]);
    await reopened.close();
  });
});
