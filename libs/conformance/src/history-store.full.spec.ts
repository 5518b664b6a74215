import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryHistoryStore, openHistoryStore } from '@synod/storage';
import { historyStoreConformance } from './history-store-conformance.js';

historyStoreConformance('LMDB', () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-conformance-'));
  let current = openHistoryStore(directory);
  return Promise.resolve({
    store: current,
    reopen: async () => {
      await current.close();
      return (current = openHistoryStore(directory));
    },
    dispose: async () => {
      await current.close();
      rmSync(directory, { recursive: true });
    },
  });
});

historyStoreConformance('memory', () => {
  const store = new MemoryHistoryStore();
  return Promise.resolve({ store, reopen: () => Promise.resolve(store), dispose: () => store.close() });
});
