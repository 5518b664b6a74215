import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '@synod/base';
import { openSpool } from '@synod/storage';
import { cleanUp, temporaryFolder } from '../platform/process.spec-support.js';
import { AttemptSpool } from './spool-records.js';

afterAll(cleanUp);

const log: Logger = { debug: noop, info: noop, warn: noop, error: noop, child: () => log };

function noop(): void {}

test('a spool with preallocated space does not grow as records come and go', async () => {
  const directory = temporaryFolder();
  const store = await openSpool({ directory });
  const spool = new AttemptSpool(store, { log });
  await spool.reserve();
  const size = (): number => statSync(join(directory, 'spool', 'data.mdb')).size;
  const before = size();
  for (let counter = 1; counter <= 100; counter += 1) {
    const ref = { jobId: `j${counter}`, attempt: 1, fencingToken: { generation: 0, counter } };
    await spool.put(`j${counter}.1`, { ref, leaseMs: 9_300, report: undefined });
    await spool.delete(`j${counter - 20}.1`);
  }
  expect(spool.recover().size).toBe(20);
  expect(size()).toBe(before);
  await store.close();
});
