import { VirtualClock } from '@synod/testkit';
import { SnapshotFetcher } from './snapshot-fetcher.js';
import type { SnapshotFetcherModules } from './snapshot-fetcher.js';

test('a snapshot counts as wholly received while its state is being built', async () => {
  const incoming = { hasAll: true, add: async () => true, complete: async () => ({ records: () => [] }) };
  const progress = await new Promise((resolve) => {
    const fetcher: SnapshotFetcher = new SnapshotFetcher({
      timers: new VirtualClock(),
      logger: { info: () => undefined },
      hasRoom: () => true,
      inbox: { receive: async () => incoming },
      async *fetch() {
        yield { fragment: Buffer.alloc(0), snapshotId: 's', slot: '15', recordCount: '100', chunkCount: 1 };
      },
      restore: async () => resolve(fetcher.progress),
      received: () => undefined,
    } as unknown as SnapshotFetcherModules);
    fetcher.fetch('c2', 0);
  });

  expect(progress).toEqual({ fromId: 'c2', slot: 15, receivedRecords: 100, totalRecords: 100, installing: false });
});
